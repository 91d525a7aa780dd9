package keptdir

import (
	"errors"
	"io/fs"
	"path/filepath"

	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
)

// Precaution is a copy that guards the data of a running lab, during a repair or the removal of a node. If the lab
// dies before the copy is dropped or kept, the next start reviews it.
type Precaution struct {
	backup *backup
	loaded map[string]load
}

// BeforeRepair lets copyData fill a new subfolder of dir.
func BeforeRepair(dir string, copyData func(path string) error) (*Precaution, error) {
	b, err := makeBackup(dir, beforeRepair, copyData)
	return &Precaution{b, map[string]load{}}, err
}

// BeforeRemoval copies the data files of some nodes, by their IDs, to a new subfolder of dir. The nodes may be running.
func BeforeRemoval(dir string, folders map[string]Folder) (*Precaution, error) {
	b, err := makeBackup(dir, beforeRemove, func(path string) error {
		for id, f := range folders {
			if err := f.copyWhileInUse(Folder{Path: filepath.Join(path, id)}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, say.Errorf("copying its files in %s: %w", "在 %s 中复制它的文件：%w", dir, err)
	}
	return &Precaution{backup: b}, nil
}

func (f Folder) copyWhileInUse(target Folder) (err error) {
	const maxTries = 3 // a rewrite may replace the parts of an append-only file meanwhile
	for range maxTries {
		var listing map[string]fileKind
		if listing, err = f.listing(); err == nil {
			delete(listing, noteName) // it is about an earlier end
			err = f.copyTo(target, listing)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return err
}

// Path returns the copy's folder.
func (p *Precaution) Path() string { return p.backup.path }

// NoteRestart says that a repair starts a node which had ended, with this layout.
func (p *Precaution) NoteRestart(id string, layout holdings.Layout) {
	p.loaded[id] = load{set: p.backup.loadedBy(id, layout)}
}

// IsServed reports whether the masters are known to have all data of the copy.
func (p *Precaution) IsServed(now Served) bool {
	j := newJudge(now, p.loaded)
	return len(j.doubts(p.backup, func(*nodeCopy, *dataSet) bool { return false })) == 0
}

// Keep leaves the copy to the user.
func (p *Precaution) Keep() error { return p.backup.keep() }

// Drop deletes the copy.
func (p *Precaution) Drop() error { return p.backup.drop() }
