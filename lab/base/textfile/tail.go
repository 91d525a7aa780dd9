package textfile

import (
	"os"
	"strings"

	"redislab/lab/base/lists"
)

// Tail returns the last lines of a file, at most n; none when the file cannot be read.
func Tail(path string, n int) []string {
	const maxBytes = 256 << 10
	return lists.Tail(ReadEnd(path, 0, maxBytes), n)
}

// ReadEnd returns the lines in the last maxBytes of a file, but none before the offset start.
func ReadEnd(path string, start, maxBytes int64) []string {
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
