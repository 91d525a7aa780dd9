package cli

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strconv"

	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
)

// hostPlaceholder stands for an address that only the teacher knows.
const hostPlaceholder = "THIS-MACHINE"

// publicAddr is where students reach the class, if that is not where it listens. The zero value means that the teacher named nothing.
type publicAddr struct {
	host string
	port int // 0 for the port that the class listens on
}

// parsePublicAddr parses --public-addr: HOST or HOST:PORT.
func parsePublicAddr(text string) (publicAddr, error) {
	if text == "" || net.ParseIP(text) != nil {
		return publicAddr{host: text}, nil
	}
	if u, err := url.Parse("//" + text); err == nil && u.Host == text && u.Hostname() != "" {
		if u.Port() == "" {
			return publicAddr{host: u.Hostname()}, nil
		}
		if port, err := strconv.ParseUint(u.Port(), 10, 16); err == nil && port > 0 {
			return publicAddr{u.Hostname(), int(port)}, nil
		}
	}
	return publicAddr{}, say.Errorf("--public-addr %q: give a host, with or without a port, such as 192.0.2.10 or lab.example.com:2222",
		"--public-addr %q：请给出主机，可以带端口，例如 192.0.2.10 或 lab.example.com:2222", text)
}

// sshCommandLines returns the commands with which students reach the class.
func (c *classroom) sshCommandLines() (lines []string) {
	hosts := []string{c.advertisedAddr.host}
	if c.advertisedAddr.host == "" {
		hosts = c.reachableHosts(c.sshAddr)
	}
	for _, host := range hosts {
		lines = append(lines, fmt.Sprintf("  ssh -p %d NAME@%s", cmp.Or(c.advertisedAddr.port, c.sshAddr.Port), host))
	}
	return lines
}

// connectionHints tells the teacher what is left to do before students can connect.
func (c *classroom) connectionHints(lang i18n.Lang) (lines []string) {
	port, outside := strconv.Itoa(c.sshAddr.Port), strconv.Itoa(cmp.Or(c.advertisedAddr.port, c.sshAddr.Port))
	switch {
	case c.inContainer && c.sshAddr.IP.IsLoopback():
		lines = append(lines, fmt.Sprintf(i18n.ClassUnreachableInContainer.In(lang), port, outside, port))
	case c.inContainer:
		lines = append(lines, fmt.Sprintf(i18n.ClassPublishPortHint.In(lang), outside, port))
	case c.sshAddr.IP.IsLoopback():
		lines = append(lines, fmt.Sprintf(i18n.ClassLocalOnly.In(lang), port))
	}
	if c.advertisedAddr.host == "" && c.reachableHosts(c.sshAddr)[0] == hostPlaceholder {
		lines = append(lines, fmt.Sprintf(i18n.ClassHostPlaceholderHint.In(lang), hostPlaceholder))
	}
	return lines
}

// webAddressLines returns the addresses of the web page, and in a container how to publish it.
func (c *classroom) webAddressLines(lang i18n.Lang) (lines []string) {
	port := strconv.Itoa(c.webAddr.Port)
	for _, host := range c.reachableHosts(c.webAddr) {
		lines = append(lines, "  http://"+net.JoinHostPort(host, port)+"/")
	}
	if c.inContainer {
		lines = append(lines, fmt.Sprintf(i18n.ClassPublishWebPortHint.In(lang), port, port, port))
	}
	return lines
}

// reachableHosts returns the addresses at which others can reach a listener, at least one.
func (c *classroom) reachableHosts(at *net.TCPAddr) []string {
	switch {
	case !at.IP.IsUnspecified():
		return []string{at.IP.String()}
	case c.advertisedAddr.host != "":
		return []string{c.advertisedAddr.host}
	case c.inContainer: // its own addresses mean nothing outside Docker
		return []string{hostPlaceholder}
	}
	found, _ := net.InterfaceAddrs() // after an error, the teacher has to know the address
	var out []string
	for _, a := range found {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && !n.IP.IsLoopback() && !n.IP.IsLinkLocalUnicast() {
			out = append(out, n.IP.String())
		}
	}
	if len(out) == 0 {
		out = []string{hostPlaceholder}
	}
	return out
}
