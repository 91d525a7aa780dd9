package sweep

import (
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
)

// Fault is what goes wrong at one command.
//
// A fault that lasts for the [Outage] ends early if the operation returns. Except in [LoseWrites], a master's data
// is replicated and saved before the master goes down. These rules apply to single faults:
//
//   - [KillMaster] and [FreezeMaster] last for the Outage only if the topology has no automatic failover. A frozen
//     master then wakes up, and runs the waiting commands.
//   - [ForgetScripts] strikes before EVALSHA or EXEC.
//   - [ExpireKeys] stalls the client until all keys with at most five minutes to live have expired. To expire other
//     keys too, shorten their TTLs in your set-up.
//   - [LoseWrites] stops replication, and the master loses power within half a second.
//
// In a pipeline, the sweep tries faults at each command. If a request or reply is lost, so are the pipeline's later
// commands. A transaction gets faults at MULTI and EXEC, and a script counts as one command. The sweep skips your
// set-up and checks, requests to sentinels, and commands such as HELLO, PING and CLUSTER.
//
// A new lab has no scripts. If EVALSHA gets NOSCRIPT, the sweep also tries the operation with its scripts loaded, in
// cases whose names begin with "scripts-loaded".
type Fault string

// The faults. One whose name ends in After strikes when the node has run the command, before the client has the reply.
const (
	LoseRequest Fault = "lose-request" // the connection breaks before the command arrives
	LoseRetries Fault = "lose-retries" // the same at each retry for the [Outage], while other commands work
	LoseReply   Fault = "lose-reply"   // the node runs the command, and the connection breaks
	NoReply     Fault = "no-reply"     // the node runs the command, and the connection stays silent for good

	KillClient      Fault = "kill-client" // the operation's context ends, and its connections stay cut
	KillClientAfter Fault = "kill-client-after"

	RefuseWrites    Fault = "refuse-writes"  // the master answers writes with NOREPLICAS for the [Outage]
	ForgetScripts   Fault = "forget-scripts" // the node answers EVALSHA with NOSCRIPT
	RestartMaster   Fault = "restart-master" // the master dies, and is back at once
	KillMaster      Fault = "kill-master"    // the master dies, and is replaced or is back after the [Outage]
	KillMasterAfter Fault = "kill-master-after"
	FreezeMaster    Fault = "freeze-master" // the master goes silent, and is replaced or wakes up after the [Outage]

	HalfMoveSlot Fault = "half-move-slot" // the command's first key has moved; the rest follows after the [Outage]
	MoveSlot     Fault = "move-slot"      // the key's slot has moved to another master

	Rival               Fault = "rival"                  // the rival runs before the command arrives
	RivalOverlaps       Fault = "rival-overlaps"         // the same, but the command arrives as soon as the rival waits
	RivalAfterReply     Fault = "rival-after-reply"      // the client has the reply, and the rival runs before it goes on
	RivalAfterLostReply Fault = "rival-after-lost-reply" // the rival runs before the client notices a lost reply
	RivalAfterExpiry    Fault = "rival-after-expiry"     // the client stalls until short-lived keys expire; the rival runs

	LoseWrites Fault = "lose-writes" // the master dies with the writes from this command on; see [WithLostWrites]

	// Only with [WithExpiryAndCancel]:
	ExpireKeys    Fault = "expire-keys"    // the client stalls between two commands until short-lived keys expire
	CancelContext Fault = "cancel-context" // the operation's context ends during the command, and the client lives on

	// Only with [WithLostMessages]:
	LoseMessage Fault = "lose-message" // a subscriber's connection breaks just before a message arrives
)

// Faults returns the faults in the order in which they strike each command, except those of [WithExpiryAndCancel]
// and [WithLostMessages].
func Faults() []Fault {
	return slices.DeleteFunc(allFaults(), func(f Fault) bool { return f.isExpiryOrCancel() || f == LoseMessage })
}

func allFaults() []Fault { return lists.Map(faultKinds(), func(k faultKind) Fault { return k.name }) }

func (f Fault) isExpiryOrCancel() bool { return f == ExpireKeys || f == CancelContext }

// moment says when a fault strikes, relative to its command.
type moment int

const (
	onTheWay      moment = iota // the client has sent the command, and the node has yet to get it
	beforeReply                 // the node has run the command
	inClient                    // the client is about to send the command
	afterEarlier                // the same, but the earlier commands of its pipeline have left
	afterReply                  // the client has read the reply
	beforeMessage               // a node has sent a message to a subscriber; there is no command
)

func (m moment) needsReply() bool { return m == beforeReply || m == afterReply }

// faultKind is a row of the table of faults.
type faultKind struct {
	name   Fault
	moment moment
	fits   func(p point, calm outcome) bool
	apply  func(hit) error
	text   say.Text // with %s for the command
}

func faultKinds() []faultKind {
	return []faultKind{
		{LoseRequest, onTheWay, always, hit.breakConnection,
			say.Text{En: "%s is lost on its way", Zh: "%s 在途中丢失"}},
		{LoseReply, beforeReply, hasEffect, hit.breakConnection,
			say.Text{En: "%s runs, but its reply is lost", Zh: "%s 已执行，但回复丢失"}},
		{NoReply, beforeReply, hasEffect, hit.staySilent,
			say.Text{En: "%s runs, but its reply never comes", Zh: "%s 已执行，但回复一直没有到达"}},
		{LoseRetries, onTheWay, always, hit.loseRetries,
			say.Text{En: "%s is lost on its way, and so are its retries", Zh: "%s 及其重试都在途中丢失"}},
		{KillClient, onTheWay, always, hit.killClient,
			say.Text{En: "the client dies before %s arrives", Zh: "客户端在 %s 到达之前崩溃"}},
		{KillClientAfter, beforeReply, hasEffect, hit.killClient,
			say.Text{En: "%s runs, and the client dies", Zh: "%s 已执行，随后客户端崩溃"}},
		{RefuseWrites, onTheWay, mayWrite, hit.refuseWrites,
			say.Text{En: "the master refuses writes from %s on", Zh: "主节点从 %s 起拒绝写入"}},
		{ForgetScripts, onTheWay, needsScript, hit.forgetScripts,
			say.Text{En: "the node forgets its scripts before %s", Zh: "节点在 %s 之前清空了脚本缓存"}},
		{RestartMaster, onTheWay, always, hit.restartMaster,
			say.Text{En: "the master restarts before %s arrives", Zh: "主节点在 %s 到达之前重启"}},
		{KillMaster, onTheWay, always, hit.killMaster,
			say.Text{En: "the master dies before %s arrives", Zh: "主节点在 %s 到达之前宕机"}},
		{KillMasterAfter, beforeReply, hasEffect, hit.killMasterWithReply,
			say.Text{En: "%s runs, and the master dies before the reply", Zh: "%s 已执行，主节点在回复之前宕机"}},
		{FreezeMaster, onTheWay, always, hit.freezeMaster,
			say.Text{En: "the master freezes before %s arrives", Zh: "主节点在 %s 到达之前卡住"}},
		{HalfMoveSlot, onTheWay, hasSlot, hit.halfMoveSlot,
			say.Text{En: "the slot is half moved before %s arrives", Zh: "槽在 %s 到达之前迁移了一半"}},
		{MoveSlot, onTheWay, hasSlot, hit.moveSlot,
			say.Text{En: "the slot moves before %s arrives", Zh: "槽在 %s 到达之前迁走"}},
		{Rival, onTheWay, hasRival, hit.runRival,
			say.Text{En: "the rival runs before %s arrives", Zh: "竞争者在 %s 到达之前运行"}},
		{RivalOverlaps, onTheWay, hasSlowRival, hit.startRival,
			say.Text{En: "the rival starts before %s arrives", Zh: "竞争者在 %s 到达之前启动"}},
		{RivalAfterReply, afterReply, hasRivalAndEffect, hit.runRival,
			say.Text{En: "%s is answered, and the rival runs", Zh: "%s 得到回复，随后竞争者运行"}},
		{RivalAfterLostReply, beforeReply, hasRivalAndEffect, hit.runRivalAndLoseReply,
			say.Text{En: "the reply to %s is lost, and the rival runs", Zh: "%s 的回复丢失，随后竞争者运行"}},
		{RivalAfterExpiry, inClient, hasRivalAndMayStall, hit.runRivalAfterExpiry,
			say.Text{En: "the client stalls before %s, keys expire, and the rival runs",
				Zh: "客户端在 %s 之前停顿，键过期，随后竞争者运行"}},
		{ExpireKeys, afterEarlier, mayStallInBetween, hit.expireKeys,
			say.Text{En: "the client stalls before %s, and keys expire", Zh: "客户端在 %s 之前停顿，键过期"}},
		{CancelContext, onTheWay, always, hit.cancelContext,
			say.Text{En: "the caller cancels its context during %s", Zh: "调用方在 %s 期间取消了 context"}},
		{LoseWrites, onTheWay, mayWrite, hit.loseWrites,
			say.Text{En: "the master will die, and lose %s and later writes", Zh: "主节点即将宕机，并丢失 %s 及其后的写入"}},
		{LoseMessage, beforeMessage, always, hit.loseMessage,
			say.Text{En: "the connection breaks, and the message on %s is lost",
				Zh: "连接断开，%s 上的消息丢失"}},
	}
}

// canStrike reports whether the run without faults has offered the fault its moment at a command.
func (k faultKind) canStrike(p point, calm outcome) bool {
	if p.isMessage() != (k.moment == beforeMessage) {
		return false
	}
	if k.moment.needsReply() {
		return p.isAnswered && k.fits(p, calm)
	}
	return !p.wasWaiting && k.fits(p, calm)
}

// symptoms returns the errors of which the client must get one, or else the fault has changed nothing for it.
func (f Fault) symptoms() []string {
	switch f {
	case RefuseWrites:
		return []string{"NOREPLICAS"}
	case ForgetScripts:
		return []string{"NOSCRIPT"}
	case HalfMoveSlot, MoveSlot:
		return []string{"MOVED", "ASK", "TRYAGAIN"}
	}
	return nil
}

// hasOutage reports whether short settings make the fault end sooner.
func (f Fault) hasOutage() bool {
	lasting := []Fault{LoseRetries, RefuseWrites, KillMaster, KillMasterAfter, FreezeMaster, HalfMoveSlot, LoseWrites}
	return slices.Contains(lasting, f)
}

func always(point, outcome) bool { return true }

// hasEffect leaves out MULTI: to lose its reply is the same as to lose the request.
func hasEffect(p point, _ outcome) bool { return p.command != "MULTI" }

func mayWrite(p point, _ outcome) bool {
	return p.kind != traffic.Reading && p.kind != traffic.Subscribed
}

// needsScript includes EXEC, since a transaction may have queued EVALSHA.
func needsScript(p point, _ outcome) bool {
	return strings.HasPrefix(p.command, "EVALSHA") || p.command == "EXEC"
}

func hasSlot(p point, _ outcome) bool { return p.inCluster && p.key != "" }

func hasRival(_ point, calm outcome) bool { return calm.hasRival }

func hasSlowRival(_ point, calm outcome) bool { return calm.rivalWaits }

func hasRivalAndEffect(p point, calm outcome) bool { return calm.hasRival && hasEffect(p, calm) }

// mayStall leaves out subscriptions, which go-redis sends under a mutex. That would stop the clock.
func mayStall(p point) bool { return p.kind != traffic.Subscribed }

func mayStallInBetween(p point, _ outcome) bool { return !p.isFirst && mayStall(p) }

func hasRivalAndMayStall(p point, calm outcome) bool { return calm.hasRival && mayStall(p) }
