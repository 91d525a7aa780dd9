// Package dump formats a node's data as text.
package dump

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/node/resp"
)

// Sender sends a command to a node and returns its reply.
type Sender func(command ...string) resp.Value

func FormatAllKeys(ask Sender) string {
	var b strings.Builder
	for _, key := range slices.Sorted(slices.Values(ask("KEYS", "*").Strings())) {
		kind := ask("TYPE", key).Text
		if kind == "" { // a node of a cluster that does not serve its slots, in the log of a failed test
			fmt.Fprintf(&b, "%s  (the node does not tell its value)\n", key)
			continue
		}
		fmt.Fprintf(&b, "%s  %s ", key, kind)
		for _, v := range KeyElements(ask, kind, key) {
			fmt.Fprintf(&b, " %q", v)
		}
		if left := ask("PTTL", key).Int; left > 0 {
			fmt.Fprintf(&b, "  (%s left)", (time.Duration(left) * time.Millisecond).Round(time.Second))
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// KeyElements returns the values at a key: of a hash each field and its value, of a sorted set each member and its score. Those of sets are sorted.
func KeyElements(ask Sender, kind, key string) []string {
	switch kind {
	case "string":
		return []string{ask("GET", key).Text}
	case "list":
		return ask("LRANGE", key, "0", "-1").Strings()
	case "set":
		return slices.Sorted(slices.Values(ask("SMEMBERS", key).Strings()))
	case "hash":
		return ask("HGETALL", key).Strings()
	case "zset":
		return ask("ZRANGE", key, "0", "-1", "WITHSCORES").Strings()
	case "stream":
		var all []string
		for _, entry := range ask("XRANGE", key, "-", "+").Items {
			all = append(all, entry.Items[0].Text+" "+strings.Join(entry.Items[1].Strings(), " "))
		}
		return all
	}
	return nil
}
