package documents_test

import (
	"testing"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func TestFlushingTheLoadedKeysLosesTheStep(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		l := newLearner(t, lessonByID(documents.ReplicasID))
		l.goTo("master-back")
		l.enter()
		l.solve()
		_, err := l.run.Type(t.Context(), kit.At("node-1", "flushall"), kit.At("node-1", "set city oslo"))
		l.must(err)
		if kit.AllOK(l.Check(t.Context())) || l.Trouble().Lost == (kit.Text{}) {
			t.Errorf("trouble = %+v, want a check that can't pass any more", l.Trouble())
		}
	})
}
