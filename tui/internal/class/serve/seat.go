package serve

import (
	"cmp"
	"errors"
	"io"
	"sync"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/ssh"
	"github.com/muesli/termenv"

	"redislab/lab/say"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/terminput"
	"redislab/tui/internal/ui/widget"
)

// seat is a student's place in the class. Its program keeps running while terminals come and go. The seat is also the program's output.
type seat struct {
	cfg         Config
	name        string
	loginName   string // under which the student logged in, before it got a number
	desk        *roster.Desk
	program     *tea.Program
	ready       chan struct{} // closed when the program exists
	done        chan struct{} // closed when the program has ended and is cleaned up
	inputReader *io.PipeReader
	inputWriter *io.PipeWriter

	mu              sync.Mutex
	terminal        *terminalConn // the terminal that has the screen, or nil
	ending          bool
	endReason       string // why the program ends, to show on the terminal
	idleTimer       *time.Timer
	disconnectTimer *time.Timer
}

func newSeat(cfg Config, name, login string) *seat {
	s := &seat{cfg: cfg, name: name, loginName: login, ready: make(chan struct{}), done: make(chan struct{})}
	s.inputReader, s.inputWriter = io.Pipe()
	return s
}

// themeFor returns a theme with the colours that a terminal type supports. It assumes a dark background, because that is usual and the type
// doesn't tell.
func themeFor(term string, w io.Writer) *widget.Theme {
	plain := term == "" || term == "dumb"
	profile := termenv.ANSI256
	if plain {
		profile = termenv.Ascii
	}
	r := lipgloss.NewRenderer(w)
	r.SetColorProfile(profile) // otherwise it finds that w is no terminal, and drops all styles
	return widget.NewTheme(r, true, plain)
}

func (s *seat) start(p Program, t *widget.Theme) {
	s.desk = s.cfg.Roster.NewDesk(s.name, p.Model, t)
	s.program = tea.NewProgram(s.desk, tea.WithInput(s.inputReader), tea.WithOutput(s), tea.WithAltScreen(), tea.WithMouseCellMotion(),
		tea.WithoutSignalHandler(), tea.WithFPS(widget.FramesPerSecond))
	s.mu.Lock()
	s.idleTimer = time.AfterFunc(s.cfg.IdleTimeout, s.endIfIdle)
	s.disconnectTimer = time.AfterFunc(s.cfg.DisconnectTimeout, func() { s.end("") })
	s.mu.Unlock()
	close(s.ready)
}

// endIfIdle ends the program if no key was pressed for too long. Pauses of the class don't count.
func (s *seat) endIfIdle() {
	left := s.cfg.IdleTimeout - s.cfg.Roster.IdleTime(s.name)
	if left <= 0 {
		s.end(i18n.ClassClosedForIdling.In(s.cfg.Lang))
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ending {
		s.idleTimer.Reset(max(left, time.Second))
	}
}

// run runs the program until it has ended and is cleaned up. The returned function then tells the last terminal why.
func (s *seat) run(p Program) (report func()) {
	_, err := s.program.Run()
	s.mu.Lock()
	s.ending = true
	s.idleTimer.Stop()
	s.disconnectTimer.Stop()
	v, why := s.terminal, s.endReason
	s.terminal = nil
	s.mu.Unlock()
	s.desk.Close()
	_ = s.inputReader.Close() // so that a goroutine that passes on typed text gets an error
	err = cmp.Or(err, closeWithTimeout(p))
	switch {
	case why != "" && s.cfg.WriteQueue.Err() == nil:
		why += i18n.ClassProgressSaved.In(s.cfg.Lang)
	case why != "":
		why += i18n.ClassProgressNotSaved.In(s.cfg.Lang)
	case err != nil:
		why = err.Error()
	}
	return func() {
		if v != nil {
			v.detachReason <- why
		}
	}
}

// closeTimeout is the longest that a program's cleanup may delay others.
const closeTimeout = 20 * time.Second

// closeWithTimeout closes a program but only waits for closeTimeout. A node may be busy with a command and ends only after it. Until then the seat
// would stay taken, and the class could not end.
func closeWithTimeout(p Program) error {
	closed := make(chan error, 1)
	go func() { closed <- p.Close() }()
	select {
	case err := <-closed:
		return err
	case <-time.After(closeTimeout):
		return nil
	}
}

// end ends the program from outside. why is shown on the terminal.
func (s *seat) end(why string) {
	select {
	case <-s.ready:
	case <-s.done:
		return
	}
	s.mu.Lock()
	if !s.ending {
		s.ending, s.endReason = true, why
	}
	if s.terminal != nil {
		s.terminal.closeAfterGoodbye() // a terminal that accepts no more output would block the program
	}
	s.mu.Unlock()
	s.program.Quit()
}

// resetDisconnectTimer restarts the time after which an unused seat is given up. It returns false if the program is already ending.
func (s *seat) resetDisconnectTimer() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.disconnectTimer != nil && !s.ending {
		s.disconnectTimer.Reset(s.cfg.DisconnectTimeout)
	}
	return !s.ending
}

// serveTerminal gives the screen to a terminal and passes on what is typed there. It returns when the connection or the program ends, or when
// another terminal gets the screen.
func (s *seat) serveTerminal(v *terminalConn) {
	select {
	case <-s.ready:
	case <-s.done:
		return
	}
	v.prepareScreen() // not within show: a terminal that accepts no output must not block others while show holds the lock
	if !s.attach(v) {
		v.restoreAndPrint(i18n.ClassLogInAgain.In(s.cfg.Lang))
		return
	}
	s.resize(v, <-v.resizes) // before the first key
	go func() {
		for size := range v.resizes {
			s.resize(v, size)
		}
	}()
	go v.monitorLiveness(func(answers bool) { s.setResponsive(v, answers) })
	hungUp := make(chan struct{})
	go func() {
		defer close(hungUp)
		s.forwardInput(v)
	}()
	select {
	case why := <-v.detachReason:
		v.restoreAndPrint(why)
	case <-hungUp:
	}
	s.detach(v)
}

// attach gives the screen to v and takes it from the terminal that had it. It returns false if the program is ending.
func (s *seat) attach(v *terminalConn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ending {
		return false
	}
	s.disconnectTimer.Stop()
	if s.terminal != nil {
		s.terminal.detachReason <- i18n.ClassLoggedInElsewhere.In(s.cfg.Lang)
	}
	s.terminal = v
	s.cfg.Roster.SetConnState(s.name, roster.Online, v.remoteAddr.String())
	return true
}

// setResponsive records whether a terminal answers, if it still has the screen.
func (s *seat) setResponsive(v *terminalConn, answers bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.terminal == v {
		s.cfg.Roster.SetConnState(s.name, map[bool]roster.ConnState{true: roster.Online, false: roster.Unresponsive}[answers], "")
	}
}

func (s *seat) detach(v *terminalConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.terminal == v {
		s.terminal = nil
		s.cfg.Roster.SetConnState(s.name, roster.Offline, "")
		s.disconnectTimer.Reset(s.cfg.DisconnectTimeout)
	}
}

// resize tells the program the size of its terminal. The program then draws everything again.
func (s *seat) resize(v *terminalConn, size ssh.Window) {
	if s.currentTerminal() == v {
		s.program.Send(tea.WindowSizeMsg{Width: min(size.Width, maxTerminalSize), Height: min(size.Height, maxTerminalSize)})
	}
}

// maxTerminalSize limits a terminal's width and height. Real terminals are smaller, and a larger size would need much memory.
const maxTerminalSize = 500

func (s *seat) currentTerminal() *terminalConn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.terminal
}

// maxPasteBytes is the longest paste to accept. The program parses all of a paste again with each 256 bytes of it.
const maxPasteBytes = 256 << 10

// forwardInput passes typed text to the program until the connection ends or another terminal gets the screen.
// Each terminal has its own reader, so the next one doesn't continue a paste or sequence that this one left open.
func (s *seat) forwardInput(v *terminalConn) {
	input := terminput.FromStream(v.session)
	input.MaxPasteBytes = maxPasteBytes
	defer func() { _ = input.Close() }() // it can't fail
	for {
		piece, err := input.Next()
		if s.currentTerminal() != v {
			return
		}
		switch {
		case errors.Is(err, terminput.ErrPasteTooLong):
			s.cfg.Roster.Notify(s.name, say.Textf(
				"You pasted more than %d kB. None of it was entered or run. Paste less at a time.",
				"粘贴的内容超过 %d kB，没有输入，也没有执行。请分几次粘贴。", maxPasteBytes>>10))
			continue
		case err != nil:
			return
		}
		if _, err := s.inputWriter.Write(piece); err != nil { // a pipe never joins two writes in one read
			return
		}
	}
}

// Write sends the program's output to the terminal that has the screen, if any.
func (s *seat) Write(p []byte) (int, error) {
	if v := s.currentTerminal(); v != nil {
		_, _ = v.session.Write(p) // after an error, the terminal gets a full screen at the next login
	}
	return len(p), nil
}
