package owner

import (
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// startTime returns when a process started, and whether it has ended but nobody has waited for it yet.
func startTime(pid int) (started string, ended bool) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return unknownStartTime, false
	}
	// The program's name is in parentheses and may contain any character. After it comes the state, and 19 fields later the start.
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	if len(fields) < 20 {
		return unknownStartTime, false
	}
	return fields[19], fields[0] == "Z" || fields[0] == "X"
}

// pidScope returns a name for the scope in which process numbers are unique: this container, since the machine's last start.
func pidScope() string {
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // if one of the two is missing, the other must do
	space, _ := os.Readlink("/proc/self/ns/pid")
	h := fnv.New32a()
	_, _ = h.Write(append(boot, space...))
	return strconv.FormatUint(uint64(h.Sum32()), 36)
}

// killOrphans kills the processes whose output goes into a dead lab's folder, and returns when they are gone. These are the lab's nodes,
// which the system is ending anyway, the children that save for them, and the scripts that sentinels have started.
func killOrphans(dir string) {
	if real, err := filepath.EvalSymlinks(dir); err == nil {
		dir = real
	}
	for range 1000 { // a second at most: nothing takes that long to die, unless its disk hangs
		if !killProcessesWritingTo(dir) {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

// killProcessesWritingTo kills the processes whose output goes into dir, and reports whether there were any.
func killProcessesWritingTo(dir string) bool {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return false
	}
	found := false
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil || pid == os.Getpid() {
			continue
		}
		process, err := os.FindProcess(pid) // before the look at its files, so that Kill cannot hit a later process with the same number
		if err != nil {
			continue
		}
		if writesInto(pid, dir) || isStartingIn(pid, dir) {
			found = process.Kill() == nil || found
		}
		_ = process.Release()
	}
	return found
}

// writesInto reports whether the standard output or standard error of a process is a file below dir.
func writesInto(pid int, dir string) bool {
	return leadsInto(procPath(pid, "fd/1"), dir) || leadsInto(procPath(pid, "fd/2"), dir)
}

// isStartingIn reports whether a process works below dir, and has a file there open only for writing. A sentinel's
// script looks like that between its fork and the redirection of its output. A user's shell, pager or editor doesn't.
func isStartingIn(pid int, dir string) bool {
	if !leadsInto(procPath(pid, "cwd"), dir) {
		return false
	}
	links, _ := filepath.Glob(procPath(pid, "fd/*")) // the pattern is well-formed
	return slices.ContainsFunc(links, func(link string) bool {
		info, err := os.Lstat(link) // the link's mode is that of the open file
		return err == nil && info.Mode().Perm()&0o600 == 0o200 && leadsInto(link, dir)
	})
}

func procPath(pid int, name string) string { return filepath.Join("/proc", strconv.Itoa(pid), name) }

func leadsInto(link, dir string) bool {
	target, err := os.Readlink(link)
	return err == nil && strings.HasPrefix(target, dir+"/")
}
