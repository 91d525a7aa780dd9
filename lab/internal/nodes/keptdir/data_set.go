package keptdir

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/holdings"
	"redislab/node/base/files"
	"redislab/node/redis/aof"
)

// dataSet is a snapshot, an append-only file with all its parts, or a part that no manifest lists.
type dataSet struct {
	holdings.Stored
	folder   Folder
	manifest string // "" for none
	isAOF    bool

	isMemory         bool // it has what the node had at its end
	isRestored       bool // somebody has put it in the place of the later snapshot that the node had saved
	hasExactCount    bool // a snapshot has counted its keys
	mayHaveOwnWrites bool // which no history has
	mayHaveDrifted   bool // see note
	sum              fingerprint
}

func (s *dataSet) names() []string { return Stamp(s.Files).names() }

// title returns the name under which a user finds the set in the node's folder.
func (s *dataSet) title() string {
	if s.manifest != "" {
		return path.Dir(s.manifest)
	}
	return s.Files[0].Name
}

func (s *dataSet) fingerprint() fingerprint {
	if s.sum == "" {
		s.sum = s.folder.fingerprint(s.names()...)
	}
	return s.sum
}

// hasCopyIn reports whether another folder has the same files under the same names.
func (s *dataSet) hasCopyIn(other Folder) bool {
	names := s.names()
	hasSameSizes := maps.Equal(s.folder.sizes(names), other.sizes(names))
	return hasSameSizes && s.fingerprint().isAmong(other.fingerprint(names...))
}

// hasNoData goes by the files alone, since the notes of earlier releases don't count libraries.
func (s *dataSet) hasNoData() bool {
	return !slices.ContainsFunc(s.Files, func(f holdings.DataFile) bool { return !f.IsEmpty() })
}

// isFromReplica reports whether the set has a node's last memory, and the note doesn't call that node a master.
func (s *dataSet) isFromReplica() bool { return s.isMemory && !s.IsCurrent }

func (s *dataSet) remove() (err error) {
	for _, name := range s.names() {
		err = errors.Join(err, files.Remove(s.folder.join(name)))
	}
	if s.manifest != "" {
		err = errors.Join(err, files.Remove(s.folder.join(s.manifest)))
		_ = files.Remove(s.folder.join(s.title())) // unless it has other files
	}
	return err
}

// learnFrom adds what the files don't say themselves.
func (s *dataSet) learnFrom(n note) {
	s.hasExactCount = s.Keys >= 0
	switch {
	case len(s.Files) == 0:
	case s.isAOF && n.describesAOF(s):
		s.isMemory, s.Position, s.IsCurrent = true, n.Memory.Position, n.Memory.IsCurrent
		if !s.hasExactCount {
			s.Keys, s.Libraries = n.Memory.Keys, n.Memory.Libraries
		}
	case !s.isAOF && n.Snapshot != "" && s.fingerprint() == n.Snapshot:
		s.isMemory = true
		if s.ID == n.Memory.ID {
			s.FormerID, s.ForkedAt, s.IsCurrent = n.Memory.FormerID, n.Memory.ForkedAt, n.Memory.IsCurrent
		}
	case !s.isAOF && n.Snapshot != "" && s.ID != "":
		s.isRestored = s.ID == n.Memory.ID || s.ID == n.Memory.FormerID
	}
	s.IsWritable, s.mayHaveOwnWrites = n.Memory.IsWritable, n.MayHaveOwnWrites
	s.mayHaveDrifted = n.MayHaveDrifted
}

// dataSets returns all data in a folder, whatever a node's settings make of it.
func (f Folder) dataSets(n note) (sets []*dataSet, err error) {
	listing, err := f.listing()
	if err != nil {
		return nil, err
	}
	names := slices.Sorted(maps.Keys(listing))
	for _, name := range names {
		if s, parts := f.appendOnlyFile(name); s != nil {
			sets = append(sets, s)
			maps.DeleteFunc(listing, func(name string, _ fileKind) bool { return slices.Contains(parts, name) })
		}
	}
	for _, name := range names {
		if listing[name] <= description {
			continue
		}
		stored, err := holdings.ReadFiles(f.fs(), name)
		if err != nil {
			return nil, err
		}
		isHalfSaved := listing[name] == snapshot && isTemporary(name) && stored.Keys < 0
		if !isHalfSaved {
			sets = append(sets, &dataSet{Stored: stored, folder: f})
		}
	}
	for _, s := range sets {
		s.learnFrom(n)
	}
	shareMemory(sets)
	return sets, nil
}

// appendOnlyFile returns the set of a manifest, and all files that it lists, including those that its base has
// replaced. It returns nil for other files, and for a manifest that no node could load.
func (f Folder) appendOnlyFile(name string) (s *dataSet, parts []string) {
	prefix, isManifest := strings.CutSuffix(path.Base(name), manifestSuffix)
	if !isManifest {
		return nil, nil
	}
	layout := holdings.Layout{AOFDir: path.Dir(name), AOFPrefix: prefix, UsesAOF: true}
	manifest, err := layout.ReadManifest(f.fs())
	if err != nil {
		return nil, nil
	}
	stored, err := layout.Read(f.fs())
	if err != nil || len(stored.Files) == 0 {
		return nil, nil
	}
	s = &dataSet{Stored: stored, folder: f, manifest: name, isAOF: true}
	replaced := lists.Map(manifest.History, func(part aof.File) string { return path.Join(layout.AOFDir, part.Name) })
	return s, append(s.names(), replaced...)
}

// shareMemory lets an append-only file use the count and the contents of a snapshot that has the same data.
func shareMemory(sets []*dataSet) {
	log := lists.First(sets, func(s *dataSet) bool { return s.isMemory && s.isAOF })
	saved := lists.First(sets, func(s *dataSet) bool { return s.isMemory && !s.isAOF })
	if log != nil && saved != nil && saved.hasExactCount {
		log.Copy, log.hasExactCount = saved.Copy, true
	}
}

// fingerprint stands for the contents of some files. It is "" if they can't be read.
type fingerprint string

func (p fingerprint) isAmong(others ...fingerprint) bool {
	return p != "" && slices.Contains(others, p)
}

func (f Folder) fingerprint(names ...string) fingerprint {
	h := sha256.New()
	for _, name := range names {
		file, err := os.Open(f.join(name))
		if err != nil {
			return ""
		}
		size, err := io.Copy(h, file)
		if errors.Join(err, file.Close()) != nil {
			return ""
		}
		h.Write(fmt.Appendln(nil, size))
	}
	return fingerprint(hex.EncodeToString(h.Sum(nil)))
}

// Stamp is the files of a data set, with their sizes and times.
type Stamp []holdings.DataFile

func (s Stamp) names() []string {
	return lists.Map(s, func(f holdings.DataFile) string { return f.Name })
}

func (s Stamp) isUnchangedIn(folder Folder) bool {
	return !slices.ContainsFunc(s, func(f holdings.DataFile) bool {
		now, err := os.Stat(folder.join(f.Name))
		return err != nil || now.Size() != f.Info.Size() || !now.ModTime().Equal(f.Info.ModTime())
	})
}
