package lab

import (
	"os"
	"path/filepath"
	"strings"

	"redislab/node/files"
)

// folderPrefix begins the name of a lab's temporary folder. After it come the folder's owner and a random part that distinguishes the
// labs of one owner.
const folderPrefix = "redislab-"

// makeTemp makes a lab's temporary folder. Its name tells the owner from the first moment.
func makeTemp() (string, error) { return os.MkdirTemp("", folderPrefix+Owner()+"-*") }

// sweep removes what the labs of killed processes have left: their folders, and processes that still run for them. What it has no right
// to remove, such as another user's folder, stays.
func sweep() {
	entries, err := os.ReadDir(os.TempDir())
	if err != nil {
		return // making the lab's own folder will fail there too, and say why
	}
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), folderPrefix)
		end := strings.LastIndexByte(rest, '-')
		if !ours || end < 0 || !e.IsDir() || OwnerLives(rest[:end]) { // a link doesn't count as a folder: it may lead anywhere
			continue
		}
		dir := filepath.Join(os.TempDir(), e.Name())
		endOrphans(dir)
		_ = files.RemoveAll(dir)
	}
}
