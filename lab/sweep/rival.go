package sweep

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/internal/runtime/simtime"
)

// Rival sets what a second client does. Call it before [Case.Run]. The rival runs exactly once in each case: at the
// command if the fault is a rival's, and otherwise after the operation and the repairs. It may block, as on a lock that
// the operation holds: the operation then goes on after a second.
//
// Connect the rival as your service does, so that it follows failovers:
//
//	other := redis.NewFailoverClient(&redis.FailoverOptions{ // on lab.Single(), use redis.NewClient
//		MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client-rival"),
//	})
//	l.Adopt(other)
//	var rivalErr error
//	c.Rival(func(ctx context.Context) { rivalErr = redeem(ctx, other, 80) })
//
// Added cases run the rival before each command, after its reply, after a lost reply, and after a stall as in
// [ExpireKeys]. If the rival sleeps or blocks even without faults, [RivalOverlaps] also lets the operation go on at
// once.
//
// A case doesn't count if Redis refuses all of the rival's writes, or all commands of a rival that sends no write.
// READONLY and NOAUTH are such refusals.
//
// If a lock's holder stalls until the lock expires, the rival can take the lock. So check a fencing token, or expect
// a single holder only until the lock expires.
func (c *Case) Rival(f func(ctx context.Context)) {
	c.t.Helper()
	if c.hasRun || c.rival != nil {
		c.giveUp("call Case.Rival once, before Case.Run")
	}
	tag := simtime.NewTag("rival")
	run := func() {
		c.journal.setRival(&tag)
		defer c.journal.setRival(nil)
		tag.Do(c.t.Context(), func() { f(c.t.Context()) })
	}
	c.rival = sync.OnceValue(func() <-chan struct{} { return c.start(run) })
}

// finishRival runs the rival unless the fault has done so, and notes how it behaves.
func (c *Case) finishRival() {
	c.t.Helper()
	began, done := time.Now(), c.rival()
	if c.strike == nil {
		c.outcome.rivalWaits = c.isWaiting(done)
	}
	c.await("the rival", done)
	c.outcome.hasRival, c.outcome.rivalTook = true, time.Since(began)
	sent := c.journal.ofRival()
	c.outcome.rival = rivalryOf(sent)
	// In real time, a rival can reach Redis without the lab's dialer.
	c.outcome.rival.mustSend = c.lab.Parts().Audit.IsStrict() && !c.settings.inRealTime()
	hasOwnClient := slices.ContainsFunc(sent, func(e exchange) bool { return e.route.Client != ClientName })
	c.outcome.rivalSharesClient = len(sent) > 0 && !hasOwnClient
	if c.calm.rivalSharesClient && c.client.hasDied() && !hasOwnClient {
		c.outcome.miss = deadRival
	} else if refusal := refusalOfAll(sent); refusal != "" {
		c.outcome.miss = miss("Redis has not served the rival (" + refusal + ")")
	}
}

// rivalry says how far a rival has got, in one run or in several.
type rivalry struct {
	mustSend, hasSent, hasWritten bool
	refusal                       string // of a run's writes, if Redis has served none
}

func rivalryOf(sent []exchange) rivalry {
	r := rivalry{hasSent: len(sent) > 0}
	if writes := lists.Filter(sent, exchange.changesData); len(writes) > 0 {
		r.refusal = refusalOfAll(writes)
		r.hasWritten = r.refusal == ""
	}
	return r
}

func (r *rivalry) add(other rivalry) {
	r.hasSent, r.hasWritten = r.hasSent || other.hasSent, r.hasWritten || other.hasWritten
	r.refusal = cmp.Or(r.refusal, other.refusal)
}

// whyIdle returns why a rival has never competed, or "". One that reads before it writes looks served in each case in
// which it finds nothing to do, so only all cases together show that it can't write.
func (r rivalry) whyIdle() string {
	switch {
	case r.refusal != "" && !r.hasWritten:
		return "Redis has refused every write of the rival (" + r.refusal + "). Connect the rival as your service does"
	case r.mustSend && !r.hasSent:
		return `the rival has never sent a command. Give its client l.Dialer("client-rival")`
	}
	return ""
}

// refusalPattern matches the errors with which a server declines to run a command, also where a script's error quotes
// them. Any other error is an answer that the application may expect.
var refusalPattern = regexp.MustCompile(`(^|: -)(NOAUTH|WRONGPASS|NOPERM|DENIED|READONLY|MASTERDOWN|LOADING|MISCONF|` +
	`NOREPLICAS|OOM|EXECABORT|MOVED|ASK|REDIRECT|TRYAGAIN|CLUSTERDOWN|CROSSSLOT) |^BUSY \w+ is busy|` +
	`^ERR (AUTH |DB index|SELECT is not allowed|This instance has cluster support disabled|No such master|ACL failure)`)

// refusal returns why Redis has not served a command, or "". Libraries expect some of their handshakes to be unknown.
func (e exchange) refusal() string {
	switch {
	case !e.isAnswered && e.readHasFailed.Load() && !traffic.KindOf(e.Args).Waits():
		return "no reply"
	case e.failure != "" && refusalPattern.MatchString(e.failure), e.isMistake() && !e.isHandshake():
		firstLine, _, _ := strings.Cut(e.failure, "\n")
		return firstLine
	}
	return ""
}

// refusalOfAll returns why a client's commands have had no effect, or "". Only its writes matter if it has sent any,
// since a master that has become a replica still serves reads.
func refusalOfAll(sent []exchange) string {
	sent = lists.Filter(sent, func(e exchange) bool { return !e.isQueued && (!e.isHandshake() || e.refusal() != "") })
	writes := lists.Filter(sent, exchange.changesData)
	if len(writes) > 0 {
		sent = writes
	} else if last := lists.Last(sent); last.isMistake() { // an unknown command may be meant as a write
		return last.refusal()
	}
	if len(sent) == 0 || slices.Contains(lists.Map(sent, exchange.refusal), "") {
		return ""
	}
	cause := slices.IndexFunc(sent, func(e exchange) bool { return !e.lacksScript() })
	return sent[max(0, cause)].refusal()
}
