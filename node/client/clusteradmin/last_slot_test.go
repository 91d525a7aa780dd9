package clusteradmin

import (
	"context"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

func TestAssigningASlotThatReplicasDoNotConfirm(t *testing.T) {
	const (
		source = "a 127.0.0.1:1@2 myself,master - 0 0 1 connected"
		target = "\nb 127.0.0.1:3@4 master - 0 0 2 connected"
	)
	for name, c := range map[string]struct {
		reply, nodes string
		refusals     int
		wantErr      bool
	}{
		"the replica has left":            {"NOREPLICAS", source + target + " 7", 2, false},
		"the source has become a replica": {"UNBLOCKED", source + target + " 7", 2, false},
		"the second try works":            {"NOREPLICAS", source + " 7" + target, 1, false},
		"the source keeps the slot":       {"NOREPLICAS", source + " 7" + target, 2, true},
		"the slot stays open":             {"NOREPLICAS", source + " [7->-b]" + target + " 7", 2, true},
		"another error":                   {"NOPERM", source + target + " 7", 1, true},
	} {
		n := Node{ID: "a", Version: version.Valkey91}
		n.Send = func(_ context.Context, commands ...[]string) ([]resp.Value, error) {
			if commands[0][1] != "SETSLOT" {
				return []resp.Value{{}, {Kind: '$', Text: c.nodes}}, nil // CLUSTER INFO and NODES
			}
			if c.refusals == 0 {
				return []resp.Value{{}}, nil
			}
			c.refusals--
			return nil, resp.Error(c.reply)
		}
		err := n.SetSlots(t.Context(), []int{7}, "NODE", "b")
		if (err != nil) != c.wantErr {
			t.Errorf("%s: error = %v, want an error: %v", name, err, c.wantErr)
		}
	}
}
