package program

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var addrPlaceholder = regexp.MustCompile(`\{(host|port|id):([^{}\s]+)\}`)

// WithAddresses replaces {host:node-2} and {port:node-2} by the parts of that node's present address.
func (s *Shell) WithAddresses(text string) string {
	return addrPlaceholder.ReplaceAllStringFunc(text, func(found string) string {
		m := addrPlaceholder.FindStringSubmatch(found)
		switch n := s.node(m[2]); {
		case n == nil: // a hash tag
			return found
		case m[1] == "id":
			return cmp.Or(n.ClusterID(), found)
		case m[1] == "host":
			return n.Host()
		default:
			return strconv.Itoa(n.Port())
		}
	})
}

// WithPlaceholders undoes WithAddresses. It takes a number for a port only after a host, -p or "port".
func (s *Shell) WithPlaceholders(text string) string {
	for _, n := range s.host.Nodes() {
		host, port := "{host:"+n.ID()+"}", strconv.Itoa(n.Port())
		if id := n.ClusterID(); id != "" {
			text = strings.ReplaceAll(text, id, "{id:"+n.ID()+"}")
		}
		if n.Spec().HasOwnIP() {
			text = regexp.MustCompile(`\b`+regexp.QuoteMeta(n.Host())+`\b`).ReplaceAllString(text, host)
		}
		if strings.Contains(text, port) {
			hosts := `localhost|` + regexp.QuoteMeta(n.Host()) + `|` + regexp.QuoteMeta(host) + `|` + regexp.QuoteMeta(n.HostName())
			text = regexp.MustCompile(`((?:-p|port|`+hosts+`)[: \x00]+)`+port+`\b`).ReplaceAllString(text, "${1}{port:"+n.ID()+"}")
		}
	}
	return text
}

// takesClusterID reports whether redis-cli expects a node's ID after these arguments.
func takesClusterID(before []string) bool {
	return clusterIDPlace.MatchString(" " + strings.Join(before, " "))
}

var (
	clusterIDPlace = regexp.MustCompile(`(?i) (--cluster-(from|to|master-id|weight( \S+=\S+)*)|--cluster del-node \S+|` +
		`cluster (replicate|forget|replicas|slaves|count-failure-reports|setslot \d+ \w+))$`)
	namePattern = regexp.MustCompile(`[\w.-]+`)
)

// withClusterIDs replaces the names of nodes by their IDs in the cluster.
func (s *Shell) withClusterIDs(text string) string {
	return namePattern.ReplaceAllStringFunc(text, func(name string) string {
		if n := s.node(name); n != nil && n.Spec().Cluster {
			return n.ClusterID()
		}
		return name
	})
}

// resolveNodeNames replaces the names of nodes wherever redis-cli expects a host, a port, an address or an ID.
func (s *Shell) resolveNodeNames(args []string) []string {
	out := slices.Clone(args)
	for i := 1; i < len(args); i++ {
		n, withIDs := s.node(args[i]), s.withClusterIDs(args[i])
		if n == nil && withIDs == args[i] { // a range may yield thousands of words, and the rest looks at all earlier ones
			continue
		}
		command := optionValue(args[:i], "--cluster")
		switch {
		case takesClusterID(args[:i]):
			out[i] = withIDs
		case n == nil:
		case args[i-1] == "-h":
			out[i] = n.Host()
		case args[i-1] == "-p":
			out[i] = strconv.Itoa(n.Port())
		case command != "" && (command != "call" || args[i-1] == "call"):
			out[i] = n.Addr()
		}
	}
	return out
}

// withNodeNames undoes resolveNodeNames, and names the server. Where a name would be data, it writes a placeholder.
func (s *Shell) withNodeNames(args []string, server Node) []string {
	if !slices.Contains(args, "--cluster") && !slices.Contains(args, "-p") {
		args = append([]string{"-p", strconv.Itoa(server.Port())}, args...)
	}
	out := mapWords(args, s.WithPlaceholders)
	for i, word := range out {
		if m := addrPlaceholder.FindStringSubmatch(word); m != nil && s.resolveNodeNames(append(args[:i:i], m[2]))[i] == args[i] {
			out[i] = m[2]
		}
	}
	return out
}
