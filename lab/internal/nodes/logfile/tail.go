package logfile

import (
	"os"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// Tail returns the last lines of a file, at most n; none when the file cannot be read.
func Tail(path string, n int) []string {
	const maxBytes = 256 << 10
	return lists.Tail(readEnd(path, 0, maxBytes), n)
}

// readEnd returns the lines in the last maxBytes of a file, but none before the offset start.
func readEnd(path string, start, maxBytes int64) []string {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return nil
	}
	if start > st.Size() { // the file was replaced
		start = 0
	}
	from := max(start, st.Size()-maxBytes)
	buf := make([]byte, st.Size()-from)
	got, _ := f.ReadAt(buf, from)
	lines := strings.Split(strings.TrimRight(string(buf[:got]), "\n"), "\n")
	if from > start && len(lines) > 1 {
		lines = lines[1:] // the first line may be incomplete
	}
	if len(lines) == 1 && lines[0] == "" {
		return nil
	}
	return lines
}

// Ending returns the end of a node's log, up to the reason of a crash, for an error about it.
func Ending(logs []string) say.Text {
	if len(logs) == 0 {
		return say.Text{}
	}
	for i, line := range slices.Backward(logs) { // a crash report has a hundred lines after the reason
		if strings.Contains(line, "Guru Meditation:") {
			logs = logs[:i+1]
			break
		}
		if strings.Contains(line, " is starting ") {
			break
		}
	}
	return say.Textf("; its log ends:\n  %s", "；日志的最后几行：\n  %s", strings.Join(lists.Tail(logs, 5), "\n  "))
}
