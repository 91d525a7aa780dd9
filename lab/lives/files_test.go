package lives

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkFiles makes another server load the master's files: one of the other kind.
func (l *life) checkFiles() error {
	if err := l.waitIdle(); err != nil {
		return err
	}
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if l.hasAOF() {
		if err := l.waitAOFWritten(); err != nil {
			return err
		}
	}
	got, keys, err := l.digestOfFiles(l.master.dir)
	if err != nil {
		return failf("files do not load", "%v", err)
	}
	if l.hasAOF() && got != want || !l.hasAOF() && got != emptyDigest && !slices.Contains(l.saved, got) {
		return failf("digest of the files", "%s, the master has %s%s", got, want, keys)
	}
	return nil
}

// digestOfFiles returns the digest of the data that another server finds in a copy of the folder. If the master runs, it also describes the keys
// that differ from the master's.
func (l *life) digestOfFiles(dir string) (digest, keys string, err error) {
	l.started++
	s := &server{name: "reader", speaks: l.peer, real: l.w.real(l.peer), dir: filepath.Join(l.dir, fmt.Sprint(l.started, "-reader")), args: commonDirectives()}
	s.idlersCount = l.propagatesIdleConsumers()
	s.args["appendonly"], s.args[hllSparseDirective] = l.master.args["appendonly"], l.master.args[hllSparseDirective]
	if err := copyFiles(s.dir, dir); err != nil {
		return "", "", err
	}
	defer l.w.kill(s)
	if err := l.w.start(s); err != nil {
		return "", "", err
	}
	if digest, err = s.digest(); err == nil && l.master.running != nil {
		keys = difference(l.master, s)
	}
	return digest, keys, err
}

// copyFiles copies a server's folder. After a rewrite, the server deletes the files of the old log in the background, so a file may be gone
// before it is copied.
func copyFiles(to, from string) error {
	var err error
	_ = poll(func() error {
		if err = errors.Join(os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
	return err
}

// latestLog returns the file to which the master appends; "" when it has none.
func (l *life) latestLog() (string, error) {
	folder := filepath.Join(l.master.dir, "appendonlydir")
	list, err := os.ReadFile(filepath.Join(folder, "appendonly.aof.manifest"))
	if err != nil {
		return "", err
	}
	latest := ""
	for line := range strings.SplitSeq(string(list), "\n") {
		if words := strings.Fields(line); len(words) == 6 && words[5] == "i" {
			latest = filepath.Join(folder, words[1])
		}
	}
	return latest, nil
}

// holeSize is how many bytes a power failure turns into zeros.
const holeSize = 300

// corruptLog simulates a power failure that puts zeros where a command or one of its arguments begins, somewhere in the log. The master must
// then refuse to start and leave the file alone: its owner may want to rescue what is behind the hole.
func (l *life) corruptLog(args []string) error {
	if !l.hasAOF() || len(args) != 1 {
		return nil
	}
	want, err := l.stopWithLog()
	if err != nil {
		return err
	}
	name, err := l.latestLog()
	if err != nil {
		return err
	}
	whole, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	where := number(args[0])
	from := len(whole) * (where % 100) / 100
	if at := bytes.Index(whole[from:], []byte([]string{"\r\n*", "\r\n$"}[where%2])); at >= 0 {
		broken := slices.Clone(whole)
		from += at + 2
		clear(broken[from:min(from+holeSize, len(broken))])
		if err := l.mustRefuse(name, broken); err != nil {
			return err
		}
		if err := os.WriteFile(name, whole, 0o600); err != nil {
			return err
		}
	}
	if err := l.restart(); err != nil {
		return err
	}
	return l.checkDigest(want, "after the repair")
}

// stopWithLog kills the master when its log is complete, and returns the digest that the master had.
func (l *life) stopWithLog() (string, error) {
	want, err := l.master.digest()
	if err != nil {
		return "", err
	}
	if err := l.waitIdle(); err != nil {
		return "", err
	}
	l.w.kill(l.master)
	return want, nil
}

func (l *life) mustRefuse(name string, broken []byte) error {
	if err := os.WriteFile(name, broken, 0o600); err != nil {
		return err
	}
	err := l.w.start(l.master)
	l.w.kill(l.master)
	if err == nil {
		return failf("a damaged log is accepted", "%d zero bytes in %s", holeSize, filepath.Base(name))
	}
	if !errors.Is(err, errEnded) {
		return err
	}
	after, err := os.ReadFile(name)
	if err == nil && !bytes.Equal(after, broken) {
		err = failf("a damaged log is changed", "%s had %d bytes and has %d", filepath.Base(name), len(broken), len(after))
	}
	return err
}

// truncateLog cuts bytes off the end of the log, which a power failure can do too. The master must start with what is left.
func (l *life) truncateLog(args []string) error {
	if !l.hasAOF() || len(args) != 1 {
		return nil
	}
	if _, err := l.stopWithLog(); err != nil {
		return err
	}
	name, err := l.latestLog()
	if err != nil {
		return err
	}
	whole, err := os.Stat(name)
	if err != nil {
		return err
	}
	if err := os.Truncate(name, max(0, whole.Size()-int64(number(args[0])))); err != nil {
		return err
	}
	want, _, err := l.digestOfFiles(l.master.dir)
	if err != nil {
		return err
	}
	if err := l.restart(); err != nil {
		return err
	}
	if err := l.checkDigest(want, "after the log was torn"); err != nil {
		return err
	}
	return l.copyToTwin()
}
