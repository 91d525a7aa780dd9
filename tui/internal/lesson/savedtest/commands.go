package savedtest

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// writeLabCommand writes a command for the lab: as a typed call if there is one, and otherwise in the lab's command language.
func (w *writer) writeLabCommand(s step) {
	spec, args := commands.Lookup(s.Line)
	verb, method := spec.Name, spec.Method
	call := "l.Do(ctx, " + strconv.Quote(s.text()) + ")"
	switch fault, _ := rule.ParseRule(s.Line); {
	case method != "" && len(args) == 1 && args[0] == "master":
		call = "l.Master(t)." + method
	case method != "" && len(args) == 1 && s.before.Node(args[0]).ID != "":
		call = fmt.Sprintf("l.MustNode(%q).%s", args[0], method)
	case verb == "heal" && len(args) == 0:
		call = "l.Heal()"
	case verb == "heal":
		call = "l.HealLink(" + quoted(args) + ")"
	case verb == "isolate":
		call = "l.Isolate(" + quoted(args) + ")"
	case verb == "partition":
		for i, side := range args {
			args[i] = "[]string{" + quoted(strings.Split(side, ",")) + "}"
		}
		call = "l.Partition(" + strings.Join(args, ", ") + ")"
	case fault.Class != "" || fault.OneWay:
	case fault.Kind == rule.Cut:
		call = fmt.Sprintf("l.Cut(%q, %q)", fault.From, fault.To)
	case fault.Kind == rule.Delay && fault.Delay%time.Millisecond == 0:
		call = fmt.Sprintf("l.Delay(%q, %q, %d*time.Millisecond)", fault.From, fault.To, fault.Delay.Milliseconds())
	case fault.Kind == rule.Drop:
		call = fmt.Sprintf("l.Drop(%q, %q, %v)", fault.From, fault.To, fault.Probability)
	case fault.Kind == rule.Bandwidth:
		call = fmt.Sprintf("l.Bandwidth(%q, %q, %d)", fault.From, fault.To, fault.Bandwidth)
	}
	if w.mayBeEmpty(s) {
		w.code("l.MayBeEmpty(func() { must(t, %s) })", call)
	} else {
		w.code("must(t, %s)", call)
	}
	w.isChancy = w.isChancy || spec.Chancy
}

// mayBeEmpty reports whether a step's fault might meet nothing in the test, which is strict. That is so if one of its
// kind has met nothing in the session, or if it may have met only a client or a timer that the test lacks.
func (w *writer) mayBeEmpty(s step) bool {
	spec, args := commands.Lookup(s.Line)
	isBareHeal := spec.Name == "heal" && len(args) == 0
	if isBareHeal || spec.Meets == "" && spec.Name != "pause" {
		return false
	}
	isMissOfItsKind := func(e lab.FaultEntry) bool { return e.Meets == spec.Meets && e.IsSlip() }
	if w.isRewound || slices.ContainsFunc(w.record, isMissOfItsKind) {
		return true
	}
	if spec.Meets == lab.MeetsConnections {
		return strings.Contains(s.Line, lab.ClientEnd)
	}
	return spec.Meets != lab.MeetsFaults && spec.Meets != ""
}

func isOneOf(word, list string) bool {
	return slices.Contains(strings.Fields(list), strings.ToLower(word))
}

func quoted(words []string) string { return strings.Join(wordsCode(view.View{}, words), ", ") }

// wordsCode returns a Go expression for each word. Addresses and cluster IDs differ from run to run, so the test asks its lab for them.
func wordsCode(v view.View, words []string) (code []string) {
	for i, word := range words {
		code = append(code, strconv.Quote(word))
		for _, n := range v.Nodes {
			host, port, _ := net.SplitHostPort(n.Addr)
			switch node := fmt.Sprintf("l.MustNode(%q)", n.ID); {
			case word == "":
			case word == n.Addr:
				code[i] = node + ".Addr()"
			case n.Cluster != nil && word == n.Cluster.MyID, word == "{id:"+n.ID+"}":
				code[i] = node + ".ClusterID()"
			case word == "{host:"+n.ID+"}":
				code[i] = node + ".Host()"
			case word == port && i > 0 && isOneOf(words[i-1], "localhost "+host):
				code[i-1], code[i] = node+".Host()", "fmt.Sprint("+node+".Port())"
			case word == "{port:"+n.ID+"}", word == port && i > 0 && isOneOf(words[i-1], "-p --port "+n.HostName):
				code[i] = "fmt.Sprint(" + node + ".Port())"
			}
		}
	}
	return code
}

// The commands whose replies depend only on the commands before them.
const (
	repeatableReads  = "get strlen exists type hget hlen hexists llen lindex scard sismember zcard zrank xlen ping echo"
	repeatableWrites = "set setnx mset getset getdel append incr incrby decr decrby del unlink hset hdel hincrby " +
		"lpush rpush lpop rpop sadd srem zadd zrem"
)

// writeRedisCommand writes a command for a node.
func (w *writer) writeRedisCommand(s step) {
	words, _ := resp.SplitArgs(s.Line)
	refusal, isRefused := strings.CutPrefix(s.reply, "(error) ")
	kind, _, _ := strings.Cut(refusal, " ")
	fault, blocks := timedFault(s.Line)
	if s.outcome == cancelled && (!blocks || s.Node == anyNode) {
		w.markUncertain(words)
		w.gap("Left out, since you didn't wait for the reply: `%s`", "已略去（你没有等待其回复）：`%s`", s.Line)
		return
	}
	if len(words) == 0 || isOneOf(words[0], "monitor subscribe psubscribe ssubscribe sync psync hello quit") ||
		isRefused && !isOneOf(kind, "err readonly wrongtype crossslot noperm") {
		w.gap("Left out, since a test can't repeat the reply: `%s`", "已略去（测试无法重现其回复）：`%s`", s.text())
		return
	}
	client := fmt.Sprintf("rdb(%q)", s.Node)
	if s.Node == "master" {
		client = "l.Master(t).Client()"
	}
	if took := s.endedAt - s.sentAt; took >= time.Second && !blocks {
		client += fmt.Sprintf(".WithTimeout(%s)", durationCode(took.Round(time.Second)+slowReplyMargin))
	}
	call := fmt.Sprintf("%s.Do(ctx, %s)", client, strings.Join(wordsCode(s.before.View, words), ", "))
	switch {
	case isRefused && fault > 0:
		fault = 0
		w.assertReply(s, words, call)
	case blocks:
		w.code("go %s", call)
	case s.endedAt > s.until:
		w.markUncertain(words)
		w.startTask(task{step: s}, "reply", call+".Err()")
	default:
		w.assertReply(s, words, call)
	}
	if fault > 0 {
		w.startTimedFault(s, fault, blocks)
	}
	if fault >= time.Second && blocks && s.Node != "master" {
		w.awaitSilence(s.Node)
	}
}

// slowReplyMargin is how much longer than the user a test waits for a slow reply. It may have sent the command earlier in a fault.
const slowReplyMargin = time.Minute

// markUncertain records that a command may have changed the keys among its arguments at any time.
func (w *writer) markUncertain(words []string) {
	for _, word := range words[min(1, len(words)):] {
		w.uncertain[word] = true
	}
}

// assertReply writes the call of a command for a node. It asserts the reply if that is the same in every run.
func (w *writer) assertReply(s step, words []string, call string) {
	refusal, isRefused := strings.CutPrefix(s.reply, "(error) ")
	kind, _, _ := strings.Cut(refusal, " ")
	isRead, isWrite := isOneOf(words[0], repeatableReads), isOneOf(words[0], repeatableWrites)
	want, node := valueCode(s.reply), s.before.Node(s.Node)
	dependsOnTime := w.dependsOnTime(words)
	switch {
	case isRefused && !w.isChancy:
		w.code("if err := %s.Err(); !strings.HasPrefix(fmt.Sprint(err), %q) {\nt.Fatalf(\"got %%v, want %[2]s\", err)\n}", call, kind)
	case want == "" || w.isChancy || s.reply != "OK" && (!isRead && !isWrite || dependsOnTime):
		w.code("t.Log(%s) // %s", call, w.say("reply not asserted", "不断言此回复"))
	case isRead && want == "nil":
		w.waitUntil(s.Node+": "+s.Line+" → (nil)", "%s.Err() == redis.Nil", call)
	case isRead:
		w.waitUntil(s.Node+": "+s.Line+" → "+strings.Trim(s.reply, `"`), "%s.Val() == %s", call, want)
	case want == "nil":
		w.code("if err := %s.Err(); err != redis.Nil {\nt.Fatalf(\"got %%v, want redis.Nil\", err)\n}", call)
	default:
		w.code("if got, err := %s.Result(); got != %s {\nt.Fatalf(\"got %%v, %%v; want %%v\", got, err, %[2]s)\n}", call, want)
	}
	if (isWrite && want != "" || isOneOf(words[0], "exec")) && node.Replicas > 0 {
		w.code("rdb(%q).Wait(ctx, %d, time.Second) // %s", s.Node, node.Replicas, w.say("lets the replicas catch up", "等从节点跟上"))
	}
}

// dependsOnTime reports whether a command names a key that expires, that has lost a random member, or that the lab's program writes.
func (w *writer) dependsOnTime(words []string) bool {
	const unsettling = "ex px exat pxat setex psetex expire pexpire expireat pexpireat hexpire hpexpire spop"
	if len(words) > 1 && slices.ContainsFunc(words, func(word string) bool { return isOneOf(word, unsettling) }) {
		w.uncertain[words[1]] = true
	}
	return slices.ContainsFunc(words, func(word string) bool { return w.uncertain[word] || strings.HasPrefix(word, "visits:") })
}

// valueCode returns the Go value of a scalar reply as redis-cli prints it, or "" for any other output.
func valueCode(reply string) string {
	if number, ok := strings.CutPrefix(reply, "(integer) "); ok {
		return "int64(" + number + ")"
	}
	if text, err := strconv.Unquote(reply); err == nil {
		return strconv.Quote(text)
	}
	if isOneOf(reply, "ok pong none string list set zset hash stream") {
		return strconv.Quote(reply)
	}
	return map[string]string{"(nil)": "nil"}[reply]
}
