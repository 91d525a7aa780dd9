package topology

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/view"
	"redislab/node/redis/confline"
)

// SentinelChoice is what the sentinels' configuration files say about one watched master.
type SentinelChoice struct {
	// Master is the node with the address in Latest, by the data nodes' configuration files; "" if there is none. It is
	// right only if the same lab has written all those files, since each start may choose other ports.
	Master string
	Latest string            // the claim with the highest epoch
	Claims map[string]string // an address and an epoch, by the sentinel's ID
}

// SentinelChoices reads the nodes' configuration files, and returns the sentinels' choices by the master's name.
func (t Plan) SentinelChoices(configFile func(backend.NodeSpec) string) map[string]SentinelChoice {
	var servers []oldServer
	latest, claims := map[string]sentinelMasterChoice{}, map[string]map[string]string{}
	for _, s := range t.Nodes {
		text, err := os.ReadFile(configFile(s))
		if err != nil {
			continue // the node is new in this folder
		}
		if !s.Sentinel {
			servers = append(servers, parseOldServer(s.ID, string(text)))
		}
		for name, c := range parseChoices(string(text)) {
			if c.epoch >= latest[name].epoch { // some sentinels may not have heard of the last failover
				latest[name] = c
			}
			if claims[name] == nil {
				claims[name] = map[string]string{}
			}
			claims[name][s.ID] = c.String()
		}
	}
	choices := map[string]SentinelChoice{}
	for name, c := range latest {
		choice := SentinelChoice{Master: c.find(servers), Latest: c.String(), Claims: claims[name]}
		if t.isWatchedReplica(choice.Master) { // the topology has named it, and no failover has chosen it
			choice.Master = ""
		}
		choices[name] = choice
	}
	return choices
}

func (t Plan) isWatchedReplica(id string) bool {
	namesIt := func(w backend.Watch) bool { return w.Master == id }
	watchesIt := func(s backend.NodeSpec) bool { return slices.ContainsFunc(s.Watches, namesIt) }
	return t.node(id).Follows != "" && slices.ContainsFunc(t.Nodes, watchesIt)
}

// WithMasterReplaced returns the topology with another data node in the place of a master.
func (t Plan) WithMasterReplaced(old, master string) Plan {
	t = t.Clone()
	if master != old {
		t.replaceMaster(old, master)
	}
	return t
}

// sentinelMasterChoice is the address that a sentinel considers the master's, and the epoch of that choice.
type sentinelMasterChoice struct {
	host, port string
	epoch      int
}

func (c sentinelMasterChoice) String() string {
	return c.host + " " + c.port + " " + strconv.Itoa(c.epoch)
}

// parseChoices returns the masters in a sentinel's configuration file, by name.
func parseChoices(text string) map[string]sentinelMasterChoice {
	choices := map[string]sentinelMasterChoice{}
	for line := range confline.All(text) {
		f := line.Fields()
		if len(f) < 4 || f[0] != "sentinel" {
			continue
		}
		c := choices[f[2]]
		switch {
		case len(f) > 4 && f[1] == "monitor":
			c.host, c.port = f[3], f[4]
		case f[1] == "config-epoch":
			c.epoch, _ = strconv.Atoi(f[3]) // it is a number
		default:
			continue
		}
		choices[f[2]] = c
	}
	return choices
}

// find returns the ID of the only server with the chosen address, or "". The host counts only if the port doesn't
// decide, since a node has several names, and may have changed its IP.
func (c sentinelMasterChoice) find(servers []oldServer) string {
	found := lists.Filter(servers, func(s oldServer) bool { return slices.Contains(s.ports, c.port) })
	if len(found) > 1 {
		found = lists.Filter(found, func(s oldServer) bool { return slices.Contains(s.hosts, c.host) })
	}
	if len(found) != 1 {
		return ""
	}
	return found[0].id
}

// oldServer is where a data node could be reached in the previous lab.
type oldServer struct {
	id           string
	hosts, ports []string
}

// parseOldServer reads a data node's configuration file. An announced port hides those on which the node listened.
func parseOldServer(id, text string) oldServer {
	args := map[string][]string{}
	for line := range confline.All(text) {
		if f := line.Fields(); len(f) > 1 {
			args[strings.Replace(f[0], "slave-", "replica-", 1)] = f[1:]
		}
	}
	s := oldServer{id: id, ports: args["replica-announce-port"]}
	if len(s.ports) == 0 || s.ports[0] == "0" {
		s.ports = slices.Concat(args["port"], args["tls-port"])
	}
	s.hosts = slices.Concat(args["bind"], args["replica-announce-ip"], []string{view.HostName(id)})
	return s
}

// replaceMaster changes t so that master, a replica of old, is the master of the other nodes.
func (t Plan) replaceMaster(old, master string) {
	for i := range t.Nodes {
		s := &t.Nodes[i]
		switch {
		case s.ID == master:
			s.Follows = ""
		case s.ID == old, s.Follows == old:
			s.Follows = master
		}
		for j := range s.Watches {
			if s.Watches[j].Master == old {
				s.Watches[j].Master = master
			}
		}
	}
}

// WithoutRemovedMasters returns the plan without its references to nodes that it no longer has.
func (t Plan) WithoutRemovedMasters() Plan {
	exists := map[string]bool{}
	for _, s := range t.Nodes {
		exists[s.ID] = true
	}
	watchesRemoved := func(w backend.Watch) bool { return !exists[w.Master] }
	t.Nodes = slices.Clone(t.Nodes)
	for i, s := range t.Nodes {
		if !exists[s.Follows] {
			t.Nodes[i].Follows = ""
		}
		t.Nodes[i].Watches = slices.DeleteFunc(slices.Clone(s.Watches), watchesRemoved)
	}
	return t
}
