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
// slow links, and for nodes and sentinels that are frozen or dead. Package inproc lists the exceptions.
//
//	c := redis.NewFailoverClient(&redis.FailoverOptions{
//		MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
//	})
//	l.Adopt(c)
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
