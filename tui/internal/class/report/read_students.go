package report

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/say"
	"redislab/tui/internal/saved/state"
)

// Student is one student with the attempts at steps of lessons.
type Student struct {
	Name     string
	Attempts []state.Attempt
}

// Read reads the students' records at each path. A path may be a student's state folder, or a record file from one under any
// name. It may also be a folder with several of these, or the state folder of a teacher who ran redislab serve.
// It also says which lines of the records it could not read.
func Read(paths ...string) (all []Student, warnings []error, err error) {
	for _, path := range paths {
		if class := filepath.Dir(state.StudentDir(path, "any")); exists(class) { // path belongs to redislab serve
			path = class
		}
		found, err := recordsAt(path)
		if err != nil {
			return nil, nil, err
		}
		if len(found) == 0 {
			return nil, nil, say.Errorf("nobody has taken a lesson in %s: name a state folder, or a folder of such", "%s 里还没有学习记录：请指定状态目录，或包含多个状态目录的目录", path)
		}
		for _, r := range found {
			attempts, skipped, err := state.ReadRecordWithSkipped(r.file)
			if err != nil {
				return nil, nil, err
			}
			if len(skipped) > 0 {
				warnings = append(warnings, say.Errorf("%s: line %d is not a record of a step and is left out (such lines in all: %d)",
					"%s：第 %d 行不是学习记录，未计入（这样的行共 %d 行）", r.file, skipped[0], len(skipped)))
			}
			if len(attempts) == 0 && r.lastLesson != "" { // older versions recorded nothing before the first step was passed
				attempts = []state.Attempt{{Lesson: r.lastLesson}}
			}
			all = append(all, Student{r.name, attempts})
		}
	}
	return all, warnings, nil
}

// recordLocation says where a student's record is. The file may not exist.
type recordLocation struct {
	name, file string
	lastLesson string // that the student opened last, if a state folder says so
}

func recordsAt(path string) (all []recordLocation, err error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case !info.IsDir():
		return []recordLocation{submittedRecord(path)}, nil
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	class := filepath.Base(path) == filepath.Dir(state.StudentDir("", "any")) // everybody who has logged in has a folder there
	for _, e := range entries {
		at := filepath.Join(path, e.Name())
		if r, used := storedRecord(at); used || class && e.IsDir() {
			all = append(all, r)
		} else if !e.IsDir() && filepath.Ext(at) == filepath.Ext(state.RecordFile) {
			all = append(all, submittedRecord(at))
		}
	}
	if own, used := storedRecord(path); used && (len(all) == 0 || len(all) == 1 && all[0].file == own.file) {
		return []recordLocation{own}, nil
	}
	return all, nil
}

// submittedRecord returns a record that a student has sent under their name.
func submittedRecord(file string) recordLocation {
	return recordLocation{name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), file: file}
}

// storedRecord returns the record of a state folder, and whether dir is one.
func storedRecord(dir string) (recordLocation, bool) {
	lesson, used := state.LastLesson(dir)
	r := recordLocation{filepath.Base(dir), filepath.Join(dir, state.RecordFile), lesson}
	return r, used || exists(r.file)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
