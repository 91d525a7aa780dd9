package mirror

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"
)

// request is one thing to do in a folder.
type request struct {
	Op           op
	Path, To     string
	Offset, Size int64
	Data         []byte
	Mode         fs.FileMode
}

type op int

const (
	opList     op = iota // all Entries
	opBackdate           // the Entry of Path, which any later write changes
	opRead               // Size bytes at Offset, or fewer at the end
	opWrite              // Data at Offset, as the end of the file
	opRename             // Path becomes To
	opMkdir
	opRemove
)

type reply struct {
	Entries map[string]fileStamp
	Entry   fileStamp
	Data    []byte
}

// fileStamp is what shows that a file has changed. All folders have the same one.
type fileStamp struct {
	Size, Time int64
	Mode       fs.FileMode
}

func fileStampOf(info fs.FileInfo) fileStamp {
	if info.IsDir() {
		return fileStamp{Mode: fs.ModeDir}
	}
	return fileStamp{info.Size(), info.ModTime().UnixNano(), info.Mode()}
}

// tempFilePrefix begins the names of files that are still being written, by Redis or by a mirror.
const tempFilePrefix = "temp-"

// localFolder carries out requests on this machine.
type localFolder struct{ *os.Root }

func (f localFolder) handleRequest(r request) (out reply, err error) {
	switch r.Op {
	case opList:
		out.Entries, err = f.list()
	case opBackdate:
		out.Entry, err = f.backdate(r.Path)
	case opRead:
		out.Data, err = f.read(r.Path, r.Offset, min(r.Size, maxChunkBytes))
	case opWrite:
		err = f.write(r)
	case opRename:
		err = f.Rename(r.Path, r.To)
	case opMkdir:
		err = f.MkdirAll(r.Path, 0o755)
	case opRemove:
		err = f.RemoveAll(r.Path)
	default:
		err = fmt.Errorf("unknown request %d", r.Op)
	}
	return out, err
}

func (f localFolder) list() (map[string]fileStamp, error) {
	all := map[string]fileStamp{}
	return all, fs.WalkDir(f.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = d.Info()
		}
		switch {
		case errors.Is(err, fs.ErrNotExist): // removed meanwhile
		case err != nil:
			return err
		case d.IsDir() && name != ".", d.Type().IsRegular() && !strings.HasPrefix(d.Name(), tempFilePrefix):
			all[name] = fileStampOf(info)
		}
		return nil
	})
}

// backdate sets a file's time back a little. The clock of a file system is coarse, so a write right after another one may leave both the time
// and the size as they were, and would never be copied.
func (f localFolder) backdate(name string) (fileStamp, error) {
	info, err := f.Stat(name)
	if err != nil {
		return fileStamp{}, err
	}
	e := fileStampOf(info)
	if info.IsDir() {
		return e, nil
	}
	earlier := info.ModTime().Add(-2 * time.Second)
	if err := f.Chtimes(name, time.Time{}, earlier); errors.Is(err, fs.ErrPermission) {
		return e, nil // somebody else's file
	} else if err != nil {
		return fileStamp{}, err
	}
	e.Time = earlier.UnixNano()
	return e, nil
}

func (f localFolder) read(name string, offset, size int64) ([]byte, error) {
	file, err := f.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.NewSectionReader(file, offset, size))
}

func (f localFolder) write(r request) error {
	file, err := f.OpenFile(r.Path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(r.Data, r.Offset)
	return errors.Join(err, file.Truncate(r.Offset+int64(len(r.Data))), file.Chmod(r.Mode.Perm()|0o600), file.Close())
}
