package docker

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"os"
	"sync"
	"time"

	"redislab/lab"
)

// logPollInterval is how often WithLogs looks for new lines.
const logPollInterval = 100 * time.Millisecond

// copyLogs copies the lines of the nodes' logs to w. The function that it returns copies the last lines and stops.
func copyLogs(l *lab.Lab, w io.Writer) (stop func()) {
	stopping, stopped := make(chan struct{}), make(chan struct{})
	copied := map[string]int64{} // bytes, by file
	look := func() {
		for _, n := range l.Nodes() {
			file := n.Part().LogFile()
			for line := range bytes.Lines(readLinesFromOffset(file, copied[file])) {
				copied[file] += int64(len(line))
				fmt.Fprintf(w, "%s | %s", n.ID(), line)
			}
		}
	}
	go func() {
		defer close(stopped)
		pause := time.NewTicker(logPollInterval)
		defer pause.Stop()
		for {
			select {
			case <-stopping:
				look()
				return
			case <-pause.C:
				look()
			}
		}
	}()
	return sync.OnceFunc(func() {
		close(stopping)
		<-stopped
	})
}

// readLinesFromOffset returns the complete lines of a file from an offset on; none if the file cannot be read.
func readLinesFromOffset(path string, offset int64) []byte {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.NewSectionReader(file, offset, math.MaxInt64-offset))
	return text[:bytes.LastIndexByte(text, '\n')+1]
}
