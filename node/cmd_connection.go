package node

import (
	"fmt"
	"math"
	"strings"

	"redislab/node/acl"
	"redislab/node/command"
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
	case ctx.Proto == 2 && n.hub.Count(c) > 0:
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
	case n.cluster != nil && id != 0:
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
	c.flags |= flagCloseAfter
}

func (n *Node) cmdAuth(ctx *command.Ctx) {
	if len(ctx.Argv) > 3 {
		ctx.Error(command.ErrSyntax)
		return
	}
	user, pass := acl.Default, ctx.Argv[len(ctx.Argv)-1]
	if len(ctx.Argv) == 3 {
		user = ctx.Arg(1)
	} else if n.access.users.Default().NoPass() {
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
	proto := c.w.Proto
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
		if problem := helloOptions(c, ctx.Argv[2:]); problem != "" {
			ctx.Error(problem)
			return
		}
	}
	if !c.authed {
		ctx.Error(command.ErrHelloNoAuth)
		return
	}
	c.w.Proto = proto
	n.replyHello(ctx, c)
}

// helloOptions applies each option before it reads the next one, as Redis does. An error does not undo the options before it.
func helloOptions(c *client, argv [][]byte) (problem string) {
	for len(argv) > 0 {
		switch word := strings.ToUpper(string(argv[0])); {
		case word == "AUTH" && len(argv) > 2:
			if !c.logIn(string(argv[1]), argv[2]) {
				return command.ErrWrongPass
			}
			argv = argv[3:]
		case word == "SETNAME" && len(argv) > 1:
			name := string(argv[1])
			if !validClientName(name) {
				return command.ErrClientName
			}
			c.name = name
			argv = argv[2:]
		default:
			return fmt.Sprintf(command.ErrHelloOptionF, argv[0])
		}
	}
	return ""
}

func (n *Node) replyHello(ctx *command.Ctx, c *client) {
	fields := 7
	if n.sentinel != nil {
		fields = 6 // a sentinel has no role
	}
	ctx.Map(fields)
	ctx.BulkString("server")
	ctx.BulkString("redis")
	ctx.BulkString("version")
	ctx.BulkString(ctx.Speaks.Release())
	ctx.BulkString("proto")
	ctx.Int(int64(c.w.Proto))
	ctx.BulkString("id")
	ctx.Int(int64(c.id))
	ctx.BulkString("mode")
	ctx.BulkString(n.mode())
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

// cmdReset brings the connection back to the state of a new one.
func (n *Node) cmdReset(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if c.is(flagReplica|flagMaster) && !c.is(flagMonitor) {
		ctx.Error(command.ErrReset)
		return
	}
	delete(n.monitors, c)
	c.flags &^= flagMonitor | flagReplica | flagReplyOff | flagReplySkipNext | flagAsking | flagReadOnly
	if !c.is(flagReplySkip) {
		c.unmute()
	}
	n.discard(c)
	n.hub.Leave(c)
	n.caching.untrack(c)
	c.db, c.name, c.w.Proto = n.ks.DB(0), "", 2
	c.logOut()
	c.earlier = c.unread()
	ctx.Simple("RESET")
}
