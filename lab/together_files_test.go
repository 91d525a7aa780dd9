package lab_test

import (
	"bufio"
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/redis/rdb"
	"redislab/node/resp"
)

// otherSnapshotName is the only dbfilename that is drawn besides the default.
const otherSnapshotName = "other.rdb"

// keysInFiles returns the keys and libraries of all snapshots and append-only files at or below a path.
func (tr *trial) keysInFiles(root string) keySet {
	all := keySet{}
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		switch name := filepath.Base(path); {
		case err != nil: // a node may replace its files at any time
		case name == "dump.rdb", name == otherSnapshotName:
			maps.Copy(all, readSnapshot(path))
		case strings.HasSuffix(name, ".manifest"):
			maps.Copy(all, readAppendOnlyFiles(path))
		}
		return nil
	})
	testkit.Must(tr.t, err)
	return all
}

// readSnapshot returns what a snapshot has, as far as it can be read.
func readSnapshot(path string) keySet {
	items := keySet{}
	data, _ := os.ReadFile(path)
	_, _ = rdb.Decode(bytes.NewReader(data), rdb.Handler{
		Newest: rdb.AnyVersion,
		Entry: func(e *rdb.Entry) error {
			items.putKey(string(e.Key), e.Value.Str)
			return nil
		},
		Function: func(code []byte) error {
			items.put(libraryItem(string(code)))
			return nil
		},
	})
	return items
}

// putKey is put, but doesn't copy the large values of other keys.
func (s keySet) putKey(key string, value []byte) {
	if strings.HasPrefix(key, trialKeyPrefix) {
		s.put(keyItem(key, string(value)))
	}
}

// readAppendOnlyFiles returns what the files of a manifest leave, as far as they can be read.
func readAppendOnlyFiles(manifest string) keySet {
	items := keySet{}
	text, _ := os.ReadFile(manifest)
	for line := range strings.Lines(string(text)) {
		row := strings.Fields(line) // file NAME seq NUMBER type TYPE
		if len(row) < 6 {
			continue
		}
		path := filepath.Join(filepath.Dir(manifest), row[1])
		switch row[5] {
		case "b":
			items = readSnapshot(path)
		case "i":
			replayCommands(path, items)
		}
	}
	return items
}

func replayCommands(path string, items keySet) {
	data, _ := os.ReadFile(path)
	in := bufio.NewReader(bytes.NewReader(data))
	for {
		value, err := resp.ReadValue(in)
		command := value.Strings()
		if err != nil || len(command) == 0 {
			return
		}
		switch strings.ToLower(command[0]) {
		case "set":
			items.put(keyItem(command[1], command[2]))
		case "restore", "restore-asking":
			if restored, err := rdb.DecodeDump([]byte(command[3])); err == nil {
				items.putKey(command[1], restored.Str)
			}
		case "del", "unlink":
			for _, key := range command[1:] {
				items.remove(key)
			}
		case "function":
			replayFunctionCommand(command[1:], items)
		}
	}
}

func replayFunctionCommand(args []string, items keySet) {
	switch strings.ToLower(args[0]) {
	case "load":
		items.put(libraryItem(lists.Last(args)))
	case "delete":
		items.remove(libraryPrefix + args[1])
	case "restore":
		libraries, _ := rdb.DecodeFunctions([]byte(args[1]), rdb.AnyVersion) // the node has accepted the payload
		for _, code := range libraries {
			items.put(libraryItem(code))
		}
	}
}
