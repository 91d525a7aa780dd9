package single_test

import (
	"context"
	"slices"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/single"
	"redislab/lab/inproc"
)

// What single/rdb-compression measures, under the names that it keeps it by.
const (
	shortSizeUncompressedVal kit.Key[int64] = "short-off"
	shortSizeCompressedVal   kit.Key[int64] = "short-on"
)

const secondInterfaceIP = "127.0.0.2" // of single/bind

// A right answer must come from what the lab has shown. So each row makes a lab behave in some way and names the answer that follows. An
// empty answer stands for an error: the lab has shown none of the choices.
func TestSingleAnswersFollowTheLab(t *testing.T) {
	on := func(node string, lines ...string) expect.Action {
		var all []kit.Cmd
		for _, line := range lines {
			all = append(all, kit.At(node, line))
		}
		return kit.Lines(all...)
	}
	sizes := func(off, on int64) expect.Action {
		return func(_ context.Context, r *kit.Run) error {
			shortSizeUncompressedVal.Set(r, off)
			shortSizeCompressedVal.Set(r, on)
			return nil
		}
	}
	open := func(ctx context.Context, r *kit.Run) error { // on the lab's connection, which knows the password
		_, err := expect.Ask(ctx, r, "node-1", "CONFIG", "SET", "requirepass", "")
		return err
	}
	rows := []struct {
		lesson, step string
		lab          expect.Action
		want         string
	}{
		{"single/first-node", "role", on("node-1"), "master"},
		{"single/first-node", "role", on("node-1", "REPLICAOF {host:node-1} {port:nobody}"), ""},
		{"single/password", "closed", on("node-1"), "error"},
		{"single/password", "closed", open, "pong"},
		{"single/bind", "one", on("node-1"), "no-connection"},
		{"single/bind", "one", on("node-1", `CONFIG SET bind "{host:node-1} `+secondInterfaceIP+`"`), "served"},
		{"single/bind", "one", on("node-1", `CONFIG SET bind "{host:node-1} `+secondInterfaceIP+`"`, "ACL SETUSER default -ping"), "refused"},
		{"single/rdb-compression", "short", on("node-1"), ""},
		{"single/rdb-compression", "short", sizes(1000, 400), "half"},
		{"single/rdb-compression", "short", sizes(1000, 800), "tenth"},
		{"single/rdb-compression", "short", sizes(1000, 2000), ""},
		{"single/own-files", "shared", on("blue"), "nothing"},
		{"single/own-files", "shared", on("blue", "SET owner blue"), "blue"},
		{"single/own-files", "shared", on("blue", "SET owner nobody"), ""},
		{"single/append-only", "kill", on("blue"), "neither"},
		{"single/append-only", "kill", expect.Sequence(on("blue", "SET order paid"), on("green", "SET order paid")), "both"},
		{"single/append-only", "kill", on("green", "SET order paid"), ""},
	}
	inproc.Bubble(t, func(t *testing.T) {
		all := single.Lessons()
		for i, row := range rows {
			ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == row.lesson })]
			if got, err := kit.AnswerAfter(t, ex, inproc.Sim(), row.step, row.lab); got != row.want {
				t.Errorf("row %d, %s, %s: the answer is %q, not %q: %v", i+1, row.lesson, row.step, got, row.want, err)
			}
		}
	})
}
