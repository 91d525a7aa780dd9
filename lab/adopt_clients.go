package lab

import (
	"slices"
	"sync"

	"redislab/lab/internal/adopt"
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
	closeWithLab(l, l.adopted.Adopt(network, client))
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
