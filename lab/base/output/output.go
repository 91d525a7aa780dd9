// Package output writes the results of commands to files, without destroying anything else.
//
//	file, err := output.Check("report.xml", regexp.MustCompile(`<testsuites name="redislab"`), inputs...) // before the work
//	err = file.Clear() // so that a run that fails leaves no earlier verdict
//	…
//	err = file.Write(printReport)
//
// The manual doesn't show this package's names, so it promises nothing.
package output

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"redislab/lab/base/seal"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// ErrRefused is wrapped in the error for a file that a result must not replace.
var ErrRefused = say.Errorf("won't replace", "不会覆盖")

// resultKind recognizes an earlier result by its first maxRead bytes.
type resultKind struct {
	matches func(text []byte) bool
	maxRead int64
}

// File is a checked place for a result. Clearing or writing a nil File does nothing.
type File struct {
	perm     uint32 // of the earlier result; 0 leaves the mode to the umask
	name     string // as the user gave it
	path     string // after symbolic links
	kind     *resultKind
	isSealed bool     // see CheckSealed
	isStream bool     // a device, a pipe or an inherited descriptor, which is only appended to
	standard *os.File // standard output or error, if name leads there

	onBackup *BackupFunc // nil for none; a pointer keeps File comparable
}

// Check returns the place for a result, or nil if name is empty. It changes nothing.
//
// The file must be writable and not among inputs. If it has content, kind must match its first 4 KB; a nil kind matches nothing.
func Check(name string, kind *regexp.Regexp, inputs ...string) (*File, error) {
	return check(name, func(head []byte) bool { return kind != nil && kind.Match(head) }, 4<<10, inputs)
}

// maxResultSize is the size above which CheckWhole takes no file for a result.
const maxResultSize = 256 << 20

// CheckWhole is like Check, but isResult gets the whole content, so that it can refuse an earlier result that somebody has added to.
func CheckWhole(name string, isResult func(text string) bool, inputs ...string) (*File, error) {
	return check(name, func(text []byte) bool { return len(text) < maxResultSize && isResult(string(text)) }, maxResultSize, inputs)
}

// CheckSealed is like CheckWhole for XML, HTML, a JSON object, or a text with # comments. The file gets a checksum, in
// a comment or field, and is refused after any edit. An earlier result without a checksum may have been edited, so it
// is copied to NAME.redislab-1.bak, or the next free number, before it is cleared or replaced.
func CheckSealed(name string, isResult func(text string) bool, inputs ...string) (*File, error) {
	mayReplace := func(text string) bool { return isResult(text) && seal.Check(text) != seal.Broken }
	f, err := CheckWhole(name, mayReplace, inputs...)
	if f != nil {
		f.isSealed = true
	}
	return f, err
}

// BackupFunc is told that the content of the file name is now kept in the file backup.
type BackupFunc func(name, backup string)

// CheckWithBackup is like CheckSealed, but backs up an edited result instead of refusing it, so that a script can
// post-process its results. Clear and Write call onBackup, unless it is nil, after each backup.
func CheckWithBackup(name string, isResult func(string) bool, onBackup BackupFunc, inputs ...string) (*File, error) {
	f, err := CheckWhole(name, isResult, inputs...)
	if f == nil {
		return nil, err
	}
	f.isSealed = true
	if onBackup != nil {
		f.onBackup = &onBackup
	}
	return f, err
}

func check(name string, isResult func([]byte) bool, maxRead int64, inputs []string) (*File, error) {
	if name == "" {
		return nil, nil
	}
	f := &File{name: name, path: followLinks(name), kind: &resultKind{isResult, maxRead}}
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return f, f.advise("open", probe(f.path))
	case err != nil:
		return nil, f.advise("open", err)
	case info.IsDir():
		return nil, f.advise("open", syscall.EISDIR)
	case info.Mode().IsRegular() && slices.ContainsFunc(inputs, func(input string) bool { return Same(name, input) }):
		return nil, say.Errorf("%w %s, which is an input of this command: name another file for the result",
			"%w %s：它是这条命令的输入，请为结果指定其他文件", ErrRefused, name)
	}
	for _, stream := range []*os.File{os.Stderr, os.Stdout} {
		if open, err := stream.Stat(); err == nil && os.SameFile(info, open) {
			f.standard = stream
		}
	}
	f.isStream = f.standard != nil || info.Mode()&(fs.ModeCharDevice|fs.ModeNamedPipe) != 0 ||
		strings.HasPrefix(name, "/dev/fd/") || strings.HasPrefix(name, "/proc/self/fd/")
	if f.isStream {
		return f, nil
	}
	f.perm = uint32(info.Mode().Perm())
	_, err = f.checkContent()
	return f, err
}

// Save checks a file and writes it at once, for a name that is known only after the work.
func Save(name string, kind *regexp.Regexp, text string) error {
	f, err := Check(name, kind)
	if err != nil {
		return err
	}
	return f.WriteString(text)
}

// Same reports whether two names lead to the same existing file.
func Same(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// followLinks returns the file that name leads to, even if that doesn't exist. It never cleans a path: ".." may follow a link.
func followLinks(name string) string {
	for range 40 {
		target, err := os.Readlink(name)
		if err != nil {
			break
		}
		if dir, _ := filepath.Split(name); !filepath.IsAbs(target) {
			target = dir + target
		}
		name = target
	}
	return name
}

// checkContent returns an error unless the file is missing, empty or an earlier result.
func (f *File) checkContent() (isEmpty bool, err error) {
	old, err := os.OpenFile(f.path, os.O_RDWR, 0) // a rename would ignore that the file is read-only
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, f.advise("open", err)
	}
	defer old.Close()
	head, err := io.ReadAll(io.LimitReader(old, f.kind.maxRead))
	isEmpty = len(head) == 0 && !slices.Contains([]string{".log", ".conf", ".aof"}, filepath.Ext(f.path)) // a server may be about to fill those
	if err != nil || isEmpty || f.kind.matches(head) {
		return isEmpty, f.advise("read", err)
	}
	return false, say.Errorf("%w %s, which is not an earlier result of this command, or may have been edited: "+
		"name another place for the result, or remove the file",
		"%w %s：它不是这条命令先前的结果，或可能已被修改，请为结果指定其他位置，或先删除该文件", ErrRefused, f.name)
}

// prepareToReplace is like checkContent, and also makes the backup that CheckSealed promises.
func (f *File) prepareToReplace() (isEmpty bool, err error) {
	isEmpty, err = f.checkContent()
	if err != nil || !f.isSealed {
		return isEmpty, err
	}
	backup, err := seal.BackUpNamed(f.path)
	if err != nil {
		return isEmpty, f.advise("back up", err)
	}
	if backup != "" && f.onBackup != nil {
		(*f.onBackup)(f.name, backup)
	}
	return isEmpty, nil
}

// MakePrivate lets only the user read the new file.
func (f *File) MakePrivate() { f.perm = 0o600 }

// Clear removes an earlier result. It empties a file that can't be removed, such as one that is mounted into a container.
func (f *File) Clear() error {
	if f == nil || f.isStream {
		return nil
	}
	if isEmpty, err := f.prepareToReplace(); err != nil || isEmpty {
		return err
	}
	if err := files.Remove(f.path); err == nil || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return f.advise("truncate", os.Truncate(f.path, 0))
}

// Write stores all that print writes, or nothing.
func (f *File) Write(print func(io.Writer) error) error {
	if f == nil {
		return nil
	}
	var text bytes.Buffer
	if err := print(&text); err != nil {
		return err
	}
	return f.WriteString(text.String())
}

// WriteString is like Write for a text.
func (f *File) WriteString(text string) error {
	switch {
	case f == nil:
		return nil
	case f.standard != nil:
		_, err := f.standard.WriteString(text)
		return err
	case f.isStream:
		stream, err := os.OpenFile(f.name, os.O_WRONLY|os.O_APPEND, 0)
		if err == nil {
			err = writeAndClose(stream, text)
		}
		return f.advise("write", err)
	}
	isEmpty, err := f.prepareToReplace() // again, since the work may have put something there
	if err != nil {
		return err
	}
	if f.isSealed {
		text = seal.Add(text)
	}
	if !isEmpty { // whoever has created an empty file may still have it open, and wouldn't see a new one
		err = Replace(f.path, []byte(text), fs.FileMode(f.perm))
	}
	if isEmpty || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EBUSY) || errors.Is(err, syscall.EROFS) {
		if err = os.WriteFile(f.path, []byte(text), 0o600); err != nil {
			_ = os.Truncate(f.path, 0) // the first error says more
		}
	}
	return f.advise("write", err)
}

func writeAndClose(file *os.File, text string) error {
	_, err := file.WriteString(text)
	return errors.Join(err, file.Close())
}

// probe returns the error of creating a file in the folder of path.
func probe(path string) error {
	temp, err := files.NewReplacement(path, files.ReplaceOptions{TempPrefix: tempPrefix})
	if err != nil {
		return err
	}
	return errors.Join(temp.Close(), files.Remove(temp.Name()))
}

// advise words an error of the system with the user's name for the file. It returns nil for nil.
func (f *File) advise(op string, err error) error {
	if err == nil {
		return nil
	}
	if inner := (*fs.PathError)(nil); errors.As(err, &inner) {
		err = inner.Err
	}
	return say.Errorf("%w; name a place that you can write to", "%w；请指定可写的位置", &fs.PathError{Op: op, Path: f.name, Err: err})
}

// CheckDir returns an error unless files can be created in dir, or dir itself can be created. It changes nothing.
func CheckDir(dir string) error {
	for at := filepath.Clean(dir); ; at = filepath.Dir(at) {
		if _, err := os.Lstat(at); !errors.Is(err, fs.ErrNotExist) || at == filepath.Dir(at) {
			return (&File{name: dir}).advise("open", probe(at+string(filepath.Separator)))
		}
	}
}
