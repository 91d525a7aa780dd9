package containers

import (
	"cmp"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"

	"redislab/tui/internal/watch"
)

// addresses are those of the server in a container. See watch.Container.
type addresses struct {
	endpoint, hostPort string
	aliases            []watch.Alias
}

// locate finds the ports and addresses of a container's servers.
func (e *entry) locate(all []container.Summary, engineAddr string) {
	holder := networkHolder(e.summary, all)
	isOnHost := holder.HostConfig.NetworkMode == "host"
	isNeighbour := func(o container.Summary) bool {
		return o.ID != e.summary.ID && !hasStopped(o) && networkHolder(o, all).ID == holder.ID
	}
	e.ports = e.findPorts(isOnHost || slices.ContainsFunc(all, isNeighbour))
	for _, port := range e.ports.all {
		a := addressesOf(e.details, holder, port, engineAddr)
		if len(e.ports.all) > 1 && !isOnHost { // its servers may know each other by loopback addresses
			a.aliases = append(a.aliases, watch.Alias{Network: holder.ID, Addr: "127.0.0.1:" + port},
				watch.Alias{Network: holder.ID, Addr: "localhost:" + port})
		}
		e.addresses[port] = a
	}
}

// networkHolder returns the container whose network a container uses, which is mostly itself.
func networkHolder(s container.Summary, all []container.Summary) container.Summary {
	id, isShared := strings.CutPrefix(s.HostConfig.NetworkMode, "container:")
	if !isShared {
		return s
	}
	isHolder := func(o container.Summary) bool { return o.ID == id || slices.Contains(o.Names, "/"+id) }
	i := slices.IndexFunc(all, isHolder)
	if i >= 0 {
		return all[i]
	}
	return s
}

// addressesOf prefers a published port as the endpoint, since that works on every machine.
func addressesOf(c container.InspectResponse, holder container.Summary, port, engineAddr string) addresses {
	a, host := addresses{}, "127.0.0.1"
	if engine, err := url.Parse(engineAddr); err == nil && engine.Scheme == "tcp" {
		host = engine.Hostname()
	}
	for _, p := range holder.Ports {
		isFirst := a.hostPort == "" || p.IP.Is4() // the engine lists IPv4 and IPv6 in any order
		if p.PublicPort != 0 && strconv.Itoa(int(p.PrivatePort)) == port && isFirst {
			a.hostPort = strconv.Itoa(int(p.PublicPort))
			a.endpoint = net.JoinHostPort(host, a.hostPort)
			if p.IP.IsValid() && !p.IP.IsUnspecified() && !p.IP.IsLoopback() || p.IP.IsLoopback() && host == "127.0.0.1" {
				a.endpoint = net.JoinHostPort(p.IP.String(), a.hostPort)
			}
		}
	}
	if holder.HostConfig.NetworkMode == "host" {
		a.hostPort, a.endpoint = port, net.JoinHostPort(host, port)
	}
	if holder.NetworkSettings == nil {
		return a
	}
	for _, name := range slices.Sorted(maps.Keys(holder.NetworkSettings.Networks)) {
		link := holder.NetworkSettings.Networks[name]
		for _, host := range hostNames(c, holder, name) {
			a.aliases = append(a.aliases, watch.Alias{Network: name, Addr: net.JoinHostPort(host, port)})
		}
		isReachable := (host == "127.0.0.1" || host == "localhost") && isAttached(link) // engines use the same subnets
		for _, ip := range ipsOf(link) {
			alias := watch.Alias{Network: name, Addr: net.JoinHostPort(ip.String(), port), IsUnreachable: !isReachable}
			if a.aliases = append(a.aliases, alias); !alias.IsUnreachable {
				a.endpoint = cmp.Or(a.endpoint, alias.Addr)
			}
		}
	}
	return a
}

// hostNames returns the names under which the other containers of a network find a container.
func hostNames(c container.InspectResponse, holder container.Summary, networkName string) []string {
	names := []string{c.Config.Hostname, holder.Labels[serviceLabel]}
	for _, name := range holder.Names {
		names = append(names, strings.TrimPrefix(name, "/"))
	}
	if c.NetworkSettings != nil && c.NetworkSettings.Networks[networkName] != nil {
		names = append(names, c.NetworkSettings.Networks[networkName].Aliases...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// ipsOf returns the addresses that a container has in a network, or will have when it starts.
func ipsOf(link *network.EndpointSettings) []netip.Addr {
	ips := []netip.Addr{link.IPAddress, link.GlobalIPv6Address}
	if link.IPAMConfig != nil {
		ips = append(ips, link.IPAMConfig.IPv4Address)
	}
	return slices.DeleteFunc(ips, func(ip netip.Addr) bool { return !ip.IsValid() })
}

// isAttached reports whether this machine is in a container's network, which it isn't with Docker Desktop. Elsewhere
// the container's address may be a stranger's, so it must not be dialed. An internal network may name no gateway.
func isAttached(link *network.EndpointSettings) bool {
	subnet := netip.PrefixFrom(link.IPAddress, link.IPPrefixLen).Masked()
	gateway := cmp.Or(link.Gateway, subnet.Addr().Next())
	own, _ := net.InterfaceAddrs() // without them, nothing counts as reachable
	return slices.ContainsFunc(own, func(addr net.Addr) bool {
		prefix, err := netip.ParsePrefix(addr.String())
		return err == nil && prefix.Addr() == gateway
	})
}
