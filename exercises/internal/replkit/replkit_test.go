package replkit_test

import (
	"slices"
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func onPair(t *testing.T, test func(*testing.T, lessontest.Bench)) {
	pair := func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.SlowLogAll(), replkit.NoReplPings()) }
	lessontest.OnBench(t, kit.Exercise{Topology: pair}, test)
}

func TestRunIDChangesWithARestart(t *testing.T) {
	onPair(t, func(t *testing.T, b lessontest.Bench) {
		changed, kept := replkit.RunIDChanged("node-1", true), replkit.RunIDChanged("node-1", false)
		b.Do(replkit.StoreRunAndReplID("node-1"))
		b.Holds(replkit.ValidRunID("node-1"), "{val:run-id}")
		b.Holds(kept, "before")
		b.Fails(changed, "still the same")
		b.Do(replkit.Kill("node-1"))
		b.At(kit.LabNode, "restart node-1")
		b.Holds(changed, "before")
		b.Fails(kept, "has changed")
	})
}

func TestOnlyThisStepsPSyncCounts(t *testing.T) {
	onPair(t, func(t *testing.T, b lessontest.Bench) {
		b.Do(replkit.MarkLatestPSync)
		b.Fails(replkit.PSyncHasMasterID(), "no PSYNC in this step")
		b.At("node-1", "CLIENT KILL TYPE replica")
		b.Holds(replkit.PSyncHasMasterID(), "PSYNC")

		if _, err := replkit.PSyncWithoutHandshake(t.Context(), b.Run, "node-1", "?", -1); err != nil {
			t.Fatal(err)
		}
		b.Holds(replkit.PSyncHasMasterID(), "PSYNC") // that was not node-2

		answer := replkit.AnswerByPSyncReply("old", "full", "partial")
		b.Answers(answer, "")
		replkit.WasFullResyncVal("old").Set(b.Run, false)
		b.Answers(answer, "partial")
	})
}

func TestFloodMustExceedTheBacklog(t *testing.T) {
	onPair(t, func(t *testing.T, b lessontest.Bench) {
		b.Holds(replkit.BacklogHasDefaultSize(), "1048576")
		b.At("node-1", "CONFIG SET repl-backlog-size 16kb")
		b.Do(replkit.FloodSlowReplica)
		b.Holds(replkit.OutputBufferDelivered(), "the backlog is set to 16384")
		b.At("node-1", "CONFIG SET repl-backlog-size 1mb")
		b.Fails(replkit.OutputBufferDelivered(), "the backlog is set to 1048576")
	})
}

func TestBytesSentAreTheStream(t *testing.T) {
	for _, speaks := range []string{"7.0", "8.8", "valkey-9.1"} {
		t.Setenv("REDISLAB_SPEAKS", speaks)
		onPair(t, func(t *testing.T, b lessontest.Bench) {
			write := expect.Sequence(kit.Lines(kit.At("node-1", "SET a 1")), expect.CaughtUp("node-1", "node-2"))
			b.Do(write) // the first write also sends SELECT
			got, err := replkit.BytesSentDuring(t.Context(), b.Run, write)
			if want := len("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"); err != nil || got != int64(want) {
				t.Errorf("%s: bytes sent = %d, %v; want %d", speaks, got, err, want)
			}
			b.At(kit.LabNode, "wait 2s") // for the replica's acknowledgement
			line, offset, end, err := replkit.FirstReplicaInfo(t.Context(), b.Run)
			if err != nil || offset == 0 || offset != end {
				t.Errorf("%s: offset in %q = %d, %v; want %d", speaks, line, offset, err, end)
			}
		})
	}
}

func TestDetachedReplicaAcceptsWrites(t *testing.T) {
	onPair(t, func(t *testing.T, b lessontest.Bench) {
		b.Fails(replkit.AcceptsWrites("node-2"), "READONLY")
		b.Do(replkit.Detach("node-2"))
		b.Holds(replkit.AcceptsWrites("node-2"), "OK")
	})
}

func TestOnlyACutOfTheReplicationLinkCounts(t *testing.T) {
	three := kit.Exercise{Topology: func() lab.Topology { return lab.OneToMany(2) }}
	for line, want := range map[string]bool{
		"cut node-2 node-1": true, "cut-one-way node-2 node-1": true, "isolate node-2": true,
		"partition node-1,node-3 node-2": true, "partition node-1,node-2 node-3": false,
		"cut node-1 node-2 replication": true, "cut node-1 node-2 sentinel": false,
		"cut client node-1": false, "delay node-1 node-2 1ms": false,
	} {
		lessontest.OnBench(t, three, func(t *testing.T, b lessontest.Bench) {
			b.At(kit.LabNode, line)
			if got := slices.ContainsFunc(b.Events(), replkit.CutOf("node-1", "node-2")); got != want {
				t.Errorf("%s counts as a cut: %t, want %t", line, got, want)
			}
		})
	}
}
