package topo

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/charmbracelet/x/ansi"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// moveDisplayTime is how long the picture shows a change of address after everybody has learned of it.
const moveDisplayTime = 30 * time.Second

// splitAddr returns the IP of an address, and its port with the colon.
func splitAddr(addr string) (ip, port string) {
	if i := strings.LastIndexByte(addr, ':'); i >= 0 {
		return addr[:i], addr[i:]
	}
	return addr, addr
}

// differByIP reports whether IPs tell the nodes apart better than ports.
func differByIP(nodes []view.NodeView) bool {
	ips, ports := map[string]bool{}, map[string]bool{}
	for _, n := range nodes {
		ip, port := splitAddr(n.Addr)
		ips[ip], ports[port] = true, true
	}
	return len(ips) > len(ports)
}

// shortAddr returns the part of a node's address that tells it from the others.
func (d drawer) shortAddr(n view.NodeView) string {
	if n.ID == n.Addr { // its name says all
		return ""
	}
	ip, port := splitAddr(n.Addr)
	if move, ok := d.lastMoves[n.ID]; d.showsIPs || ok && move.Fields["addr"] == n.Addr {
		return ip
	}
	return port
}

// missingAddrLines lists the nodes that some lines don't show with their address.
func (d drawer) missingAddrLines(drawn []string, width int) (lines []string) {
	const gap = "  "
	picture := ansi.Strip(strings.Join(drawn, "\n"))
	for _, n := range d.view.Nodes {
		addr := d.shortAddr(n)
		if addr == "" || showsAddr(picture, n, addr) {
			continue
		}
		entry, last := n.ID+" "+d.styleAddr(n, addr), len(lines)-1
		if last >= 0 && widget.Width(lines[last]+gap+entry) <= width {
			lines[last] += gap + entry
		} else {
			lines = append(lines, entry)
		}
	}
	return lines
}

// showsAddr reports whether a node's whole or short address follows its name, with at most a box's edge between them.
func showsAddr(picture string, n view.NodeView, short string) bool {
	isFiller := func(r rune) bool { return r == ' ' || r > unicode.MaxASCII && !unicode.IsLetter(r) }
	for _, rest := range strings.Split(picture, n.ID)[1:] {
		rest = strings.TrimLeftFunc(rest, isFiller)
		if strings.HasPrefix(rest, short) || strings.HasPrefix(rest, n.Addr) {
			return true
		}
	}
	return false
}

// styleAddr returns a text with a node's address, highlighted if that is new.
func (d drawer) styleAddr(n view.NodeView, text string) string {
	if d.hasNewAddr(n) {
		return d.theme.Accent.Bold(true).Render(text)
	}
	return d.theme.Faint.Render(text)
}

func (d drawer) hasNewAddr(n view.NodeView) bool {
	move, ok := d.lastMoves[n.ID]
	return ok && move.Fields["addr"] == n.Addr && (d.view.At.Sub(move.At) < moveDisplayTime || d.soughtAtOldAddr[n.ID])
}

// isOldAddr reports whether the node with an ID has left an address.
func (d drawer) isOldAddr(id, addr string) bool {
	move, ok := d.lastMoves[id]
	if !ok {
		return false
	}
	n := d.view.Node(id)
	return addr != n.Addr && (addr == move.Fields["old"] || n.FormerAddrs.Has(addr))
}

// findOldAddrUsers returns the running nodes that know another node only by an address that it has left, and the nodes that they look for.
func (d drawer) findOldAddrUsers() (users []string, sought map[string]bool) {
	if len(d.lastMoves) == 0 {
		return nil, nil
	}
	sought = map[string]bool{}
	for _, n := range d.view.Nodes {
		if !n.Answers() {
			continue
		}
		uses := false
		check := func(id, addr string) {
			if id != n.ID && d.isOldAddr(id, addr) {
				uses, sought[id] = true, true
			}
		}
		check(n.MasterID, n.MasterAddr)
		if n.Cluster != nil {
			for _, m := range n.Cluster.Members {
				check(m.NodeID, m.Addr)
			}
		}
		for i := 0; n.Sentinel != nil && i < len(n.Sentinel.Masters); i++ {
			w := n.Sentinel.Masters[i]
			check(w.NodeID, w.Addr)
			known := slices.Concat(w.Replicas, w.Sentinels, []view.SeenNode{{NodeID: w.NodeID, Addr: w.Addr}})
			for _, s := range known { // a sentinel keeps a replica's old entry beside the new one
				if !slices.ContainsFunc(known, func(o view.SeenNode) bool { return o.NodeID == s.NodeID && !d.isOldAddr(o.NodeID, o.Addr) }) {
					check(s.NodeID, s.Addr)
				}
			}
		}
		if uses {
			users = append(users, n.ID)
		}
	}
	return users, sought
}

// addressNotes says which nodes have moved, and who hasn't learned of it.
func (d drawer) addressNotes() []note {
	var ids, moves, fullMoves []string
	for _, n := range d.view.Nodes {
		if !d.hasNewAddr(n) {
			continue
		}
		fields := d.lastMoves[n.ID].Fields
		old, _ := splitAddr(fields["old"])
		move := n.ID + " " + old + " → " + d.shortAddr(n)
		ids, moves = append(ids, n.ID), append(moves, move)
		if from := fields["from"]; from != "" {
			move += fmt.Sprintf(i18n.DiagramIPWasOfFmt.In(d.lang), from)
		}
		fullMoves = append(fullMoves, move)
	}
	if len(ids) == 0 {
		return nil
	}
	title := "↪ " + i18n.DiagramNewIP.In(d.lang) + i18n.Colon.In(d.lang)
	notes := []note{{d.theme.Accent, []string{
		title + strings.Join(fullMoves, ", "), title + strings.Join(moves, ", "), title + strings.Join(ids, ", "), title + d.countNodes(ids),
	}}}
	if users := d.oldAddrUsers; len(users) > 0 {
		format := "⚠ " + i18n.DiagramUsesOldIPFmt.In(d.lang)
		notes = append(notes, note{d.theme.Warn, []string{fmt.Sprintf(format, strings.Join(users, ", ")), fmt.Sprintf(format, d.countNodes(users))}})
	}
	return notes
}

// dnsFaultTexts describes what is wrong with host names. Names with the same fault share a text.
func (d drawer) dnsFaultTexts() (texts []string) {
	var faults []string
	idsByFault := map[string][]string{}
	for _, n := range d.view.Nodes {
		if fault := n.DNS.In(d.lang); n.DNS != (view.DNSFault{}) && !d.HideSolution {
			if ip, _ := splitAddr(n.Addr); n.DNS.Stale != "" && n.DNS.Stale != ip {
				fault += " → " + n.DNS.Stale
			}
			if idsByFault[fault] = append(idsByFault[fault], n.ID); len(idsByFault[fault]) == 1 {
				faults = append(faults, fault)
			}
		}
	}
	for _, fault := range faults {
		who := d.nameEnds(idsByFault[fault])
		if len(idsByFault[fault]) == len(d.view.Nodes) {
			who = i18n.TopoAllNodes.In(d.lang)
		}
		texts = append(texts, "DNS "+who+" "+fault)
	}
	return texts
}
