package topo

import (
	"strings"

	"redislab/tui/internal/ui/i18n"
)

// proxyLines returns the line with the proxy and the way of its latest command; none without a proxy.
func (d drawer) proxyLines(width int) []string {
	p := d.view.Proxy
	if p == nil {
		return nil
	}
	port := p.Addr[strings.LastIndex(p.Addr, ":")+1:]
	box := d.theme.Bold.Render("[" + i18n.DiagramProxy.In(d.lang) + " :" + port + "]")
	if p.Node == "" {
		return []string{center(box, width)}
	}
	arrow := d.theme.Good.Render(" ────▶ ")
	return []string{center(p.Command+arrow+box+arrow+p.Node, width)}
}
