package state

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"redislab/lab/view"
)

// Reply is a server's INFO and settings.
type Reply struct {
	*Source
	Node *Node
}

// Reply returns the node's last INFO. Its source is nil if there is none.
func (n *Node) Reply() Reply { return Reply{n.Now().Reply, n} }

// Reports reports whether the node's INFO has a field with a value.
func (n *Node) Reports(field, value string) bool {
	return n.Now().Reply != nil && n.Now().Reply.Info[field] == value
}

// Get returns a number in INFO, or 0 if the field is missing.
func (s *Source) Get(field string) int64 { return view.Number(s.Info, field, 0) }

// Uptime returns 0 if it is unknown.
func (s *Source) Uptime() time.Duration {
	return time.Duration(s.Get("uptime_in_seconds")) * time.Second
}

// LinkDownFor returns how long a replica has had no link, or false if its reply doesn't say.
func (s *Source) LinkDownFor() (time.Duration, bool) {
	const field = "master_link_down_since_seconds"
	if s.Info[field] == "-1" { // it has had none since it started
		return s.Uptime(), s.Uptime() > 0
	}
	return time.Duration(s.Get(field)) * time.Second, s.Info[field] != ""
}

// Value returns a setting, or "" if it is unknown.
func (s Reply) Value(names ...string) string {
	d, _ := s.Node.Setting(names...)
	return d.Args[0]
}

// Quotes returns the lines of those fields and settings that the node has given.
func (s Reply) Quotes(names string) (quotes []Quote) {
	for name := range strings.FieldsSeq(names) {
		d, _ := s.Node.Setting(name)
		quotes = append(quotes, cmp.Or(s.InfoQuotes[name], d.Quote))
	}
	return quotes
}

// IsMaster is also true if the role is unknown.
func (s Reply) IsMaster() bool { return s.Node.Role != view.Replica }

// Subfield returns a number in a field of INFO such as "db0:keys=1,expires=0", or 0.
func (s *Source) Subfield(field, name string) int64 {
	all, ok := s.Info[field]
	if !ok {
		return 0
	}
	_, value, _ := strings.Cut(","+all, ","+name+"=")
	value, _, _ = strings.Cut(value, ",")
	n, _ := strconv.ParseInt(value, 10, 64) // 0 if it is missing
	return n
}

// Growth returns by how much a count has grown since the first sample, or false if there is only one.
func (s *Source) Growth(count func(*Source) int64) (int64, bool) {
	if s.FirstSample == nil {
		return 0, false
	}
	return count(s) - count(s.FirstSample), true
}

// ErrorCount returns how often the server has sent an error such as OOM.
func (s *Source) ErrorCount(code string) int64 { return s.Subfield("errorstat_"+code, "count") }

// ErrorQuote returns the first of the error counters that INFO has.
func (s *Source) ErrorQuote(codes ...string) (q Quote) {
	for _, code := range codes {
		q = cmp.Or(q, s.InfoQuotes["errorstat_"+code])
	}
	return q
}

// Calls adds up a column of INFO commandstats for some commands.
func (s *Source) Calls(column, commands string) (n int64) {
	for command := range strings.FieldsSeq(commands) {
		n += s.Subfield("cmdstat_"+command, column)
	}
	return n
}

// AddingCommands are the writes whose purpose is to store data. One may still change nothing, as SET with XX can.
const AddingCommands = "set setex psetex setnx getset mset msetnx append setrange incr incrby incrbyfloat decr " +
	"decrby hset hmset hsetnx hincrby hincrbyfloat lpush rpush sadd zadd zincrby geoadd xadd pfadd setbit " +
	"hsetex msetex json.set"

// otherWrites change, move, combine or delete what is there.
const otherWrites = "del unlink delex delifeq getdel getex copy move migrate rename renamenx restore restore-asking " +
	"expire expireat pexpire pexpireat persist sort bitfield bitop pfmerge pfdebug " +
	"hdel hgetdel hgetex hexpire hexpireat hpexpire hpexpireat hpersist " +
	"linsert lpushx rpushx lset lrem ltrim lpop rpop lmpop lmove rpoplpush blpop brpop blmpop blmove brpoplpush " +
	"spop srem smove sdiffstore sinterstore sunionstore georadius georadiusbymember geosearchstore " +
	"zrem zremrangebylex zremrangebyrank zremrangebyscore zpopmax zpopmin zmpop bzpopmax bzpopmin bzmpop " +
	"zdiffstore zinterstore zunionstore zrangestore xreadgroup xack xackdel xclaim xautoclaim xdel xdelex xtrim xsetid " +
	"xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid " +
	"function|load function|delete function|flush function|restore"

// HasAcceptedWrite reports whether any write command has succeeded, even if it changed nothing.
func (s *Source) HasAcceptedWrite() bool { return s.AllWrites() > 0 }

// AllWrites returns how many write commands have succeeded.
func (s *Source) AllWrites() int64 {
	return s.Writes() + s.Calls("calls", otherWrites) - s.Calls("failed_calls", otherWrites)
}

// Writes returns how many of AddingCommands have succeeded.
func (s *Source) Writes() int64 {
	return s.Calls("calls", AddingCommands) - s.Calls("failed_calls", AddingCommands)
}

// RefusedWrites returns how many of AddingCommands the server has refused.
func (s *Source) RefusedWrites() int64 { return s.Calls("rejected_calls", AddingCommands) }

// IsFresh reports whether collect got the reply, so that it shows the cause of any error that goes on.
func (s *Source) IsFresh() bool { return s.IsCollected || s.IsCut }
