package scripting

import (
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/script"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/resp"
)

// debugSession runs the next script of a client after SCRIPT DEBUG. The client decides when each line runs, and no other client
// can wait for that. The script therefore runs in a copy of the node, which is thrown away. With SCRIPT DEBUG SYNC it runs in the
// node itself, and nobody else is served until it ends.
//
// A transaction with a script runs in the session as a whole. Redis makes its copy in the middle, and keeps what the other
// commands change.
type debugSession struct {
	owner  *clients.Client
	spec   *command.Spec // EVAL, or the EXEC of a transaction that contains one
	argv   [][]byte
	forked bool

	rt              *Runtime        // where the script runs
	executingClient *clients.Client // owner, or its copy in rt
	conn            net.Conn        // belongs to the session alone
	in              []byte
	reader          resp.Reader
	debugger        *script.Debugger
}

// scriptDebug implements SCRIPT DEBUG.
func (rt *Runtime) scriptDebug(ctx *command.Ctx) {
	c := ctx.Client.(*clients.Client)
	mode := clients.Flags(0)
	switch {
	case core.ArgEqualsFold(ctx.Argv[2], "no"):
	case core.ArgEqualsFold(ctx.Argv[2], "yes"):
		mode = clients.FlagDebugNextScript
	case core.ArgEqualsFold(ctx.Argv[2], "sync"):
		mode = clients.FlagDebugNextScript | clients.FlagDebugSync
	default:
		ctx.Error(command.ErrScriptDebugMode)
		return
	}
	if mode != 0 && rt.Config.Bounds != nil {
		ctx.Error(errNoDebugger)
		return
	}
	if mode != 0 && c.W.Len() > 0 { // the client may already have read what the transport has taken
		ctx.Error(command.ErrScriptDebug)
		return
	}
	c.Flags = c.Flags&^(clients.FlagDebugNextScript|clients.FlagDebugSync) | mode
	ctx.OK()
}

// StartDebugSession starts a session if the command runs a script; the client has asked for one. It returns false if the command is to run
// as usual.
func (rt *Runtime) StartDebugSession(c *clients.Client, spec *command.Spec, argv [][]byte) bool {
	if c.Conn == nil || !runsEval(c, spec) {
		return false
	}
	s := &debugSession{rt: rt, owner: c, spec: spec, argv: core.CopyArgs(argv), forked: !c.HasFlag(clients.FlagDebugSync)}
	stream, err := c.Conn.Detach()
	if err != nil {
		rt.Warnf("No session to debug a script: %v", err)
		c.CloseAsync()
		return true
	}
	c.Conn, c.HoldOutput = stream, true
	c.Flags |= clients.FlagInDebugSession
	stream.HandOver(s.run)
	return true
}

// runsEval reports whether a command is an EVAL, or an EXEC with an EVAL in its queue.
func runsEval(c *clients.Client, spec *command.Spec) bool {
	if spec.Name == "exec" && spec.Parent == "" && c.Multi != nil {
		for _, q := range c.Multi.Queue {
			if runsEval(c, q.Spec) {
				return true
			}
		}
	}
	return spec.Name == "eval" || spec.Name == "eval_ro"
}

// run runs the session from beginning to end. conn belongs to the session alone.
func (s *debugSession) run(conn net.Conn) {
	s.conn = conn
	home, c := s.rt, s.owner
	if !home.Enter() {
		return
	}
	s.in, c.QueryBuf = c.QueryBuf, nil
	s.reader.Limits = c.Reader.Limits
	s.executingClient = c
	earlier := s.takeReplies()
	s.withoutLock(func() { s.send(earlier) })
	if !s.forked {
		home.Noticef("Synchronous debugging of a script begins: nobody else is served")
		s.execute()
		home.Noticef("Synchronous debugging of a script has ended")
	} else {
		home.Leave()
		s.executeInFork()
		if !home.Enter() {
			return
		}
	}
	home.Clients.RemoveClient(c)
	home.Leave()
}

// executeInFork runs the command in a copy of the node.
func (s *debugSession) executeInFork() {
	home := s.rt
	own, player, err := home.fork(s.owner)
	if err != nil {
		home.Warnf("No session to debug a script: %v", err)
		s.send([]byte("-" + command.ErrPrefix + err.Error() + "\r\n"))
		return
	}
	defer own.Host.Kill()
	defer context.AfterFunc(home.Host.Context(), own.Host.Kill)()
	if own.Enter() {
		s.rt, s.executingClient, s.spec = own, player, own.Clients.LocalCommandSpec(s.argv)
		s.execute()
		own.Leave()
	}
}

// execute runs the command and sends its reply. The lock of the session's node is held.
func (s *debugSession) execute() {
	rt, c := s.rt, s.executingClient
	rt.Host.BeginLongCommand()
	timeout := time.Duration(rt.Directives.Int("busy-reply-threshold")) * time.Millisecond
	if timeout == 0 {
		timeout = 5 * time.Second
	}
	s.debugger = script.NewDebugger(s, timeout)
	rt.debugSession, rt.Clients.Current = s, c
	mark := c.W.Mark()
	rt.Dispatcher.Call(c, s.spec, s.argv)
	if text, failed := c.ErrorReplyAt(mark); failed {
		rt.Clients.RecordError(text)
	}
	s.debugger.End()
	result := s.takeReplies()
	s.withoutLock(func() { s.send(result) })
	rt.debugSession, rt.Clients.Current = nil, nil
	rt.Host.EndLongCommand()
}

// takeReplies takes all output that was written for the client.
func (s *debugSession) takeReplies() (all []byte) {
	for out := s.executingClient.W.Next(); out != nil; out = s.executingClient.W.Next() {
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
	rt, now := s.rt, s.rt.Keys.Now
	runs := rt.Host.RunUnlocked(f)
	rt.Keys.Now, rt.Clients.Current = now, s.executingClient // a script sees no time pass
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
			return nil, false, core.ErrNodeEnded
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

// EndDebugging disconnects the debugger of a session that keeps everybody waiting, because somebody may want to end the node. The
// script then runs to its end.
func (rt *Runtime) EndDebugging() {
	if s := rt.debugSession; s != nil {
		_ = s.conn.SetReadDeadline(time.Unix(1, 0))
	}
}

// yield lets those in who want to pause or end the node, while a line takes long.
func (s *debugSession) yield() error {
	if !s.withoutLock(func() {}) {
		return core.ErrNodeEnded
	}
	return nil
}

// errNoDebugger is the reply to SCRIPT DEBUG. Each debug session would copy the node, and its script could run for any time.
const errNoDebugger = "ERR scripts are not debugged on this node"

// fork returns a copy of the node that nobody else knows, as Redis gets one by fork(2). The copy has the data of this moment, and
// changes to it have no effect elsewhere. It listens nowhere, saves nothing, has no replicas and knows no cluster, so it serves all
// slots. player is the counterpart of c in the copy. The caller must end the copy with Kill. fork is called without the lock, and the
// node serves others meanwhile.
func (rt *Runtime) fork(c *clients.Client) (own *Runtime, player *clients.Client, err error) {
	if !rt.Enter() {
		return nil, nil, core.ErrNodeEnded
	}
	rt.Stats.TotalForks++
	if own, err = rt.NewFork(); err != nil {
		rt.Leave()
		return nil, nil, err
	}
	sizes := rt.dbSizes()
	rt.Leave()
	for i, size := range sizes {
		own.Keys.DB(i).Expect(size[0], size[1]) // slow for many keys, so not under the lock
	}
	if !rt.Enter() {
		own.Host.Kill()
		return nil, nil, core.ErrNodeEnded
	}
	player = own.Clients.CloneClientIntoFork(c)
	if !rt.Disk.CopyKeysToFork(own.Keys) {
		own.Host.Kill()
		return nil, nil, core.ErrNodeEnded
	}
	rt.Leave()
	return own, player, nil
}

// dbSizes returns how many keys and expiry times each database has.
func (rt *Runtime) dbSizes() (list [][2]int) {
	for i := range rt.Keys.Databases() {
		list = append(list, [2]int{rt.Keys.DB(i).Len(), rt.Keys.DB(i).Expires()})
	}
	return list
}
