package lab

import (
	"sync"

	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/faults/slotproxy"
	"redislab/lab/say"
	"redislab/lab/view"
)

// frontEnds are the servers that the lab runs between clients and nodes.
type frontEnds struct {
	endpoint *balancer.Endpoint

	proxyMu sync.Mutex
	proxy   *slotproxy.Proxy // nil unless it runs
}

func (f *frontEnds) proxyView() *view.ProxyView {
	f.proxyMu.Lock()
	defer f.proxyMu.Unlock()
	if f.proxy == nil {
		return nil
	}
	return f.proxy.View()
}

func (f *frontEnds) hasFrontEndAt(addr string) bool {
	endpoint, proxy := f.endpoint.View(), f.proxyView()
	return endpoint != nil && endpoint.Addr == addr || proxy != nil && proxy.Addr == addr
}

// StartProxy starts a proxy in front of the cluster, unless one runs, and returns its address. The proxy sends each
// command to the master of its key, as the client "client-proxy". It supports neither transactions nor subscriptions,
// and moments don't save it.
func (l *Lab) StartProxy() (addr string, err error) {
	opts := l.ClusterOptions(view.ProxyEnd)
	if len(l.clusterNodes()) == 0 || opts.Password != "" || l.clientTLS != nil { // it would let anybody in
		return "", say.Errorf("the proxy needs a cluster without a password or TLS", "代理需要一个没有密码和 TLS 的集群")
	}
	l.proxyMu.Lock()
	defer l.proxyMu.Unlock()
	if l.proxy == nil {
		ln, err := l.Listen("proxy")
		if err != nil {
			return "", err
		}
		nodeAt := func(addr string) string { return l.addresses.NodeIDs()[addr] }
		l.proxy = closeWithLab(l, slotproxy.Start(l.life, ln, *opts, nodeAt))
	}
	return l.proxy.View().Addr, nil
}

// StopProxy stops the proxy of [Lab.StartProxy], if it runs.
func (l *Lab) StopProxy() {
	l.proxyMu.Lock()
	defer l.proxyMu.Unlock()
	if l.proxy != nil {
		l.life.CloseEarly(l.proxy)
		l.proxy = nil
	}
}
