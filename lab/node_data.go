package lab

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/internal/nodes/dump"
	"redislab/node/resp"
)

// The methods from Get to Check look at a node's data without a client and without a context. No fault affects them, and the node's statistics do
// not count them. If the node can't answer, the lab's test fails at once; without a test, they panic.
// They read database 0. A [Strict] test fails if they miss a key that is in another database.

// Get returns the string at a key, "" if there is no such key.
func (n *Node) Get(key string) string {
	reply := n.mustQuery("GET", key)
	n.lab.parts.Audit.RecordMiss(n.node, "Get", key, reply.Null)
	return reply.Text
}

// Exists reports whether the node has a key.
func (n *Node) Exists(key string) bool {
	exists := n.mustQuery("EXISTS", key).Int == 1
	n.lab.parts.Audit.RecordMiss(n.node, "Exists", key, !exists)
	return exists
}

// TTL returns how long a key has left to live; 0 if it has no expiry or there is no such key.
func (n *Node) TTL(key string) time.Duration {
	const noSuchKey = -2
	millis := n.mustQuery("PTTL", key).Int
	n.lab.parts.Audit.RecordMiss(n.node, "TTL", key, millis == noSuchKey)
	return time.Duration(max(millis, 0)) * time.Millisecond
}

// Keys returns all keys, sorted.
func (n *Node) Keys() []string {
	keys := n.mustQuery("KEYS", "*").Strings()
	n.lab.parts.Audit.RecordNoKeys(n.node, "Keys", len(keys) == 0)
	return slices.Sorted(slices.Values(keys))
}

// Dump returns all keys and their values as text, a line each:
//
//	cart:7  list  "tea" "milk"
//	order:1  string  "paid"  (59s left)
func (n *Node) Dump() string {
	text := dump.FormatAllKeys(n.mustQuery)
	n.lab.parts.Audit.RecordNoKeys(n.node, "Dump", text == "")
	return text
}

// Check fails t unless a key has exactly these values. They are as in Dump: one for a string, the elements of a list, the sorted members of a
// set, the fields and values of a hash, the members and scores of a sorted set. Without values, there must be no such key.
func (n *Node) Check(t testing.TB, key string, want ...string) {
	t.Helper()
	kind := n.mustQuery("TYPE", key).Text
	n.lab.parts.Audit.RecordMiss(n.node, "Check", key, kind == "none")
	got := dump.KeyElements(n.mustQuery, kind, key)
	if kind == "hash" {
		got, want = sortedFieldValuePairs(got), sortedFieldValuePairs(want)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has %s %q at %q, want %q", n.ID(), kind, got, key, want)
	}
}

// sortedFieldValuePairs returns fields and their values in the order of the fields.
func sortedFieldValuePairs(list []string) []string {
	pairs := slices.Collect(slices.Chunk(list, 2))
	slices.SortFunc(pairs, slices.Compare)
	return slices.Concat(pairs...)
}

func (n *Node) mustQuery(command ...string) resp.Value {
	reply, err := n.node.Query(command...)
	if err != nil {
		n.lab.parts.Audit.FailTest(fmt.Sprintf("%s: %s: %v", n.ID(), strings.Join(command, " "), err))
	}
	return reply
}

// WriteBytes makes a master's replication stream grow by the given number of bytes, with SET commands for a single key.
// It leaves out a remainder that is too small for a command.
func (n *Node) WriteBytes(ctx context.Context, bytes int) error {
	return n.lab.parts.Clients.WriteBytes(ctx, n.node, bytes)
}
