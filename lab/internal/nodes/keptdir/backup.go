package keptdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/node/base/files"
)

// The subfolders that get copies of the nodes' folders. Later ones add -2, -3 and so on.
const (
	beforeStart  = "before-start"
	beforeRepair = "before-repair"
	beforeRemove = "before-remove"
)

var backupName = regexp.MustCompile(`^(` + beforeStart + `|` + beforeRepair + `|` + beforeRemove + `)(-\d+)?$`)

// uncheckedName is an empty file in a backup that has yet to be dropped or announced.
const uncheckedName = ".unchecked"

// backup is a subfolder of a kept folder, with a copy of some nodes' folders.
type backup struct {
	path  string
	nodes []*nodeCopy
}

// nodeCopy is the copy of one node's folder.
type nodeCopy struct {
	id string
	Folder
	note note
	sets []*dataSet
}

// makeBackup lets fill write a new backup in dir. If that fails, nothing is left.
func makeBackup(dir, name string, fill func(path string) error) (b *backup, err error) {
	path := filepath.Join(dir, name)
	err = os.Mkdir(path, 0o755)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		path = filepath.Join(dir, fmt.Sprint(name, "-", n))
		err = os.Mkdir(path, 0o755)
	}
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = files.RemoveAll(path) // or else the next start does
		}
	}()
	if err := writeFile(filepath.Join(path, uncheckedName), strings.NewReader(""), 0); err != nil {
		return nil, err
	}
	if err := fill(path); err != nil {
		return nil, err
	}
	if err := errors.Join(files.SyncDir(path), files.SyncDir(dir)); err != nil {
		return nil, err
	}
	return readBackup(path)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// findBackups returns the paths of the backups in dir.
func findBackups(dir string) (announced, unchecked []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		switch {
		case !backupName.MatchString(e.Name()):
		case exists(filepath.Join(path, uncheckedName)):
			unchecked = append(unchecked, path)
		default:
			announced = append(announced, path)
		}
	}
	return announced, unchecked, err
}

func readBackup(path string) (*backup, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	b := &backup{path: path}
	for _, e := range lists.Filter(entries, fs.DirEntry.IsDir) {
		n := &nodeCopy{id: e.Name(), Folder: Folder{Path: filepath.Join(path, e.Name())}}
		n.note = n.readNote()
		if n.sets, err = n.dataSets(n.note); err != nil {
			return nil, err
		}
		b.nodes = append(b.nodes, n)
	}
	return b, nil
}

func (b *backup) sets() (all []*dataSet) {
	for _, n := range b.nodes {
		all = append(all, n.sets...)
	}
	return all
}

func (b *backup) hasNoData() bool {
	return !slices.ContainsFunc(b.sets(), func(s *dataSet) bool { return !s.hasNoData() })
}

// loadedBy returns the set that a node with this layout would load, or nil.
func (b *backup) loadedBy(id string, layout holdings.Layout) *dataSet {
	n := lists.First(b.nodes, func(n *nodeCopy) bool { return n.id == id })
	if n == nil {
		return nil
	}
	names, _ := layout.LoadedNames(n.fs()) // the node then doesn't start
	return lists.First(n.sets, func(s *dataSet) bool { return slices.Equal(s.names(), names) })
}

// emptied returns the memory of the nodes that had no keys at their end. Commands have deleted the keys of all earlier
// positions in those histories.
func (b *backup) emptied() (all []holdings.Copy) {
	for _, n := range b.nodes {
		if n.note.Memory.Keys == 0 {
			all = append(all, n.note.Memory)
		}
	}
	return all
}

// original returns the node's own folder.
func (b *backup) original(n *nodeCopy) Folder {
	return Folder{Path: filepath.Join(filepath.Dir(b.path), n.id)}
}

// isInUse reports whether a running lab has one of its nodes, other than those of the lab that asks.
func (b *backup) isInUse(own []Node) bool {
	var probe Locks
	defer probe.Release()
	return slices.ContainsFunc(b.nodes, func(n *nodeCopy) bool {
		isOwn := slices.ContainsFunc(own, func(o Node) bool { return o.ID == n.id })
		return !isOwn && probe.Acquire(b.original(n).Path) != nil
	})
}

// isUnchanged reports whether the nodes still have all its data files.
func (b *backup) isUnchanged() bool {
	for _, n := range b.nodes {
		if slices.ContainsFunc(n.sets, func(s *dataSet) bool { return !s.hasCopyIn(b.original(n)) }) {
			return false
		}
	}
	return true
}

// detach keeps a later write into a node's file from changing the backup.
func (b *backup) detach() (err error) {
	for _, n := range b.nodes {
		if exists(n.Path) {
			err = errors.Join(err, n.detachFrom(b.original(n)))
		}
	}
	return err
}

// keep leaves the backup to the user.
func (b *backup) keep() error {
	if err := b.detach(); err != nil {
		return err
	}
	return b.markAnnounced()
}

func (b *backup) markAnnounced() error { return files.Remove(filepath.Join(b.path, uncheckedName)) }

// drop deletes the mark last, so that the next start finishes the job after a kill.
func (b *backup) drop() error {
	for _, n := range b.nodes {
		if err := files.RemoveAll(n.Path); err != nil {
			return err
		}
	}
	return files.RemoveAll(b.path)
}
