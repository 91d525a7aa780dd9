package evidence

import (
	"fmt"
	"maps"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/node/redis/event"
)

// commonWords identify nobody, and the report's own sentences need them.
var commonWords = []string{"master", "mymaster", "primary", "replica", "slave", "node", "localhost", "failover",
	"election", "quorum", "down", "host", "the", "a", "in", "default", state.Unnamed,
	"redis.conf", "sentinel.conf", "nodes.conf"}

// nameKinds has private names, each with the word that its replacement begins with. The first word for a name stays.
type nameKinds map[string]string

func (k nameKinds) add(name, kind string) {
	if name != "" && k[name] == "" && !slices.Contains(commonWords, name) && !state.IsGenericWord(name) &&
		state.Number([]byte(name)) < 0 {
		k[name] = kind
	}
}

func (k nameKinds) addHost(host string) {
	if _, err := netip.ParseAddr(host); err != nil {
		k.add(host, "host")
	}
}

func (k nameKinds) addQuoted(q state.Quote) {
	for _, m := range hostPattern.FindAllStringSubmatch(q.LineText, -1) {
		k.addHost(m[1] + m[2] + m[3])
	}
	for _, m := range userPattern.FindAllStringSubmatch(q.LineText, -1) {
		k.add(m[1], "user")
		k.add(m[2], "path")
	}
}

func (k nameKinds) addNode(n *state.Node) {
	k.add(n.OwnName(), map[bool]string{true: "sentinel", false: "node"}[n.IsSentinel])
	for _, addr := range n.Addrs {
		host, _ := address.Split(addr)
		k.addHost(host)
	}
	for name := range n.Watches {
		k.add(name, "master")
	}
	for _, d := range n.Settings {
		for i, arg := range d.Args {
			if d.Name == "bind" || d.Name == "include" || strings.Contains(d.Name, "announce") && arg != "yes" && arg != "no" ||
				strings.ContainsAny(arg, `/\`) ||
				strings.HasSuffix(d.Name, "file") || strings.HasSuffix(d.Name, "name") ||
				i == 0 && len(d.Args) > 1 && strings.HasPrefix(d.Name, "sentinel ") {
				k.addHost(arg)
			}
		}
	}
}

// listPrivateNames collects the names of files, nodes, hosts and masters.
func listPrivateNames(st *state.State, findings []rules.Finding) map[string]string {
	private := nameKinds{}
	for _, e := range st.Timeline {
		if e.Kind == event.Sentinel {
			private.add(e.Fields["master"], "master")
		}
		private.addQuoted(e.Quote)
	}
	for _, n := range st.Nodes {
		private.addNode(n)
	}
	for _, s := range st.Sources {
		for _, q := range s.Members {
			if _, host, ok := strings.Cut(strings.Fields(q.LineText)[1], ","); ok {
				private.addHost(host)
			}
		}
	}
	for _, f := range findings { // they also quote lines without a time
		for _, q := range f.Evidence {
			private.addQuoted(q)
			private.add(dataFilePattern.FindString(q.LineText), "file")
		}
	}
	unknown := lists.Map(st.Unanswered, func(u state.Unanswered) state.Quote { return u.Quote })
	for _, w := range st.Warnings {
		unknown = append(unknown, w.Quote)
	}
	for _, e := range st.Errors {
		host, _ := address.Split(e.Addr)
		private.addHost(host)
	}
	for _, q := range unknown {
		private.addQuoted(q)
		for _, m := range domainPattern.FindAllStringSubmatch(q.LineText, -1) {
			private.addHost(m[1] + m[2] + m[3])
		}
	}
	for _, f := range st.Files {
		private.add(f.Name, "file")
	}
	return private
}

var (
	// hostPattern finds a name before a port, in quotes, or in parentheses after a cluster node's ID.
	hostPattern = regexp.MustCompile(`[ =]([\w.-]+):\d{2,5}\b|'([^' ]+)'|[0-9a-f]{40} \(([^):]+)\)`)
	// userPattern finds the name of a user or a client, or else a path.
	userPattern = regexp.MustCompile(`(?i)(?:\b(?:user(?:name)?|name)=|auth-user |name is: |` +
		`\buser(?:name)?:? ['"])([^\s'",)]+)|(?:^|[\s'"(=])((?:\.{0,2}/|[a-z]:\\)[^\s'",:()]{2,})`)
	// domainPattern finds a name with dots, one with a dash and a digit, and one that is called a host.
	domainPattern = regexp.MustCompile(`(?i)\b((?:[\w-]+\.)+[a-z][\w-]+)|\b([a-z][\w-]*-[a-z]*\d[\w-]*)|` +
		`\b(?:host(?:name)?|lookup|ENOTFOUND)[ =:]+([\w-]+)`)
	dataFilePattern = regexp.MustCompile(`[\w.-]+\.(aof|rdb)\b`)
	addressPattern  = regexp.MustCompile(`\b\d{1,3}(\.\d{1,3}){3}\b|` +
		`[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}(:\d{1,5})?\b|\b[0-9a-f]{40}\b|\b[0-9a-f]{8}\b`)
)

// Anonymize replaces addresses, IDs, and the names of files, hosts, nodes and masters. The same value always gets the
// same replacement. Ports, times and loopback addresses stay.
func (r *Report) Anonymize() {
	z := anonymizer{replacements: map[string]string{}, counts: map[string]int{}, seen: map[any]bool{}}
	var private map[string]string
	if r.privateNames != nil {
		private = r.privateNames()
	}
	names := slices.Sorted(maps.Keys(private))
	for _, name := range names {
		z.replacements[name] = fmt.Sprintf("%s-%d", private[name], z.next(private[name]))
	}
	for _, n := range r.Nodes {
		for _, id := range n.IDs {
			z.replaceAddress(id)
		}
	}
	slices.SortStableFunc(names, func(x, y string) int { return len(y) - len(x) })
	z.namesByFirstByte = map[byte][]string{}
	for _, name := range names {
		z.namesByFirstByte[name[0]] = append(z.namesByFirstByte[name[0]], name)
	}
	z.walk(reflect.ValueOf(r))
	r.privateNames, r.byName = nil, map[string]*Node{}
	for _, n := range r.Nodes {
		r.byName[n.Name] = n
	}
}

type anonymizer struct {
	namesByFirstByte map[byte][]string // the longest first
	replacements     map[string]string
	counts           map[string]int
	seen             map[any]bool // the strings that are done, by address: slices share their elements
}

func (z *anonymizer) next(kind string) int {
	z.counts[kind]++
	return z.counts[kind]
}

// walk visits every exported string, so that a new field can't be forgotten.
func (z *anonymizer) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if p := v.Addr().UnsafePointer(); !z.seen[p] {
			z.seen[p] = true
			v.SetString(z.replace(v.String()))
		}
	case reflect.Pointer:
		z.walk(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			z.walk(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Tag.Get("anonymize") != "no" {
				z.walk(v.Field(i))
			}
		}
	}
}

func isNameByte(text string, i int) bool {
	if i < 0 || i >= len(text) {
		return false
	}
	c := text[i]
	return c == '_' || c == '-' || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z'
}

func (z *anonymizer) replace(text string) string {
	var out strings.Builder
	done := 0
	for i := 0; i < len(text); i++ {
		if isNameByte(text, i-1) {
			continue
		}
		for _, name := range z.namesByFirstByte[text[i]] {
			if strings.HasPrefix(text[i:], name) && !isNameByte(text, i+len(name)) {
				out.WriteString(addressPattern.ReplaceAllStringFunc(text[done:i], z.replaceAddress) + z.replacements[name])
				done = i + len(name)
				i = done - 1
				break
			}
		}
	}
	return out.String() + addressPattern.ReplaceAllStringFunc(text[done:], z.replaceAddress)
}

// replaceAddress returns the replacement of an IP address, an ID or the beginning of an ID, and anything else
// unchanged.
func (z *anonymizer) replaceAddress(text string) string {
	if known, ok := z.replacements[text]; ok {
		return known
	}
	host, port := address.Split(text)
	_, isKnownHost := z.replacements[host]
	switch ip, err := netip.ParseAddr(text); {
	case address.IsID(text):
		z.replacements[text] = strings.Repeat(fmt.Sprintf("%08x", 0xa0000000+z.next("id")), 5)
		z.replacements[text[:8]] = z.replacements[text][:8]
	case port != "" && strings.Count(host, ":") > 1 && (err != nil || isKnownHost):
		// Redis logs an IPv6 address and its port without brackets
		return z.replaceAddress(host) + ":" + port
	case err != nil || ip.IsLoopback() || ip.IsUnspecified():
		return text
	case ip.Is4():
		n := z.next("ip")
		z.replacements[text] = fmt.Sprintf("198.18.%d.%d", n/256, n%256)
	default:
		z.replacements[text] = fmt.Sprintf("2001:db8::%x", z.next("ip"))
	}
	return z.replacements[text]
}
