package deploy

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/base/lineends"
	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
)

// input is the only way to the disk. It opens the named files, and what lies in their folders or in the named folders.
type input struct {
	withCRLF []string // the absolute paths of the files whose line ends read has converted
	roots    []*os.Root
	named    []string // the files among the arguments
	files    []string // those, and the files in the named folders

	overlay map[string]string // texts that replace those on the disk, by absolute path

	keepsFailed bool // see Deployment.AsIntended
}

func (in *input) add(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		_, err = textfile.Read(path) // words the error in both languages
		return err
	}
	dir := path
	if info.Mode().IsRegular() {
		dir, in.named, in.files = filepath.Dir(path), lists.AppendNew(in.named, path), lists.AppendNew(in.files, path)
	} else if !info.IsDir() {
		return nil // a pipe can be read only once, and the caller needs it
	}
	root, err := os.OpenRoot(absolute(dir))
	if err != nil {
		return nil // what needs a file from there is refused
	}
	in.roots = append(in.roots, root)
	if !info.IsDir() {
		return nil
	}
	return fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case !entry.IsDir():
			in.files = append(in.files, filepath.Join(path, name))
		case name != "." && oneOf(entry.Name(), ".git .github .terraform .venv node_modules vendor"):
			return fs.SkipDir
		}
		return nil
	})
}

func (in *input) close() {
	for _, root := range in.roots {
		root.Close()
	}
}

// find returns the root that has path and the name in it, or a nil root.
func (in *input) find(path string) (*os.Root, string, fs.FileInfo) {
	for _, root := range in.roots {
		name, _ := filepath.Rel(root.Name(), absolute(path))
		if info, err := root.Stat(name); err == nil {
			return root, name, info
		}
	}
	return nil, "", nil
}

const byteOrderMark = "\ufeff"

// head returns up to limit bytes of the text of a regular file.
func (in *input) head(path string, limit int64) (string, bool) {
	if text, ok := in.overlay[absolute(path)]; ok {
		return text[:min(int64(len(text)), limit)], int64(len(text)) < limit
	}
	open, whole := os.Open, absolute(path)
	if !slices.Contains(in.named, path) {
		root, name, info := in.find(path)
		if root == nil || !info.Mode().IsRegular() {
			return "", false
		}
		open, path = root.Open, name
	}
	f, err := open(path)
	if err != nil {
		return "", false
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), limit))
	if bytes.Contains(data, []byte("\r\n")) {
		in.withCRLF = lists.AppendNew(in.withCRLF, whole)
	}
	text, decodeErr := textfile.Decode(data)
	if decodeErr != nil {
		text, _ = lineends.ToLF(string(data)) // Redis doesn't mind comments in a legacy encoding
	} else if strings.Contains(filepath.Base(path), ".conf") && bytes.HasPrefix(data, []byte(byteOrderMark)) {
		text = byteOrderMark + text // Redis doesn't skip it
	}
	return text, err == nil && int64(len(data)) < limit
}

// read returns the text of a file. It reports false if the file is missing, too large or outside the input.
func (in *input) read(path string) (string, bool) { return in.head(path, textfile.MaxSize) }

func absolute(path string) string {
	abs, _ := filepath.Abs(path)
	return abs
}
