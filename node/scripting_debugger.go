package node

import (
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"redislab/node/command"
	"redislab/node/resp"
	"redislab/node/script"
)

// debugSession runs the next script of a client after SCRIPT DEBUG. The client decides when each line runs, and no other client
// can wait for that. The script therefore runs in a copy of the node, which is thrown away. With SCRIPT DEBUG SYNC it runs in the
// node itself, and nobody else is served until it ends.
//
// A transaction with a script runs in the session as a whole. Redis makes its copy in the middle, and keeps what the other
// commands change.
type debugSession struct {
	owner  *client
	spec   *command.Spec // EVAL, or the EXEC of a transaction that contains one
	argv   [][]byte
	forked bool

	n               *Node    // where the script runs
	executingClient *client  // owner, or its copy in n
	conn            net.Conn // belongs to the session alone
	in              []byte
	reader          resp.Reader
	debugger        *script.Debugger
}

// scriptDebug implements SCRIPT DEBUG.
func (n *Node) scriptDebug(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	mode := clientFlags(0)
	switch {
	case argEqualsFold(ctx.Argv[2], "no"):
	case argEqualsFold(ctx.Argv[2], "yes"):
		mode = flagDebugNextScript
	case argEqualsFold(ctx.Argv[2], "sync"):
		mode = flagDebugNextScript | flagDebugSync
	default:
		ctx.Error(command.ErrScriptDebugMode)
		return
	}
	if mode != 0 && n.cfg.Bounds != nil {
		ctx.Error(errNoDebugger)
		return
	}
	if mode != 0 && (c.w.Len() > 0 || c.out.size > 0) {
		ctx.Error(command.ErrScriptDebug)
		return
	}
	c.flags = c.flags&^(flagDebugNextScript|flagDebugSync) | mode
	ctx.OK()
}

// startDebugSession starts a session if the command runs a script; the client has asked for one. It returns false if the command is to run
// as usual.
func (n *Node) startDebugSession(c *client, spec *command.Spec, argv [][]byte) bool {
	if c.t == nil || !c.runsEval(spec) {
		return false
	}
	s := &debugSession{owner: c, spec: spec, argv: copyArgs(argv), forked: !c.hasFlag(flagDebugSync)}
	stream, err := c.t.Detach()
	if err != nil {
		n.warnf("No session to debug a script: %v", err)
		c.closeAsync()
		return true
	}
	c.t, c.holdOutput = stream, true
	c.flags |= flagInDebugSession
	stream.HandOver(s.run)
	return true
}

// runsEval reports whether a command is an EVAL, or an EXEC with an EVAL in its queue.
func (c *client) runsEval(spec *command.Spec) bool {
	if spec.Name == "exec" && spec.Parent == "" && c.multi != nil {
		for _, q := range c.multi.queue {
			if c.runsEval(q.spec) {
				return true
			}
		}
	}
	return spec.Name == "eval" || spec.Name == "eval_ro"
}

// run runs the session from beginning to end. conn belongs to the session alone.
func (s *debugSession) run(conn net.Conn) {
	s.conn = conn
	home, c := s.owner.n, s.owner
	if !home.enter() {
		return
	}
	s.in, c.queryBuf = c.queryBuf, nil
	s.reader.Limits = c.reader.Limits
	s.n, s.executingClient = home, c
	earlier := s.takeReplies()
	s.withoutLock(func() { s.send(earlier) })
	if !s.forked {
		home.noticef("Synchronous debugging of a script begins: nobody else is served")
		s.execute()
		home.noticef("Synchronous debugging of a script has ended")
	} else {
		home.leave()
		s.executeInFork()
		if !home.enter() {
			return
		}
	}
	home.removeClient(c)
	home.leave()
}

// executeInFork runs the command in a copy of the node.
func (s *debugSession) executeInFork() {
	home := s.owner.n
	own, player, err := home.fork(s.owner)
	if err != nil {
		home.warnf("No session to debug a script: %v", err)
		s.send([]byte("-" + command.ErrPrefix + err.Error() + "\r\n"))
		return
	}
	defer own.Kill()
	defer context.AfterFunc(home.host.Context(), own.Kill)()
	if own.enter() {
		s.n, s.executingClient, s.spec = own, player, own.localCommandSpec(s.argv)
		s.execute()
		own.leave()
	}
}

// execute runs the command and sends its reply. The lock of the session's node is held.
func (s *debugSession) execute() {
	n, c := s.n, s.executingClient
	n.host.BeginLongCommand()
	timeout := time.Duration(n.directives.Int("busy-reply-threshold")) * time.Millisecond
	if timeout == 0 {
		timeout = 5 * time.Second
	}
	s.debugger = script.NewDebugger(s, timeout)
	n.scripts.debugSession, n.currentClient = s, c
	mark := c.w.Mark()
	n.call(c, s.spec, s.argv)
	if text, failed := c.errorReplyAt(mark); failed {
		n.recordError(text)
	}
	s.debugger.End()
	result := s.takeReplies()
	s.withoutLock(func() { s.send(result) })
	n.scripts.debugSession, n.currentClient = nil, nil
	n.host.EndLongCommand()
}

// takeReplies takes all output that was written for the client.
func (s *debugSession) takeReplies() (all []byte) {
	for out := s.executingClient.w.Next(); out != nil; out = s.executingClient.w.Next() {
		all = append(all, out...)
	}
	return all
}

// debuggerWriteTimeout is how long a client may leave lines unread.
const debuggerWriteTimeout = 5 * time.Second

func (s *debugSession) send(out []byte) {
	if len(out) == 0 {
		return
	}
	_ = s.conn.SetWriteDeadline(time.Now().Add(debuggerWriteTimeout))
	_, _ = s.conn.Write(out) // if the client has gone, Ask notices
}

// withoutLock calls f, which waits for the client, without the lock. It reports whether the node still runs.
func (s *debugSession) withoutLock(f func()) bool {
	n, now := s.n, s.n.ks.Now
	runs := n.host.RunUnlocked(f)
	n.ks.Now, n.currentClient = now, s.executingClient // a script sees no time pass
	return runs
}

// Say implements script.Console.
func (s *debugSession) Say(lines []string) {
	w := resp.Writer{Proto: 2}
	w.Array(len(lines))
	for _, line := range lines {
		w.Simple(strings.NewReplacer("\r", " ", "\n", " ").Replace(line))
	}
	s.withoutLock(func() { s.send(w.Buf) })
}

var (
	errDebugProtocol = errors.New("protocol error")
	errDebuggerGone  = errors.New("the client has gone")
)

// maxDebuggerCommandLen is the longest command to the debugger, in bytes.
const maxDebuggerCommandLen = 1 << 20

// Ask implements script.Console.
func (s *debugSession) Ask() (words [][]byte, gone bool, err error) {
	for {
		if len(s.in) > 0 && s.in[0] != '*' {
			return nil, false, errDebugProtocol
		}
		words, used, err := s.reader.Next(s.in)
		switch {
		case err != nil || used > 0 && (len(words) == 0 || len(words[0]) == 0):
			return nil, false, errDebugProtocol
		case used > 0:
			s.in = s.in[used:]
			return words, false, nil
		case len(s.in) > maxDebuggerCommandLen:
			return nil, false, errors.New("max client buffer reached")
		}
		if !s.withoutLock(func() { gone = !s.receive() }) {
			return nil, false, errNodeEnded
		}
		if gone && s.forked {
			return nil, false, errDebuggerGone // nobody would see what the script does in the copy
		}
		if gone {
			return nil, true, nil
		}
	}
}

// receive waits for more input. It returns false when the client has gone.
func (s *debugSession) receive() bool {
	buf := make([]byte, 4096)
	size, err := s.conn.Read(buf)
	s.in = append(s.in, buf[:size]...)
	return size > 0 || err == nil
}

// endDebugging disconnects the debugger of a session that keeps everybody waiting, because somebody may want to end the node. The
// script then runs to its end.
func (st *scriptingState) endDebugging() {
	if s := st.debugSession; s != nil {
		_ = s.conn.SetReadDeadline(time.Unix(1, 0))
	}
}

// yield lets those in who want to pause or end the node, while a line takes long.
func (s *debugSession) yield() error {
	if !s.withoutLock(func() {}) {
		return errNodeEnded
	}
	return nil
}
