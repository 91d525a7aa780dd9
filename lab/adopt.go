package lab

import (
	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/runtime/caller"
)

// Adopt prepares a go-redis client of your own for the lab, and keeps all its options. It takes every kind of client,
// and types that embed one. Call Adopt before the first command, and let the lab close the client.
//
// Build the client as in production. In simulated time and in every sweep, Adopt connects a plain, ring or cluster
// client that has no Dialer, under the name [ClientEnd]. In a sweep, that client is the operation's. Its TLSConfig,
// DialTimeout and hooks apply as in production.
//
// Only a failover client, a client with another name, and a constructor that sends a command need [Lab.Dialer].
// A failover client keeps its own TLSConfig and DialTimeout even so.
//
// A simulated test fails if an adopted client dials outside the lab, or if Adopt can't connect its type.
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
//   - With MinIdleConns and no Dialer, it makes its first connections again, and Adopt takes a nanosecond. Dial hooks
//     that it gets after Adopt don't run, so add them first.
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
// With go-redis 9.7, clients in simulated time must not open connections at the same moment, even after Adopt. Adopt
// also can't connect a client from WithTimeout there, so adopt the original. A wrong MasterName gets no warning.
func (l *Lab) Adopt(client redis.UniversalClient) {
	from, requiredDialer := caller.Find(), ""
	if isFromPracticeEnv(from) {
		requiredDialer = "env.Dialer"
	}
	l.parts.Clients.Adopt(from, client, requiredDialer)
}

// isFromPracticeEnv reports whether a call comes from Env.CloseAtExit in a practice folder, whose stored files can't be
// changed. The exercises aim their faults at the name in env.Dialer, so a client with another name would pass unharmed.
func isFromPracticeEnv(c caller.Call) bool {
	isShop := c.IsFromPackage("shop") || c.IsFrom(caller.PracticeShop)
	return isShop && c.IsWithin("labEnv")
}

// Softening is a way in which the lab has made a fault milder, mostly because a client would have stopped simulated
// time. Its method Text says what a real network would have done.
type Softening = adopt.Softening

// Softenings returns each way in which the lab has softened a fault. A test that passes logs them.
func (l *Lab) Softenings() []Softening { return l.parts.Clients.Softenings() }
