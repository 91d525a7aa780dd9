package owner

import (
	"os"
	"path/filepath"
	"strings"

	"redislab/node/files"
)

// folderPrefix begins the name of a lab's temporary folder. After it come the folder's owner and a random part that distinguishes the
// labs of one owner.
const folderPrefix = "redislab-"

// MakeTempDir makes a lab's temporary folder. The folder's name includes its owner from the start.
func MakeTempDir() (string, error) { return os.MkdirTemp("", folderPrefix+Name()+"-*") }

// Sweep removes what the labs of killed processes have left: their folders, and processes that still run for them. What it has no right
// to remove, such as another user's folder, stays.
func Sweep() { sweepIn(os.TempDir(), func(owner string) bool { return !Lives(owner) }) }

// RemoveLeftovers is like Sweep for one folder and one owner, which need not be dead.
func RemoveLeftovers(folder, owner string) {
	sweepIn(folder, func(o string) bool { return o == owner })
}

func sweepIn(folder string, isGone func(owner string) bool) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return // making the lab's own folder will fail there too, and say why
	}
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), folderPrefix)
		end := strings.LastIndexByte(rest, '-')
		if !ours || end < 0 || !e.IsDir() || !isGone(rest[:end]) { // a link doesn't count as a folder: it may lead anywhere
			continue
		}
		dir := filepath.Join(folder, e.Name())
		killOrphans(dir)
		if files.Rename(dir, dir+"x") == nil { // so that nodes which still run in this process can't add files
			dir += "x"
		}
		_ = files.RemoveAll(dir)
	}
}
