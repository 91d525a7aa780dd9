package roster

import (
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Desk runs a student's program in a class. It reports the program's status to the roster, and lays the teacher's messages and pauses over its
// screen.
type Desk struct {
	roster  *Roster
	name    string
	program tea.Model
	theme   *widget.Theme
	wake    chan struct{}

	lang          kit.Lang
	width, height int

	// Copies from the roster, so that keys act on what the screen shows.
	paused, watched bool
	totalPaused     time.Duration
	message         string
}

// NewDesk returns the desk of a student whose program begins. If the program has a method Status() page.LearnerStatus, the overview shows where the
// student is. Close the desk when the program has ended.
func (r *Roster) NewDesk(name string, program tea.Model, theme *widget.Theme) *Desk {
	d := &Desk{roster: r, name: name, program: program, theme: theme, wake: make(chan struct{}, 1), width: page.MinWidth, height: page.MinHeight}
	r.updateStudent(name, func(s *student) {
		s.wake, s.connState, s.lastProgressAt, s.lastKeyAt, d.totalPaused = d.wake, Online, r.now(), r.now(), r.totalPaused
	})
	d.syncWithRoster(false)
	return d
}

// Close records that the student has left.
func (d *Desk) Close() {
	d.roster.updateStudent(d.name, func(s *student) { s.wake, s.connState, s.unreadMessages = nil, Left, nil })
	close(d.wake)
}

// wakeMsg says that the teacher has done something.
type wakeMsg struct{}

func (d *Desk) waitForWake() tea.Msg {
	<-d.wake
	return wakeMsg{}
}

// Init starts the program.
func (d *Desk) Init() tea.Cmd { return tea.Batch(d.program.Init(), d.waitForWake) }

// Update passes messages to the program, but no keys or clicks while a message or the pause covers it.
func (d *Desk) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	if size, ok := msg.(tea.WindowSizeMsg); ok {
		d.width, d.height = size.Width, size.Height
	}
	var cmd tea.Cmd
	key, typed := msg.(tea.KeyMsg)
	if _, pointed := msg.(tea.MouseMsg); pointed {
		typed = true
	}
	switch _, woke := msg.(wakeMsg); {
	case woke:
		cmd = d.waitForWake
	case typed && d.message != "":
		if key.Type == tea.KeyEsc || key.Type == tea.KeyCtrlC { // not enter, which a student who is typing would press without looking
			d.roster.updateStudent(d.name, func(s *student) { s.unreadMessages = s.unreadMessages[1:] })
		}
	case typed && d.paused:
	default:
		d.program, cmd = d.program.Update(msg)
	}
	before := d.totalPaused
	if d.syncWithRoster(typed); d.totalPaused > before {
		cmd = tea.Batch(cmd, page.Send(page.Resumed{PausedFor: d.totalPaused - before}))
	}
	return d, cmd
}

// syncWithRoster tells the roster where the student is, and learns what the teacher has done.
func (d *Desk) syncWithRoster(typed bool) {
	var status page.LearnerStatus
	if p, ok := d.program.(interface{ Status() page.LearnerStatus }); ok {
		status = p.Status()
	}
	r := d.roster
	r.updateStudent(d.name, func(s *student) {
		if status.Lesson.ID != s.status.Lesson.ID { // the teacher may have edited the lesson since the class began
			r.lessons[status.Lesson.ID] = status.Lesson
		}
		if s.status = status; typed {
			s.lastKeyAt = r.now()
		}
		if typed && status.Lesson.Free { // a playground has no steps to pass
			s.lastProgressAt = r.now()
		}
		d.lang, d.paused, d.totalPaused, d.watched, d.message = status.Lang, !r.pausedAt.IsZero(), r.totalPaused, r.watchedStudent == d.name, ""
		if len(s.unreadMessages) > 0 {
			d.message = s.unreadMessages[0]
		}
	})
}

// View draws the program's screen. The teacher gets only screens that tell the student so.
func (d *Desk) View() string {
	view := d.program.View()
	if !d.watched && !d.paused && d.message == "" {
		return view
	}
	lang, t := d.lang, d.theme
	lines := widget.FitBlock(strings.Split(view, "\n"), d.width, max(1, d.height))
	switch {
	case d.message != "":
		lines = d.overlay(lines, i18n.StudentMessageTitle.In(lang), d.message, i18n.StudentCloseMessageHint.In(lang))
	case d.paused:
		lines = d.overlay(lines, i18n.StudentPauseTitle.In(lang), i18n.StudentPausedByTeacher.In(lang), i18n.StudentLabKeepsRunning.In(lang))
	}
	if d.watched {
		mark := widget.Truncate(" ● "+i18n.StudentScreenWatched.In(lang)+" ", d.width)
		lines[0] = widget.FitWidth(lines[0], d.width-widget.Width(mark)) + t.Primary.Render(mark)
	}
	view = t.Finish(strings.Join(lines, "\n"))
	r := d.roster
	r.mu.Lock()
	defer r.mu.Unlock()
	if d.watched && r.watchedStudent == d.name {
		r.watchedScreen = view
	}
	return view
}

// overlay lays a box over the screen, and removes the last line, whose keys don't work now.
func (d *Desk) overlay(lines []string, title, text, note string) []string {
	width := max(10, min(60, d.width))
	body := append(widget.WrapLines(text, width-4), "", d.theme.Faint.Render(note))
	lines[len(lines)-1] = widget.FitWidth("", d.width)
	return widget.Overlay(lines, widget.Box{Title: title, Width: width, Height: len(body) + 2, Focused: true}.Render(d.theme, body), d.width)
}
