package lab

import (
	"fmt"
	"slices"
	"sync"

	"redislab/lab/internal/adopt"
	"redislab/lab/internal/caller"
	"redislab/lab/netfault"
	"redislab/lab/view"

	"github.com/redis/go-redis/v9"
)

// failoverClientDNSMu is held while go-redis makes a failover client, for which it looks up a host name. Go shares the
// result with everybody in the process who looks up the same name meanwhile, and between simulated time and the rest
// of the process that is fatal.
var failoverClientDNSMu sync.Mutex

// newFailoverClient returns an observed client. The lab closes it.
func (o *Observer) newFailoverClient(fo *redis.FailoverOptions) *redis.Client {
	failoverClientDNSMu.Lock()
	c := redis.NewFailoverClient(fo)
	failoverClientDNSMu.Unlock()
	c.AddHook(failoverHook{o})
	o.lab.Adopt(c)
	return c
}

// Adopt prepares a go-redis client of your own for the lab, and keeps all its options. It takes every kind of client,
// and types that embed one. Call Adopt before the first command, and let the lab close the client.
//
// In simulated time, Adopt connects a plain, ring or cluster client that has no Dialer, under the name [ClientEnd].
// In a sweep, that client is the operation's. Its TLSConfig, DialTimeout and hooks apply as in production. Prefer this
// to a Dialer, with which go-redis 9.24 is slower to leave a cluster's dead master. A failover client still needs
// [Lab.Dialer], and so does a constructor that sends a command.
//
// go-redis holds locks while it waits for the network, which stops simulated time. An adopted client can wait for
// slow links, and for nodes and sentinels that are frozen or dead. The sections below list the exceptions.
//
//	c := redis.NewFailoverClient(&redis.FailoverOptions{
//		MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
//	})
//	l.Adopt(c)
//
// # Differences from a real network
//
// In simulated time, an adopted client differs in these details:
//
//   - Of the sentinels that answer in the same instant, it chooses the first in the topology.
//   - It asks the sentinels for one dial at a time.
//   - CLIENT MAINT_NOTIFICATIONS, which no node knows, is refused without a round trip.
//   - When a PubSub.Channel reconnects, its handshake takes no time. Its dial to a silent node times out at once, and
//     go-redis repeats it every 100 ms. This also holds for clients that aren't adopted.
//   - A client with MinIdleConns and no Dialer may dial the real loopback before Adopt can connect it. Dial hooks that
//     it gets after Adopt don't run, so add them first.
//
// # What still stops the clock
//
// In these cases, a simulated test is aborted with the cause:
//
//   - You close a failover client while it waits for a sentinel. Let the lab close it.
//   - A PubSub waits for its node in Subscribe or Receive, and another goroutine uses or closes it. Use Channel, and
//     change subscriptions only while the node answers.
//   - A PubSub.Channel reconnects to a node that is blocked by DEBUG SLEEP or a script. Pause the node instead.
//   - A cluster client that has never reached its nodes starts a PubSub.Channel. Let a command succeed first.
//   - A client with MinIdleConns is made during a fault, and dials before Adopt. Make it 1 ms before the fault.
//   - A cluster client that reads from replicas gets its first commands from several goroutines during a fault.
//     go-redis 9.22 then holds a lock while it waits for COMMAND. Upgrade to 9.24.1 or later.
//
// # The client-side cache
//
// In simulated time, go-redis's client-side cache gets its invalidations as on a real network. It looks for them every
// few milliseconds, so sleep after a write before you expect the new value. A client with ClientSideCacheCoalesceMisses
// must be adopted, and then stays in memory with its lab. Otherwise go-redis crashes the process when the client is
// garbage collected: "receive on synctest channel from outside bubble".
//
// # go-redis 9.7
//
// With go-redis 9.7, clients in simulated time must not open connections at the same moment, even after Adopt. The lab
// also can't warn you that such a client lacks the lab's dialer.
func (l *Lab) Adopt(client redis.UniversalClient) {
	if !l.inBubble() {
		closeWithLab(l, client)
		return
	}
	network := adopt.Network{Closed: l.ctx.Done(), SentinelsAnswerAtOnce: l.sentinelsAnswerAtOnce, Subscribe: l.Subscribe}
	network.Dial, network.DialerName = l.Dialer(ClientEnd), fmt.Sprintf("l.Dialer(%q)", ClientEnd)
	if swept := adopt.SweptDialer(l); swept != nil {
		network.Dial, network.DialerName = swept(), "c.Dialer()"
	}
	if isFromPracticeEnv(caller.Find()) {
		network.Dial = nil
	}
	closeWithLab(l, l.adopted.Adopt(network, client))
}

// isFromPracticeEnv reports whether a call comes from Env.CloseAtExit in a practice folder, whose stored files can't be
// changed. The exercises aim their faults at the name in env.Dialer, so a client with another name would pass unharmed.
func isFromPracticeEnv(c caller.Call) bool {
	isShop := slices.ContainsFunc([]string{"shop.", caller.InModule("exercises/practice/shop.")}, c.IsFrom)
	return isShop && c.IsWithin("labEnv")
}

// sentinelsAnswerAtOnce reports whether no fault stands between any client and any sentinel.
func (l *Lab) sentinelsAnswerAtOnce() bool {
	for _, n := range l.Sentinels() {
		if n.State() != StateUp || l.IsSilent(ClientEnd, view.NamedAddr(n.ID(), n.Addr())) {
			return false
		}
		for _, f := range l.Faults() {
			affects := func(end string) bool {
				return netfault.IsClient(end) && (f.Touches(end, n.ID(), ClientLink) || f.Touches(n.ID(), end, ClientLink))
			}
			if slices.ContainsFunc([]string{ClientEnd, f.From, f.To}, affects) {
				return false
			}
		}
	}
	return true
}
