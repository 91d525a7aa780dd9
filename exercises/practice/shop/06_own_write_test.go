package shop

import (
	"testing"
	"time"

	"redislab/lab"
)

func TestOwnWrite(t *testing.T) {
	withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		ctx, a, b := t.Context(), OpenProfiles(labEnv(t, l, "client-a")), OpenProfiles(labEnv(t, l, "client-b"))
		var version int64
		save := func(address string) {
			t.Helper()
			noError(t, "Save", returnsWithin(t, 2*time.Second, "Save", func() (err error) {
				version, err = a.Save(ctx, "ann", address)
				return err
			}))
		}
		load := func(when, want string) { // the next request reaches another instance
			t.Helper()
			if got, err := b.Load(ctx, "ann", version); got != want || err != nil {
				t.Fatalf("%s, Load = %q, %v; want %q", when, got, err, want)
			}
		}
		for _, address := range []string{"Elm St", "Oak St"} {
			l.Cut("node-1", "*", lab.ReplicationLink)
			save(address)
			load("while the replicas lag", address)
			l.Heal()
			noError(t, "waiting for the replicas", l.WaitReady(ctx))
		}

		l.Cut("node-1", "*", lab.ReplicationLink)
		save("Ash St")
		l.Delay("client-b", "node-2", 400*time.Millisecond)
		time.AfterFunc(800*time.Millisecond, func() { l.HealLink("node-1", "*") })
		load("when the replica catches up in the middle of Load", "Ash St")
		l.Heal()
		noError(t, "waiting for the replicas", l.WaitReady(ctx))

		l.Master(t).Kill()
		load("with current replicas and no master", "Ash St")
		if !l.MustNode("node-2").Exists("profile:ann") {
			t.Fatal("Redis has no key profile:ann")
		}
	})
}
