package holdings

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"redislab/lab/base/textfile"
	"redislab/node/redis/aof"
)

// Layout says which files of its data folder a node loads and writes.
type Layout struct {
	Snapshot  string // dbfilename
	AOFDir    string // appenddirname
	AOFPrefix string // appendfilename
	UsesAOF   bool
}

// LayoutOf returns the layout for a node's settings. setting returns "" for one that has its default.
func LayoutOf(setting func(name string) string) Layout {
	return Layout{
		Snapshot:  cmp.Or(setting("dbfilename"), "dump.rdb"),
		AOFDir:    cmp.Or(setting("appenddirname"), "appendonlydir"),
		AOFPrefix: cmp.Or(setting("appendfilename"), "appendonly.aof"),
		UsesAOF:   strings.EqualFold(setting("appendonly"), "yes"),
	}
}

// Manifest returns the name of the file that lists the parts of the append-only file.
func (l Layout) Manifest() string { return path.Join(l.AOFDir, l.AOFPrefix+".manifest") }

// Stored is the data that a node would load.
type Stored struct {
	Copy
	Files []DataFile // in the order of loading; none if the node would start empty
}

// Read returns what a node with this layout would load from its data folder. With an append-only file, that never
// includes the snapshot, and has no position.
func (l Layout) Read(folder fs.FS) (Stored, error) {
	names, err := l.LoadedNames(folder)
	if err != nil {
		return Stored{Copy: Unreadable()}, err
	}
	s, err := ReadFiles(folder, names...)
	if l.UsesAOF {
		s.Position = Position{}
	}
	return s, err
}

// ReadFiles returns the data that some files make when they are loaded in this order.
func ReadFiles(folder fs.FS, names ...string) (Stored, error) {
	var s Stored
	for _, name := range names {
		f, _, err := readFile(folder, name)
		if err != nil {
			return Stored{Copy: Unreadable()}, err
		}
		if len(s.Files) == 0 {
			s.Copy = f.Copy
		} else if !f.IsEmpty() {
			s.Copy = Unreadable()
		}
		s.Files = append(s.Files, f)
	}
	if s.Keys < 0 { // a damaged snapshot doesn't reach its position
		s.Position = Position{}
	}
	s.Contents = contentsOfFiles(folder, names...)
	return s, nil
}

// LoadedNames returns the files that a node would load, in their order.
func (l Layout) LoadedNames(folder fs.FS) (names []string, err error) {
	if !l.UsesAOF {
		return nameIfExists(folder, l.Snapshot)
	}
	manifest, err := l.ReadManifest(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nameIfExists(folder, l.AOFPrefix) // from before Redis 7
	}
	if err != nil {
		return nil, err
	}
	for _, part := range slices.Concat([]aof.File{manifest.Base}, manifest.Incr) {
		if part.Name != "" {
			names = append(names, path.Join(l.AOFDir, part.Name))
		}
	}
	return names, nil
}

// ReadManifest returns the list of the parts of the append-only file.
func (l Layout) ReadManifest(folder fs.FS) (*aof.Manifest, error) {
	file, err := folder.Open(l.Manifest())
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	text, err := textfile.ReadAll(file, textfile.MaxSize)
	if err != nil {
		return nil, err
	}
	return aof.ParseManifest(text)
}

func nameIfExists(folder fs.FS, name string) ([]string, error) {
	_, err := fs.Stat(folder, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return []string{name}, err
}

// Running is a node that runs, as far as its files are concerned.
type Running struct {
	Layout             // by its present settings
	HasSaved      bool // it has written a snapshot since its start
	HasWrittenAOF bool // since its start, even if it no longer does
	// DistrustsSnapshot is for a replica that has started from an append-only file. Its snapshot may be newer.
	DistrustsSnapshot bool
}

// ForeignFiles returns the data files that the node has neither loaded nor written. All others count as its memory.
func (r Running) ForeignFiles(folder fs.FS) ([]DataFile, error) {
	all, err := Files(folder)
	return slices.DeleteFunc(all, func(f DataFile) bool {
		if f.Name == r.Snapshot {
			isUnloaded := r.DistrustsSnapshot || r.hasSkipped(folder, f)
			return r.HasSaved || !isUnloaded
		}
		isAOFPart := strings.HasPrefix(f.Name, path.Join(r.AOFDir, r.AOFPrefix))
		return isAOFPart && (r.UsesAOF || r.HasWrittenAOF)
	}), err
}

// hasSkipped reports whether the node has begun an empty append-only file beside an older snapshot. That happens when
// somebody sets appendonly in the configuration file instead of at the running node.
func (r Running) hasSkipped(folder fs.FS, snapshot DataFile) bool {
	if !r.UsesAOF {
		return false
	}
	names, err := r.LoadedNames(folder)
	if err != nil || len(names) == 0 {
		return true
	}
	base, _, err := readFile(folder, names[0])
	isOlder := base.IsSnapshot && base.madeAt < snapshot.madeAt
	return err != nil || (base.IsEmpty() && !isOlder)
}
