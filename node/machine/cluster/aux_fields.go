package cluster

import (
	"cmp"
	"strconv"
	"strings"

	"redislab/node/redis/version"
)

// Aux is what nodes.conf has after a node's address since Redis 7.2.
type Aux struct {
	Shard      string // "" if the file doesn't say
	Name       string // cluster-announce-human-nodename
	OtherName  string // auxTLSPort or auxTCPPort: the one that is not in the address; "" if the file doesn't say
	OtherPort  int
	ClientIPv4 string
	ClientIPv6 string
	Zone       string

	ClientPort, ClientTLSPort int // 0 if the file doesn't say
}

const (
	auxTLSPort = "tls-port"
	auxTCPPort = "tcp-port"

	// shardIDsVarName keeps shard IDs in the format of Redis 7.0, which would take Aux for a host name but skips an unknown variable. Its
	// value is node=shard,node=shard … for the masters that are not in their first shard.
	shardIDsVarName = "shardIds"
)

// appendAux appends the fields that have a value, each after a comma. They follow the host name, which may be empty.
func (n *NodeState) appendAux(b []byte, v version.Version) []byte {
	if n.Hostname == "" {
		b = append(b, ',')
	}
	x := &n.Aux
	for _, f := range [...][2]string{{"availability-zone", x.Zone}, {"client-tls-port", portOrEmpty(x.ClientTLSPort)}, {"client-tcp-port", portOrEmpty(x.ClientPort)},
		{"client-ipv6", x.ClientIPv6}, {"client-ipv4", x.ClientIPv4}, {x.OtherName, strconv.Itoa(x.OtherPort)},
		{"nodename", x.Name}, {"shard-id", x.Shard}} {
		if f[0] != "" && sanitizeForNodesConf(f[1]) != "" && validAux(f[1], v) {
			b = append(b, ","+f[0]+"="+f[1]...)
		}
	}
	return b
}

func portOrEmpty(port int) string {
	if port == 0 {
		return ""
	}
	return strconv.Itoa(port)
}

func loadPort(value string) (port int, ok bool) {
	port = atoi(value)
	return port, value != "" && len(value) <= 5 && port >= 0 && port <= 65535
}

func validAux(s string, v version.Version) bool {
	return !strings.ContainsAny(s, "=!#$%&()*+;<>?@[]^{|}~") && (v.Offers(valkeyBusSince) || !strings.Contains(s, ":"))
}

// load parses name=value,name=value … and reports whether the version accepts that. By default, a node skips fields that it doesn't know.
func (x *Aux) load(fields string, v version.Version) bool {
	for field := range strings.SplitSeq(fields, ",") {
		name, value, ok := strings.Cut(field, "=")
		switch {
		case !ok || !validAux(value, v):
			ok = false
		case name == "shard-id":
			x.Shard, ok = value, validID(value)
		case name == "nodename":
			x.Name = printableOrEmpty(value)
		case name == auxTLSPort || name == auxTCPPort:
			x.OtherName = name
			x.OtherPort, ok = loadPort(value)
		case name == "client-tcp-port" && v.Offers(valkey9BusSince):
			x.ClientPort, ok = loadPort(value)
		case name == "client-tls-port" && v.Offers(valkey9BusSince):
			x.ClientTLSPort, ok = loadPort(value)
		case name == "availability-zone" && v.Behaves(valkey9BusSince):
			x.Zone = value
		case name == "client-ipv4" && v.Offers(valkeyBusSince):
			x.ClientIPv4, ok = value, ipOrEmpty(value) == value
		case name == "client-ipv6" && v.Offers(valkeyBusSince):
			x.ClientIPv6, ok = value, ipOrEmpty(value) == value
		default:
			ok = v == version.All
		}
		if !ok {
			return false
		}
	}
	return true
}

// appendShards appends shardIDsVarName, if it is needed.
func (s State) appendShards(b []byte) []byte {
	before := " " + shardIDsVarName + " "
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Master == "" && n.Shard != "" && n.Shard != initialShardID(n.ID) {
			b = append(b, before+n.ID+"="+n.Shard...)
			before = ","
		}
	}
	return b
}

// loadShards gives the nodes the shards from the value of shardIDsVarName.
func (s *State) loadShards(list string) {
	shards := map[string]string{}
	for pair := range strings.SplitSeq(list, ",") {
		if id, shard, _ := strings.Cut(pair, "="); validID(shard) {
			shards[id] = shard
		}
	}
	for i := range s.Nodes {
		s.Nodes[i].Shard = cmp.Or(s.Nodes[i].Shard, shards[s.Nodes[i].ID])
	}
}

// auxFieldsOf returns what nodes.conf says about a node after its address.
func (rep *reporter) auxFieldsOf(n *node) Aux {
	x := Aux{Shard: n.shardID, Name: n.name, OtherName: auxTLSPort, OtherPort: n.otherPort, ClientIPv4: n.clientIPv4, ClientIPv6: n.clientIPv6,
		Zone: n.zone, ClientPort: n.clientPort, ClientTLSPort: n.clientTLSPort}
	if rep.options.TLS {
		x.OtherName = auxTCPPort
	}
	return x
}

// restoreAux adopts what auxFieldsOf has returned, perhaps before tls-cluster was changed.
func (m *Machine) restoreAux(n *node, x *Aux) {
	n.name, n.clientIPv4, n.clientIPv6, n.otherPort = x.Name, x.ClientIPv4, x.ClientIPv6, x.OtherPort
	n.zone, n.clientPort, n.clientTLSPort = x.Zone, x.ClientPort, x.ClientTLSPort
	if x.OtherName != "" && (x.OtherName == auxTLSPort) == m.cfg.Options.TLS {
		n.port, n.otherPort = n.otherPort, n.port
	}
	if x.Shard != "" && n.master == nil {
		n.joinShard(x.Shard)
	}
}
