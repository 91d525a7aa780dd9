package holdings

import (
	"bufio"
	"errors"
	"io"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"redislab/node/redis/rdb"
)

// DataFile is a snapshot, or a part of an append-only file.
type DataFile struct {
	Copy
	Name       string // in the data folder
	Info       fs.FileInfo
	IsSnapshot bool  // it has a snapshot's format, and nothing after that
	madeAt     int64 // a snapshot's Unix time, by the node's clock
}

// Files returns the files below a folder that may hold data. It knows them by their contents, since they can have any
// name.
func Files(folder fs.FS) (found []DataFile, err error) {
	err = fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		isUnfinished := strings.HasPrefix(path.Base(name), "temp-") // no server loads that
		if err != nil || !entry.Type().IsRegular() || isUnfinished {
			return err
		}
		f, hasData, err := readFile(folder, name)
		if hasData {
			found = append(found, f)
		}
		if errors.Is(err, fs.ErrNotExist) { // a running node has just replaced it
			return nil
		}
		return err
	})
	return found, err
}

// readFile also reports whether a file may hold keys.
func readFile(folder fs.FS, name string) (f DataFile, hasData bool, err error) {
	file, err := folder.Open(name)
	if err != nil {
		return f, false, err
	}
	defer func() { _ = file.Close() }() // it was only read
	f = DataFile{Copy: Unreadable(), Name: name}
	if f.Info, err = file.Stat(); err != nil {
		return f, false, err
	}
	r := bufio.NewReader(file)
	head, err := r.Peek(rdb.SignatureLen)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return f, false, err
	case len(head) == 0:
		f.Copy = Copy{}
		return f, false, nil
	case !rdb.HasSignature(head): // commands have no offsets
		return f, head[0] == '*' || strings.HasSuffix(name, ".aof"), nil
	}
	f.readSnapshot(r)
	if f.IsSnapshot {
		f.Contents = contentsOfFiles(folder, name)
	}
	return f, !f.IsEmpty(), nil
}

// readSnapshot keeps the position of a damaged snapshot, since the file can have nothing beyond it.
func (f *DataFile) readSnapshot(r *bufio.Reader) {
	stats, err := rdb.Decode(r, rdb.Handler{
		Aux: func(field, value []byte) error {
			number, _ := strconv.ParseInt(string(value), 10, 64) // 0 for the fields that are text
			switch string(field) {
			case "repl-id":
				f.ID = string(value)
			case "repl-offset":
				f.Offset = number
			case "ctime":
				f.madeAt = number
			}
			return nil
		},
		Function: func([]byte) error {
			f.Libraries++
			return nil
		},
	})
	if err != nil {
		return
	}
	if _, err := r.Peek(1); err == nil { // an append-only file from before Redis 7 continues with commands
		f.Copy = Unreadable()
		return
	}
	f.Keys, f.IsSnapshot = stats.Keys, true
}
