package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// processUsage is what the kernel has counted for a process. Without /proc, all of it is 0, which the table shows as a dash.
type processUsage struct {
	cpuSeconds    float64 // seconds
	writeSyscalls float64 // write system calls
	rss           float64 // bytes
	peakRSS       float64 // the highest rss so far
}

// ticksPerSecond is the unit of /proc/PID/stat on every Linux in use.
const ticksPerSecond = 100

func (s *server) usage() processUsage {
	base := fmt.Sprintf("/proc/%d/", s.cmd.Process.Pid)
	return processUsage{
		cpuSeconds:    cpuSeconds(base + "stat"),
		writeSyscalls: procField(base+"io", "syscw:"),
		rss:           procField(base+"status", "VmRSS:") * 1024,
		peakRSS:       procField(base+"status", "VmHWM:") * 1024,
	}
}

// cpuSeconds reads utime and stime, the 14th and 15th field. The second field is a name in brackets.
func cpuSeconds(path string) float64 {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0
	}
	_, after, _ := strings.Cut(string(text), ") ")
	fields := strings.Fields(after)
	if len(fields) < 13 {
		return 0
	}
	user, _ := strconv.ParseFloat(fields[11], 64)
	system, _ := strconv.ParseFloat(fields[12], 64)
	return (user + system) / ticksPerSecond
}

func procField(path, name string) float64 {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) >= 2 && f[0] == name {
			v, _ := strconv.ParseFloat(f[1], 64)
			return v
		}
	}
	return 0
}
