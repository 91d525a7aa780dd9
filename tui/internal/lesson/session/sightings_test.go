package session_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
)

// The checks know which key a learner has asked for, at the prompt and with a client of their own on real Redis.
func TestChecksSeeTheLearnersKeys(t *testing.T) {
	testset.All.Only(t)
	ctx, reg, all := t.Context(), session.NewRegistry(), documents.Lessons()
	ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == documents.ClusterID })]
	first := slices.IndexFunc(ex.Steps, func(s kit.Step) bool { return s.Name == "masters" })
	ex.Steps, ex.Begin = ex.Steps[first:first+2], nil
	ex.Topology = func() lab.Topology { return lab.Cluster(3, 1) }
	s := openSession(t, reg, ex)
	defer func() { _ = reg.CloseAll() }()
	if err := errors.Join(s.Start(ctx), s.SkipTo(ctx, 1), s.RunDo(ctx)); err != nil {
		t.Fatal(err)
	}
	replica := s.Lab().MustNode(s.Expand("{val:key-replica}"))
	own := redis.NewClient(&redis.Options{Addr: replica.Addr(), PoolSize: 1})
	defer func() { _ = own.Close() }()

	if _, err := s.RunLabCommand(ctx, s.Expand("redis-cli -p {port:"+replica.ID()+"} get foo")); err != nil {
		t.Log(err) // redis-cli may report the MOVED as a failure
	}
	if err := own.Get(ctx, "hello").Err(); !redis.HasErrorPrefix(err, "MOVED") {
		t.Fatalf("GET hello = %v, want MOVED", err)
	}
	s.RecordRedirect(view.Redirect{From: replica.ID(), Slot: view.SlotOf("hello")}) // as the console does
	if got := s.Glance(ctx)[0]; got.OK || !strings.Contains(got.Seen, "mykey1 is in slot") {
		t.Errorf("after MOVED for other keys: holds = %t, saw %q", got.OK, got.Seen)
	}

	if err := own.Get(ctx, "mykey1").Err(); !redis.HasErrorPrefix(err, "MOVED") {
		t.Fatalf("GET mykey1 = %v, want MOVED", err)
	}
	if err := own.ReadOnly(ctx).Err(); err != nil {
		t.Fatal(err)
	}
	if err := own.Get(ctx, "mykey1").Err(); err != nil && !errors.Is(err, redis.Nil) { // the replica may lag
		t.Fatal(err)
	}
	results := s.Check(ctx)
	for i, want := range []string{"has refused your command with MOVED", "has run your GET mykey1"} {
		if got := results[i]; !got.OK || !strings.HasSuffix(got.Check, want) {
			t.Errorf("%q: holds = %t, saw %q; want a pass of %q", got.Check, got.OK, got.Seen, want)
		}
	}
}
