package clusterkit_test

import (
	"slices"
	"testing"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/event"
)

func onSixNodes(t *testing.T, test func(*testing.T, lessontest.Bench)) {
	topology := func() lab.Topology { return clusterkit.WithShortTimeout(clusterkit.SixNodes()) }
	lessontest.OnBench(t, clusterkit.WithLessonDefaults(kit.Exercise{Topology: topology}), test)
}

func TestChecksOfAnElection(t *testing.T) {
	onSixNodes(t, func(t *testing.T, b lessontest.Bench) {
		nobody, unmarked := clusterkit.NobodyElected("node-1"), clusterkit.NeverMarkedFailing("node-1", event.ClusterFail)
		takenOver, voted := clusterkit.SlotTakenOver(0, "node-5"), clusterkit.MastersVoted("node-1")
		b.Do(clusterkit.DisableFailover("node-5"), nobody.Begin)
		b.Fails(nobody, "still connected")
		b.Fails(voted, "no node has noticed")
		b.Holds(unmarked, "event about node-1")

		b.At(kit.LabNode, "kill node-1")
		b.Holds(nobody, "no election for 8")
		b.Fails(unmarked, "has marked it")
		b.Fails(takenOver, "the master is node-1")
		b.Fails(voted, "votes of node-2 and node-3")
		b.Fails(clusterkit.ElectionBlockedBy("node-5", "node-1", "another rule"), "does not give the reason")
		b.Answers(clusterkit.AnswerWhoIsElected, "nobody")

		b.At("node-5", "CONFIG SET cluster-replica-no-failover no")
		b.Holds(takenOver, "node-5")
		b.Holds(voted, "node-2, node-3")
		b.Fails(nobody, "node-5 was elected")
		b.Lost(nobody, true)
		b.Answers(clusterkit.AnswerWhoIsElected, "one")
		got := clusterkit.OtherRunningNodes(b.Run, "node-2")
		if want := []string{"node-3", "node-4", "node-5", "node-6"}; !slices.Equal(got, want) {
			t.Errorf("other running nodes = %v, want %v", got, want)
		}
	})
}

func TestChecksOfTheWriter(t *testing.T) {
	onSixNodes(t, func(t *testing.T, b lessontest.Bench) {
		noFailures := clusterkit.NoFailedWrites(0)
		b.Do(clusterkit.StartWriter)
		b.Holds(clusterkit.NoWritesLost(), "all 3 writes found")
		b.Fails(clusterkit.SomeWritesLost(), "still there")
		b.Fails(clusterkit.NoFailedWrites(time.Hour), "after the last restart")

		b.At(kit.LabNode, "cut node-1 node-5", "wait 1s", "kill node-1", "wait 2s")
		b.Fails(noFailures, "writes failed")
		b.Lost(noFailures, true)
		b.Do(expect.Await(clusterkit.SlotTakenOver(0, "node-5")), kit.Lines(kit.AtLab("wait 3s")))
		b.Do(clusterkit.IgnoreOutages)
		b.Holds(noFailures, "0 write outages")
		b.Holds(clusterkit.SomeWritesLost(), "writes lost")
		b.Fails(clusterkit.NoWritesLost(), "the cluster lacks")
	})
}

func TestChecksOfANewNode(t *testing.T) {
	onSixNodes(t, func(t *testing.T, b lessontest.Bench) {
		known, unknown := clusterkit.KnownToOthers("node-7", true), clusterkit.KnownToOthers("node-7", false)
		b.Do(clusterkit.StartUnjoined("node-7"))
		b.Holds(unknown, "")
		b.Fails(known, "only 0 nodes")
		err := clusterkit.SendHidden(t.Context(), b.Run, "node-7", "PING", "CLUSTER MEET {host:node-1} {port:node-1}")
		if err != nil {
			t.Fatal(err)
		}
		b.Holds(known, "node-5, node-6")
		b.Fails(unknown, "node-1 still knows")
	})
}

func TestMeasurements(t *testing.T) {
	onSixNodes(t, func(t *testing.T, b lessontest.Bench) {
		b.Do(clusterkit.RecordBus, clusterkit.StoreSamplePing)
		if ping, err := clusterkit.SamplePingVal.Get(b.Run); err != nil || ping.From != "node-1" {
			t.Errorf("sample ping = %v, %v; want one from node-1", ping, err)
		}
		if slot, err := clusterkit.VerifySlot(t.Context(), b.Run, "a{foo}", "foo"); err != nil || slot != "12182" {
			t.Errorf("slot = %s, %v; want 12182", slot, err)
		}

		took := 2 * time.Second
		atLeastTimeout := clusterkit.MeasuredInterval{
			Min:  func(timeout time.Duration) time.Duration { return timeout },
			Read: func(*kit.Run) (time.Duration, error) { return took, nil },
		}.Check("", "")
		b.Holds(atLeastTimeout, "2")
		took--
		b.Fails(atLeastTimeout, "too short")
	})
}
