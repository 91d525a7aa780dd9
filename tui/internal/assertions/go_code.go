package assertions

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/widget"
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
	for _, a := range args {
		if b, ok := a.([]byte); ok {
			a = string(b)
		}
		if s, ok := a.(string); ok {
			a = fmt.Sprintf("%q", widget.Truncate(s, maxArgWidth))
		}
		params = append(params, fmt.Sprint(a))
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

// replyLines returns at least one line. A map, or a list of long items, has a line for each entry.
func replyLines(c kit.Call) []string {
	val := reflect.ValueOf(c.Cmd).MethodByName("Val") // each type of command has its own
	switch {
	case errors.Is(c.Err, redis.Nil):
		return []string{"redis.Nil"}
	case c.Err != nil:
		return []string{"err: " + c.Err.Error()}
	case !val.IsValid():
		return []string{c.Cmd.String()}
	}
	reply := val.Call(nil)[0].Interface()
	if s, ok := reply.(string); ok && !c.Raw && !strings.Contains(s, "\n") {
		return []string{fmt.Sprintf("%q", s)}
	}
	if log, ok := reply.([]redis.SlowLog); ok && len(log) > 0 { // lessons use it to see what a node was sent
		var lines []string
		for _, entry := range log {
			lines = append(lines, strings.Join(entry.Args, " "))
		}
		return lines
	}
	if lines := entryLines(reflect.ValueOf(reply)); len(lines) > 0 {
		return lines
	}
	return strings.Split(strings.TrimSpace(fmt.Sprint(reply)), "\n")
}

// entryLines returns the fields of a map, the fields of each map in a list, or the structs of a list. It returns nil for other values.
func entryLines(v reflect.Value) (lines []string) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	switch {
	case v.Kind() == reflect.Map:
		for name, value := range v.Seq2() {
			lines = append(lines, fmt.Sprintf("%v: %v", name, value))
		}
		slices.Sort(lines)
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		for _, item := range v.Seq2() {
			lines = append(lines, fmt.Sprint(item))
		}
	case v.Kind() == reflect.Slice && v.Len() > 0 && len(entryLines(v.Index(0))) > 0:
		for _, item := range v.Seq2() {
			lines = append(lines, entryLines(item)...)
		}
	}
	return lines
}
