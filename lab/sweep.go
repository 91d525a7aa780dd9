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
func sweep() { sweepIn(os.TempDir(), func(owner string) bool { return !OwnerLives(owner) }) }

// RemoveLeftovers removes the temporary folders that the labs of a process have in a folder such as [os.TempDir], and ends processes that
// run for them. It is for a process that was killed, or that exits without closing its labs. owner is the [Owner] of that process.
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
		endOrphans(dir)
		if files.Rename(dir, dir+"x") == nil { // so that nodes which still run in this process can't add files
			dir += "x"
		}
		_ = files.RemoveAll(dir)
	}
}
