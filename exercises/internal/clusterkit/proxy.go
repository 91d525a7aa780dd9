package clusterkit

import (
	"context"
	"net"

	"redislab/exercises/kit"
)

const proxyPortVal kit.Key[string] = "proxy-port"

// ProxyPortRole lets a step show its commands before StartProxy has set the port.
func ProxyPortRole() kit.Role {
	none := func(context.Context, *kit.Run) ([]string, error) { return nil, nil }
	return kit.Role{Name: string(proxyPortVal), Default: "PROXY-PORT", Candidates: none}
}

// StartProxy starts the lab's proxy, and returns its address. Prose and commands show its port as {val:proxy-port}.
func StartProxy(r *kit.Run) (addr string, err error) {
	addr, err = r.Lab.Parts().Clients.StartProxy()
	if err != nil {
		return "", err
	}
	_, port, err := net.SplitHostPort(addr)
	proxyPortVal.Set(r, port)
	return addr, err
}

// StopProxy stops the proxy while all nodes keep running.
func StopProxy(_ context.Context, r *kit.Run) error {
	r.Lab.Parts().Clients.StopProxy()
	return nil
}
