// Package kept stores the nodes of the hands-on lessons, so that a learner who comes back finds their own keys.
//
//	labs := kept.In(stateDir, "inproc")
//	labs.Save(l, ex.ID, step)          // before the lab closes
//	ex, err := labs.Resume(ex, step)   // ex begins at that step, with those nodes
package kept

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/say"
	"redislab/node/files"
)

// Labs has a file for each step at which the learner has left a lesson. A jump to another section therefore loses
// nothing. A nil Labs has no labs.
type Labs struct {
	root, backend string
	lessons       []kit.Exercise

	mu      sync.Mutex
	saveErr error
}

// In returns the labs of one backend in a learner's state folder.
func In(stateDir, backend string) *Labs {
	return &Labs{root: filepath.Join(stateDir, "labs"), backend: backend, lessons: documents.Lessons()}
}

// keeps reports whether the lesson's lab is kept.
func (k *Labs) keeps(ex kit.Exercise) bool { return k != nil && ex.Chapter == documents.ChapterID }

func (k *Labs) file(ex kit.Exercise, step int) string {
	return filepath.Join(k.root, k.backend, path.Base(ex.ID), ex.Steps[step].Name+".json")
}

// Save stores the lab of a hands-on lesson as the beginning of a step. TakeError reports a failure.
func (k *Labs) Save(l *lab.Lab, lessonID string, step int) {
	at := slices.IndexFunc(k.lessons, func(ex kit.Exercise) bool { return ex.ID == lessonID })
	if at < 0 || step >= len(k.lessons[at].Steps) {
		return
	}
	ex := k.lessons[at]                         // a walkthrough may have opened only a part of the lesson
	data, err := l.Export(context.Background()) // each node has a time limit
	if err == nil {
		err = replaceFile(k.file(ex, step), data)
	}
	if err != nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.saveErr = say.Errorf("your nodes were not kept: %w", "你的节点没能保存：%w", err)
	}
}

// TakeError returns the last error of Save, once.
func (k *Labs) TakeError() error {
	if k == nil {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	err := k.saveErr
	k.saveErr = nil
	return err
}

// Resume returns the lesson so that it begins at a step, with the nodes that were kept there. If there are none, it
// returns the lesson as it is.
func (k *Labs) Resume(ex kit.Exercise, step int) (kit.Exercise, error) {
	if !k.keeps(ex) {
		return ex, nil
	}
	data, err := os.ReadFile(k.file(ex, step))
	if errors.Is(err, fs.ErrNotExist) {
		return ex, nil
	}
	if err == nil {
		ex.From, err = lab.Import(data)
	}
	if err != nil {
		return ex, CannotResume(say.Errorf("%s: %w", "%s：%w", k.file(ex, step), err))
	}
	ex.FromStep, ex.Begin = step, nil
	return ex, nil
}

// CannotResume adds to the error of a kept lab what the learner can do.
func CannotResume(err error) error {
	return say.Errorf("your kept nodes can't start: %w\n"+
		"To keep them, press q, fix that, and come back. Enter builds new nodes in their place.",
		"保存的节点无法启动：%w\n要保留它们，请按 q，排除问题后再回来。按 enter 则重新搭建，并取代它们。", err)
}

// Forget deletes the kept labs of all backends.
func (k *Labs) Forget() error {
	if k == nil {
		return nil
	}
	return files.RemoveAll(k.root)
}

// replaceFile writes a file so that a crash leaves either its old content or the new one.
func replaceFile(name string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(name), "saving-*")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = files.Rename(f.Name(), name)
	}
	if err != nil {
		return errors.Join(err, files.Remove(f.Name()))
	}
	return nil
}
