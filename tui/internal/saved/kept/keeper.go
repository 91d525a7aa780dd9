package kept

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Session is a running lesson.
type Session interface {
	Lab() *lab.Lab
	CanResume() bool
	HasBegunTask() bool
	IsBuilding() bool
	LookAtRules(context.Context)
	SaveValues() *kit.SavedValues
	// SaveOnClose makes the session call save before its lab closes. It returns false if that is too late.
	SaveOnClose(save func() error) bool
}

// Keeper saves the checkpoints of one running lab. It is safe for concurrent use, and methods that only read never wait
// for a save.
type Keeper struct {
	Origin Origin

	history  *History
	start    Start
	position atomic.Pointer[position]
	isEnded  atomic.Bool // nothing more is saved

	saving  sync.Mutex
	session Session
}

// position is how far a lab has got.
type position struct {
	step      int // as in Checkpoint
	ancestors []ID
	undo      ID
	err       error // of the last save
}

// saveTimeout is how long the nodes may take to hand over their data.
const saveTimeout = 30 * time.Second

// Begin notes that the lab runs, at the step of its start. Err reports a failure.
func (k *Keeper) Begin(s Session) {
	k.session = s
	if !s.SaveOnClose(k.Leave) {
		k.Discard()
	}
	_ = k.update(func(at *position) error {
		err := k.history.writeNote(note{Current: k.start.From.ID, Undo: at.undo})
		isSaved := k.start.From.Exists() && k.start.From.Step == at.step
		if isSaved || !k.history.savesStartOf(at.step) {
			return err
		}
		return k.save(at, Prepared, "")
	})
}

// Pass saves the lab after a step has passed. A task's checkpoints are all those of the lesson's end.
func (k *Keeper) Pass(step int) error {
	if step == len(k.history.Lesson.Steps) {
		return nil
	}
	return k.update(func(at *position) error {
		at.step = step + 1
		if !k.history.savesEveryStep {
			return nil
		}
		own := k.history.only(at.ancestors)
		start := startOf(own, step)
		at.ancestors = nil
		for _, c := range own {
			if c.Step != step || c.ID == start.ID { // a learner who takes the step again doesn't want it half done
				at.ancestors = append(at.ancestors, c.ID)
			}
		}
		return k.save(at, Passed, "")
	})
}

// Enter saves the lab as the next step begins, since the learner may have gone on typing after Pass.
func (k *Keeper) Enter() error {
	return k.update(func(at *position) error {
		if !k.history.savesStartOf(at.step) {
			return nil
		}
		entered := *at
		entered.ancestors = slices.Clone(at.ancestors)
		for _, c := range k.history.only(at.ancestors) {
			if c.Step == at.step { // the new one replaces them as the step's start
				entered.ancestors = slices.DeleteFunc(entered.ancestors, func(id ID) bool { return id == c.ID })
			}
		}
		err := k.save(&entered, Prepared, "")
		if err == nil {
			*at = entered
		}
		return err
	})
}

// BeforeRepair saves the lab, since a repair may cost data.
func (k *Keeper) BeforeRepair() error {
	return k.update(func(at *position) error {
		if !k.history.savesEveryStep {
			return nil
		}
		return k.save(at, Broken, "")
	})
}

// Leave saves the lab for the last time. After a failure, the keeper goes on as before.
func (k *Keeper) Leave() error {
	return k.update(func(at *position) error { return k.save(at, Left, "") })
}

// LeaveFor is like Leave, before the learner goes to another start.
func (k *Keeper) LeaveFor(s Start) error {
	return k.update(func(at *position) error { return k.save(at, WentBack, s.From.ID) })
}

// Discard ends the keeper without saving.
func (k *Keeper) Discard() { k.isEnded.Store(true) }

// IsActive reports whether the lab still has to be saved before it closes. A nil Keeper is not active.
func (k *Keeper) IsActive() bool { return k != nil && !k.isEnded.Load() }

// Err returns the error of the last save. A nil Keeper has none.
func (k *Keeper) Err() error {
	if k == nil {
		return nil
	}
	return k.position.Load().err
}

// update runs one save at a time, on a copy of the position.
func (k *Keeper) update(save func(*position) error) error {
	k.saving.Lock()
	defer k.saving.Unlock()
	if !k.IsActive() {
		return nil
	}
	at := *k.position.Load()
	at.err = k.explain(save(&at))
	k.position.Store(&at)
	return at.err
}

func (k *Keeper) explain(err error) error {
	if err == nil {
		return nil
	}
	onDisk, ok := errors.AsType[*fs.PathError](err)
	if ok && filepath.Dir(onDisk.Path) == k.history.dir { // a temporary file's name helps nobody
		err = say.Errorf("%w (%s)", "%w（%s）", onDisk.Err, k.history.dir)
	}
	return say.Errorf("your nodes were not saved: %w", "你的节点没能保存：%w", err)
}

// save adds a checkpoint, and makes it the current one. The limit doesn't drop the checkpoint that is needed next.
func (k *Keeper) save(at *position, kind Kind, needed ID) error {
	data, err := k.checkpoint()
	if err != nil {
		return err
	}
	k.session.LookAtRules(context.Background()) // after the checkpoint, which must hold no breach that the values lack
	id, err := k.history.add(at.step, kind, content{Ancestors: at.ancestors, Values: k.session.SaveValues(), lab: data})
	if err != nil {
		return err
	}
	at.ancestors = append(slices.Clip(at.ancestors), id)
	isLast := kind == Left || kind == WentBack
	if err := k.history.writeNote(note{Current: id, Undo: at.undo, IsLeft: isLast}); err != nil {
		return err
	}
	k.history.prune(id, at.undo, needed)
	if isLast {
		k.isEnded.Store(true)
	}
	return nil
}

func (k *Keeper) checkpoint() ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
	defer cancel()
	return k.session.Lab().Checkpoint(ctx)
}

// Copy returns the lab's present state, without saving it. A client there finds the present master.
func (k *Keeper) Copy() (*lab.Moment, error) {
	data, err := k.checkpoint()
	if err != nil {
		return nil, err
	}
	m, err := lab.ReadCheckpoint(data)
	if err != nil {
		return nil, err
	}
	l := k.session.Lab()
	v := l.View(context.Background()) // each node has a time limit
	master := slices.IndexFunc(v.Nodes, func(n view.NodeView) bool { return n.Answers() && n.Role == view.Master })
	if master < 0 || v.IsCluster() || len(l.Sentinels()) > 0 {
		return m, nil
	}
	return m.WithMaster(v.Nodes[master].ID), nil
}

// StepStarts returns, for each step up to the given one, the way back to its start with these nodes.
func (k *Keeper) StepStarts(last int) (starts []Start) {
	own := k.history.only(k.position.Load().ancestors)
	for step := range last + 1 {
		starts = append(starts, Start{step, cmp.Or(startOf(own, step), newestBefore(own, step))})
	}
	return starts
}

// Start returns where the lab has begun.
func (k *Keeper) Start() Start { return k.start }

// Retake returns the start of the step that the lab has begun in the middle of. It returns false if that start has no
// checkpoint.
func (k *Keeper) Retake() (s Start, ok bool) {
	from := startOf(k.history.only(k.position.Load().ancestors), k.start.Step)
	isOver := k.history.IsFinished(k.start) && len(k.history.Lesson.Tasks) == 0
	return from.Start(), from.Exists() && from.ID != k.start.From.ID && !isOver
}

// startOf returns a step's oldest checkpoint in one line of ancestors, or none.
func startOf(own []Checkpoint, step int) Checkpoint {
	for _, c := range slices.Backward(own) {
		if c.Step == step {
			return c
		}
	}
	return Checkpoint{}
}

// Undo returns where the learner was before they last went to another checkpoint, or none.
func (k *Keeper) Undo() Checkpoint { return k.history.find(k.position.Load().undo) }
