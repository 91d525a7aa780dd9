package assertions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/widget"
)

// plainMethods are methods of go-redis whose parameters are their command's arguments.
const plainMethods = "ClientList ClusterCountKeysInSlot ClusterGetKeysInSlot ClusterInfo ClusterKeySlot ClusterMyID ClusterNodes ClusterShards " +
	"ClusterSlots ConfigGet ConfigSet DBSize Del Exists Get HGet HGetAll HLen Incr Info Keys LastSave LIndex LLen LRange MGet Ping Publish RPush " +
	"SCard SlowLogGet StrLen TTL Type"

// sentinelMethods are the methods of go-redis's SentinelClient, by their subcommand.
var sentinelMethods = map[string]string{
	"get-master-addr-by-name": "GetMasterAddrByName", "master": "Master", "masters": "Masters", "replicas": "Replicas", "sentinels": "Sentinels",
	"ckquorum": "CkQuorum",
}

// goCall returns a call as Go code.
func goCall(c kit.Call) string {
	method, params := methodOf(c)
	if c.Raw {
		return "conn.Do(" + strings.Join(params, ", ") + ")"
	}
	return "rdb." + method + "(" + strings.Join(slices.Insert(params, 0, "ctx"), ", ") + ")"
}

// methodOf returns the method of go-redis that made a call, and its parameters after the context. A hook sees only the command, so methods
// that this file doesn't list appear as the Do that sends the same.
func methodOf(c kit.Call) (method string, params []string) {
	method, args := "Do", c.Cmd.Args()
	if _, isDo := c.Cmd.(*redis.Cmd); !isDo {
		method, args = typedMethod(args)
	}
	isCut := len(args) > maxArgs
	if isCut {
		args = args[:argsOfLongCall]
	}
	for _, a := range args {
		if b, ok := a.([]byte); ok {
			a = string(b)
		}
		if s, ok := a.(string); ok {
			a = fmt.Sprintf("%q", widget.Truncate(widget.Clip(s, maxLineBytes), maxArgWidth))
		}
		params = append(params, fmt.Sprint(a))
	}
	if isCut {
		params = append(params, "…")
	}
	return method, params
}

func typedMethod(args []any) (method string, params []any) {
	if len(args) == 3 && args[0] == "set" {
		return "Set", []any{args[1], args[2], 0}
	}
	if len(args) > 1 && args[0] == "sentinel" {
		if method, ok := sentinelMethods[fmt.Sprint(args[1])]; ok {
			return method, args[2:]
		}
	}
	for n := 1; n <= min(2, len(args)); n++ {
		for m := range strings.FieldsSeq(plainMethods) {
			if strings.EqualFold(m, fmt.Sprint(args[:n]...)) {
				return m, args[n:]
			}
		}
	}
	return "Do", args
}
