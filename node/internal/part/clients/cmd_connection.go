package clients

import (
	"fmt"
	"math"
	"strings"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

func (reg *Registry) ConnectionHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"ping": reg.cmdPing, "echo": func(ctx *command.Ctx) { ctx.Bulk(ctx.Argv[1]) },
		"auth": reg.cmdAuth, "hello": reg.cmdHello, "select": reg.cmdSelect, "quit": cmdQuit, "reset": reg.cmdReset,
	}
}

func (reg *Registry) cmdPing(ctx *command.Ctx) {
	if len(ctx.Argv) > 2 {
		ctx.Error(command.WrongArity("ping"))
		return
	}
	c := ctx.Client.(*Client)
	switch {
	case ctx.Proto == 2 && reg.PubSub.Count(c) > 0:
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

func (reg *Registry) cmdSelect(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	id, ok := core.IntArg(ctx, 1)
	switch {
	case !ok:
		ctx.Error(command.ErrNotInteger)
		return
	case reg.ClusterOpen && id != 0 && !reg.ClusterHasDatabases():
		ctx.Error(command.ErrClusterSelect)
		return
	case int64(int32(id)) != id:
		ctx.Error(fmt.Sprintf(command.ErrNotBetweenF, math.MinInt32, math.MaxInt32))
		return
	}
	db := reg.DBAt(id)
	if db == nil {
		ctx.Error(command.ErrDBIndex)
		return
	}
	c.DB = db
	ctx.OK()
}

func cmdQuit(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	ctx.OK()
	c.Flags |= FlagCloseAfterReply
}

func (reg *Registry) cmdAuth(ctx *command.Ctx) {
	if len(ctx.Argv) > 3 {
		ctx.Error(command.ErrSyntax)
		return
	}
	user, pass := acl.Default, ctx.Argv[len(ctx.Argv)-1]
	if len(ctx.Argv) == 3 {
		user = ctx.Arg(1)
	} else if reg.acl.users.Default().NoPass() {
		ctx.Error(command.ErrAuthNoPassword)
		return
	}
	if !ctx.Client.(*Client).logIn(user, pass) {
		ctx.Error(command.ErrWrongPass)
		return
	}
	ctx.OK()
}

func (reg *Registry) cmdHello(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	proto, later := c.W.Proto, ctx.Speaks.Behaves(version.Redis72)
	var asked helloRequest
	if len(ctx.Argv) > 1 {
		v, ok := core.IntArg(ctx, 1)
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
	case !c.Authenticated && later:
		ctx.Error(command.ErrHelloNoAuth72)
	case !c.Authenticated:
		ctx.Error(command.ErrHelloNoAuth)
	default:
		asked.setName(c)
		c.W.Proto = proto
		reg.replyHello(ctx, c)
	}
}

// helloRequest holds the options of HELLO that are still to be applied, each as its arguments.
type helloRequest struct{ auth, name [][]byte }

func (h *helloRequest) logIn(c *Client) bool {
	auth := h.auth
	h.auth = nil
	return auth == nil || c.logIn(string(auth[0]), auth[1])
}

func (h *helloRequest) setName(c *Client) {
	if h.name != nil {
		c.Name, h.name = string(h.name[0]), nil
	}
}

// parse reads the options. With runWithLockHeld it applies each before it reads the next, as Redis 7.0 does; an error doesn't undo them.
func (h *helloRequest) parse(c *Client, argv [][]byte, atOnce bool) (problem string) {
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

func (reg *Registry) replyHello(ctx *command.Ctx, c *Client) {
	fields := 7
	if reg.Directives.Sentinel() {
		fields = 6 // a sentinel has no role
	}
	server, release := "redis", ctx.Speaks.RedisRelease()
	if reg.IdentifiesAsValkey() {
		server, release = "valkey", ctx.Speaks.Release()
	}
	ctx.Map(fields)
	ctx.StringField("server", server)
	ctx.StringField("version", release)
	ctx.IntField("proto", int64(c.W.Proto))
	ctx.IntField("id", int64(c.ID))
	ctx.StringField("mode", reg.ModeName())
	if !reg.Directives.Sentinel() {
		ctx.BulkString("role")
		if reg.Replication.IsReplica() {
			ctx.BulkString("replica")
		} else {
			ctx.BulkString("master")
		}
	}
	ctx.BulkString("modules")
	ctx.Array(0)
}

// cmdReset brings the connection back to the state of a new one.
func (reg *Registry) cmdReset(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	if c.HasFlag(FlagReplica|FlagMaster) && !c.HasFlag(flagMonitor) {
		ctx.Error(command.ErrReset)
		return
	}
	delete(reg.monitors, c)
	c.Flags &^= flagMonitor | FlagReplica | FlagReplyOff | flagReplySkipNext | FlagAsking | FlagReadOnly
	if ctx.Speaks.Behaves(version.Redis72) {
		c.Flags &^= flagNoEvict | flagNoTouch
	}
	if !c.HasFlag(flagReplySkip) {
		c.UnmuteReplies()
	}
	reg.discard(c)
	reg.PubSub.UnsubscribeAll(c)
	reg.tracking.untrack(c)
	c.DB, c.Name, c.W.Proto = reg.Keys.DB(0), "", 2
	c.logOut()
	c.outputBeforeReset = c.unsentBytes()
	ctx.Simple("RESET")
}
