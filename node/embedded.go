package node

import (
	"log/slog"
	"math/rand/v2"
	"net"
	"os"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/data"
	"redislab/node/pubsub"
	"redislab/node/resp"
	"redislab/node/transport"
	"redislab/node/version"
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
	byName := (&Node{pubsub: pubsub.New[*client]()}).serverHandlers() // for their names
	for name := range byName {
		byName[name] = func(ctx *command.Ctx) {
			n := ctx.Server.(*Node)
			if n.cfg.embedded.handlers == nil {
				n.cfg.embedded.handlers = n.serverHandlers()
			}
			n.cfg.embedded.handlers[name](ctx)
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
	return &Commands{table, aclRuleIDs(table, command.Catalog(version.All, false))}, nil
}

// Embed returns a node with the default directives; it ignores cfg.Args. keyTime returns the time by which keys expire, in milliseconds
// of Unix time; it must not call the node. Handlers get owner from [Owner].
func Embed(cfg Config, commands *Commands, owner any, keyTime func() int64) (*Embedded, error) {
	e := &Embedded{commands: commands, owner: owner, keyTime: keyTime}
	cfg.embedded, cfg.Logger = e, slog.New(slog.DiscardHandler)
	set, err := config.Parse([]string{"--save", "", "--dir", os.DevNull}, nil, nil) // no file can be created there
	if err != nil {
		return nil, err
	}
	if e.node, err = newNode(cfg, set); err != nil {
		return nil, err
	}
	e.node.newFork = newNode
	return e, nil
}

// Owner returns the owner of the embedded node that runs a command.
func Owner(ctx *command.Ctx) any { return ctx.Server.(*Node).cfg.embedded.owner }

// Spec returns the description of a command, or nil if the node does not have it.
func (e *Embedded) Spec(name string) *command.Spec { return e.commands.table.Find(name) }

// Seed makes the node's random choices repeatable.
func (e *Embedded) Seed(seed uint64) {
	if e.node.enter() {
		defer e.node.leave()
		*e.node.rand = *rand.New(rand.NewPCG(seed, seed))
	}
}

// Hook sees each command of a session first. known says whether the node has the command. A Hook must return at once and must not call the
// node. If it returns a function, the client waits while that runs on a goroutine of its own, with the client's protocol version and name.
// Then the node runs the command, unless the function has handled it.
type Hook func(argv [][]byte, known bool) func(proto int, clientName string) (handled bool)

// Session is a client of an embedded node.
type Session struct {
	client      *client
	stream      *transport.Stream // nil without a connection
	hook        Hook
	isAfterHook bool // the current command has passed the hook
	hasLoggedIn bool
}

// Connect serves a connection until it is closed. A session without a hook is the owner's own: it needs no password, may use [Session.Do], and
// needs no connection. Connect returns nil if a panic has ended the node.
func (e *Embedded) Connect(conn net.Conn, hook Hook) *Session {
	n := e.node
	if !n.enter() {
		return nil
	}
	defer n.leave()
	s := &Session{hook: hook}
	if conn == nil {
		s.client = n.newClient(nil, "", "")
		delete(n.clients, s.client.id) // CLIENT LIST and INFO show connections only
	} else {
		s.stream = transport.NewStream(n.host, conn)
		s.client = n.newClient(s.stream, addrString(conn.RemoteAddr()), addrString(conn.LocalAddr()))
		s.stream.Serve(s.client)
	}
	if hook == nil {
		s.client.user, s.client.authenticated, s.client.w.Full = nil, true, nil
	} else {
		s.client.session = s
		n.stats.connections++
	}
	return s
}

// intercept reports whether the client has to wait for its hook.
func (s *Session) intercept(argv [][]byte, known bool) bool {
	c, n := s.client, s.client.n
	if !s.hasLoggedIn {
		c.authenticated = !n.acl.authRequired // a new password applies to this connection too
	}
	if s.isAfterHook || c.delayedFault != nil {
		return false
	}
	run := s.hook(argv, known)
	if run == nil {
		return false
	}
	block, argv, proto, name := &blockState{awaitsExternalReply: true}, copyArgs(argv), c.w.Proto, c.name
	c.block = block
	go func() { // not the node's goroutine: a panic is the owner's
		handled := run(proto, name)
		if !n.enter() {
			return
		}
		defer n.leave()
		if c.block != block {
			return // the client has left
		}
		if c.block = nil; !handled {
			s.isAfterHook = true
			c.processCommand(argv)
			s.isAfterHook = false
		}
		n.unblockedClients = append(n.unblockedClients, c)
	}()
	return true
}

// Do runs a command that does not block in a database, without the checks that the commands of clients pass, and returns the reply.
func (s *Session) Do(db int, words ...string) resp.Value {
	c, n := s.client, s.client.n
	argv := make([][]byte, len(words))
	for i, word := range words {
		argv[i] = []byte(word)
	}
	if !n.enter() {
		return resp.Value{Kind: resp.SimpleError, Text: "ERR " + errNodeEnded.Error()}
	}
	defer n.leave()
	spec, outcome := n.commandTable.Lookup(argv)
	if outcome != command.Found {
		return resp.Value{Kind: resp.SimpleError, Text: outcome.Error(spec, argv)}
	}
	if c.db = n.ks.DB(db); c.db == nil {
		return resp.Value{Kind: resp.SimpleError, Text: command.ErrDBIndex}
	}
	mark := c.w.Mark()
	n.call(c, spec, argv)
	reply, _, _ := resp.Parse(c.w.Since(mark)) // the node has written it
	c.w.Truncate(mark)
	return reply
}

// Write sends bytes to the client, after the replies so far.
func (s *Session) Write(p []byte) (int, error) {
	c, n := s.client, s.client.n
	if !n.enter() {
		return 0, net.ErrClosed
	}
	defer n.leave()
	if c.hasFlag(flagCloseNow) {
		return 0, net.ErrClosed
	}
	c.w.Raw(p)
	c.afterPush()
	return len(p), nil
}

// Quit closes the connection when its output has been sent.
func (s *Session) Quit() {
	if c := s.client; c.n.enter() {
		defer c.n.leave()
		c.flags |= flagCloseAfterReply
		c.markHasOutput()
	}
}

// Wait waits until the session's connection has ended.
func (s *Session) Wait() { s.stream.Wait() }
