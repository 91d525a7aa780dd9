package programs

import (
	"embed"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

//go:embed redis.conf sentinel.conf
var samples embed.FS

// writeSamples adds the configuration files that tutorials begin with. One that exists stays, since it may be edited.
func writeSamples(dir string) error {
	for _, name := range []string{"redis.conf", "sentinel.conf"} {
		path := filepath.Join(dir, name)
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		text, _ := samples.ReadFile(name) // it is embedded
		if err := os.WriteFile(path, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// IsSample reports whether a text is one of the sample files, unchanged.
func IsSample(path, text string) bool {
	sample, err := samples.ReadFile(filepath.Base(path))
	return err == nil && string(sample) == text
}
