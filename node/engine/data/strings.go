package data

import (
	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

func stringHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"get": get, "set": set, "setnx": setnx, "setex": setex, "psetex": psetex,
		"getset": getset, "getdel": getdel, "getex": getex,
		"mget": mget, "mset": mset, "msetnx": msetnx, "msetex": msetex,
		"delex": delex, "delifeq": delifeq, "digest": digest,
		"append": appendCommand, "strlen": strlen, "setrange": setrange, "getrange": getrange, "substr": getrange,
		"incr": incr, "decr": decr, "incrby": incrby, "decrby": decrby, "incrbyfloat": incrbyfloat,
		"lcs": lcs,
	}
}

func get(c *command.Ctx) { replyString(c, c.Argv[1]) }

// replyString replies with the string at key. It returns false if it has replied with an error.
func replyString(c *command.Ctx, key []byte) bool {
	o, ok := lookupRead(c, key, store.KindString)
	switch {
	case !ok:
		return false
	case o == nil:
		c.Null()
	default:
		c.Bulk(o.Bytes())
	}
	return true
}

func mget(c *command.Ctx) {
	c.Array(len(c.Argv) - 1)
	for _, key := range c.Argv[1:] {
		if o := c.DB.Get(key); o != nil && o.Kind() == store.KindString {
			c.Bulk(o.Bytes())
		} else {
			c.Null()
		}
	}
}

func setnx(c *command.Ctx) {
	if c.DB.Exists(c.Argv[1]) {
		c.Int(0)
		return
	}
	putString(c, c.Argv[1], c.Argv[2])
	c.Int(1)
}

// putString stores a string and drops the key's expiry.
func putString(c *command.Ctx, key, value []byte) {
	c.DB.Put(key, c.Keys.NewString(value))
	c.Changed('$', "set", key)
}

func getset(c *command.Ctx) {
	if !replyString(c, c.Argv[1]) {
		return
	}
	putString(c, c.Argv[1], c.Argv[2])
	c.Propagate([]byte("SET"), c.Argv[1], c.Argv[2])
}

func getdel(c *command.Ctx) {
	if !replyString(c, c.Argv[1]) || !c.DB.Delete(c.Argv[1]) {
		return
	}
	c.Changed('g', "del", c.Argv[1])
	c.Propagate([]byte("DEL"), c.Argv[1])
}

func mset(c *command.Ctx) {
	if len(c.Argv)%2 == 0 {
		c.Error(command.WrongArity("mset"))
		return
	}
	putStrings(c)
	c.OK()
}

func msetnx(c *command.Ctx) {
	if len(c.Argv)%2 == 0 {
		c.Error(command.WrongArity("msetnx"))
		return
	}
	for i := 1; i < len(c.Argv); i += 2 {
		if c.DB.Exists(c.Argv[i]) {
			c.Int(0)
			return
		}
	}
	putStrings(c)
	c.Int(1)
}

func putStrings(c *command.Ctx) {
	for i := 1; i < len(c.Argv); i += 2 {
		putString(c, c.Argv[i], c.Argv[i+1])
	}
}

func strlen(c *command.Ctx) {
	if o, ok := lookupRead(c, c.Argv[1], store.KindString); ok {
		c.Int(int64(len(bytesOrNil(o))))
	}
}
