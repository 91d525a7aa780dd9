package serve

import (
	"io"
	"net/netip"
	"strings"
	"time"

	"github.com/charmbracelet/ssh"
	"github.com/charmbracelet/x/ansi"

	"redislab/lab/base/clock"
)

// terminalConn is one terminal from which a student has logged in.
type terminalConn struct {
	session        ssh.Session
	detachReason   chan string // receives the reason when the terminal loses the screen, at most once
	screenPrepared bool

	name       string      // under which the student has logged in
	key        *StudentKey // with which the student has logged in; nil for the password
	remoteAddr netip.Addr
	resizes    chan ssh.Window // holds the terminal's latest size
}

func newTerminalConn(s ssh.Session) *terminalConn {
	return &terminalConn{session: s, detachReason: make(chan string, 1), remoteAddr: addressOf(pendingConnOf(s.Context())), resizes: make(chan ssh.Window, 1)}
}

// watchResize reads sizes until the session ends, or their sender would block.
func (v *terminalConn) watchResize(sizes <-chan ssh.Window) {
	defer close(v.resizes)
	for size := range sizes {
		select {
		case <-v.resizes:
		default:
		}
		v.resizes <- size
	}
}

// promptForKey prints a question and waits for one of the keys. It returns io.EOF if the student leaves.
func (v *terminalConn) promptForKey(question, keys string) (byte, error) {
	_, _ = io.WriteString(v.session, question) // after an error, reading fails too
	for buf := make([]byte, 256); ; {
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
	probeInterval = 5 * time.Second
	probeTimeout  = 10 * time.Second
)

// monitorLiveness reports whether the terminal answers, until the session ends. TCP takes many minutes to notice that a laptop has lost its network.
func (v *terminalConn) monitorLiveness(answers func(bool)) {
	for (clock.Wall{}).Sleep(v.session.Context(), probeInterval) == nil {
		late := time.AfterFunc(probeTimeout, func() { answers(false) })
		_, err := v.session.SendRequest("keepalive@openssh.com", true, nil)
		if late.Stop(); err != nil {
			return
		}
		answers(true)
	}
}

// prepareScreen prepares the terminal, as the program prepared its first one.
func (v *terminalConn) prepareScreen() {
	v.screenPrepared = true
	defer v.closeAfterGoodbye().Stop()
	_, _ = io.WriteString(v.session, ansi.SetModeAltScreenSaveCursor+ansi.EraseEntireScreen+ansi.CursorHomePosition+ansi.HideCursor+ansi.SetModeBracketedPaste+
		ansi.SetModeMouseButtonEvent+ansi.SetModeMouseExtSgr)
}

// restoreAndPrint restores the terminal to its earlier state and prints text as a last line.
func (v *terminalConn) restoreAndPrint(text string) {
	v.closeAfterGoodbye()
	if v.screenPrepared {
		v.screenPrepared = false
		_, _ = io.WriteString(v.session, ansi.ResetModeMouseButtonEvent+ansi.ResetModeMouseExtSgr+
			ansi.ResetModeBracketedPaste+ansi.ShowCursor+ansi.ResetModeAltScreenSaveCursor)
	}
	if text != "" {
		_, _ = io.WriteString(v.session, text+"\n")
	}
}

// goodbyeTimeout is how long a terminal has to receive the last line. If its network is down, it never does.
const goodbyeTimeout = 2 * time.Second

// closeAfterGoodbye closes the connection after goodbyeTimeout, unless the caller stops the timer first.
func (v *terminalConn) closeAfterGoodbye() *time.Timer {
	conn, ok := v.session.Context().Value(ssh.ContextKeyConn).(io.Closer)
	return time.AfterFunc(goodbyeTimeout, func() {
		if ok {
			_ = conn.Close()
		}
	})
}
