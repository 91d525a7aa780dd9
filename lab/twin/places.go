package twin

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

// place puts the nodes on their hosts, and the hosts into their zones.
func (b *builder) place() error {
	hosts, zones := make([]string, len(b.Nodes)), make([]string, len(b.Nodes))
	for i, n := range b.members {
		hosts[i], zones[i] = n.Host, cmp.Or(n.zone, n.Info["availability_zone"], lastArg(n, "availability-zone"))
	}
	guessed := b.guessHosts(hosts)
	namedHosts, namedZones := make([]string, len(b.Nodes)), make([]string, len(b.Nodes))
	for number, line := range strings.Split(b.Zones, "\n") {
		words := zoneWords(line)
		if len(words) == 0 {
			continue
		}
		zone, host, _ := strings.Cut(words[0], "/")
		if len(words) < 2 || zone+host == "" {
			return say.Errorf("zones, line %d: write ZONE, ZONE/HOST or /HOST, and then the hosts or nodes that are there",
				"可用区文件第 %d 行：请先写 ZONE、ZONE/HOST 或 /HOST，再写那里的主机或节点", number+1)
		}
		for _, word := range words[1:] {
			found := b.membersCalled(word, hosts)
			if len(found) == 0 && !slices.ContainsFunc(b.all, func(n *original) bool { return isCalled(n, word) }) {
				return say.Errorf("zones, line %d: %q seems to name nothing in the input: correct or remove it. The nodes are %s",
					"可用区文件第 %d 行：输入里没有 %q，请更正或删除。现有节点：%s", number+1, word, b.listMembers())
			}
			for _, i := range found {
				if differ(namedZones[i], zone) || differ(namedHosts[i], host) {
					return say.Errorf("zones, line %d: an earlier line puts %s elsewhere: give it one zone and one host",
						"可用区文件第 %d 行：前面的行已把 %s 放在别处，请只给它一个可用区和一台主机", number+1, word)
				}
				namedZones[i], namedHosts[i] = cmp.Or(zone, namedZones[i]), cmp.Or(host, namedHosts[i])
				zones[i], hosts[i], guessed[i] = cmp.Or(zone, zones[i]), cmp.Or(host, hosts[i]), guessed[i] && host == ""
			}
		}
	}
	return b.labelPlaces(hosts, zones, guessed)
}

func differ(x, y string) bool { return x != "" && y != "" && !strings.EqualFold(x, y) }

var (
	placeSeparator = regexp.MustCompile(`^([^\s:]+)\s*:`)
	spacedSlash    = regexp.MustCompile(`\s*/\s*`)
)

// zoneWords splits a line of the zones file at the punctuation that people put into lists.
func zoneWords(line string) (words []string) {
	line = textfile.CutComment(strings.TrimSpace(strings.TrimPrefix(line, "\ufeff")))
	line = placeSeparator.ReplaceAllString(spacedSlash.ReplaceAllString(line, "/"), "$1 ")
	for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;="'“”，；、：`, r) }) {
		if !strings.Contains(word, "]:") { // an IPv6 address with its port
			word = strings.Trim(word, "[]")
		}
		if word != "" {
			words = append(words, word)
		}
	}
	return words
}

func (b *builder) listMembers() string {
	var names []string
	for i, n := range b.Nodes {
		name := n.ID
		if addr := b.members[i].String(); addr != name && !b.Anonymize {
			name += " (" + addr + ")"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

func isCalled(n *original, word string, aliases ...string) bool {
	for _, addr := range n.Addrs {
		host, _, _ := net.SplitHostPort(addr)
		aliases = append(aliases, addr, host)
	}
	return slices.ContainsFunc(slices.Concat(aliases, n.IDs, []string{n.Name, n.Host, n.pod}), func(name string) bool {
		return strings.EqualFold(name, word)
	})
}

// ownName returns the name that a member's files or log prefix give it, without the number that makes it unique.
func (b *builder) ownName(i int) string {
	name, _, _ := strings.Cut(slices.Concat(b.joined[b.members[i]], []string{b.members[i].Name})[0], "#")
	return name
}

// guessHosts puts a server and a sentinel on one host if their files have the same name, as with a/redis.conf and a/sentinel.conf.
func (b *builder) guessHosts(hosts []string) (guessed []bool) {
	guessed = make([]bool, len(hosts))
	for i, server := range b.Nodes {
		for j, sentinel := range b.Nodes {
			if !server.isSentinel() && sentinel.isSentinel() && b.ownName(i) == b.ownName(j) && (hosts[i] == "" || hosts[j] == "") {
				guessed[i], guessed[j] = guessed[i] || hosts[i] == "", hosts[j] == ""
				hosts[i] = cmp.Or(hosts[i], hosts[j], b.ownName(i))
				hosts[j] = hosts[i]
			}
		}
	}
	return guessed
}

func (b *builder) membersCalled(word string, hosts []string) (found []int) {
	for i, n := range b.members {
		if isCalled(n, word, hosts[i], b.ownName(i), b.Nodes[i].ID) {
			found = append(found, i)
		}
	}
	return found
}

// placeLabel returns the label of a host or zone. If its own name can't be the label, an assumption has both.
func (b *builder) placeLabel(kind, name string) string {
	label := b.label(kind, name)
	if !b.Anonymize && !strings.EqualFold(label, name) {
		b.assume(textf("%s stands for %q.", "%s 代表 %q。", label, name))
	}
	return label
}

func (b *builder) labelPlaces(hosts, zones []string, guessed []bool) error {
	for i, n := range b.Nodes {
		zone := zones[i]
		for j, host := range hosts {
			if host == "" || host != hosts[i] || zones[j] == "" {
				continue
			}
			if zone = cmp.Or(zone, zones[j]); differ(zone, zones[j]) {
				return say.Errorf("%s and %s share a host, but are in different zones: give each its host, as in ZONE/HOST %[1]s",
					"%s 和 %s 在同一台主机上，却属于不同的可用区：请分别指定主机，例如 ZONE/HOST %[1]s", n.ID, b.Nodes[j].ID)
			}
		}
		if hosts[i] != "" {
			n.Host = b.placeLabel("host", hosts[i])
		} else {
			b.assume(textf("The host is unknown. Each of these nodes is assumed to have its own; --zones can say otherwise.",
				"主机未知，假定这些节点各占一台主机；可用 --zones 指定。"), n.ID)
		}
		if guessed[i] {
			b.assume(textf("A server and a sentinel whose files have the same name or folder are assumed to share a host.",
				"文件同名或在同一文件夹的服务器和哨兵，假定在同一台主机上。"), n.ID)
		}
		if zone != "" {
			n.Zone = b.placeLabel("zone", zone)
		} else {
			b.assume(textf("The zone is unknown, so no zone's failure affects these nodes; --zones can name it.",
				"可用区未知，因此可用区故障不会影响这些节点；可用 --zones 指定。"), n.ID)
		}
	}
	if slices.Max(hosts) != "" {
		b.assume(textf("Different addresses are different hosts, unless --zones says otherwise.", "除非 --zones 另有说明，不同的地址就是不同的主机。"))
	}
	return nil
}
