package check

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"redislab/node/base/syserr"
	"redislab/node/redis/aof"
	"redislab/node/redis/rdb"
)

// aofChecker is one run of redis-check-aof.
type aofChecker struct {
	fix            bool
	truncateToUnix int64 // the Unix time of --truncate-to-timestamp, or 0
	stdin          io.Reader
	out            io.Writer
}

// AOF runs redis-check-aof and returns its exit status. args are without the program's name. --fix asks on stdin before it cuts a file.
func AOF(args []string, stdin io.Reader, stdout io.Writer) int {
	if err := (&aofChecker{stdin: stdin, out: stdout}).run(args); err != nil {
		fmt.Fprintln(stdout, err)
		return 1
	}
	return 0
}

func (c *aofChecker) run(args []string) (err error) {
	switch {
	case len(args) == 2 && args[0] == "--fix":
		c.fix = true
	case len(args) == 3 && args[0] == "--truncate-to-timestamp":
		if c.truncateToUnix, err = strconv.ParseInt(args[1], 10, 64); err != nil {
			return errors.New("Invalid timestamp, aborting...")
		}
	case len(args) != 1:
		return errors.New("Usage: redis-check-aof [--fix|--truncate-to-timestamp $timestamp] <file.manifest|file.aof>")
	}
	path := args[len(args)-1]
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("Cannot open file %s: %w", path, syserr.Plain(err))
	}
	defer file.Close()
	r := bufio.NewReader(file)
	if head, _ := r.Peek(r.Size()); !regexp.MustCompile(`^(#.*\n)*file `).Match(head) {
		fmt.Fprintln(c.out, "Start checking Old-Style AOF")
		return c.checkFile("AOF", path, path, true)
	}
	fmt.Fprintln(c.out, "Start checking Multi Part AOF")
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	manifest, err := aof.ParseManifest(text)
	if err != nil {
		return err
	}
	return c.checkManifestFiles(filepath.Dir(path), manifest)
}

func (c *aofChecker) checkManifestFiles(dir string, m *aof.Manifest) error {
	if name := m.Base.Name; name != "" {
		if err := c.checkFile("BASE AOF", name, filepath.Join(dir, name), len(m.Incr) == 0); err != nil {
			return err
		}
	}
	for i, f := range m.Incr {
		if err := c.checkFile("INCR AOF", f.Name, filepath.Join(dir, f.Name), i == len(m.Incr)-1); err != nil {
			return err
		}
	}
	fmt.Fprintln(c.out, "All AOF files and manifest are valid")
	return nil
}

// checkFile checks one file, and cuts it if the options ask for that. Only the last file may be cut, or the log would have a gap.
func (c *aofChecker) checkFile(kind, name, path string, last bool) error {
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("Cannot open file %s: %w, aborting...", path, syserr.Plain(err))
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	size := info.Size()
	if size == 0 {
		fmt.Fprintf(c.out, "%s %s is empty\n", kind, name)
		return nil
	}
	start, valid, err := c.scan(name, bufio.NewReader(file))
	switch {
	case errors.Is(err, aof.ErrAfterLimit) && valid == 0:
		return fmt.Errorf("AOF %s has nothing before timestamp %d, aborting...", name, c.truncateToUnix)
	case errors.Is(err, aof.ErrAfterLimit) && !last:
		return fmt.Errorf("Failed to truncate AOF %s to timestamp %d to offset %d because it is not the last file.\n"+
			"To go back that far, remove the later files and their lines in the manifest, and run this command again.", name, c.truncateToUnix, valid)
	case errors.Is(err, aof.ErrAfterLimit):
		return c.truncate(path, valid, fmt.Sprintf("%s to timestamp %d", name, c.truncateToUnix))
	case errors.Is(err, aof.ErrFormat), errors.Is(err, aof.ErrTruncated):
		fmt.Fprintf(c.out, "AOF %s format error: %v\n", name, err)
	case err != io.EOF:
		return err
	}
	if valid == size && c.truncateToUnix != 0 {
		fmt.Fprintf(c.out, "Truncate nothing in AOF %s to timestamp %d\n", name, c.truncateToUnix)
	} else {
		line := lineCounter(1)
		_, _ = io.Copy(&line, io.NewSectionReader(file, start, valid-start)) // these bytes were just read
		fmt.Fprintf(c.out, "AOF analyzed: filename=%s, size=%d, ok_up_to=%d, ok_up_to_line=%d, diff=%d\n", name, size, valid, line, size-valid)
	}
	if valid < size {
		return c.repair(name, path, size, valid, last)
	}
	fmt.Fprintf(c.out, "%s %s is valid\n", kind, name)
	return nil
}

// scan reads a file. It returns where the commands start, where the last complete one ends, and the error that stopped it.
func (c *aofChecker) scan(name string, r *bufio.Reader) (start, valid int64, err error) {
	if head, _ := r.Peek(rdb.SignatureLen); rdb.HasSignature(head) {
		var ok bool
		if start, ok = checkRDB(c.out, name, r); !ok {
			return 0, 0, errors.New("RDB preamble of AOF file is not sane, aborting.")
		}
		fmt.Fprintln(c.out, "RDB preamble is OK, proceeding with AOF tail...")
	}
	commands := aof.NewReader(r)
	commands.StopAfter(c.truncateToUnix)
	for batch := new(aof.Batch); err == nil; {
		err = commands.Read(batch)
	}
	return start, start + commands.Sound(), err
}

// repair cuts a damaged file after its valid part, if --fix was given and the user agrees.
func (c *aofChecker) repair(name, path string, size, valid int64, last bool) error {
	if !c.fix {
		return fmt.Errorf("AOF %s is not valid. Use the --fix option to try fixing it.", name)
	}
	if !last {
		return fmt.Errorf("Failed to truncate AOF %s because it is not the last file", name)
	}
	fmt.Fprintf(c.out, "This will shrink the AOF %s from %d bytes, with %d bytes, to %d bytes\nContinue? [y/N]: ", name, size, size-valid, valid)
	if answer, _ := io.ReadAll(io.LimitReader(c.stdin, 1)); !bytes.EqualFold(answer, []byte("y")) {
		return errors.New("Aborting...")
	}
	return c.truncate(path, valid, name)
}

func (c *aofChecker) truncate(path string, size int64, what string) error {
	if err := os.Truncate(path, size); err != nil {
		return fmt.Errorf("Failed to truncate AOF %s: %w", what, syserr.Plain(err))
	}
	fmt.Fprintln(c.out, "Successfully truncated AOF", what)
	return nil
}

// lineCounter counts the line feeds that are written to it.
type lineCounter int

func (n *lineCounter) Write(p []byte) (int, error) {
	*n += lineCounter(bytes.Count(p, []byte("\n")))
	return len(p), nil
}
