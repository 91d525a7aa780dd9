package persist

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"redislab/node/redis/aof"
	"redislab/node/redis/rdb"
)

// Loader loads the content of the log's files.
type Loader interface {
	// LoadRDB reads an RDB file, and no byte beyond its end.
	LoadRDB(r *bufio.Reader) error
	// LoadCommands runs the commands that r returns, until r returns an error. It returns that error.
	LoadCommands(r *aof.Reader) error
}

// UnknownCommand is a Loader's error for a command that it does not know.
type UnknownCommand string

func (c UnknownCommand) Error() string { return fmt.Sprintf("Unknown command '%s'", string(c)) }

// Stored describes the files of a log that can be loaded. Its methods need no lock: it keeps the directives and the list of files as they
// were when it was made.
type Stored struct {
	Total int64 // bytes

	config AOFConfig
	fs     FS
	host   Host
	files  []aof.File
}

// Stored returns the files of the log, to be loaded.
func (a *AOF) Stored() (*Stored, error) {
	if err := a.updateSize(); err != nil {
		return nil, err
	}
	a.baseSize = 0
	if base := a.manifest.Base.Name; base != "" {
		a.baseSize, _ = fileSize(a.fs, a.path(base))
	}
	return &Stored{Total: a.totalSize, config: a.Config, fs: a.fs, host: a.host, files: a.files()}, nil
}

// updateSize sets size to the size of all files.
func (a *AOF) updateSize() error {
	a.totalSize = 0
	for _, f := range a.files() {
		n, err := fileSize(a.fs, a.path(f.Name))
		if err != nil {
			return fmt.Errorf("Unable to obtain the AOF file %s length. stat: %w", f.Name, Cause(err))
		}
		a.totalSize += n
	}
	return nil
}

// files returns the base and the increments.
func (a *AOF) files() []aof.File {
	if a.manifest.Base.Name == "" {
		return a.manifest.Incr
	}
	return append([]aof.File{a.manifest.Base}, a.manifest.Incr...)
}

// Load passes the files to l, oldest first, and reports whether there were any. If the last file ends in the middle of a command and
// aof-load-truncated allows it, Load cuts that command off. Any other damage is an error, and leaves the files as they are.
func (s *Stored) Load(l Loader) (found bool, err error) {
	after := s.Total // bytes in the files to come
	for _, f := range s.files {
		n, err := fileSize(s.fs, s.config.path(f.Name))
		if err != nil {
			return false, err
		}
		if after -= n; n == 0 {
			continue
		}
		began := s.host.Now()
		if err := s.loadFile(f.Name, n, after == 0, l); err != nil {
			return false, err
		}
		kind := "incr"
		if f.Type == aof.Base {
			kind = "base"
		}
		s.host.Noticef("DB loaded from %s file %s: %.3f seconds", kind, f.Name, s.host.Now().Sub(began).Seconds())
	}
	return len(s.files) > 0, nil
}

// countingReader counts the bytes that are read.
type countingReader struct {
	r io.Reader
	n int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, err
}

func (s *Stored) loadFile(name string, length int64, last bool, l Loader) error {
	f, err := s.fs.OpenFile(s.config.path(name), os.O_RDONLY, 0)
	if err != nil {
		return fmt.Errorf("Fatal error: can't open the append log file %s for reading: %w", name, Cause(err))
	}
	defer f.Close()
	read := &countingReader{r: f}
	r := bufio.NewReaderSize(read, 128<<10)
	if head, _ := r.Peek(rdb.SignatureLen); rdb.HasSignature(head) {
		s.host.Noticef("Reading RDB base file on AOF loading...")
		if err := l.LoadRDB(r); err != nil {
			if errors.Is(err, rdb.ErrTruncated) {
				s.host.Warnf("Short read or OOM loading DB. Unrecoverable error, aborting now.")
			}
			return fmt.Errorf("Error reading the RDB base file %s, AOF loading aborted: %w", name, err)
		}
	}
	start := read.n - int64(r.Buffered())
	if start == length {
		return nil
	}
	commands := aof.NewReader(r)
	err = l.LoadCommands(commands)
	validLen := start + commands.Sound()
	var unknown UnknownCommand
	switch {
	case err == io.EOF && validLen < length && last: // it ends with half an annotation
		return s.truncateFile(name, validLen)
	case err == io.EOF:
		return nil
	case errors.Is(err, aof.ErrTruncated):
		if commands.InMulti() {
			s.host.Warnf("Revert incomplete MULTI/EXEC transaction in AOF file %s", name)
		}
		return s.handleTruncated(name, validLen, last)
	case errors.Is(err, aof.ErrFormat):
		return fmt.Errorf("%w reading the append only file %s: make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>", err, name)
	case errors.As(err, &unknown):
		return fmt.Errorf("%w reading the append only file %s", err, name)
	}
	return fmt.Errorf("Unrecoverable error reading the append only file %s: %w", name, err)
}

// handleTruncated handles a file whose last command is incomplete.
func (s *Stored) handleTruncated(name string, validLen int64, last bool) error {
	if !s.config.Truncated {
		return fmt.Errorf("%w reading the append only file %s. You can: 1) Make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>. "+
			"2) Alternatively you can set the 'aof-load-truncated' configuration option to yes and restart the server.", aof.ErrTruncated, name)
	}
	s.host.Warnf("!!! Warning: short read while loading the AOF file %s!!!", name)
	if !last {
		return errors.New("Fatal error: the truncated file is not the last file")
	}
	s.host.Warnf("!!! Truncating the AOF %s at offset %d !!!", name, validLen)
	if err := s.truncateFile(name, validLen); err != nil {
		return err
	}
	s.host.Warnf("AOF %s loaded anyway because aof-load-truncated is enabled", name)
	return nil
}

// truncateFile removes what follows the last whole command, so that new commands can be appended.
func (s *Stored) truncateFile(name string, validLen int64) error {
	f, err := s.fs.OpenFile(s.config.path(name), os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("Error truncating the AOF file %s: %w", name, Cause(err))
	}
	defer f.Close()
	if err := f.Truncate(validLen); err != nil {
		return fmt.Errorf("Error truncating the AOF file %s: %w", name, Cause(err))
	}
	return f.Sync()
}
