// Package mirror keeps a folder on this machine in sync with one in a container, for when the container cannot mount the folder itself.
//
//	go mirror.Serve(listener, "/volume") // in the container
//	m, err := mirror.New(conn, "/tmp/lab")
//	err = m.Sync()                       // as often as needed
//
// Both sides may change files. If both have changed one since the last Sync, this machine's copy wins. Only folders and regular files are
// copied; Redis's temporary files are skipped.
package mirror

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path"
	"slices"
)

// Mirror is this machine's end. Only one goroutine may use it at a time.
type Mirror struct {
	conn          net.Conn
	root          *os.Root
	local, remote side
}

// side is one of the two folders.
type side struct {
	sendRequest func(request) (reply, error)
	lastSynced  map[string]fileStamp // how each path looked when it was last equal on both sides
}

// New returns a mirror of dir. [Serve] must be at the other end of conn, which belongs to the mirror.
func New(conn net.Conn, dir string) (*Mirror, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		conn.Close()
		return nil, err
	}
	return &Mirror{conn, root, side{localFolder{root}.handleRequest, map[string]fileStamp{}}, side{remoteRequestFunc(conn), map[string]fileStamp{}}}, nil
}

// Close ends the connection.
func (m *Mirror) Close() error { return errors.Join(m.conn.Close(), m.root.Close()) }

// Sync returns when each side has the changes that the other one had before the call.
func (m *Mirror) Sync() error {
	if err := m.local.pushChanges(m.remote, false); err != nil {
		return fmt.Errorf("copying files into the containers: %w", err)
	}
	if err := m.remote.pushChanges(m.local, true); err != nil {
		return fmt.Errorf("copying files out of the containers: %w", err)
	}
	return nil
}

// pushChanges repeats on the other side what has changed on this one. With logs, files that only grow are extended in place.
func (s side) pushChanges(to side, logs bool) error {
	now, err := s.sendRequest(request{Op: opList})
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(now.Entries)) { // a folder comes before its files
		if now.Entries[name] == s.lastSynced[name] {
			continue
		}
		if err := s.copyEntry(to, name, logs && isAppendOnly(name)); err != nil && !errors.Is(err, fs.ErrNotExist) { // else it was removed meanwhile
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	for name := range s.lastSynced {
		if _, exists := now.Entries[name]; exists {
			continue
		}
		if _, err := to.sendRequest(request{Op: opRemove, Path: name}); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		delete(s.lastSynced, name)
		delete(to.lastSynced, name)
	}
	return nil
}

// isAppendOnly reports whether a node only appends to a file. Readers keep such a file open, and it may be too large to be copied again and again.
func isAppendOnly(name string) bool {
	return slices.Contains([]string{".log", ".events", ".aof"}, path.Ext(name))
}

// copyEntry copies a file or makes a folder. A file is replaced in one step, unless it can be extended.
func (s side) copyEntry(to side, name string, extend bool) error {
	source, err := s.sendRequest(request{Op: opBackdate, Path: name})
	if err != nil {
		return err
	}
	switch old, known := to.lastSynced[name]; {
	case source.Entry.Mode.IsDir():
		_, err = to.sendRequest(request{Op: opMkdir, Path: name})
	case extend && known && s.extendsOtherFile(to, name, old.Size):
		err = s.sendFileRange(to, name, name, old.Size, source.Entry)
	default:
		temporary := path.Join(path.Dir(name), tempFilePrefix+"copy")
		if err = s.sendFileRange(to, name, temporary, 0, source.Entry); err == nil {
			_, err = to.sendRequest(request{Op: opRename, Path: temporary, To: name})
		}
	}
	if err != nil {
		return err
	}
	copied, err := to.sendRequest(request{Op: opBackdate, Path: name})
	if err == nil {
		s.lastSynced[name], to.lastSynced[name] = source.Entry, copied.Entry
	}
	return err
}

// tailCompareBytes is how many bytes at the end of a copy must be equal for the file to count as the same one.
const tailCompareBytes = 4 << 10

// extendsOtherFile reports whether this side's file begins with the other side's, which has size bytes.
func (s side) extendsOtherFile(to side, name string, size int64) bool {
	end := request{Op: opRead, Path: name, Offset: max(size-tailCompareBytes, 0), Size: min(size, tailCompareBytes)}
	ours, err1 := s.sendRequest(end)
	theirs, err2 := to.sendRequest(end)
	return err1 == nil && err2 == nil && bytes.Equal(ours.Data, theirs.Data)
}

// maxChunkBytes is the most bytes in one request.
const maxChunkBytes = 1 << 20

// sendFileRange writes a file, from an offset up to the size that it had, into a file of the other side.
func (s side) sendFileRange(to side, name, as string, offset int64, e fileStamp) error {
	for {
		part, err := s.sendRequest(request{Op: opRead, Path: name, Offset: offset, Size: max(min(e.Size-offset, maxChunkBytes), 0)})
		if err != nil {
			return err
		}
		if _, err := to.sendRequest(request{Op: opWrite, Path: as, Offset: offset, Data: part.Data, Mode: e.Mode}); err != nil {
			return err
		}
		if offset += int64(len(part.Data)); offset >= e.Size || len(part.Data) == 0 {
			return nil
		}
	}
}
