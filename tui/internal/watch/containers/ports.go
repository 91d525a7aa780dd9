package containers

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/moby/api/types/container"
)

const (
	busPortOffset = 10000
	maxPorts      = 32 // of one container, which may publish a large range
)

var (
	portArgumentPattern = regexp.MustCompile(`--port['"]? ['"]?([1-9]\d*)`)
	// otherPortPattern matches the setting of a port at which our PING would end up in the server's log.
	otherPortPattern = regexp.MustCompile(`(?i)(?:cluster|tls)[-_]port(?:_number)?['"]?[ =]['"]?(\d+)`)
)

// serverPorts are the ports on which servers may listen inside a container.
type serverPorts struct {
	all     []string
	certain string // the one that is shown even if it doesn't answer; may be ""
}

// findPorts returns no ports for a container that must not be dialed. If other containers share its network, its ports
// may be theirs.
func (e *entry) findPorts(sharesNetwork bool) serverPorts {
	mayHaveServer := e.hasServerImage() && (!sharesNetwork || len(e.summary.Ports) > 0)
	if !e.showsServer() && !mayHaveServer {
		return serverPorts{}
	}
	named := slices.Clone(e.log.ports)
	for _, m := range portArgumentPattern.FindAllStringSubmatch(e.summary.Command, -1) {
		named = append(named, m[1])
	}
	published, exposed := e.openPorts()
	likely := cmp.Or(slices.Concat(named, published, []string{e.defaultPort()})...)
	all := append([]string{likely}, named...)
	isOnlyPort := len(named) > 0 && e.runsOnlyServer()
	if !isOnlyPort && !sharesNetwork {
		others := slices.Concat(published, exposed)
		all = append(all, slices.DeleteFunc(others, e.servesNoClients(slices.Concat(named, others)))...)
	}
	var ports serverPorts
	for _, port := range all {
		if !slices.Contains(ports.all, port) && len(ports.all) < maxPorts {
			ports.all = append(ports.all, port)
		}
	}
	isClear := len(named) > 0 || len(published) <= 1 || e.runsOnlyServer()
	isHidden := len(named)+len(published) == 0 && len(ports.all) > 2 // among the many ports that its image exposes
	if e.showsServer() && isClear && !isHidden {
		ports.certain = likely
	}
	return ports
}

func (e *entry) defaultPort() string {
	if strings.Contains(e.summary.Command, "sentinel") {
		return "26379"
	}
	return "6379"
}

// openPorts returns a container's TCP ports in ascending order. The engine lists them for IPv4 and for IPv6.
func (e *entry) openPorts() (published, exposed []string) {
	byNumber := func(x, y container.PortSummary) int { return cmp.Compare(x.PrivatePort, y.PrivatePort) }
	for _, p := range slices.SortedFunc(slices.Values(e.summary.Ports), byNumber) {
		port := strconv.Itoa(int(p.PrivatePort))
		switch {
		case cmp.Or(p.Type, "tcp") != "tcp":
		case p.PublicPort != 0:
			published = append(published, port)
		default:
			exposed = append(exposed, port)
		}
	}
	return slices.Compact(published), exposed
}

// servesNoClients returns a test for the ports of a cluster bus, and for a server's second port with TLS.
func (e *entry) servesNoClients(all []string) func(port string) bool {
	var ports []string
	for _, port := range all {
		number, _ := strconv.Atoi(port)    // it has only digits
		if !slices.Contains(ports, port) { // 16379 is a bus, so 26379 is not
			ports = append(ports, strconv.Itoa(number+busPortOffset))
		}
	}
	settings := e.summary.Command + " " + strings.Join(e.details.Config.Env, " ")
	for _, m := range otherPortPattern.FindAllStringSubmatch(settings, -1) {
		ports = append(ports, m[1])
	}
	return func(port string) bool { return slices.Contains(ports, port) }
}
