package promise

import (
	"context"
	"log"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// These are the examples of lab/docs/TESTS.md that share a lab between tests.

var shared *lab.Lab

// sharedLabMain is the example's TestMain: see TestSharedLab.
func sharedLabMain(m *testing.M) {
	var err error
	if shared, err = lab.Start(context.Background(), lab.OneToMany(2), inproc.New(), lab.Strict()); err != nil {
		log.Fatal(err)
	}
	m.Run()
	if err := shared.Close(); err != nil {
		log.Fatal(err)
	}
}

func orderExample(t *testing.T) {
	shared.Lend(t) // not Bind, which would close the lab
	shared.Master(t).Kill()
}

func TestShop(t *testing.T) {
	testset.All.Only(t)
	l := inproc.Run(t, lab.OneToMany(2), lab.Strict())
	t.Run("dead master", func(t *testing.T) {
		l.Lend(t)
		l.Master(t).Kill()
	})
	t.Run("healthy", func(t *testing.T) {
		l.Lend(t)
		l.Do(t.Context(), "@master SET order:7 tea")
	})
}
