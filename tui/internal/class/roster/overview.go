package roster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Overview is the class at one moment, in words of one language.
type Overview struct {
	Rows                     []Row // who needs the teacher most comes first
	PresentCount, StuckCount int
	Paused                   bool
	SaveAlert                string   // why results are not being saved; "" if they are
	LoginProblems            []string // the latest first
	Polls                    []PredictionPoll
	CurrentPoll              int // the poll that is the latest of the most students
}

// Row is a student in the overview.
type Row struct {
	Name, Lesson, Step string
	FailedTries        int
	StalledText        string // the time without progress
	Link, RemoteAddr   string
	Need               HelpNeed
	NeedReason         string // the reason for the need, in a few words
	Detail             string // the step's title, and what is wrong there
	HasUnreadMessage   bool   // the student has not confirmed a message

	stalledFor time.Duration
}

// PredictionPoll is what the class predicted in a step.
type PredictionPoll struct {
	Title, Question string
	Choices         []PollChoice
	Votes           int
}

// PollChoice is a bar of a poll.
type PollChoice struct {
	Text           string
	Votes, Percent int
	IsCorrect      bool // known only when a student has run the step
}

// Overview returns the class as it is now.
func (r *Roster) Overview(lang kit.Lang) Overview {
	r.mu.Lock()
	defer r.mu.Unlock()
	o := Overview{Paused: !r.pausedAt.IsZero(), SaveAlert: r.alert.In(lang)}
	latest := map[stepRef]int{}
	for name, s := range r.students {
		row := r.studentRow(name, s, lang)
		o.Rows = append(o.Rows, row)
		if row.Need != Gone {
			o.PresentCount++
			latest[s.lastPredicted]++
		}
		if row.Need == Stuck {
			o.StuckCount++
		}
	}
	slices.SortFunc(o.Rows, func(a, b Row) int {
		if a.Need == Stuck && b.Need == Stuck {
			return cmp.Or(cmp.Compare(b.stalledFor, a.stalledFor), cmp.Compare(a.Name, b.Name))
		}
		return cmp.Or(cmp.Compare(a.Need, b.Need), cmp.Compare(a.Name, b.Name)) // by name, so that the list stays calm
	})
	for _, n := range slices.Backward(r.loginProblems) {
		line := n.LastAt.Format("15:04 ") + widget.StripControls(n.Text.In(lang))
		if n.Count > 1 {
			line += fmt.Sprintf(" (%d×)", n.Count)
		}
		o.LoginProblems = append(o.LoginProblems, line)
	}
	maximum := 0
	for _, at := range r.predictedSteps {
		if p := r.countPredictions(at, lang); p.Votes > 0 {
			if latest[at] >= maximum {
				maximum, o.CurrentPoll = latest[at], len(o.Polls)
			}
			o.Polls = append(o.Polls, p)
		}
	}
	return o
}

func (r *Roster) studentRow(name string, s *student, lang kit.Lang) Row {
	row := Row{Name: name, Lesson: i18n.NoLessonOpen.In(lang), FailedTries: s.failedTries(), RemoteAddr: s.remoteAddr, HasUnreadMessage: len(s.unreadMessages) > 0, stalledFor: r.now() - s.lastProgressAt}
	row.Link = [...]string{Online: i18n.StudentOnline.In(lang), Unresponsive: i18n.StudentUnresponsive.In(lang), Offline: i18n.StudentOffline.In(lang), Left: i18n.StudentLeft.In(lang)}[s.connState]
	if row.Need, row.NeedReason = r.helpNeeded(s, lang); row.Need < Done {
		row.StalledText = fmt.Sprintf("%d:%02d", int(row.stalledFor.Minutes()), int(row.stalledFor.Seconds())%60)
	}
	ex := s.status.Lesson
	if ex.ID == "" {
		return row
	}
	row.Lesson = plainText(ex, ex.Title, lang)
	if !ex.Free {
		row.Step = fmt.Sprintf("%d/%d", s.status.Step+1, len(ex.Steps))
		row.Detail = plainText(ex, ex.Steps[s.status.Step].Title, lang)
	}
	if s.status.Section != nil {
		row.Lesson = s.status.Section.Heading(lang)
		row.Step = fmt.Sprintf("%d/%d", s.status.StepInSection+1, len(s.status.Section.Steps))
	}
	if task := s.status.Task; task != nil {
		row.Step, row.Detail = i18n.TaskLabel.In(lang), plainText(ex, task.Title, lang)
	}
	if missing := plainText(ex, s.status.FailedCheck, lang); missing != "" {
		row.Detail += " · " + fmt.Sprintf(i18n.CheckNotYetPassed.In(lang), missing)
	}
	if s.status.StartErr != nil {
		parts := strings.Split(strings.ReplaceAll(say.In(lang, s.status.StartErr), "：", ": "), ": ")
		row.Detail = widget.StripControls(parts[len(parts)-1]) // only the cause fits on a line
	}
	return row
}

// countPredictions counts the predictions of a step. It has no votes if the step's question is unknown.
func (r *Roster) countPredictions(at stepRef, lang kit.Lang) (p PredictionPoll) {
	ex := r.lessons[at.lesson]
	step := slices.IndexFunc(ex.Steps, func(s course.LessonStep) bool { return s.Name == at.step && s.Question != nil })
	if step < 0 {
		return p
	}
	q := ex.Steps[step].Question
	p.Title, p.Question = plainText(ex, ex.Title, lang)+" · "+fmt.Sprintf(i18n.StepNOfMFmt.In(lang), step+1, len(ex.Steps)), plainText(ex, q.Text, lang)
	votes, right := map[string]int{}, map[string]bool{}
	for _, s := range r.students {
		if e := s.steps[at]; e != nil && q.Index(e.guess) >= 0 {
			votes[e.guess]++
			right[e.answer] = true
			p.Votes++
		}
	}
	for _, c := range q.Choices {
		p.Choices = append(p.Choices, PollChoice{plainText(ex, c.Text, lang), votes[c.Key], (100*votes[c.Key] + p.Votes/2) / max(1, p.Votes), right[c.Key]})
	}
	return p
}

// plainText returns a lesson's text without placeholders and Markdown's marks.
func plainText(ex course.Lesson, t kit.Text, lang kit.Lang) string {
	return strings.ReplaceAll(ex.Expand(t.In(lang)), "`", "")
}
