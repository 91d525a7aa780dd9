package kept

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/base/output"
	"redislab/node/base/files"
)

// History is the folder with the checkpoints of one lesson.
type History struct {
	Lesson kit.Exercise
	Limit  int64 // in bytes, see prune

	dir            string
	savesEveryStep bool
}

func (h *History) path(id ID) string { return filepath.Join(h.dir, string(id)) }

// KeepsSettings reports whether a checkpoint has the settings that a node's file lacks.
func (h *History) KeepsSettings() bool { return h.savesEveryStep }

// savesStartOf reports whether a step gets a checkpoint as it begins. On every backend, it does if a learner who leaves
// it half done must return there.
func (h *History) savesStartOf(step int) bool {
	steps := h.Lesson.WithTask(0).Steps
	return h.savesEveryStep || step < len(steps) && steps[step].ResumeNeed != nil
}

const endName = "finished"

// formerLastSteps has the lessons that have grown since a release, with the step after which they ended there. In
// their folders, endName goes on meaning that place.
var formerLastSteps = map[string]string{documents.ClusterID: "kill"}

// stepNames returns how new file names call each value of Checkpoint.Step.
func (h *History) stepNames() (names []string) {
	for _, s := range h.Lesson.Steps {
		names = append(names, s.Name)
	}
	if _, hasGrown := formerLastSteps[h.Lesson.ID]; hasGrown {
		return append(names, endName+"-2")
	}
	return append(names, endName)
}

// namePattern matches a checkpoint's number, step, kind and random part.
var namePattern = regexp.MustCompile(`^(\d{1,9})\.([^.]+)\.(passed|prepared|broken|left|back)\.\w+\.gz$`)

// List returns the checkpoints, newest first. It opens none, so it includes damaged ones.
func (h *History) List() (all []Checkpoint) {
	entries, _ := os.ReadDir(h.dir) // if an existing folder can't be read, add says so
	names := h.stepNames()
	for _, e := range entries {
		info, err := e.Info()
		if err != nil { // another program has just dropped it
			continue
		}
		c := Checkpoint{ID: ID(e.Name()), Kind: Left, At: info.ModTime(), size: info.Size()}
		step := strings.TrimSuffix(e.Name(), ".json") // an export is named after its step
		parts := namePattern.FindStringSubmatch(e.Name())
		if parts != nil {
			c.number, _ = strconv.Atoi(parts[1])
			step, c.Kind = parts[2], Kind(parts[3])
		}
		c.Step = slices.Index(names, step)
		if c.Step < 0 && step == endName {
			c.Step, c.IsFormerEnd = slices.Index(names, formerLastSteps[h.Lesson.ID])+1, true
		}
		if c.Step >= 0 {
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b Checkpoint) int {
		return cmp.Or(b.number-a.number, b.At.Compare(a.At), b.Step-a.Step)
	})
	return all
}

// first returns the first checkpoint that matches, or none.
func first(all []Checkpoint, matches func(Checkpoint) bool) Checkpoint {
	for _, c := range all {
		if matches(c) {
			return c
		}
	}
	return Checkpoint{}
}

func (h *History) newest() Checkpoint { return first(h.List(), Checkpoint.Exists) }

func (h *History) find(id ID) Checkpoint {
	return first(h.List(), func(c Checkpoint) bool { return c.ID == id })
}

// add writes a new checkpoint.
func (h *History) add(step int, kind Kind, c content) (ID, error) {
	data, err := c.encode()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(h.dir, 0o700); err != nil {
		return "", err
	}
	if _, err := os.ReadDir(h.dir); err != nil {
		return "", err
	}
	output.RemoveUnfinished(h.dir)
	id := ID(fmt.Sprintf("%04d.%s.%s.%s.gz", h.newest().number+1, h.stepNames()[step], kind, rand.Text()[:10]))
	return id, output.Replace(h.path(id), data, 0o600)
}

// note says where the learner is.
type note struct {
	Current ID   `json:"current"`
	Undo    ID   `json:"undo,omitempty"` // where they were before they last went to another checkpoint
	IsLeft  bool `json:"left"`           // the nodes haven't run since Current was saved

	hasRun bool // a lab has begun, whether or not it was saved
}

const (
	noteName     = "position.json"
	maxNoteBytes = 1 << 20
)

// readNote returns the note. If that is missing or names no checkpoint, the newest checkpoint is the current one.
func (h *History) readNote() (n note) {
	data, err := readFile(h.path(noteName), maxNoteBytes)
	if json.Unmarshal(data, &n) != nil || !h.find(n.Current).Exists() {
		n = note{Current: h.newest().ID}
	}
	n.hasRun = err == nil
	return n
}

// writeNote replaces the note. If it can't, it removes the old one, which would lie. That works on a full disk too.
func (h *History) writeNote(n note) error {
	data, err := json.Marshal(n)
	if err == nil {
		err = os.MkdirAll(h.dir, 0o700)
	}
	if err == nil {
		err = output.Replace(h.path(noteName), data, 0o600)
	}
	if err != nil {
		_ = files.Remove(h.path(noteName)) // the first error says more
	}
	return err
}

// Current returns the checkpoint at which the learner was last, or none. A nil History has none.
func (h *History) Current() Checkpoint {
	if h == nil {
		return Checkpoint{}
	}
	return h.find(h.readNote().Current)
}
