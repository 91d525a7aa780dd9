// Package state stores a learner's progress and settings in a JSON file in the learner's state folder. A second file records how
// the learner took each step, with one line of JSON per attempt.
//
//	dir, _ := state.Dir("", os.Getenv)            // $XDG_STATE_HOME/redislab or ~/.local/state/redislab
//	store, notice, err := state.Open(dir)
//	err = store.Finish("replication/read-only", "do", time.Now())
package state

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"redislab/exercises"
	"redislab/lab/base/output"
	"redislab/lab/base/textfile"
	"redislab/node/base/files"
)

const (
	progressFileName = "progress.json"
	formatVersion    = 1
)

// LessonProgress is how far a learner got in one lesson, by mode.
type LessonProgress struct {
	Steps    map[string][]string  `json:"steps,omitempty"`    // names of the steps passed
	Finished map[string]time.Time `json:"finished,omitempty"` // when it was finished for the first time
	Points   int                  `json:"points,omitempty"`   // the best result of a challenge
}

// Settings are the choices that survive a restart of the program.
type Settings struct {
	Lang   string    `json:"lang,omitempty"`
	Mode   string    `json:"mode,omitempty"`
	Lesson string    `json:"lesson,omitempty"` // the last lesson taken
	Walk   WalkPlace `json:"walk,omitzero"`    // the last course: a document with its place, another ID, or "library"
}

// WalkPlace is the step of a walkthrough at which the learner last started a lab.
type WalkPlace struct {
	Document string `json:"document"`
	Section  int    `json:"section"` // an index, as Step is within the section
	Step     int    `json:"step"`    // only earlier releases read it
}

type progressFile struct {
	Version  int                        `json:"version"`
	Settings Settings                   `json:"settings"`
	Lessons  map[string]*LessonProgress `json:"lessons"`
	Reset    time.Time                  `json:"reset,omitzero"` // earlier attempts stay in the record for teachers, but the learner no longer sees them

	TasksCount bool `json:"tasks_count"` // false in the files of earlier releases: see BeforeTasksCounted
}

// Store gives access to both files.
type Store struct {
	queue    *WriteQueue // nil if nothing is saved
	path     string
	doc      progressFile
	attempts []Attempt
}

// Dir returns the state folder: the one asked for, or the user's own according to the XDG rules.
func Dir(asked string, getenv func(string) string) (string, error) {
	if asked != "" {
		return asked, nil
	}
	// According to the XDG rules, a relative path here must be ignored.
	if base := getenv("XDG_STATE_HOME"); filepath.IsAbs(base) {
		return filepath.Join(base, "redislab"), nil
	}
	if home := getenv("HOME"); home != "" {
		return filepath.Join(home, ".local", "state", "redislab"), nil
	}
	if base := getenv("LOCALAPPDATA"); base != "" { // cmd and PowerShell don't set HOME
		return filepath.Join(base, "redislab"), nil
	}
	return "", errors.New("no folder for the progress: neither HOME nor XDG_STATE_HOME is set; name one with --state-dir")
}

// StudentDir returns the folder of a student within the teacher's state folder. It holds everything that is stored about the
// student.
func StudentDir(dir, name string) string { return filepath.Join(dir, "students", name) }

// Open opens a store with a WriteQueue of its own.
func Open(dir string) (s *Store, notice string, err error) { return new(WriteQueue).OpenStore(dir) }

// OpenStore opens the store in dir and creates it if necessary, even on a full disk. It renames a damaged progress file instead of deleting it, and
// notice says so.
func (b *WriteQueue) OpenStore(dir string) (s *Store, notice string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s = &Store{queue: b, path: filepath.Join(dir, progressFileName), doc: emptyProgress()}
	if err := MakeDir(dir); err != nil {
		return nil, "", fmt.Errorf("progress folder %s: %w; name another with --state-dir", dir, err)
	}
	output.RemoveUnfinished(dir)
	if err = repairRecord(s.recordPath()); err == nil || IsDiskFull(err) {
		s.attempts, err = ReadRecord(s.recordPath())
	}
	if err != nil {
		return nil, "", fmt.Errorf("record: %w; name another folder with --state-dir", err)
	}
	s.attempts = append(s.attempts, b.pendingFor(s.recordPath()).attempts...)
	doc, err := b.pendingFor(s.path).updatedProgress(s.path)
	if err == nil {
		s.startFrom(doc)
		return s, "", nil
	}
	if !errors.Is(err, errDamaged) {
		return nil, "", fmt.Errorf("progress: %w; name another folder with --state-dir", err)
	}
	aside := fmt.Sprintf("%s.damaged-%d", s.path, time.Now().Unix())
	if err := files.Rename(s.path, aside); err != nil {
		return nil, "", fmt.Errorf("progress: %w", err)
	}
	return s, fmt.Sprintf("%v: put aside as %s", err, filepath.Base(aside)), nil
}

// OpenInMemory returns a store that never writes. It starts with whatever can be read in dir, which may be "".
func OpenInMemory(dir string) *Store {
	s := &Store{path: filepath.Join(dir, progressFileName), doc: emptyProgress()}
	if dir != "" {
		s.attempts, _ = ReadRecord(s.recordPath()) // both results are empty after an error
		doc, _ := readProgress(s.path)
		s.startFrom(doc)
	}
	return s
}

// startFrom takes the saved progress, and hides the attempts from before its last reset.
func (s *Store) startFrom(doc progressFile) {
	s.doc = doc
	s.attempts = slices.DeleteFunc(s.attempts, func(a Attempt) bool { return !a.At.After(doc.Reset) })
}

func emptyProgress() progressFile {
	return progressFile{Version: formatVersion, Lessons: map[string]*LessonProgress{}, TasksCount: true}
}

// MakeDir creates a state folder if necessary, and returns an error if it can't be written. A full disk is no error, because a WriteQueue waits for room.
func MakeDir(dir string) error {
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = CheckWritable(dir)
	}
	if IsDiskFull(err) {
		return nil
	}
	return err
}

// CheckWritable returns an error if no file can be created in dir.
func CheckWritable(dir string) error {
	f, err := os.CreateTemp(dir, ".writable-*")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

var errDamaged = errors.New("the progress file is damaged")

func readProgress(path string) (progressFile, error) {
	doc := emptyProgress()
	b, err := textfile.ReadBytes(path, textfile.MaxLogSize)
	if errors.Is(err, fs.ErrNotExist) {
		return doc, nil
	}
	if err != nil {
		return doc, err
	}
	doc.TasksCount = false // unless the file says so
	if err := json.Unmarshal([]byte(decodeText(b)), &doc); err != nil {
		return emptyProgress(), fmt.Errorf("%w: %w", errDamaged, err)
	}
	if doc.Version > formatVersion {
		return emptyProgress(), fmt.Errorf("%s was written by a newer redislab (version %d)", path, doc.Version)
	}
	if doc.Lessons == nil {
		doc.Lessons = map[string]*LessonProgress{}
	}
	maps.DeleteFunc(doc.Lessons, func(_ string, l *LessonProgress) bool { return l == nil }) // from null
	doc.creditMergedLessons()
	doc.noteEarlierPasses()
	return doc, nil
}

// creditMergedLessons makes steps count that were passed in lessons which are part of other lessons now. The old entries stay for older versions of the program.
func (d *progressFile) creditMergedLessons() {
	for id, l := range maps.Clone(d.Lessons) {
		for mode, steps := range l.Steps {
			for _, step := range steps {
				if lesson, now, _ := exercises.Current(id, step, ""); lesson != id {
					d.markPassed(lesson, mode, now)
				}
			}
		}
	}
}

// Settings returns the saved settings.
func (s *Store) Settings() Settings { return s.doc.Settings }

// SetSettings saves settings.
func (s *Store) SetSettings(set Settings) error {
	return s.update(func(d *progressFile) { d.Settings = set })
}

// progress returns how far the learner got in a lesson, which may be nowhere.
func (s *Store) progress(lesson string) *LessonProgress {
	return cmp.Or(s.doc.Lessons[lesson], &LessonProgress{})
}

// Passed reports whether a step was passed in a mode.
func (s *Store) Passed(lesson, mode, step string) bool {
	return slices.Contains(s.progress(lesson).Steps[mode], step)
}

// CountPassed returns how many steps of a lesson were passed in a mode.
func (s *Store) CountPassed(lesson, mode string) int { return len(s.progress(lesson).Steps[mode]) }

// Finished reports whether a lesson was finished in a mode.
func (s *Store) Finished(lesson, mode string) bool {
	return !s.progress(lesson).Finished[mode].IsZero()
}

// Pass records that a step was passed.
func (s *Store) Pass(lesson, mode, step string) error {
	return s.update(func(d *progressFile) { d.markPassed(lesson, mode, step) })
}

// Finish records that a lesson was finished. Only the first time is kept.
func (s *Store) Finish(lesson, mode string, at time.Time) error {
	return s.update(func(d *progressFile) {
		l := d.lesson(lesson)
		if l.Finished[mode].IsZero() {
			l.Finished[mode] = at.UTC().Truncate(time.Second)
		}
	})
}

// Reset deletes all progress. The settings stay, and so does the record, because teachers make reports from it.
func (s *Store) Reset() error {
	s.attempts = nil
	now := time.Now().UTC()
	return s.update(func(d *progressFile) { d.Lessons, d.Reset = map[string]*LessonProgress{}, now })
}

func (d *progressFile) markPassed(lesson, mode, step string) {
	l := d.lesson(lesson)
	if !slices.Contains(l.Steps[mode], step) {
		l.Steps[mode] = append(l.Steps[mode], step)
	}
}

func (d *progressFile) lesson(id string) *LessonProgress {
	l := cmp.Or(d.Lessons[id], &LessonProgress{})
	d.Lessons[id] = l
	if l.Steps == nil {
		l.Steps = map[string][]string{}
	}
	if l.Finished == nil {
		l.Finished = map[string]time.Time{}
	}
	return l
}

// update applies f to the progress and saves it.
func (s *Store) update(f func(*progressFile)) error {
	if s.queue == nil {
		f(&s.doc)
		return nil
	}
	return s.queue.add(s.path, func(u *pendingWrite) {
		u.changes = append(u.changes, f)
		doc, err := u.updatedProgress(s.path)
		if err == nil {
			s.doc = doc
			return
		}
		f(&s.doc)
		if errors.Is(err, errDamaged) { // the file is replaced by what this store knows
			known, _ := json.Marshal(s.doc) // fails only for a year beyond 9999
			u.changes = []func(*progressFile){func(d *progressFile) { _ = json.Unmarshal(known, d) }}
		}
	})
}

// LastLesson returns the lesson that was opened last in a state folder, and whether anybody has used the folder. It changes nothing there.
func LastLesson(dir string) (id string, used bool) {
	path := filepath.Join(dir, progressFileName)
	if _, err := os.Stat(path); err != nil {
		return "", false
	}
	doc, _ := readProgress(path) // a damaged file names no lesson
	id, _, _ = exercises.Current(doc.Settings.Lesson, "", "")
	return id, true
}
