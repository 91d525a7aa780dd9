package secret

import (
	"io/fs"

	"redislab/node/base/files"
)

// FileMode returns the mode, before the umask, for a new file with this text. Only the owner may read a password.
func FileMode(text string) fs.FileMode {
	if IsIn(text) {
		return files.Private
	}
	return 0o644
}
