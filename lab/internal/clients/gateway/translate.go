package gateway

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"redislab/node/resp"
)

// translator returns what a client uses instead of a node's address. The port is 0 for any other address.
type translator func(addr string) (host string, port int)

// addrPattern matches an address in text: in redirects, CLUSTER NODES, INFO and the events of sentinels.
var addrPattern = regexp.MustCompile(`(\d+\.\d+\.\d+\.\d+|[\w.-]+\.lab)(:| |,port=|\r\nmaster_port:)(\d+)`)

// hostlessPattern matches a redirect with cluster-preferred-endpoint-type unknown-endpoint.
var hostlessPattern = regexp.MustCompile(`^((?:MOVED|ASK) \d+ )(:\d+)$`)

// translate returns v with the client's addresses in place of the nodes'. It changes v's items.
func (t translator) translate(v resp.Value) resp.Value {
	v.Text = addrPattern.ReplaceAllStringFunc(v.Text, func(found string) string {
		m := addrPattern.FindStringSubmatch(found)
		if host, port := t(m[1] + ":" + m[3]); port != 0 {
			return host + m[2] + strconv.Itoa(port)
		}
		return found
	})
	if m := hostlessPattern.FindStringSubmatch(v.Text); m != nil {
		if _, port := t(m[2]); port != 0 {
			v.Text = m[1] + ":" + strconv.Itoa(port)
		}
	}
	items := v.Items
	field := func(name string) int { // the index of its value, or -1
		if i := slices.IndexFunc(items, func(item resp.Value) bool { return item.Text == name }); i >= 0 && i+1 < len(items) {
			return i + 1
		}
		return -1
	}
	if ip := field("ip"); ip >= 0 { // SENTINEL MASTER and its like, CLUSTER SHARDS
		t.replace(items, max(field("port"), field("tls-port")), ip, field("endpoint"))
		t.replace(items, field("master-port"), field("master-host"))
	} else if !t.replace(items, 1, 0) { // CLUSTER SLOTS, SENTINEL GET-MASTER-ADDR-BY-NAME, the replicas in ROLE
		t.replace(items, 2, 1) // the master in ROLE
	}
	for i := range items {
		items[i] = t.translate(items[i])
	}
	return v
}

// replace translates the address whose port and host stand at the given indexes, and reports whether it is a node's. Further indexes
// are copies of the host, or -1.
func (t translator) replace(items []resp.Value, portAt int, hostsAt ...int) bool {
	if portAt < 0 || portAt >= len(items) || hostsAt[0] < 0 || len(items[portAt].Items) > 0 {
		return false
	}
	old := items[hostsAt[0]].Text
	if old == "" && !items[hostsAt[0]].Null { // an unknown host is null, so this is a number or a list
		return false
	}
	host, port := t(old + ":" + items[portAt].Raw())
	if port == 0 {
		return false
	}
	items[portAt].Text, items[portAt].Int = strconv.Itoa(port), int64(port)
	for _, i := range hostsAt {
		if i >= 0 && items[i].Text == old {
			items[i].Text = host
		}
	}
	return true
}

// appendValue encodes v with the types in which it was parsed.
func appendValue(dst []byte, v resp.Value) []byte {
	switch k := v.Kind; {
	case k == resp.Null:
		return append(dst, "_\r\n"...)
	case v.Null:
		return fmt.Appendf(dst, "%c-1\r\n", k)
	case k == resp.Integer:
		return fmt.Appendf(dst, ":%d\r\n", v.Int)
	case k == resp.Boolean:
		return fmt.Appendf(dst, "#%c\r\n", "ft"[v.Int])
	case k == resp.BulkString, k == resp.BulkError, k == resp.VerbatimString:
		return fmt.Appendf(dst, "%c%d\r\n%s\r\n", k, len(v.Text), v.Text)
	case k == resp.Map:
		dst = fmt.Appendf(dst, "%c%d\r\n", k, len(v.Items)/2)
	case k == resp.Array, k == resp.Set, k == resp.Push:
		dst = fmt.Appendf(dst, "%c%d\r\n", k, len(v.Items))
	default:
		return fmt.Appendf(dst, "%c%s\r\n", k, v.Text)
	}
	for _, item := range v.Items {
		dst = appendValue(dst, item)
	}
	return dst
}
