package control

import (
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"redislab/lab"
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
	info := Info{URL: s.URL(), Topology: l.Topology().Name, Backend: l.Backend().Name(), Speed: l.Speed(), Client: client, Sentinels: []Node{}}
	first := url.URL{Scheme: "redis"}
	for _, n := range l.Nodes() {
		spec, at := n.Spec(), s.addressOf(n, client)
		if len(spec.Watches) > 0 && info.MasterName == "" {
			info.MasterName = spec.Watches[0].Name
		}
		if spec.Sentinel {
			info.Sentinels = append(info.Sentinels, at)
			continue
		}
		if info.Nodes = append(info.Nodes, at); first.Host == "" && spec.Follows == "" {
			first.Host, info.Password = at.Addr, spec.Password()
		}
	}
	if addr := l.EndpointAddr(); addr != "" {
		at := s.addressFor("endpoint", addr, client)
		info.Endpoint, first.Host = &at, at.Addr
	}
	if info.Password != "" {
		first.User = url.UserPassword("default", info.Password) // redis-cli would send an empty name as it is
	}
	if l.TLSConfig() != nil {
		first.Scheme, info.CAFile = "rediss", filepath.Join(l.Dir(), lab.CAFile)
	}
	info.Env = map[string]string{
		"REDISLAB_URL": info.URL, "REDISLAB_SPEED": strconv.FormatFloat(info.Speed, 'g', -1, 64), "REDIS_URL": first.String(), "REDIS_NODES": joinAddrs(info.Nodes),
	}
	for i, value := range []string{joinAddrs(info.Sentinels), info.MasterName, info.Password, info.CAFile} {
		if value != "" {
			info.Env[optionalVariables()[i]] = value
		}
	}
	return info
}

// optionalVariables names the variables that only some labs set.
func optionalVariables() []string {
	return []string{"REDIS_SENTINELS", "REDIS_MASTER_NAME", "REDIS_PASSWORD", "REDIS_CA_FILE"}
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

func joinAddrs(nodes []Node) string {
	addrs := make([]string, len(nodes))
	for i, n := range nodes {
		addrs[i] = n.Addr
	}
	return strings.Join(addrs, ",")
}
