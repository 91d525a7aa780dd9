//go:build !linux

package owner

import (
	"hash/fnv"
	"os"
	"strconv"
)

// startTime doesn't know when a process started. So what a dead process left behind stays for as long as another process has its number.
func startTime(int) (started string, ended bool) { return unknownStartTime, false }

// pidScope returns a name for the machine, the scope in which process numbers are unique.
func pidScope() string {
	name, _ := os.Hostname()
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	return strconv.FormatUint(uint64(h.Sum32()), 36)
}

// killOrphans does nothing: this system doesn't show where a process writes its output.
func killOrphans(string) {}
