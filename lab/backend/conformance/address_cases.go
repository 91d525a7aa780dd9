package conformance

import (
	"net"
	"strconv"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
)

func testNewIPWithSharedIPs(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	ctx := withTimeout(t, waitTimeout)
	master, mover, taker := l.MustNode("node-1"), l.MustNode("node-2"), l.MustNode("node-3")
	old := mover.Addr()
	must(t, mover.Do(ctx, "CONFIG", "REWRITE").Err())
	must(t, mover.NewIP(ctx))
	await(t, "the master to list the new address", func() (any, bool) {
		info := master.Client().Info(ctx, "replication").Val()
		return info, strings.Contains(info, "ip="+mover.Host()+",port="+strconv.Itoa(mover.Port())+",state=online")
	})
	if !b.Capabilities().OwnPorts {
		wantOutsideDialToFail(t, old)
	}
	must(t, l.Do(ctx, "take-ip "+taker.ID()+" "+mover.ID()))
	must(t, l.WaitReady(ctx))
	wantEqual(t, "address", taker.Addr(), old)
}

// wantOutsideDialToFail checks that a program without the lab's dialer can't connect to addr.
func wantOutsideDialToFail(t *testing.T, addr string) {
	t.Helper()
	if c, err := net.DialTimeout("tcp", addr, quietPeriod); err == nil {
		c.Close()
		t.Errorf("a dial to %s, which no node has, succeeded", addr)
	}
}

func testNewIPInASecuredCluster(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Cluster(3, 0).With(lab.Set("ips", "changing")), b, lab.WithTLS())
	ctx := withTimeout(t, waitTimeout)
	mover, peer := l.MustNode("node-1"), l.MustNode("node-2")
	old := mover.Addr()
	must(t, mover.Do(ctx, "CONFIG", "REWRITE").Err())
	must(t, mover.Restart(ctx))
	await(t, "a peer to learn the new address", func() (any, bool) {
		text := peer.Client().ClusterNodes(ctx).Val()
		return text, mover.Addr() != old && strings.Contains(text, mover.ClusterID()+" "+mover.Addr()+"@")
	})
	if text := mover.Client().ClusterNodes(ctx).Val(); !strings.Contains(text, mover.ClusterID()+" "+old+"@") {
		t.Errorf("before a MEET, a node must still list itself at %s:\n%s", old, text)
	}
}
