package cli

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strconv"

	"redislab/lab/say"
	"redislab/tui/i18n"
)

// unknownHost stands for an address that only the teacher knows.
const unknownHost = "THIS-MACHINE"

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

// sshLines returns the commands with which students reach the class.
func (c *classroom) sshLines() (lines []string) {
	hosts := []string{c.public.host}
	if c.public.host == "" {
		hosts = c.hosts(c.at)
	}
	for _, host := range hosts {
		lines = append(lines, fmt.Sprintf("  ssh -p %d NAME@%s", cmp.Or(c.public.port, c.at.Port), host))
	}
	return lines
}

// connectionHints tells the teacher what is left to do before students can connect.
func (c *classroom) connectionHints(lang i18n.Lang) (lines []string) {
	port, outside := strconv.Itoa(c.at.Port), strconv.Itoa(cmp.Or(c.public.port, c.at.Port))
	switch {
	case c.inContainer && c.at.IP.IsLoopback():
		lines = append(lines, fmt.Sprintf(i18n.ClassOnlyContainer.In(lang), port, outside, port))
	case c.inContainer:
		lines = append(lines, fmt.Sprintf(i18n.ClassPublish.In(lang), outside, port))
	case c.at.IP.IsLoopback():
		lines = append(lines, fmt.Sprintf(i18n.ClassLocalOnly.In(lang), port))
	}
	if c.public.host == "" && c.hosts(c.at)[0] == unknownHost {
		lines = append(lines, fmt.Sprintf(i18n.ClassNameHost.In(lang), unknownHost))
	}
	return lines
}

// webLines returns the addresses of the web page, and in a container how to publish it.
func (c *classroom) webLines(lang i18n.Lang) (lines []string) {
	port := strconv.Itoa(c.webAddr.Port)
	for _, host := range c.hosts(c.webAddr) {
		lines = append(lines, "  http://"+net.JoinHostPort(host, port)+"/")
	}
	if c.inContainer {
		lines = append(lines, fmt.Sprintf(i18n.ClassPublishWeb.In(lang), port, port, port))
	}
	return lines
}

// hosts returns the addresses at which others can reach a listener, at least one.
func (c *classroom) hosts(at *net.TCPAddr) []string {
	switch {
	case !at.IP.IsUnspecified():
		return []string{at.IP.String()}
	case c.public.host != "":
		return []string{c.public.host}
	case c.inContainer: // its own addresses mean nothing outside Docker
		return []string{unknownHost}
	}
	found, _ := net.InterfaceAddrs() // after an error, the teacher has to know the address
	var out []string
	for _, a := range found {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && !n.IP.IsLoopback() && !n.IP.IsLinkLocalUnicast() {
			out = append(out, n.IP.String())
		}
	}
	if len(out) == 0 {
		out = []string{unknownHost}
	}
	return out
}
