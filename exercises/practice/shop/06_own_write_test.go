package shop

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestOwnWrite(t *testing.T) {
	withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		ctx, env, master := t.Context(), labEnv(t, l, "client-b"), l.Master(t)
		toMaster := spyOnConnections(&env, env.Master)
		a, b := OpenProfiles(labEnv(t, l, "client-a")), OpenProfiles(env)
		save := func(user, address string) (version int64) {
			t.Helper()
			noError(t, "Save", returnsWithin(t, 0, "Save", func() (err error) {
				version, err = a.Save(ctx, user, address)
				return err
			}))
			return version
		}
		load := func(when, user string, version int64, want string) { // the next request reaches another instance
			t.Helper()
			var got string
			err := returnsWithin(t, time.Minute, when+", Load", func() (err error) {
				got, err = b.Load(ctx, user, version)
				return err
			})
			if got != want || err != nil {
				t.Fatalf("%s, Load of version %d = %q, %v; want %q", when, version, got, err, want)
			}
		}
		var version int64
		for i := range 11 {
			address := fmt.Sprint(i+1, " Elm St")
			l.Cut("node-1", "*", lab.ReplicationLink)
			version = save("ann", address)
			load("while the replicas lag", "ann", version, address)
			l.Heal()
			noError(t, "waiting for the replicas", l.WaitReady(ctx))
		}
		if !master.Exists("profile:ann") {
			t.Fatal("Redis has no key profile:ann")
		}
		got, err := b.Load(ctx, "nobody", 0)
		if !errors.Is(err, redis.Nil) {
			t.Fatalf("for an unknown customer, Load = %q, %v; want redis.Nil", got, err)
		}

		cleared := save("eve", "")
		noError(t, "waiting for the replicas", l.WaitReady(ctx))
		before := toMaster.writes.Load()
		load("with an empty address", "eve", cleared, "")
		for _, cookie := range []int64{version, version - 2, 0} {
			load("with current replicas", "ann", cookie, "11 Elm St")
		}
		if toMaster.writes.Load() > before {
			t.Fatal("the replica has the address, but Load has asked the master")
		}

		l.Cut("node-1", "*", lab.ReplicationLink)
		save("bob", "Ash St")
		load("for a new customer without a cookie", "bob", 0, "Ash St")
		version = save("ann", "Oak St")
		master.Pause()
		got, err = b.Load(ctx, "ann", version)
		if err == nil {
			t.Fatalf("the replicas lag and the master is frozen, but Load = %q without an error", got)
		}
		master.Resume()
		l.MustNode("node-2").Kill()
		load("with a dead replica", "ann", version, "Oak St")
	})

	for _, takeDown := range []func(*lab.Node) error{(*lab.Node).Pause, (*lab.Node).PowerOff} {
		withLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
			profiles := OpenProfiles(labEnv(t, l, "client-shop"))
			version, err := profiles.Save(t.Context(), "ann", "Elm St")
			noError(t, "Save", err)
			noError(t, "taking down the replica", takeDown(l.MustNode("node-2")))
			ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond+timingTolerance())
			defer cancel()
			got, err := profiles.Load(ctx, "ann", version)
			if got != "Elm St" || ctx.Err() != nil {
				t.Fatalf("with a silent replica, Load = %q, %v; want Elm St before a deadline of 300ms", got, err)
			}
		})
	}

	sweepLab(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		a, b := OpenProfiles(labEnv(t, l, "client-a")), OpenProfiles(sweptEnv(t, l, c))
		_, err := a.Save(t.Context(), "ann", "Elm St")
		noError(t, "Save", errors.Join(err, l.WaitReady(t.Context())))
		l.Delay("node-1", "*", 300*time.Millisecond, lab.ReplicationLink)
		version, err := a.Save(t.Context(), "ann", "Oak St")
		noError(t, "Save", err)
		c.Rival(func(context.Context) { time.Sleep(400 * time.Millisecond) }) // the replicas catch up
		_ = c.Run(func(ctx context.Context) error {
			got, err := b.Load(ctx, "ann", version)
			if err == nil && got != "Oak St" {
				t.Fatalf("while the replica catches up, Load = %q, want Oak St", got)
			}
			return err
		})
	})
}
