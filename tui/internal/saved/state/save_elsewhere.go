package state

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/base/output"
	"redislab/lab/say"
)

// Close is the last try to write everything into the state folder dir. If that fails, Close writes those files into a new folder within the
// first of the spare folders that has room. If none has, it prints them to out. The error then says which files they are and what to do.
func (b *WriteQueue) Close(dir string, spare []string, out io.Writer) error {
	reason := b.Flush()
	if reason == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	problem := say.Textf("these files could not be saved in %s (%v):\n  %s", "以下文件未能保存到 %s（%v）：\n  %s", dir, reason, strings.Join(b.unsavedPaths(dir), "\n  "))
	for _, parent := range spare {
		if to, err := b.copyUnsavedTo(dir, parent); err == nil {
			return say.Errorf("%v\nNothing is lost: they are complete in %s. When there is room, copy that folder's content into %s, before you use it again",
				"%v\n数据没有丢失：完整的文件在 %s。腾出空间后，请先把该目录的内容复制到 %s，再继续使用", problem, to, dir)
		}
	}
	for _, path := range b.pendingPaths() {
		content, err := b.pendingByPath[path].fullContent(path)
		if err != nil {
			content = fmt.Appendf(b.pendingByPath[path].encodeAttempts(), "(incomplete: %v)\n", err)
		}
		fmt.Fprintf(out, "==> %s <==\n%s", path, content)
	}
	return say.Errorf("%v\nNo other folder had room, so their content is printed above. Copy it into these files, or it is lost",
		"%v\n其他目录也没有空间，文件内容已打印在上方。请把它复制到这些文件中，否则会丢失", problem)
}

// unsavedPaths returns the paths of the unsaved files within dir. The caller holds mu.
func (b *WriteQueue) unsavedPaths(dir string) (names []string) {
	for _, path := range b.pendingPaths() {
		name, _ := filepath.Rel(dir, path) // all paths begin with dir
		names = append(names, name)
	}
	return names
}

// copyUnsavedTo writes all unsaved files into a new folder within parent, or none. The caller holds mu.
func (b *WriteQueue) copyUnsavedTo(dir, parent string) (to string, err error) {
	if to, err = os.MkdirTemp(parent, "unsaved-redislab-"); err != nil {
		return "", err
	}
	for _, name := range b.unsavedPaths(dir) {
		path := filepath.Join(dir, name)
		content, err := b.pendingByPath[path].fullContent(path)
		if err == nil {
			err = os.MkdirAll(filepath.Dir(filepath.Join(to, name)), 0o755)
		}
		if err == nil {
			err = output.Replace(filepath.Join(to, name), content, b.pendingByPath[path].perm())
		}
		if err != nil {
			return "", errors.Join(err, os.RemoveAll(to))
		}
	}
	return to, nil
}
