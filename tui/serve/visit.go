package serve

import (
	"io"
	"net/netip"
	"strings"
	"time"

	"github.com/charmbracelet/ssh"
	"github.com/charmbracelet/x/ansi"
)

// visit is one terminal from which a student has logged in.
type visit struct {
	session ssh.Session
	over    chan string // receives the reason when the visit loses the screen, at most once
	opened  bool

	name  string // under which the student has logged in
	key   *Key   // with which the student has logged in; nil for the password
	from  netip.Addr
	sizes chan ssh.Window // holds the terminal's latest size
}

func newVisit(s ssh.Session) *visit {
	return &visit{session: s, over: make(chan string, 1), from: addressOf(callerOf(s.Context())), sizes: make(chan ssh.Window, 1)}
}

// follow reads sizes until the session ends, or their sender would block.
func (v *visit) follow(sizes <-chan ssh.Window) {
	defer close(v.sizes)
	for size := range sizes {
		select {
		case <-v.sizes:
		default:
		}
		v.sizes <- size
	}
}

// choose prints a question and waits for one of the keys. It returns io.EOF if the student leaves.
func (v *visit) choose(question, keys string) (byte, error) {
	_, _ = io.WriteString(v.session, question) // after an error, reading fails too
	for buf := make([]byte, programReads); ; {
		n, err := v.session.Read(buf)
		typed := strings.TrimSpace(string(buf[:n]))
		switch {
		case err != nil || strings.ContainsAny(typed, "\x03\x04"):
			return 0, io.EOF
		case len(typed) == 1 && strings.Contains(keys, typed): // not a digit within what a function key sends
			return typed[0], nil
		}
	}
}

// How often a terminal is asked for a sign of life, and how long it has to answer.
const (
	probeEvery  = 5 * time.Second
	probeWithin = 10 * time.Second
)

// probe reports whether the terminal answers, until the session ends. TCP takes many minutes to notice that a laptop has lost its network.
func (v *visit) probe(answers func(bool)) {
	for {
		select {
		case <-time.After(probeEvery):
		case <-v.session.Context().Done():
			return
		}
		late := time.AfterFunc(probeWithin, func() { answers(false) })
		_, err := v.session.SendRequest("keepalive@openssh.com", true, nil)
		if late.Stop(); err != nil {
			return
		}
		answers(true)
	}
}

// open prepares the terminal, as the program prepared its first one.
func (v *visit) open() {
	v.opened = true
	defer v.bye().Stop()
	_, _ = io.WriteString(v.session, ansi.SetModeAltScreenSaveCursor+ansi.EraseEntireScreen+ansi.CursorHomePosition+ansi.HideCursor+ansi.SetModeBracketedPaste)
}

// say restores the terminal to its earlier state and prints text as a last line.
func (v *visit) say(text string) {
	v.bye()
	if v.opened {
		v.opened = false
		_, _ = io.WriteString(v.session, ansi.ResetModeBracketedPaste+ansi.ShowCursor+ansi.ResetModeAltScreenSaveCursor)
	}
	if text != "" {
		_, _ = io.WriteString(v.session, text+"\n")
	}
}

// farewell is how long a terminal has to receive the last line. If its network is down, it never does.
const farewell = 2 * time.Second

// bye closes the connection after farewell, unless the caller stops the timer first.
func (v *visit) bye() *time.Timer {
	conn, ok := v.session.Context().Value(ssh.ContextKeyConn).(io.Closer)
	return time.AfterFunc(farewell, func() {
		if ok {
			_ = conn.Close()
		}
	})
}
