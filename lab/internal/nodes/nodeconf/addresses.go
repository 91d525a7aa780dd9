package nodeconf

import (
	"net"
	"strconv"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/view"
)

func (n Node) ipAndPort() (ip, port string) {
	ip, port, _ = net.SplitHostPort(n.Place.Addr) // a backend has made it
	return ip, port
}

func (n Node) busPort() string {
	_, port, _ := net.SplitHostPort(n.Place.Bus)
	return port
}

// HasAddr reports whether "host port" names the node.
func (n Node) HasAddr(addr string) bool {
	ip, port := n.ipAndPort()
	return addr == ip+" "+port || addr == view.HostName(n.ID)+" "+port
}

// addrOf returns the address of another node as n's configuration file needs it.
func (n Node) addrOf(other Node) string {
	host, port := other.ipAndPort()
	if n.Uses(backend.NamesSetting) {
		host = view.HostName(other.ID)
	}
	return host + " " + port
}

// addrOfID is addrOf for an ID; "" if there is no such node.
func (d Deployment) addrOfID(n Node, id string) string {
	if other, ok := d.node(id); ok {
		return n.addrOf(other)
	}
	return ""
}

// AddressDirectives returns the directives that follow from the node's place. They come first in its file, so that its own override them.
func (n Node) AddressDirectives() []backend.Directive {
	var list directives
	_, port := n.ipAndPort()
	listenPort, hasProxy := port, n.Place.ListenPort != 0
	if hasProxy {
		listenPort = strconv.Itoa(n.Place.ListenPort)
	}
	if n.TLS {
		certs.WriteDirectives(listenPort, list.add)
	} else {
		list.add("port", listenPort)
	}
	list = append(list, n.Place.Directives...)
	announce := func(what, value string) {
		if n.Sentinel {
			list.add("sentinel", "announce-"+what+" "+value)
			return
		}
		list.add("replica-announce-"+what, value)
		if what == "port" && n.TLS {
			what = "tls-port"
		}
		if n.Cluster {
			list.add("cluster-announce-"+what, value)
		}
	}
	if n.Place.Announce != "" {
		announce("ip", n.Place.Announce)
	}
	if hasProxy {
		announce("port", port)
	}
	if hasProxy && n.Cluster {
		list.add("cluster-announce-bus-port", n.busPort())
	}
	return list
}

// nameDirectives returns the directives with which a node uses host names, as it does in a StatefulSet of Kubernetes.
func (n Node) nameDirectives() (list directives) {
	if n.Sentinel && n.Uses(backend.NamesSetting) {
		list.add("sentinel", "resolve-hostnames yes")
	}
	switch name := view.HostName(n.ID); {
	case n.Setting(backend.NamesSetting) != "yes":
	case n.Sentinel:
		list.add("sentinel", "announce-hostnames yes")
		list.add("sentinel", "announce-ip "+name)
	case n.Cluster: // the bus uses IP addresses in any case
		list.add("cluster-announce-hostname", name)
		list.add("cluster-preferred-endpoint-type", "hostname")
	default:
		list.add("replica-announce-ip", name)
	}
	return list
}
