package clusteradmin_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/node/client/clusteradmin"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// scriptedCluster logs commands as "NODE COMMAND", without the word CLUSTER and without the queries.
type scriptedCluster struct {
	replies map[string]string // by such a line; "|" separates successive replies, of which the last one stays
	log     []string
}

func (c *scriptedCluster) node(id string) clusteradmin.Node {
	send := func(_ context.Context, commands ...[]string) (replies []resp.Value, err error) {
		for _, words := range commands {
			line := id + " " + strings.TrimPrefix(strings.Join(words, " "), "CLUSTER ")
			isQuery := slices.Contains(words, "INFO") || slices.Contains(words, "NODES")
			if !isQuery && !strings.Contains(line, "KEYSINSLOT") {
				c.log = append(c.log, line)
			}
			text, later, ok := strings.Cut(c.replies[line], "|")
			if ok {
				c.replies[line] = later
			}
			if strings.HasPrefix(text, "-") {
				return nil, resp.Error(text[1:])
			}
			reply := resp.Value{Kind: resp.BulkString, Text: text}
			if text == "key" { // as a count and as a list
				reply = resp.Value{Kind: resp.Array, Int: 1, Items: []resp.Value{reply}}
			}
			replies = append(replies, reply)
		}
		return replies, nil
	}
	return clusteradmin.Node{Name: id, ID: id, Host: id, Port: 1, Send: send}
}

// await asks once, and logs what it would wait for.
func (c *scriptedCluster) await(ctx context.Context, condition clusteradmin.Condition) error {
	waits, err := condition(ctx)
	for _, text := range waits {
		c.log = append(c.log, text.En)
	}
	return err
}

func TestCommandsSent(t *testing.T) {
	type replies = map[string]string
	var c scriptedCluster
	ctx, a, b := t.Context(), c.node("a"), c.node("b")
	others := []clusteradmin.Node{b}
	old, valkey := a, a
	old.Version = version.Redis62
	valkey.Version, valkey.Concurrent = version.Valkey80, true
	move := clusteradmin.Migration{From: a, To: b, Slots: []int{7}}
	careful, double := move, move
	careful.BeforeReplace = func(int, []string) error { return nil }
	double.Slots = []int{7, 8}
	finish := func(m clusteradmin.Migration) func() any {
		return func() any { return fmt.Sprint(m.Finish(ctx, c.await, func() []clusteradmin.Node { return nil })) }
	}
	nodes := func(epochOfA int, slotsOfA, slotsOfB string) string {
		const format = "a a:1 master - 0 0 %d connected %s\nb b:1 master - 0 0 2 connected %s"
		return fmt.Sprintf(format, epochOfA, slotsOfA, slotsOfB)
	}
	const assign, migrate = "b SETSLOT 7 NODE b, a SETSLOT 7 NODE b", "a MIGRATE b 1  0 60000"
	for name, test := range map[string]struct {
		run     func() any
		replies replies
		want    string // the log, then the result
	}{
		"contents": {func() any { return fmt.Sprint(a.Contents(ctx)) },
			replies{"a INFO": "cluster_known_nodes:3", "a INFO keyspace": "# Keyspace\ndb0:keys=1\ndb2:keys=4"},
			"2 5 <nil>"},
		"used slots": {func() any { return fmt.Sprint(a.SlotsWithKeys(ctx, []int{7, 8})) },
			replies{"a COUNTKEYSINSLOT 8": "key"}, "[8] <nil>"},
		"prepare Redis 6.2": {func() any { return old.Prepare(ctx, 5, slot.Range{First: 1, Last: 2}) },
			replies{"a SET-CONFIG-EPOCH 5": "-already non-zero"}, "a ADDSLOTS 1 2, a SET-CONFIG-EPOCH 5, <nil>"},
		"leave": {func() any { return a.Leave(ctx, others) },
			replies{"b FORGET a": "-Unknown node"}, "b FORGET a, a RESET SOFT, <nil>"},
		"seize": {func() any { return a.Seize(ctx, 7, nil) },
			replies{"a DELSLOTS 7": "-unassigned"}, "a DELSLOTS 7, a SETSLOT 7 NODE a, a BUMPEPOCH, <nil>"},
		"late replicas": {func() any { return valkey.SetSlots(ctx, []int{7}, "STABLE") },
			replies{"a SETSLOT 7 STABLE": "-NOREPLICAS|OK"}, "a SETSLOT 7 STABLE, a SETSLOT 7 STABLE, <nil>"},
		"open": {func() any { return move.Open(ctx) }, nil, "b SETSLOT 7 IMPORTING a, a SETSLOT 7 MIGRATING b, <nil>"},
		"refused database": {func() any { return errors.Unwrap(move.Open(ctx)) },
			replies{"a INFO keyspace": "db1:keys=1", "a COUNTKEYSINSLOT 7": "|key", "b SELECT 1": "-no"},
			"a SELECT 1, a SELECT 0, b SELECT 1, no"},
		"busy key": {func() any { return fmt.Sprint(careful.Migrate(ctx, 1)) },
			replies{"a COUNTKEYSINSLOT 7": "key", "a GETKEYSINSLOT 7 1": "key", migrate + " KEYS key": "-BUSYKEY"},
			migrate + " KEYS key, " + migrate + " REPLACE KEYS key, 1 <nil>"},
		"late keys": {finish(move),
			replies{"a COUNTKEYSINSLOT 7": "|key|", "a GETKEYSINSLOT 7 10": "key|key|", "b NODES": nodes(1, "", "7")},
			strings.Repeat(migrate+" REPLACE KEYS key, ", 2) + assign + ", 2 <nil>"},
		"the source becomes a replica": {finish(double),
			replies{"a SETSLOT 7 NODE b": "-LOADING", "a INFO": "|-LOADING", "b NODES": nodes(1, "", "7-8")},
			"b MULTI, b SETSLOT 7 STABLE, b SETSLOT 7 NODE b, b SETSLOT 8 NODE b, b EXEC, a SETSLOT 7 NODE b, 0 <nil>"},
		"epoch collision": {finish(move),
			replies{
				"a NODES": nodes(2, "7", "") + "|" + nodes(3, "", "7"),
				"b NODES": nodes(2, "", "7"), "b INFO": "cluster_current_epoch:2",
			},
			"a still shares config epoch 2 with b:1, " + assign +
				", b BUMPEPOCH, b hasn't caught up with a, whose config epoch is 3, 0 <nil>"},
		"lost slot": {finish(move), replies{"b NODES": nodes(1, "7", "")},
			assign + ", b SETSLOT 7 NODE b, " +
				"0 b lost slots [7] to a higher config epoch; it has them again, but without their keys"},
	} {
		c = scriptedCluster{replies: test.replies}
		result := fmt.Sprint(test.run())
		got := strings.Join(append(c.log, result), ", ")
		if got != test.want {
			t.Errorf("%s = %q, want %q", name, got, test.want)
		}
	}
}
