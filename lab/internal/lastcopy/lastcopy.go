// Package lastcopy says whether a node may hold data that no other node has. Data is safe only if a master that
// nobody is about to replace has the same replication history, at least as far.
//
//	err := lastcopy.InMemory(v.Node("node-2"), masters)
//	err = lastcopy.OnDisk(os.DirFS(folder), masters)
package lastcopy

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/rdb"
)

// position is how far some data follows a replication history.
type position struct {
	replID string
	offset int64
}

// isHeldBy reports whether one of the masters has everything up to the position. The source of a history is never
// behind, even if its answer is the older one.
func (p position) isHeldBy(masters []view.NodeView) bool {
	return p.replID != "" && slices.ContainsFunc(masters, func(m view.NodeView) bool {
		return m.ReplID == p.replID || m.OldReplID == p.replID && p.offset < m.OldReplIDTo
	})
}

// InMemory returns an error if a node that answers may have keys that the masters lack.
func InMemory(n view.NodeView, masters []view.NodeView) error {
	isEmpty := n.Keys == 0 && n.LoadedPercent == 0
	if isEmpty || n.Role == view.Replica && (position{n.ReplID, n.Offset}).isHeldBy(masters) {
		return nil
	}
	return say.Errorf("it may have the last copy of its keys, since no healthy master is known to have them",
		"它可能持有这些键的最后一份副本：无法确认有健康的主节点也持有它们")
}

// OnDisk returns an error if a snapshot or an append-only file in a node's folder may have keys that the masters lack.
func OnDisk(folder fs.FS, masters []view.NodeView) error {
	return fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		isSafe, err := isFileSafe(folder, name, masters)
		if err != nil || isSafe {
			return err
		}
		return say.Errorf("its file %s may have the last copy of some keys", "它的文件 %s 可能是某些键的最后一份副本", name)
	})
}

// isFileSafe knows a snapshot by its content, since CONFIG SET can give it any name.
func isFileSafe(folder fs.FS, name string, masters []view.NodeView) (bool, error) {
	file, err := folder.Open(name)
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }() // it was only read
	signature := make([]byte, rdb.SignatureLen)
	count, _ := file.Read(signature) // a short file is no snapshot
	switch {
	case count == 0, strings.HasPrefix(path.Base(name), "temp-"): // no server loads what it has not finished
		return true, nil
	case !rdb.HasSignature(signature[:count]):
		return signature[0] != '*' && !strings.HasSuffix(name, ".aof"), nil // commands have no offsets
	}
	var at position
	hasKeys := false
	_, err = rdb.Decode(io.MultiReader(bytes.NewReader(signature[:count]), file), rdb.Handler{
		Aux: func(field, value []byte) error {
			switch string(field) {
			case "repl-id":
				at.replID = string(value)
			case "repl-offset":
				at.offset, _ = strconv.ParseInt(string(value), 10, 64) // the server has written a number
			}
			return nil
		},
		Entry: func(*rdb.Entry) error {
			hasKeys = true
			return io.EOF // the fields come before the keys
		},
	})
	isEmpty := err == nil && !hasKeys
	return !strings.HasSuffix(name, ".aof") && (isEmpty || at.isHeldBy(masters)), nil
}
