package clients

import (
	"redislab/lab/internal/faults/slotproxy"
	"redislab/lab/say"
	"redislab/lab/view"
)

func (p *Part) proxyView() *view.ProxyView {
	p.proxyMu.Lock()
	defer p.proxyMu.Unlock()
	if p.proxy == nil {
		return nil
	}
	return p.proxy.View()
}

// HasProxy reports whether the proxy runs.
func (p *Part) HasProxy() bool { return p.proxyView() != nil }

// HasFrontEndAt reports whether the endpoint or the proxy has an address.
func (p *Part) HasFrontEndAt(addr string) bool {
	endpoint, proxy := p.faults.Endpoint.View(), p.proxyView()
	return endpoint != nil && endpoint.Addr == addr || proxy != nil && proxy.Addr == addr
}

// StartProxy starts a proxy in front of the cluster, unless one runs, and returns its address. The proxy sends each
// command to the master of its key, as the client "client-proxy". It supports neither transactions nor subscriptions,
// and moments don't save it.
func (p *Part) StartProxy() (addr string, err error) {
	opts := p.ClusterOptions(view.ProxyEnd)
	if len(p.fleet.ClusterNodes()) == 0 || opts.Password != "" || p.fleet.HasTLS() { // it would let anybody in
		return "", say.Errorf("the proxy needs a cluster without a password or TLS", "代理需要一个没有密码和 TLS 的集群")
	}
	p.proxyMu.Lock()
	defer p.proxyMu.Unlock()
	if p.proxy == nil {
		ln, err := p.fleet.Listen("proxy")
		if err != nil {
			return "", err
		}
		nodeAt := func(addr string) string { return p.fleet.Addresses.NodeIDs()[addr] }
		p.proxy = closeWithLab(p, slotproxy.Start(p.fleet.Life, ln, *opts, nodeAt))
	}
	return p.proxy.View().Addr, nil
}

// StopProxy stops the proxy of [Part.StartProxy], if it runs.
func (p *Part) StopProxy() {
	p.proxyMu.Lock()
	defer p.proxyMu.Unlock()
	if p.proxy != nil {
		p.fleet.Life.CloseEarly(p.proxy)
		p.proxy = nil
	}
}
