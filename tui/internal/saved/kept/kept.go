// Package kept stores the checkpoints of the hands-on lessons, so that a learner can leave, crash or go back, and still
// has their own nodes and keys.
//
//	history := kept.In(stateDir, "inproc").Of(ex.ID)
//	ex, keeper, err := history.Open(ex, history.StartAt(step)) // ex begins with the learner's nodes
//	keeper.Begin(session)                                      // once its lab has reached the step
//	keeper.Pass(step)
//	keeper.Enter()
//	err = keeper.Leave()
//
// Each lesson has a folder. A checkpoint is a file in it that is written once and never changed. A separate note says
// where the learner is. Two programs may share a folder without a lock, since they never choose the same name.
package kept

import (
	"path"
	"path/filepath"

	"redislab/exercises/documents"
	"redislab/node/base/files"
)

// DefaultLimit is how many bytes the checkpoints of one lesson may take.
const DefaultLimit = 256 << 20

// Labs has the histories of all hands-on lessons on one backend. A nil Labs has none.
type Labs struct {
	root      string
	histories []*History
}

// In returns the labs of one backend in a learner's state folder.
func In(stateDir, backend string) *Labs {
	k := &Labs{root: filepath.Join(stateDir, "labs")}
	for _, ex := range documents.Lessons() {
		k.histories = append(k.histories, &History{
			Lesson: ex, Limit: DefaultLimit, dir: filepath.Join(k.root, backend, path.Base(ex.ID)),
			savesEveryStep: backend == "inproc", // the others need a SAVE, which a learner or a check could see
		})
	}
	return k
}

// All returns the histories of all hands-on lessons.
func (k *Labs) All() []*History {
	if k == nil {
		return nil
	}
	return k.histories
}

// Of returns the history of a lesson, or nil if the lesson keeps no nodes.
func (k *Labs) Of(lessonID string) *History {
	for _, h := range k.All() {
		if h.Lesson.ID == lessonID {
			return h
		}
	}
	return nil
}

// Forget deletes the kept labs of all backends.
func (k *Labs) Forget() error {
	if k == nil {
		return nil
	}
	return files.RemoveAll(k.root)
}
