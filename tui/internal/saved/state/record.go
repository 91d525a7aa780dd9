package state

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/base/output"
	"redislab/lab/base/textfile"
)

// RecordFile is the name of the record. It has one Attempt per line, the oldest first.
const RecordFile = "record.jsonl"

// Attempt describes what a learner did in a step since its last line in the record, so the counts of a step's lines add up. A line is written
// when a step begins, and with each prediction, failed check, hint and pass.
type Attempt struct {
	At      time.Time `json:"at"` // when it ended
	Lesson  string    `json:"lesson"`
	Step    string    `json:"step"`
	Mode    string    `json:"mode"`
	Passed  bool      `json:"passed"`
	Guess   string    `json:"guess,omitempty"`  // key of the learner's choice
	Answer  string    `json:"answer,omitempty"` // key of the right choice
	Failed  int       `json:"failed,omitempty"` // how often checks failed
	Hints   int       `json:"hints,omitempty"`
	Solved  bool      `json:"solved,omitempty"` // by the lab, at the learner's request
	Points  int       `json:"points,omitempty"` // of a challenge
	Seconds int       `json:"seconds"`

	// IsTask means that Step is a form of the lesson's task. Such a line counts for no total.
	IsTask bool       `json:"task,omitempty"`
	Result TaskResult `json:"result,omitempty"` // of a task that has ended

	// Explained is the explanation of a wrong prediction with the run's values filled in. It is empty if the explanation has none.
	Explained kit.Text `json:"explained,omitzero"`

	// Former is the lesson and step as they were recorded, if another step has replaced that one since. It is not stored.
	Former string `json:"-"`
}

// RecordAttempt appends an attempt to the record and saves the lesson's best points.
func (s *Store) RecordAttempt(a Attempt) error {
	s.attempts = append(s.attempts, a)
	var err error
	if s.queue != nil {
		err = s.queue.add(s.recordPath(), func(u *pendingWrite) { u.attempts = append(u.attempts, a) })
	}
	if a.Points <= s.Points(a.Lesson) {
		return err
	}
	return cmp.Or(s.update(func(d *progressFile) { d.lesson(a.Lesson).Points = a.Points }), err)
}

// Points returns the best result of a challenge, or 0 if it was never solved.
func (s *Store) Points(lesson string) int { return s.progress(lesson).Points }

// Attempts lists the attempts at steps of a lesson.
func (s *Store) Attempts(lesson string) (list []Attempt) {
	for _, a := range s.attempts {
		if a.Lesson == lesson {
			list = append(list, a)
		}
	}
	return list
}

func (s *Store) recordPath() string { return filepath.Join(filepath.Dir(s.path), RecordFile) }

// ReadRecord reads a record, which may not exist yet. It skips invalid lines, such as one that was cut off because the disk was full. Lessons and
// steps have today's names.
func ReadRecord(path string) (list []Attempt, err error) {
	list, _, err = ReadRecordWithSkipped(path)
	return list, err
}

// ReadRecordWithSkipped is like ReadRecord, and also returns the numbers of the lines that it skipped.
func ReadRecordWithSkipped(path string) (list []Attempt, skipped []int, err error) {
	data, err := textfile.ReadBytes(path, textfile.MaxLogSize)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	for i, line := range strings.Split(decodeText(data), "\n") {
		var a Attempt
		switch {
		case json.Unmarshal([]byte(line), &a) == nil && a.Lesson != "":
			list = append(list, a.withCurrentNames())
		case strings.TrimSpace(line) != "":
			skipped = append(skipped, i+1)
		}
	}
	return list, skipped, nil
}

// withCurrentNames returns the attempt with today's names. A step that has moved to another lesson under its own name is still the same step.
func (a Attempt) withCurrentNames() Attempt {
	was := a
	_, _, a.Answer = exercises.Current(was.Lesson, was.Step, was.Answer)
	a.Lesson, a.Step, a.Guess = exercises.Current(was.Lesson, was.Step, was.Guess)
	if was.Step != "" && a.Step != was.Step {
		a.Former = was.Lesson + " " + was.Step
	}
	return a
}

// decodeText returns the text of a file that an editor may have saved. A damaged file stays as it is, because most of its lines are still good.
func decodeText(data []byte) string {
	if text, err := textfile.Decode(data); err == nil {
		return text
	}
	return string(data)
}

// repairRecord makes sure that lines can be appended to a record: it must be in UTF-8 and end with a whole line.
func repairRecord(path string) error {
	data, err := textfile.ReadBytes(path, textfile.MaxLogSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil || len(data) == 0 {
		return err
	}
	if text := repaired(data); !bytes.Equal(text, data) {
		return output.Replace(path, text, 0)
	}
	return nil
}

func repaired(record []byte) []byte {
	if len(record) == 0 {
		return nil
	}
	return []byte(strings.TrimSuffix(decodeText(record), "\n") + "\n")
}
