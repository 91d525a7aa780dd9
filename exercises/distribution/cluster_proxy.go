package distribution

import (
	"context"
	"errors"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// proxyLesson: a server between client and cluster knows the cluster, so that the client doesn't have to.
func proxyLesson() kit.Exercise {
	return kit.Exercise{
		ID: "distribution/proxy", Chapter: chapterID, Items: []int{329, 330},
		After:    []string{"distribution/frames"},
		Needs:    []backend.Capability{backend.CanDelay},
		Topology: func() lab.Topology { return lab.Cluster(3, 0) },
		Steps: []kit.Step{
			{
				Name:   "unaware",
				Answer: expect.Answer("moved", expect.If(expectThroughProxy(), "value")),
				Do:     startProxy,
				Look:   []kit.Cmd{kit.At(node1, "GET foo"), kit.At(node3, "GET foo")},
				Checks: []kit.Check{expect.Fails(node1, "MOVED", "GET", "foo").For(330), expectThroughProxy().For(329)},
			},
			{
				Name:   "hop",
				Answer: expect.Answer("same", expect.If(expectFourHops(), "double")),
				Do:     measureDirectAndProxied,
				Checks: []kit.Check{expectFourHops().For(329)},
			},
			{
				Name:   "alone",
				Answer: expect.Answer("goes-on", expect.If(expectProxyGone(), "nothing")),
				Do:     clusterkit.StopProxy,
				Checks: []kit.Check{expectProxyGone().For(329), expect.Reply(node3, "bar", "GET", "foo").For(330)},
			},
		},
	}
}

// The ends of the lab's network that take part. Each has its own name, so that every path gets the same delay.
const (
	appClientName = "client-app"
	proxyName     = view.ProxyEnd
	oneWayDelay   = 5 * time.Millisecond
)

const proxyAddrVal kit.Key[string] = "proxy-addr"

func startProxy(ctx context.Context, r *kit.Run) error {
	addr, err := clusterkit.StartProxy(r)
	if err != nil {
		return err
	}
	proxyAddrVal.Set(r, addr)
	return clusterkit.SendHidden(ctx, r, node3, "SET foo bar")
}

// dialProxy connects like a program that knows nothing about clusters.
func dialProxy(ctx context.Context, r *kit.Run) (*wire.Conn, error) {
	addr, err := proxyAddrVal.Get(r)
	if err != nil {
		return nil, err
	}
	return wire.Dial(ctx, r.Lab.Dialer(appClientName), addr)
}

func expectThroughProxy() kit.Check {
	return expect.That("at the proxy, GET foo returns bar", "在代理上，GET foo 得到 bar", func(ctx context.Context, r *kit.Run) (string, error) {
		c, err := dialProxy(ctx, r)
		if err != nil {
			return "", err
		}
		defer func() { _ = c.Close() }()
		v, err := c.Do("GET", "foo")
		if err == nil && v.Text != "bar" {
			err = r.Errorf("not bar", "不是 bar")
		}
		return v.String(), err
	})
}

const (
	directLatencyVal  kit.Key[time.Duration] = "direct"
	proxiedLatencyVal kit.Key[time.Duration] = "proxied"
)

// measureDirectAndProxied delays every path by 5 ms and reads a key from its master and through the proxy. For each way, only the fastest
// read counts.
func measureDirectAndProxied(ctx context.Context, r *kit.Run) error {
	for _, end := range []string{appClientName, proxyName} {
		if err := r.Lab.Delay(end, "*", oneWayDelay); err != nil {
			return err
		}
	}
	straight, err := wire.Dial(ctx, r.Lab.Dialer(appClientName), r.Lab.MustNode(node3).Addr())
	if err != nil {
		return err
	}
	defer func() { _ = straight.Close() }()
	around, err := dialProxy(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = around.Close() }()
	minimum := [2]time.Duration{time.Hour, time.Hour}
	for range 21 {
		for i, c := range []*wire.Conn{straight, around} { // in turns, because a busy machine slows both
			from := r.Lab.Clock().Now()
			if _, err := c.Do("GET", "foo"); err != nil {
				return err
			}
			minimum[i] = min(minimum[i], r.Lab.Clock().Now().Sub(from)).Round(time.Millisecond)
		}
	}
	directLatencyVal.Set(r, minimum[0])
	proxiedLatencyVal.Set(r, minimum[1])
	r.Measure("GET from the master", "直接从主节点读取", minimum[0])
	r.Measure("GET through the proxy", "经过代理读取", minimum[1])
	return r.Lab.Heal()
}

// expectFourHops expects a command and its reply to cross the network 2 times without the proxy and 4 times with it. Each time takes
// 5 ms, and a busy machine can only add to that.
func expectFourHops() kit.Check {
	return expect.That("a read takes at least 10 ms from the master, and 20 ms through the proxy", "直接读取至少要 10 毫秒，经过代理至少要 20 毫秒", func(_ context.Context, r *kit.Run) (string, error) {
		a, b := directLatencyVal.Or(r, 0), proxiedLatencyVal.Or(r, 0)
		seen := r.Say("fastest GET: %s from the master, %s through the proxy", "最快的 GET：直接读取 %s，经过代理 %s", a, b)
		return seen, expect.ErrorIf(r, a < 2*oneWayDelay || b < 4*oneWayDelay, "faster than the network", "比网络还快")
	})
}

func expectProxyGone() kit.Check {
	return expect.That("nothing answers at the proxy's address", "程序在代理的地址上什么也连不上", func(ctx context.Context, r *kit.Run) (string, error) {
		c, err := dialProxy(ctx, r)
		if err != nil {
			return lab.ErrorKind(err), nil
		}
		return "", errors.Join(r.Errorf("the proxy still answers", "代理仍在响应"), c.Close())
	})
}
