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

// checkFilesLoadElsewhere makes another server load the master's files: one of the other kind.
func (l *soakRun) checkFilesLoadElsewhere() error {
	if err := l.waitNoSaveRunning(); err != nil {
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
	if l.hasAOF() && got != want || !l.hasAOF() && got != emptyDigest && !slices.Contains(l.possibleRDBDigests, got) {
		return failf("digest of the files", "%s, the master has %s%s", got, want, keys)
	}
	return nil
}

// digestOfFiles returns the digest of the data that another server finds in a copy of the folder. If the master runs, it also describes the keys
// that differ from the master's.
func (l *soakRun) digestOfFiles(dir string) (digest, keys string, err error) {
	l.startedCount++
	s := &server{name: "reader", version: l.peerVersion, isRealRedis: l.host.hasRealServer(l.peerVersion), dir: filepath.Join(l.dir, fmt.Sprint(l.startedCount, "-reader")), directives: commonDirectives()}
	s.digestsIdleConsumers = l.propagatesIdleConsumers()
	s.directives["appendonly"], s.directives[hllSparseDirective] = l.master.directives["appendonly"], l.master.directives[hllSparseDirective]
	if err := copyFiles(s.dir, dir); err != nil {
		return "", "", err
	}
	defer l.host.kill(s)
	if err := l.host.start(s); err != nil {
		return "", "", err
	}
	if digest, err = s.digest(); err == nil && l.master.hostHandle != nil {
		keys = describeKeyDifferences(l.master, s)
	}
	return digest, keys, err
}

// copyFiles copies a server's folder. After a rewrite, the server deletes the files of the old log in the background, so a file may be gone
// before it is copied.
func copyFiles(to, from string) error {
	var err error
	_ = pollUntilOK(func() error {
		if err = errors.Join(os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
	return err
}

// currentAOFPath returns the file to which the master appends; "" when it has none.
func (l *soakRun) currentAOFPath() (string, error) {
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

// zeroedByteCount is how many bytes a power failure turns into zeros.
const zeroedByteCount = 300

// corruptAOF simulates a power failure that puts zeros where a command or one of its arguments begins, somewhere in the log. The master must
// then refuse to start and leave the file alone: its owner may want to rescue what is behind the hole.
func (l *soakRun) corruptAOF(args []string) error {
	if !l.hasAOF() || len(args) != 1 {
		return nil
	}
	want, err := l.killWithCompleteAOF()
	if err != nil {
		return err
	}
	name, err := l.currentAOFPath()
	if err != nil {
		return err
	}
	whole, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	where := atoiOrZero(args[0])
	from := len(whole) * (where % 100) / 100
	if at := bytes.Index(whole[from:], []byte([]string{"\r\n*", "\r\n$"}[where%2])); at >= 0 {
		broken := slices.Clone(whole)
		from += at + 2
		clear(broken[from:min(from+zeroedByteCount, len(broken))])
		if err := l.checkCorruptAOFRefused(name, broken); err != nil {
			return err
		}
		if err := os.WriteFile(name, whole, 0o600); err != nil {
			return err
		}
	}
	if err := l.restartMaster(); err != nil {
		return err
	}
	return l.checkDigest(want, "after the repair")
}

// killWithCompleteAOF kills the master when its log is complete, and returns the digest that the master had.
func (l *soakRun) killWithCompleteAOF() (string, error) {
	want, err := l.master.digest()
	if err != nil {
		return "", err
	}
	if err := l.waitNoSaveRunning(); err != nil {
		return "", err
	}
	l.host.kill(l.master)
	return want, nil
}

func (l *soakRun) checkCorruptAOFRefused(name string, broken []byte) error {
	if err := os.WriteFile(name, broken, 0o600); err != nil {
		return err
	}
	err := l.host.start(l.master)
	l.host.kill(l.master)
	if err == nil {
		return failf("a damaged log is accepted", "%d zero bytes in %s", zeroedByteCount, filepath.Base(name))
	}
	if !errors.Is(err, errServerEnded) {
		return err
	}
	after, err := os.ReadFile(name)
	if err == nil && !bytes.Equal(after, broken) {
		err = failf("a damaged log is changed", "%s had %d bytes and has %d", filepath.Base(name), len(broken), len(after))
	}
	return err
}

// truncateAOF cuts bytes off the end of the log, which a power failure can do too. The master must start with what is left.
func (l *soakRun) truncateAOF(args []string) error {
	if !l.hasAOF() || len(args) != 1 {
		return nil
	}
	if _, err := l.killWithCompleteAOF(); err != nil {
		return err
	}
	name, err := l.currentAOFPath()
	if err != nil {
		return err
	}
	whole, err := os.Stat(name)
	if err != nil {
		return err
	}
	if err := os.Truncate(name, max(0, whole.Size()-int64(atoiOrZero(args[0])))); err != nil {
		return err
	}
	want, _, err := l.digestOfFiles(l.master.dir)
	if err != nil {
		return err
	}
	if err := l.restartMaster(); err != nil {
		return err
	}
	if err := l.checkDigest(want, "after the log was torn"); err != nil {
		return err
	}
	return l.copyToTwin()
}
