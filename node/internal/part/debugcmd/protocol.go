package debugcmd

import (
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/resp"
)

// protocolSamples holds a reply of each type in the protocol, for people who write clients.
var protocolSamples = []struct {
	name string
	send func(ctx *command.Ctx)
}{
	{"string", func(ctx *command.Ctx) { ctx.BulkString("Hello World") }},
	{"integer", func(ctx *command.Ctx) { ctx.Int(12345) }},
	{"double", func(ctx *command.Ctx) { ctx.Double(3.141) }},
	{"bignum", func(ctx *command.Ctx) { ctx.BigNumber("1234567999999999999999999999999999999") }},
	{"null", func(ctx *command.Ctx) { ctx.Null() }},
	{"array", func(ctx *command.Ctx) {
		ctx.Array(3)
		sendInts(ctx, 0, 1, 2)
	}},
	{"set", func(ctx *command.Ctx) {
		ctx.Set(3)
		sendInts(ctx, 0, 1, 2)
	}},
	{"map", sendMap},
	{"attrib", sendAttribute},
	{"push", sendPush},
	{"verbatim", func(ctx *command.Ctx) { ctx.Verbatim("txt", "This is a verbatim\nstring") }},
	{"true", func(ctx *command.Ctx) { ctx.Bool(true) }},
	{"false", func(ctx *command.Ctx) { ctx.Bool(false) }},
}

func sendInts(ctx *command.Ctx, list ...int64) {
	for _, v := range list {
		ctx.Int(v)
	}
}

func sendMap(ctx *command.Ctx) {
	ctx.Map(3)
	for i := range 3 {
		ctx.Int(int64(i))
		ctx.Bool(i == 1)
	}
}

// sendAttribute sends a reply with an attribute before it. RESP2 has no attributes, so it gets only the reply.
func sendAttribute(ctx *command.Ctx) {
	if ctx.Proto >= 3 {
		ctx.Attribute(1)
		ctx.BulkString("key-popularity")
		ctx.Array(2)
		ctx.BulkString("key:123")
		ctx.Int(90)
	}
	ctx.BulkString("Some real reply following the attribute")
}

// sendPush sends a push message and a reply.
func sendPush(ctx *command.Ctx) {
	if ctx.Proto < 3 {
		ctx.Error("ERR RESP2 is not supported by this command")
		return
	}
	message := func(w *resp.Writer) {
		w.Push(2)
		w.BulkString("server-cpu-usage")
		w.Int(42)
	}
	if c := ctx.Client.(*clients.Client); ctx.Speaks.Behaves(clients.ReplyBeforePushSince) {
		c.Push(message)
	} else {
		message(ctx.Writer)
	}
	ctx.BulkString("Some real reply following the push reply")
}

func (dbg *Handler) debugProtocol(ctx *command.Ctx) {
	var names []string
	for _, s := range protocolSamples {
		if core.ArgEqualsFold(ctx.Argv[2], s.name) {
			s.send(ctx)
			return
		}
		names = append(names, s.name)
	}
	ctx.Error("ERR Wrong protocol type name. Please use one of the following: " + strings.Join(names, "|"))
}
