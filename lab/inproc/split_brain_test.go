package inproc_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// The load counts a write as lost only if it is gone in the end, and does so while the network is still split.
func TestLostWritesDuringAPartition(t *testing.T) {
	seeds := uint64(1)
	if testset.All.Runs() && !testing.Short() {
		seeds = uint64(testset.SampleSize(4, 50))
	}
	for _, topology := range []string{
		"sentinel down-after-milliseconds=2000 failover-timeout=2000", "cluster cluster-node-timeout=2000", "one-to-many",
	} {
		kind, _, _ := strings.Cut(topology, " ")
		doomed := 0
		for _, clientSide := range []string{"both", "master", "others"} {
			for seed := range seeds {
				t.Run(fmt.Sprint(kind, "/", clientSide, "/", seed), func(t *testing.T) {
					inproc.Repeat(t, seed+1, func(t *testing.T, b *inproc.Backend) {
						doomed += splitAndHeal(t, b, topology, clientSide, seed)
					})
				})
			}
		}
		t.Logf("%s: %d writes were doomed", kind, doomed)
		if hasFailover := kind != "one-to-many"; hasFailover != (doomed > 0) {
			t.Errorf("%s: %d writes were doomed, want some only with a failover", kind, doomed)
		}
	}
}

// splitAndHeal cuts a master off from the majority, and returns how many acknowledged writes are gone afterwards.
func splitAndHeal(t *testing.T, b *inproc.Backend, topology, clientSide string, seed uint64) int {
	parsed, err := lab.ParseTopology(topology)
	if err != nil {
		t.Fatal(err)
	}
	l := lab.Run(t, parsed, b)
	do := func(line string) {
		if err := l.Do(t.Context(), line); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
	random := rand.New(rand.NewPCG(seed, 0))
	if err := l.Load(lab.LoadWrites, 20); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Duration(1000+random.IntN(3000)) * time.Millisecond)
	do(partitionLine(l, clientSide, random))

	shown := map[lab.Stamp]bool{}
	watch := func(d time.Duration) {
		for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(250 * time.Millisecond) {
			for _, stamp := range l.Ledger().Report().LostStamps {
				shown[stamp] = true
			}
		}
	}
	watch(15 * time.Second)
	lastDue := lab.Stamp(l.Ledger().Report().Written)
	watch(2500 * time.Millisecond) // the load looks every two seconds
	beforeHealing := l.Ledger().Report().LostStamps
	do("heal")
	watch(5 * time.Second)
	if err := l.Load(lab.LoadWrites, 0); err != nil {
		t.Fatal(err)
	}
	l.Settle(t)
	watch(2500 * time.Millisecond)

	onScreen, gone := l.WriteLoad().Wrong, goneWrites(t, l)
	if counted := l.CountWrites(t.Context()); onScreen != len(gone) || counted.Lost != len(gone) {
		t.Errorf("the load counts %d lost writes and CountWrites %+v, want %d", onScreen, counted, len(gone))
	}
	for _, stamp := range gone {
		delete(shown, stamp)
		if stamp <= lastDue && !slices.Contains(beforeHealing, stamp) {
			t.Fatalf("write %d was doomed, but not shown as lost before the healing", stamp)
		}
	}
	if len(shown) > 0 {
		t.Errorf("%d writes were shown as lost, but have survived", len(shown))
	}
	return len(gone)
}

// partitionLine puts node-1 on an island, with one sentinel if there are any. A client on no side reaches both.
func partitionLine(l *lab.Lab, clientSide string, random *rand.Rand) string {
	sides := map[string][]string{"master": {"node-1"}}
	if sentinels := l.Sentinels(); len(sentinels) > 0 {
		sides["master"] = append(sides["master"], sentinels[random.IntN(len(sentinels))].ID())
	}
	for _, n := range l.Nodes() {
		if !slices.Contains(sides["master"], n.ID()) {
			sides["others"] = append(sides["others"], n.ID())
		}
	}
	sides[clientSide] = append(sides[clientSide], lab.ClientEnd)
	return "partition " + strings.Join(sides["master"], ",") + " " + strings.Join(sides["others"], ",")
}

// goneWrites returns the acknowledged writes that a new client doesn't find in a settled lab.
func goneWrites(t *testing.T, l *lab.Lab) []lab.Stamp {
	var err error
	if l.MustNode("node-1").Spec().Cluster {
		err = l.Ledger().Verify(t.Context(), l.ClusterClient())
	} else {
		err = l.Ledger().Verify(t.Context(), l.Master(t).Client())
	}
	if err != nil {
		t.Fatal(err)
	}
	return l.Ledger().Report().LostStamps
}
