package goredis

import (
	"context"
	"errors"
	"net"
	"strings"
	"syscall"

	"github.com/redis/go-redis/v9"

	"redislab/node/base/syserr"
)

// ErrorKind returns the kind of an error from go-redis: the first word of an error reply, or what happened to the connection, as in
// lab.Seen; "" for nil.
func ErrorKind(err error) string {
	if err == nil {
		return ""
	}
	if isMasterNotFound(err) { // it wraps what each sentinel has said, or why it can't be reached
		return "no-sentinel"
	}
	var reply redis.Error
	if errors.As(err, &reply) {
		word, _, _ := strings.Cut(reply.Error(), " ")
		return word
	}
	var op *net.OpError
	var timeout interface{ Timeout() bool }
	text := err.Error()
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return "timeout"
	case syserr.Is(err, syscall.ECONNREFUSED), strings.Contains(text, "connection refused"):
		return "refused"
	case strings.Contains(text, "EOF"), errors.Is(err, net.ErrClosed), strings.Contains(text, "closed"),
		strings.Contains(text, "connection reset"), errors.As(err, &op):
		return "closed"
	}
	return "other"
}

// isMasterNotFound reports whether a FailoverClient has found no master. go-redis has no names for these errors.
func isMasterNotFound(err error) bool {
	return errors.Is(err, errNoSentinel) ||
		strings.Contains(err.Error(), "all sentinels specified") || strings.Contains(err.Error(), "no sentinels configured")
}

// IsNilReply reports whether a command was answered with nil: there is no such key. A FailoverClient also wraps redis.Nil when no sentinel knows the
// master; that says nothing about the key.
func IsNilReply(err error) bool { return errors.Is(err, redis.Nil) && !isMasterNotFound(err) }

// IsUnavailable reports whether an error means that no master takes this write now.
func IsUnavailable(kind string) bool {
	switch kind {
	case "READONLY", "LOADING", "MASTERDOWN", "NOREPLICAS", "MISCONF", "CLUSTERDOWN", "TRYAGAIN", "timeout", "refused", "closed", "no-sentinel":
		return true
	}
	return false
}

// writeCommands are the commands with which applications change data.
const writeCommands = " append bitfield bitop blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin copy decr decrby del" +
	" expire expireat flushall flushdb geoadd getdel getex getset hdel hincrby hincrbyfloat hmset hset hsetnx incr incrby" +
	" incrbyfloat linsert lmove lmpop lpop lpush lpushx lrem lset ltrim mset msetnx move persist pexpire pexpireat pfadd" +
	" pfmerge psetex rename renamenx restore rpop rpoplpush rpush rpushx sadd sdiffstore set setbit setex setnx setrange" +
	" sinterstore smove sort spop srem sunionstore swapdb unlink xadd xdel xtrim zadd zdiffstore zincrby zinterstore zmpop" +
	" zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore "

func IsWrite(name string) bool { return strings.Contains(writeCommands, " "+strings.ToLower(name)+" ") }
