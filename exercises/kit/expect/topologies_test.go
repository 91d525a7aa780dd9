package expect_test

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

func TestResyncedCountsBothKinds(t *testing.T) {
	lessontest.OnBench(t, kit.Exercise{Topology: lab.OneToOne}, func(t *testing.T, b lessontest.Bench) {
		b.Do(expect.StoreSyncs("node-1"))
		b.Fails(expect.Resynced("node-1", 0, 1), "sync_partial_ok +0")
		b.At("node-1", "CLIENT KILL TYPE replica", "SET a 1")
		b.Do(expect.CaughtUp("node-1", "node-2"))
		b.Holds(expect.Resynced("node-1", 0, 1), "sync_partial_ok +1")
		b.Fails(expect.Resynced("node-1", 0, 0), "expected 0 full and 0 partial")
		b.Fails(expect.Resynced("node-1", 1, 1), "sync_full +0")

		calls, err := expect.CallsDuring(t.Context(), b.Run, "node-1", "set", func() error {
			return b.Lab.MustNode("node-1").Do(t.Context(), "SET", "a", "2").Err()
		})
		if err != nil || calls != 1 {
			t.Errorf("CallsDuring = %d, %v; want 1", calls, err)
		}
	})
}

func TestClusterChecksSayWhatTheySee(t *testing.T) {
	ex := kit.Exercise{Topology: func() lab.Topology { return lab.Cluster(3, 1) }}
	lessontest.OnBench(t, ex, func(t *testing.T, b lessontest.Bench) {
		b.Holds(expect.Moved("node-1", "node-3", "GET", "foo"), "MOVED 12182 {addr:node-3}")
		b.Fails(expect.Moved("node-1", "node-2", "GET", "foo"), "not MOVED 12182 {addr:node-2}")
		b.Holds(expect.SlotCount("node-2", 5462), "5462 slots")
		b.Fails(expect.SlotCount("node-1", 5462), "5461 slots")
		b.Holds(expect.KnowsMaster("node-2", "node-5", "node-1"), "replicates node-1")
		b.Fails(expect.KnowsMaster("node-2", "node-5", "node-3"), "not node-3")
		b.Fails(expect.KnowsMaster("node-2", "node-1", "node-3"), "node-2 still considers node-1 a master")

		published := expect.BusMessagesRise("node-1", "publish_sent")
		b.Do(published.Begin)
		b.Fails(published, "is still 0")
		b.At("node-1", "PUBLISH news x")
		b.Holds(published, "from 0 to 5")

		b.At("node-3", "SET foo 1")
		keys, err := expect.Keys(t.Context(), b.Run, "node-3", "node-1")
		if want := "node-1: 0, node-3: 1"; err != nil || keys.String() != want {
			t.Errorf("Keys = %v, %v; want %s", keys, err, want)
		}
		if keys.Even(99) || !keys.Even(100) {
			t.Errorf("Even(99), Even(100) = %t, %t; want false, true", keys.Even(99), keys.Even(100))
		}
	})
}

func TestSentinelRepliesNameNodes(t *testing.T) {
	ex := kit.Exercise{Topology: func() lab.Topology { return lab.Sentinel(1, 1) }}
	lessontest.OnBench(t, ex, func(t *testing.T, b lessontest.Bench) {
		ctx := t.Context()
		for name, want := range map[string]string{lab.MyMaster: "node-1", "unknown": ""} {
			got, err := expect.ReportedMaster(ctx, b.Run, "sentinel-1", name)
			_, askErr := expect.AskSentinel(ctx, b.Run, "sentinel-1", "SENTINEL", "MASTER", name)
			wantErr := want == ""
			if got != want || (err != nil) != wantErr || (askErr != nil) != wantErr {
				t.Errorf("master %s = %q, errors %v and %v; want %q", name, got, err, askErr, want)
			}
		}
		replicas, err := expect.SentinelReplicas(ctx, b.Run, "sentinel-1", lab.MyMaster)
		if err != nil || !expect.HasFlag(replicas["node-2"], "slave") {
			t.Errorf("replicas = %v, %v; want node-2", replicas, err)
		}
	})
}
