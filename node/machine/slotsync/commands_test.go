package slotsync

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
)

// Node a owns all slots. In the commands, A and B are the nodes' IDs, and J is the name of a job.
func TestCommandReplies(t *testing.T) {
	id := func(letter string) string { return strings.Repeat(letter, nameLen) }
	expand := strings.NewReplacer("A", id("a"), "B", id("b"), "J", id("j"))
	const export, establish = "migrateslots slotsrange ", "syncslots establish source A name J slotsrange 1 2"
	const finish = ", syncslots finish name J state "
	for _, c := range []struct {
		node           string
		fromMaster     bool
		commands, want string // want is a part of the last reply
	}{
		{"a", false, export + "1 2 3 4 node B, getslotmigrations", "EXPORT slot_ranges 1-2 3-4 target_node"},
		{"a", false, export + "1 2 2 3 node B", "2-3 overlaps with previous range 1-2"},
		{"a", false, export + "1 2 node B slotsrange 2 2 node B", "ranges in migrations overlap"},
		{"a", false, export + "1 2 node B, " + export + "0 1 node B", "already migrating slot 1"},
		{"a", false, export + "2 1 node B", "greater than end slot"},
		{"a", false, export + "1 16384", "out of range slot"},
		{"a", false, export + "1 2 node A", "can not be this node"},
		{"b", false, export + "1 2 node A", "not served by this node"},
		{"a", false, establish, "target node itself"},
		{"b", false, establish + ", " + establish, "already being imported"},
		{"b", false, "syncslots ack", "only be used by slot migration clients"},
		{"b", true, establish + ", getslotmigrations", "state occurring-on-primary"},
		{"b", true, establish + ", " + establish + ", getslotmigrations", "Replaced by a later import"},
		{"b", true, establish + finish + "success, getslotmigrations", "state success"},
		{"b", true, establish + finish + "other", "syntax error"},
	} {
		n := &fakeNode{id: id(c.node), owner: id("a"), busy: true}
		m := New(n, n, rand.New(rand.NewPCG(1, 1)))
		var w resp.Writer
		for command := range strings.SplitSeq(expand.Replace(c.commands), ",") {
			w = resp.Writer{Proto: 2}
			m.Step(time.Unix(1e9, 0), Command{Args: strings.Fields(command), Reply: &w, FromMaster: c.fromMaster})
		}
		reply, _, _ := resp.Parse(w.Buf)
		got := strings.Join(strings.Fields(reply.Raw()), " ")
		if !strings.Contains(got, c.want) {
			t.Errorf("%s = %q, want it to contain %q", c.commands, got, c.want)
		}
	}
}
