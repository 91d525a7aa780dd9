package wiretest

import (
	"fmt"
	"net"
	"slices"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// TestCoordinatedFailoverLosesNoWrite has a quorum that needs both sentinels' votes. The first one leads.
func TestCoordinatedFailoverLosesNoWrite(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	ours, real := ourServerOf(version.Valkey91), realServerOf(version.Valkey91)
	for _, c := range []struct {
		name, sentinels string
		servers         serverKind
	}{
		{"default", "aa", ourServerOf(version.All)},
		{"ours", "nn", ours},
		{"ours leads real over real", "n9", real},
		{"default leads real over ours", "a9", ours},
		{"real leads ours over ours", "9n", ours},
		{"real leads default over real", "9a", real},
	} {
		t.Run(c.name, func(t *testing.T) {
			if slices.Contains([]byte(c.sentinels), '9') {
				recording.RequireServerOf(t, version.Valkey91)
			}
			t.Parallel()
			if lost := lostInPlannedFailover(t, c.sentinels, c.servers, "COORDINATED"); lost != 0 {
				t.Errorf("%d acknowledged writes are lost, want 0", lost)
			}
		})
	}
}

// TestPlainFailoverLosesWrites shows that the same procedure notices lost writes.
func TestPlainFailoverLosesWrites(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	if lost := lostInPlannedFailover(t, "nn", ourServerOf(version.Valkey91)); lost <= 0 {
		t.Errorf("%d acknowledged writes are lost, want some", lost)
	}
}

// lostInPlannedFailover increments a counter on the old master until the sentinels agree on a new one. It returns how many of the
// acknowledged increments the new master lacks.
func lostInPlannedFailover(t *testing.T, kinds string, kind serverKind, option ...any) int64 {
	servers := startMasterWithReplicas(t, kind)
	// The other sentinel's PINGs wait behind its hello while writes are paused.
	ws := startSentinels(t, kinds, servers[0], 2, "sentinel down-after-milliseconds mymaster 20000", "sentinel failover-timeout mymaster 60000")
	ctx, old := t.Context(), testClient(t, servers[0])
	acknowledged := old.Incr(ctx, "n").Val()
	mustDo(t, testClient(t, ws[0].addr), append([]any{"SENTINEL", "FAILOVER", "mymaster"}, option...)...)
	await(t, "the leader names another master", func() error {
		addr, err := ws[0].c.GetMasterAddrByName(ctx, "mymaster").Result()
		acknowledged = max(acknowledged, old.Incr(ctx, "n").Val())
		if err == nil && net.JoinHostPort(addr[0], addr[1]) == servers[0] {
			err = fmt.Errorf("it names %s", addr)
		}
		return err
	})
	promoted := testClient(t, awaitSentinelAgreement(t, ws))
	kept, err := promoted.Get(ctx, "n").Int64()
	if err != nil { // on a busy machine, the handover may pause writes before the second one
		t.Fatalf("n = %d, %v after %d acknowledged writes", kept, err, acknowledged)
	}
	if len(option) > 0 {
		mustDo(t, promoted, "INCR", "n")
		await(t, "the old master applies the new master's writes", func() error {
			got, err := old.Get(ctx, "n").Int64()
			if err == nil && got != kept+1 {
				err = fmt.Errorf("n = %d, want %d", got, kept+1)
			}
			return err
		})
	}
	return acknowledged - kept
}
