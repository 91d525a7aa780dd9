package roster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// Overview is the class at one moment, in words of one language.
type Overview struct {
	Rows        []Row // who needs the teacher most comes first
	Here, Stuck int
	Paused      bool
	Alert       string   // why results are not being saved; "" if they are
	News        []string // the latest first
	Polls       []Poll
	Current     int // the poll that is the latest of the most students
}

// Row is a student in the overview.
type Row struct {
	Name, Lesson, Step string
	Tries              int
	Waiting            string // the time without progress
	Link, From         string
	Need               Need
	Why                string // the reason for the need, in a few words
	Detail             string // the step's title, and what is wrong there
	Unread             bool   // the student has not confirmed a message

	waiting time.Duration
}

// Poll is what the class predicted in a step.
type Poll struct {
	Title, Question string
	Choices         []Choice
	Votes           int
}

// Choice is a bar of a poll.
type Choice struct {
	Text           string
	Votes, Percent int
	Right          bool // known only when a student has run the step
}

// Overview returns the class as it is now.
func (r *Roster) Overview(lang kit.Lang) Overview {
	r.mu.Lock()
	defer r.mu.Unlock()
	o := Overview{Paused: !r.pausedAt.IsZero(), Alert: r.alert.In(lang)}
	latest := map[stepRef]int{}
	for name, s := range r.students {
		row := r.row(name, s, lang)
		o.Rows = append(o.Rows, row)
		if row.Need != Gone {
			o.Here++
			latest[s.last]++
		}
		if row.Need == Stuck {
			o.Stuck++
		}
	}
	slices.SortFunc(o.Rows, func(a, b Row) int {
		if a.Need == Stuck && b.Need == Stuck {
			return cmp.Or(cmp.Compare(b.waiting, a.waiting), cmp.Compare(a.Name, b.Name))
		}
		return cmp.Or(cmp.Compare(a.Need, b.Need), cmp.Compare(a.Name, b.Name)) // by name, so that the list stays calm
	})
	for _, n := range slices.Backward(r.news) {
		line := n.At.Format("15:04 ") + widget.Visible(n.Text.In(lang))
		if n.Times > 1 {
			line += fmt.Sprintf(" (%d×)", n.Times)
		}
		o.News = append(o.News, line)
	}
	maximum := 0
	for _, at := range r.askedSteps {
		if p := r.poll(at, lang); p.Votes > 0 {
			if latest[at] >= maximum {
				maximum, o.Current = latest[at], len(o.Polls)
			}
			o.Polls = append(o.Polls, p)
		}
	}
	return o
}

func (r *Roster) row(name string, s *student, lang kit.Lang) Row {
	row := Row{Name: name, Lesson: i18n.NoLesson.In(lang), Tries: s.tries(), From: s.from, Unread: len(s.messages) > 0, waiting: r.now() - s.lastProgress}
	row.Link = [...]string{Online: i18n.LinkOnline.In(lang), Silent: i18n.LinkSilent.In(lang), Offline: i18n.LinkOffline.In(lang), Left: i18n.LinkLeft.In(lang)}[s.link]
	if row.Need, row.Why = r.helpNeeded(s, lang); row.Need < Done {
		row.Waiting = fmt.Sprintf("%d:%02d", int(row.waiting.Minutes()), int(row.waiting.Seconds())%60)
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
	if missing := plainText(ex, s.status.Missing, lang); missing != "" {
		row.Detail += " · " + fmt.Sprintf(i18n.CheckMissing.In(lang), missing)
	}
	if s.status.NoLab != nil {
		parts := strings.Split(strings.ReplaceAll(say.In(lang, s.status.NoLab), "：", ": "), ": ")
		row.Detail = widget.Visible(parts[len(parts)-1]) // only the cause fits on a line
	}
	return row
}

// poll counts the predictions of a step. It has no votes if the step's question is unknown.
func (r *Roster) poll(at stepRef, lang kit.Lang) (p Poll) {
	ex := r.lessons[at.lesson]
	step := slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == at.step && s.Question != nil })
	if step < 0 {
		return p
	}
	q := ex.Steps[step].Question
	p.Title, p.Question = plainText(ex, ex.Title, lang)+" · "+fmt.Sprintf(i18n.StepOf.In(lang), step+1, len(ex.Steps)), plainText(ex, q.Text, lang)
	votes, right := map[string]int{}, map[string]bool{}
	for _, s := range r.students {
		if e := s.steps[at]; e != nil && q.Index(e.guess) >= 0 {
			votes[e.guess]++
			right[e.answer] = true
			p.Votes++
		}
	}
	for _, c := range q.Choices {
		p.Choices = append(p.Choices, Choice{plainText(ex, c.Text, lang), votes[c.Key], (100*votes[c.Key] + p.Votes/2) / max(1, p.Votes), right[c.Key]})
	}
	return p
}

// plainText returns a lesson's text without placeholders and Markdown's marks.
func plainText(ex kit.Exercise, t kit.Text, lang kit.Lang) string {
	return strings.ReplaceAll(exercises.ExpandWithoutRun(ex, t.In(lang)), "`", "")
}
