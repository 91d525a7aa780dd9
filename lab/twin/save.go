package twin

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"redislab/lab/base/output"
	"redislab/node/base/files"
)

const (
	twinFile   = "twin.txt"
	changedDir = "changed"
)

var savedName = regexp.MustCompile(`^(?:twin\.txt|proposal-\d+\.txt|(death|isolation|restart|second-failover|rolling-restart)-(.+)\.scenario)$`)

// savedKind returns how Save begins a file of this name, or nil if it writes no such file. A renamed copy is the user's, and doesn't match.
func savedKind(path string) *regexp.Regexp {
	switch m := savedName.FindStringSubmatch(filepath.Base(path)); {
	case m == nil:
		return nil
	case m[1] != "":
		kind, _ := regexp.Compile(`^# ` + m[1] + ` of \w+ ` + regexp.QuoteMeta(m[2]) + `: `) // nil for a name that isn't UTF-8
		return kind
	}
	return regexp.MustCompile(`^nodes.*\nnode `)
}

// checkSaved returns the place for one of Save's files. It refuses a file that the user has written or edited.
func checkSaved(path string, inputs ...string) (*output.File, error) {
	kind := savedKind(path)
	return output.CheckSealed(path, func(text string) bool { return kind != nil && kind.MatchString(text) }, inputs...)
}

func writeSaved(path, text string) error {
	file, err := checkSaved(path)
	if err != nil {
		return err
	}
	return file.WriteString(text)
}

func (f Failure) fileName() string { return fmt.Sprintf("%s-%s.scenario", f.Kind, f.Target) }

// ClearDir removes what [Report.Save] has written to dir, and nothing else. It refuses if one of those files is among inputs.
// Edited files stay, and files without a checksum get a backup: see [output.CheckSealed].
func ClearDir(dir string, inputs ...string) error {
	var saved []*output.File
	changed := filepath.Join(dir, changedDir)
	for _, dir := range []string{dir, changed} {
		entries, _ := os.ReadDir(dir) // Save reports a folder that is of no use
		for _, e := range entries {
			path := filepath.Join(dir, e.Name())
			if savedKind(path) == nil || !e.Type().IsRegular() {
				continue
			}
			if _, err := checkSaved(path); errors.Is(err, output.ErrRefused) {
				continue
			}
			file, err := checkSaved(path, inputs...)
			if err != nil {
				return err
			}
			saved = append(saved, file)
		}
	}
	for _, file := range saved {
		if err := file.Clear(); err != nil {
			return err
		}
	}
	if info, err := os.Lstat(changed); err == nil && info.IsDir() {
		_ = files.Remove(changed) // fails if the user has files there
	}
	return nil
}

// CheckDir returns an error if [Report.Save] can't write the twin and its scenarios to dir. Call it before the trials.
func (t *Twin) CheckDir(dir string) error {
	paths := []string{filepath.Join(dir, twinFile)}
	for _, kind := range Kinds() {
		for _, f := range t.failures(kind) {
			paths = append(paths, filepath.Join(dir, f.fileName()))
		}
	}
	for _, path := range paths {
		if _, err := checkSaved(path); errors.Is(err, output.ErrRefused) {
			return err
		}
	}
	return output.CheckDir(dir)
}

// Save writes the twin, each failure's scenario and each proposal's twin into a folder, and notes the files' names in the report.
// If the master can't start, it writes the twin that the files would give without that flaw.
// It removes the files of an earlier report, and never replaces any other. After an error, none of its files are left.
func (r *Report) Save(dir string) error {
	if err := ClearDir(dir); err != nil {
		return err
	}
	if err := r.save(dir); err != nil {
		return errors.Join(err, ClearDir(dir))
	}
	return nil
}

func (r *Report) save(dir string) error {
	saved := cmp.Or(r.Twin.origin.intended, r.Twin)
	if saved.cannotStart() && len(r.Proposals) == 0 {
		return nil
	}
	err := os.MkdirAll(dir, 0o755)
	write := func(name, text string) string {
		if name = filepath.Join(dir, name); err == nil {
			err = writeSaved(name, text)
		}
		return name
	}
	if !saved.cannotStart() {
		r.File = write(twinFile, saved.String()+"\n")
	}
	for i, f := range r.Failures {
		r.Failures[i].File = write(f.fileName(), fmt.Sprintf("# %s of %s %s: %s\n%s", f.Kind, f.Unit, f.Target, f.Text(), f.Scenario))
	}
	for i, p := range r.Proposals {
		r.Proposals[i].File = write(fmt.Sprintf("proposal-%d.txt", i+1), p.Twin.String()+"\n")
	}
	if err == nil && r.Changed != nil {
		return r.Changed.save(filepath.Join(dir, changedDir))
	}
	return err
}
