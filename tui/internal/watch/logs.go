package watch

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/tui/internal/ui/widget"
)

const (
	maxLogLines  = 500
	maxLineBytes = 1000
	maxReadBytes = 256 << 10 // at a time; of more, it reads the end
)

// logFile is the end of a log. Several processes may write to it, one after the other or at once.
type logFile struct {
	info     os.FileInfo // as of the last read
	offset   int64
	lines    []logLine
	newLines int // at the end of lines, from the last read. What the file had before it was first read isn't new.
}

type logLine struct {
	text    string
	pid     int  // of the writer; a line without a head has that of the line before it
	isChild bool // the writer is a fork, or a server that is still starting
	readAt  time.Time
}

var headPattern = regexp.MustCompile(`^(\d+):([MSXC]|signal-handler) `)

// read adds the whole lines that were written since the last read. It reports whether there were any.
func (f *logFile) read(path string, now time.Time) bool {
	f.newLines = 0
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	isFirst := f.info == nil
	if !isFirst && (!os.SameFile(info, f.info) || info.Size() < f.offset) { // it was rotated or emptied
		f.offset = 0
	}
	if f.info = info; info.Size() == f.offset {
		return false
	}
	text := f.readText(path)
	if isFirst {
		now = info.ModTime()
	}
	for line := range strings.Lines(text) {
		l := logLine{text: widget.StripControls(strings.TrimRight(line[:min(len(line), maxLineBytes)], "\r\n")), readAt: now}
		if m := headPattern.FindStringSubmatch(l.text); m != nil {
			l.pid, _ = strconv.Atoi(m[1]) // 0 is nobody's
			l.isChild = m[2] == "C"
		} else if len(f.lines) > 0 {
			l.pid = f.lines[len(f.lines)-1].pid
		}
		l.text = strings.Clone(l.text) // so that the rest of the text can be freed
		f.lines, f.newLines = append(f.lines, l), f.newLines+1
	}
	f.lines = slices.Delete(f.lines, 0, max(0, len(f.lines)-2*maxLogLines))
	if f.newLines = min(f.newLines, len(f.lines)); isFirst {
		f.newLines = 0
	}
	return text != ""
}

func (f *logFile) readText(path string) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	from := max(f.offset, f.info.Size()-maxReadBytes)
	data, _ := io.ReadAll(io.NewSectionReader(file, from, f.info.Size()-from)) // the rest comes with the next read
	text := string(data)
	text = text[:strings.LastIndexByte(text, '\n')+1]
	skips := from > f.offset
	if f.offset = from + int64(len(text)); skips {
		_, text, _ = strings.Cut(text, "\n")
	}
	return text
}

// startedPIDs returns the processes whose first line is in the file, oldest first.
func (f *logFile) startedPIDs() (pids []int) {
	for _, l := range f.lines {
		if l.isChild && strings.Contains(l.text, " is starting ") || strings.Contains(l.text, " is starting oO0") {
			pids = append(pids, l.pid)
		}
	}
	return pids
}

// linesOf returns the last lines of a process and of the forks that ran while it did, and those of them that are new.
func (f *logFile) linesOf(pid int) (all, fresh []string) {
	started := f.startedPIDs()
	for i, l := range f.lines {
		if l.pid == pid || l.isChild && len(all) > 0 && !slices.Contains(started, l.pid) {
			if all = append(all, l.text); i >= len(f.lines)-f.newLines {
				fresh = append(fresh, l.text)
			}
		}
	}
	return all[max(0, len(all)-maxLogLines):], fresh
}
