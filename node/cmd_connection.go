package node

import (
	"fmt"
	"math"
	"strings"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/version"
)

func (n *Node) connectionHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"ping": n.cmdPing, "echo": func(ctx *command.Ctx) { ctx.Bulk(ctx.Argv[1]) },
		"auth": n.cmdAuth, "hello": n.cmdHello, "select": n.cmdSelect, "quit": cmdQuit, "reset": n.cmdReset,
	}
}

func (n *Node) cmdPing(ctx *command.Ctx) {
	if len(ctx.Argv) > 2 {
		ctx.Error(command.WrongArity("ping"))
		return
	}
	c := ctx.Client.(*client)
	switch {
	case ctx.Proto == 2 && n.pubsub.Count(c) > 0:
		ctx.Array(2)
		ctx.BulkString("pong")
		if len(ctx.Argv) == 2 {
			ctx.Bulk(ctx.Argv[1])
		} else {
			ctx.BulkString("")
		}
	case len(ctx.Argv) == 2:
		ctx.Bulk(ctx.Argv[1])
	default:
		ctx.Simple("PONG")
	}
}

func (n *Node) cmdSelect(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	id, ok := intArg(ctx, 1)
	switch {
	case !ok:
		ctx.Error(command.ErrNotInteger)
		return
	case n.cluster != nil && id != 0 && !n.clusterHasDatabases():
		ctx.Error(command.ErrClusterSelect)
		return
	case int64(int32(id)) != id:
		ctx.Error(fmt.Sprintf(command.ErrNotBetweenF, math.MinInt32, math.MaxInt32))
		return
	}
	db := n.dbAt(id)
	if db == nil {
		ctx.Error(command.ErrDBIndex)
		return
	}
	c.db = db
	ctx.OK()
}

func cmdQuit(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	ctx.OK()
	c.flags |= flagCloseAfterReply
}

func (n *Node) cmdAuth(ctx *command.Ctx) {
	if len(ctx.Argv) > 3 {
		ctx.Error(command.ErrSyntax)
		return
	}
	user, pass := acl.Default, ctx.Argv[len(ctx.Argv)-1]
	if len(ctx.Argv) == 3 {
		user = ctx.Arg(1)
	} else if n.acl.users.Default().NoPass() {
		ctx.Error(command.ErrAuthNoPassword)
		return
	}
	if !ctx.Client.(*client).logIn(user, pass) {
		ctx.Error(command.ErrWrongPass)
		return
	}
	ctx.OK()
}

func (n *Node) cmdHello(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	proto, later := c.w.Proto, ctx.Speaks.Behaves(version.Redis72)
	var asked helloRequest
	if len(ctx.Argv) > 1 {
		v, ok := intArg(ctx, 1)
		switch {
		case !ok:
			ctx.Error(command.ErrProtoNotInteger)
			return
		case v != 2 && v != 3:
			ctx.Error(command.ErrNoProto)
			return
		}
		proto = int(v)
		if problem := asked.parse(c, ctx.Argv[2:], !later); problem != "" {
			ctx.Error(problem)
			return
		}
	}
	switch {
	case !asked.logIn(c):
		ctx.Error(command.ErrWrongPass)
	case !c.authenticated && later:
		ctx.Error(command.ErrHelloNoAuth72)
	case !c.authenticated:
		ctx.Error(command.ErrHelloNoAuth)
	default:
		asked.setName(c)
		c.w.Proto = proto
		n.replyHello(ctx, c)
	}
}

// helloRequest holds the options of HELLO that are still to be applied, each as its arguments.
type helloRequest struct{ auth, name [][]byte }

func (h *helloRequest) logIn(c *client) bool {
	auth := h.auth
	h.auth = nil
	return auth == nil || c.logIn(string(auth[0]), auth[1])
}

func (h *helloRequest) setName(c *client) {
	if h.name != nil {
		c.name, h.name = string(h.name[0]), nil
	}
}

// parse reads the options. With runWithLockHeld it applies each before it reads the next, as Redis 7.0 does; an error doesn't undo them.
func (h *helloRequest) parse(c *client, argv [][]byte, atOnce bool) (problem string) {
	for len(argv) > 0 {
		switch word := strings.ToUpper(string(argv[0])); {
		case word == "AUTH" && len(argv) > 2:
			h.auth, argv = argv[1:3], argv[3:]
		case word == "SETNAME" && len(argv) > 1:
			if !validClientName(string(argv[1])) {
				return command.ErrClientName
			}
			h.name, argv = argv[1:2], argv[2:]
		default:
			return fmt.Sprintf(command.ErrHelloOptionF, argv[0])
		}
		if atOnce {
			if !h.logIn(c) {
				return command.ErrWrongPass
			}
			h.setName(c)
		}
	}
	return ""
}

func (n *Node) replyHello(ctx *command.Ctx, c *client) {
	fields := 7
	if n.sentinel != nil {
		fields = 6 // a sentinel has no role
	}
	server, release := "redis", ctx.Speaks.RedisRelease()
	if n.identifiesAsValkey() {
		server, release = "valkey", ctx.Speaks.Release()
	}
	ctx.Map(fields)
	ctx.BulkString("server")
	ctx.BulkString(server)
	ctx.BulkString("version")
	ctx.BulkString(release)
	ctx.BulkString("proto")
	ctx.Int(int64(c.w.Proto))
	ctx.BulkString("id")
	ctx.Int(int64(c.id))
	ctx.BulkString("mode")
	ctx.BulkString(n.modeName())
	if n.sentinel == nil {
		ctx.BulkString("role")
		if n.isReplica() {
			ctx.BulkString("replica")
		} else {
			ctx.BulkString("master")
		}
	}
	ctx.BulkString("modules")
	ctx.Array(0)
}

// identifiesAsValkey reports whether replies name Valkey. With extended-redis-compatibility, some name Redis instead.
func (n *Node) identifiesAsValkey() bool { return n.directives.Product() == "Valkey" }

// cmdReset brings the connection back to the state of a new one.
func (n *Node) cmdReset(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if c.hasFlag(flagReplica|flagMaster) && !c.hasFlag(flagMonitor) {
		ctx.Error(command.ErrReset)
		return
	}
	delete(n.monitors, c)
	c.flags &^= flagMonitor | flagReplica | flagReplyOff | flagReplySkipNext | flagAsking | flagReadOnly
	if ctx.Speaks.Behaves(version.Redis72) {
		c.flags &^= flagNoEvict | flagNoTouch
	}
	if !c.hasFlag(flagReplySkip) {
		c.unmuteReplies()
	}
	n.discard(c)
	n.pubsub.UnsubscribeAll(c)
	n.tracking.untrack(c)
	c.db, c.name, c.w.Proto = n.ks.DB(0), "", 2
	c.logOut()
	c.outputBeforeReset = c.unsentBytes()
	ctx.Simple("RESET")
}
