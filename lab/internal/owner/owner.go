// Package owner marks what a process creates, so that a later process can clean up if the first one is killed.
package owner

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// Name returns a name for this process, made of letters, digits and hyphens.
func Name() string {
	pid := os.Getpid()
	started, _ := startTime(pid)
	return fmt.Sprintf("%d-%s-%s", pid, started, pidScope())
}

// Lives reports whether the process that a [Name] stands for still lives. Another process that has its number by now doesn't count.
// Lives returns true when it cannot know: for a process on another machine, in another container or from before the machine's last
// start, and for text that is not such a name.
func Lives(owner string) bool {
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
	return !ended && (started == part[1] || started == unknownStart || part[1] == unknownStart)
}

// unknownStart is used as the start of a process when the system doesn't tell it.
const unknownStart = "0"
