package node

import (
	"log/slog"
	"math/rand/v2"
	"net"
	"os"

	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/engine/data"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/io/transport"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Embedded is a node that another package drives, as lab/miniredis does. It has no listener, no files, no log and no periodic work. While
// it has no connections it has no goroutines either, so it need not be ended.
type Embedded struct {
	node     *Node
	commands *Commands
	owner    any
	keyTime  func() int64
	handlers map[string]command.Handler // the node's serverHandlers; nil until one is needed
}

// Commands is a command table that embedded nodes share. Building a table is most of the start of other nodes.
type Commands struct {
	table   *command.Table
	ruleIDs []int
}

// NewCommands returns a table in which each command has the handler that wrap returns for it. wrap finds the usual one in the Spec.
func NewCommands(wrap func(*command.Spec) command.Handler) (*Commands, error) {
	var blank Node
	blank.clients.Init()
	byName := blank.serverHandlers() // for their names
	for name := range byName {
		byName[name] = func(ctx *command.Ctx) {
			n := ctx.Server.(*Node)
			if n.embedded.handlers == nil {
				n.embedded.handlers = n.serverHandlers()
			}
			n.embedded.handlers[name](ctx)
		}
	}
	table, err := command.NewTable(version.All, data.Handlers(), byName)
	if err != nil {
		return nil, err
	}
	for id := range table.Len() {
		if spec := table.ByID(id); spec.Handler != nil {
			spec.Handler = wrap(spec)
		}
	}
	return &Commands{table, clients.ACLRuleIDs(table, command.Catalog(version.All, false))}, nil
}

// Embed returns a node with the default directives; it ignores cfg.Args. KeyTime returns the time by which keys expire, in milliseconds
// of Unix time; it must not call the node. Handlers get owner from [Owner].
func Embed(cfg Config, commands *Commands, owner any, keyTime func() int64) (*Embedded, error) {
	e := &Embedded{commands: commands, owner: owner, keyTime: keyTime}
	cfg.Logger = slog.New(slog.DiscardHandler)
	set, err := config.Parse([]string{"--save", "", "--dir", os.DevNull}, nil, nil) // no file can be created there
	if err != nil {
		return nil, err
	}
	if e.node, err = newNode(cfg, set, e); err != nil {
		return nil, err
	}
	return e, nil
}

// Owner returns the owner of the embedded node that runs a command.
func Owner(ctx *command.Ctx) any { return ctx.Server.(*Node).embedded.owner }

// Spec returns the description of a command, or nil if the node does not have it.
func (e *Embedded) Spec(name string) *command.Spec { return e.commands.table.Find(name) }

// Seed makes the node's random choices repeatable.
func (e *Embedded) Seed(seed uint64) {
	if e.node.env.Enter() {
		defer e.node.env.Leave()
		*e.node.env.Rand = *rand.New(rand.NewPCG(seed, seed))
	}
}

// Hook sees each command of a session first. known says whether the node has the command. A Hook must return at once and must not call the
// node. If it returns a function, the client waits while that runs on a goroutine of its own, with the client's protocol version and name.
// Then the node runs the command, unless the function has handled it.
type Hook func(argv [][]byte, known bool) func(proto int, clientName string) (handled bool)

// Session is a client of an embedded node.
type Session struct {
	node        *Node
	client      *clients.Client
	stream      *transport.Stream // nil without a connection
	hook        Hook
	isAfterHook bool // the current command has passed the hook
}

// Connect serves a connection until it is closed. A session without a hook is the owner's own: it needs no password, may use [Session.Do], and
// needs no connection. Connect returns nil if a panic has ended the node.
func (e *Embedded) Connect(conn net.Conn, hook Hook) *Session {
	n := e.node
	if !n.env.Enter() {
		return nil
	}
	defer n.env.Leave()
	s := &Session{node: n, hook: hook}
	if conn == nil {
		s.client = n.clients.NewClient(nil, "", "")
		n.clients.Unlist(s.client) // CLIENT LIST and INFO show connections only
	} else {
		s.stream = transport.NewStream(n.env.Host, conn)
		s.client = n.clients.NewClient(s.stream, core.AddrString(conn.RemoteAddr()), core.AddrString(conn.LocalAddr()))
		s.stream.Serve(s.client)
	}
	if hook == nil {
		s.client.User, s.client.Authenticated, s.client.W.Full = nil, true, nil
	} else {
		s.client.Intercept = s.intercept
		n.env.Stats.Connections++
	}
	return s
}

// intercept reports whether the client has to wait for its hook.
func (s *Session) intercept(argv [][]byte, known bool) bool {
	c, n := s.client, s.node
	c.FollowPassword()
	if s.isAfterHook || c.DelayedFault != nil {
		return false
	}
	run := s.hook(argv, known)
	if run == nil {
		return false
	}
	block, argv, proto, name := &clients.Block{AwaitsExternalReply: true}, core.CopyArgs(argv), c.W.Proto, c.Name
	c.Block = block
	go func() { // not the node's goroutine: a panic is the owner's
		handled := run(proto, name)
		if !n.env.Enter() {
			return
		}
		defer n.env.Leave()
		if c.Block != block {
			return // the client has left
		}
		if c.Block = nil; !handled {
			s.isAfterHook = true
			n.dispatcher.ProcessCommand(c, argv)
			s.isAfterHook = false
		}
		n.clients.Resume(c)
	}()
	return true
}

// Do runs a command that does not block in a database, without the checks that the commands of clients pass, and returns the reply.
func (s *Session) Do(db int, words ...string) resp.Value {
	c, n := s.client, s.node
	argv := resp.ConvertWords[[]byte](words)
	if !n.env.Enter() {
		return resp.Value{Kind: resp.SimpleError, Text: "ERR " + core.ErrNodeEnded.Error()}
	}
	defer n.env.Leave()
	spec, outcome := n.env.Commands.Lookup(argv)
	if outcome != command.Found {
		return resp.Value{Kind: resp.SimpleError, Text: outcome.Error(spec, argv)}
	}
	if c.DB = n.env.Keys.DB(db); c.DB == nil {
		return resp.Value{Kind: resp.SimpleError, Text: command.ErrDBIndex}
	}
	mark := c.W.Mark()
	n.dispatcher.Call(c, spec, argv)
	reply, _, _ := resp.Parse(c.W.Since(mark)) // the node has written it
	c.W.Truncate(mark)
	return reply
}

// Write sends bytes to the client, after the replies so far.
func (s *Session) Write(p []byte) (int, error) {
	c, n := s.client, s.node
	if !n.env.Enter() {
		return 0, net.ErrClosed
	}
	defer n.env.Leave()
	if c.HasFlag(clients.FlagCloseNow) {
		return 0, net.ErrClosed
	}
	c.W.Raw(p)
	c.AfterPush()
	return len(p), nil
}

// Quit closes the connection when its output has been sent.
func (s *Session) Quit() {
	if c := s.client; s.node.env.Enter() {
		defer s.node.env.Leave()
		c.Flags |= clients.FlagCloseAfterReply
		c.MarkHasOutput()
	}
}

// Wait waits until the session's connection has ended.
func (s *Session) Wait() { s.stream.Wait() }
