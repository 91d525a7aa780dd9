// Package owner marks what a process creates, so that a later process can clean up if the first one is killed.
//
// The manual doesn't show this package's names, so it promises nothing.
package owner

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"redislab/node/base/files"
)

// ProcessTag returns a name for this process, made of letters, digits and hyphens.
func ProcessTag() string { return processTag() }

// processTag reads three files, which is a noticeable part of a simulated lab's start.
var processTag = sync.OnceValue(func() string {
	pid := os.Getpid()
	started, _ := startTime(pid)
	return fmt.Sprintf("%d-%s-%s", pid, started, pidScope())
})

// IsAlive reports whether the process that a [ProcessTag] stands for still lives. Another process that has its number by now doesn't count.
// IsAlive returns true when it cannot know: for a process on another machine, in another container or from before the machine's last
// start, and for text that is not such a name.
func IsAlive(owner string) bool {
	part := strings.Split(owner, "-")
	if len(part) != 3 || part[2] != pidScope() {
		return true
	}
	pid, err := strconv.Atoi(part[0])
	if err != nil || pid <= 0 {
		return true
	}
	process, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	defer func() { _ = process.Release() }()
	if errors.Is(process.Signal(syscall.Signal(0)), os.ErrProcessDone) {
		return false
	}
	started, ended := startTime(pid)
	return !ended && (started == part[1] || started == unknownStartTime || part[1] == unknownStartTime)
}

// unknownStartTime is used as the start of a process when the system doesn't tell it.
const unknownStartTime = "0"

// tempDirPrefix begins the name of a lab's temporary folder. After it come the folder's owner and a random part that distinguishes the
// labs of one owner.
const tempDirPrefix = "redislab-"

// MakeTempDir makes a lab's temporary folder. The folder's name includes its owner from the start.
func MakeTempDir() (string, error) { return os.MkdirTemp("", tempDirPrefix+ProcessTag()+"-*") }

// SweepDeadLabs removes what the labs of killed processes have left: their folders, and processes that still run for them. What it has no right
// to remove, such as another user's folder, stays.
func SweepDeadLabs() { sweepFolder(os.TempDir(), func(owner string) bool { return !IsAlive(owner) }) }

// RemoveLeftovers is like SweepDeadLabs for one folder and one owner, which need not be dead.
func RemoveLeftovers(folder, owner string) {
	sweepFolder(folder, func(o string) bool { return o == owner })
}

func sweepFolder(folder string, isGone func(owner string) bool) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return // making the lab's own folder will fail there too, and say why
	}
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), tempDirPrefix)
		end := strings.LastIndexByte(rest, '-')
		if !ours || end < 0 || !e.IsDir() || !isGone(rest[:end]) { // a link doesn't count as a folder: it may lead anywhere
			continue
		}
		dir := filepath.Join(folder, e.Name())
		// Rename first. Then nodes that still run in this process can't add files, and no script can start there.
		if files.Rename(dir, dir+"x") == nil {
			dir += "x"
		}
		killOrphans(dir)
		_ = files.RemoveAll(dir)
	}
}
