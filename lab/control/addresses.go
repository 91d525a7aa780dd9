package control

import (
	"net"
	"net/netip"
	"path/filepath"
	"strconv"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/gateway"
)

// Info is what a program needs to use the lab.
type Info struct {
	URL        string            `json:"url"`
	Topology   string            `json:"topology"`
	Backend    string            `json:"backend"`
	Speed      float64           `json:"speed"`
	Client     string            `json:"client"` // the name by which faults know the users of these addresses
	Nodes      []Node            `json:"nodes"`  // those that keep data
	Sentinels  []Node            `json:"sentinels"`
	Endpoint   *Node             `json:"endpoint,omitempty"` // in front of the master; REDIS_URL then leads there
	MasterName string            `json:"master_name,omitempty"`
	Password   string            `json:"password,omitempty"`
	CAFile     string            `json:"ca_file,omitempty"`
	Env        map[string]string `json:"env"` // the same as environment variables
}

// Node is a node's address.
type Node struct {
	ID   string `json:"id"`
	Addr string `json:"addr"`
	Host string `json:"host"`
	Port int    `json:"port"`
}

// Info returns the addresses for programs that have none of their own.
func (s *Server) Info() Info { return s.infoFor(lab.ClientEnd) }

func (s *Server) infoFor(client string) Info {
	l := s.lab
	info := Info{URL: s.URL(), Topology: l.Topology().Name, Backend: l.Backend().Name(), Speed: l.Parts().Fleet.Life.Speed(), Client: client, Sentinels: []Node{}}
	nodes, addrs, endpoint := l.Nodes(), map[string]string{}, ""
	for _, n := range nodes {
		at := s.addressOf(n, client)
		addrs[n.ID()] = at.Addr
		if n.Spec().Sentinel {
			info.Sentinels = append(info.Sentinels, at)
		} else {
			info.Nodes = append(info.Nodes, at)
		}
	}
	if addr := l.EndpointAddr(); addr != "" {
		at := s.addressFor("endpoint", addr, client)
		info.Endpoint, endpoint = &at, at.Addr
	}
	if l.TLSConfig() != nil {
		info.CAFile = filepath.Join(l.Dir(), lab.CAFile)
	}
	addrOf := func(id string) string { return addrs[id] }
	all := gateway.Describe(lists.Map(nodes, (*lab.Node).Spec), addrOf, endpoint, info.CAFile)
	info.MasterName, info.Password, info.Env = all.MasterName, all.Password, all.Variables()
	info.Env["REDISLAB_URL"], info.Env["REDISLAB_SPEED"] = info.URL, strconv.FormatFloat(info.Speed, 'g', -1, 64)
	return info
}

// addressOf returns where a client finds a node: at its gateway if it has one, otherwise at the node itself.
func (s *Server) addressOf(n *lab.Node, client string) Node {
	return s.addressFor(n.ID(), n.Addr(), client)
}

// addressFor is addressOf for a node or the endpoint, given its address in the lab.
func (s *Server) addressFor(id, addr, client string) Node {
	s.clientsMu.Lock()
	g := s.gateways[client]
	s.clientsMu.Unlock()
	own, _ := netip.ParseAddrPort(addr) // the lab has made it
	at := Node{ID: id, Host: own.Addr().String(), Port: int(own.Port())}
	if g != nil && g.Port(addr) != 0 {
		via := "127.0.0.1"
		if s.isExposed() {
			via = s.ownHost()
		}
		at.Host, at.Port = s.announce(via, g.Port(addr))
	}
	at.Addr = net.JoinHostPort(at.Host, strconv.Itoa(at.Port))
	return at
}
