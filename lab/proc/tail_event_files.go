package proc

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// pollInterval is how often the nodes' files are read.
const pollInterval = 50 * time.Millisecond

// tailerGroup reads the files to which a backend's programs write, and reports their events in the order in which they happened.
type tailerGroup struct {
	goroutines sync.WaitGroup
	wake       chan struct{} // makes run read at once: a program has ended and will write nothing more

	mu      sync.Mutex
	tailers []*fileTailer
	latest  map[string]*fileTailer // by path, also after its end
}

// fileTailer reads one file until its program has ended.
type fileTailer struct {
	file         *os.File
	partialLine  []byte // the beginning of a line that is not complete yet
	programEnded <-chan struct{}
	parse        func(line string) (view.Observation, bool)
	onEvent      func(view.Observation)
	offset       int64         // of the next read
	finished     chan struct{} // closed after the last read
}

// pendingEvent is an event that has been read but not passed on yet.
type pendingEvent struct {
	view.Observation
	deliver func(view.Observation)
}

// add follows a file from an offset on. It ignores a file that cannot be read.
func (f *tailerGroup) add(path string, from int64, one fileTailer) {
	file, err := os.Open(path)
	if err != nil {
		return
	}
	if _, err := file.Seek(from, io.SeekStart); err != nil {
		file.Close()
		return
	}
	one.file, one.offset, one.finished = file, from, make(chan struct{})
	f.mu.Lock()
	defer f.mu.Unlock()
	f.latest[path] = &one
	if f.tailers = append(f.tailers, &one); len(f.tailers) == 1 {
		f.goroutines.Go(f.run)
	}
}

// lastOffset returns how much of a file has been reported. The program that wrote it must have ended.
func (f *tailerGroup) lastOffset(path string) int64 {
	f.mu.Lock()
	one := f.latest[path]
	f.mu.Unlock()
	if one == nil {
		return 0
	}
	<-one.finished
	return one.offset - int64(len(one.partialLine))
}

// run reads until all programs have ended.
func (f *tailerGroup) run() {
	pause := time.NewTicker(pollInterval)
	defer pause.Stop()
	var waiting []pendingEvent
	for {
		before := time.Now() // everything that happened before this moment is in the files, so it can be put in order
		news, more := f.readNewEvents()
		waiting = append(waiting, news...)
		slices.SortStableFunc(waiting, func(a, b pendingEvent) int { return a.At.Compare(b.At) })
		for len(waiting) > 0 && (!more || !waiting[0].At.After(before)) {
			waiting[0].deliver(waiting[0].Observation)
			waiting = waiting[1:]
		}
		if !more {
			return
		}
		select {
		case <-pause.C:
		case <-f.wake:
		}
	}
}

// readNow makes run read the last lines of a program at once.
func (f *tailerGroup) readNow() {
	select {
	case f.wake <- struct{}{}:
	default: // the end of another program has already done so
	}
}

// readNewEvents returns what is new in all files, and whether more can come.
func (f *tailerGroup) readNewEvents() (news []pendingEvent, more bool) {
	f.mu.Lock()
	all := slices.Clone(f.tailers)
	f.mu.Unlock()
	var gone []*fileTailer
	for _, one := range all {
		select {
		case <-one.programEnded: // checked before the file is read, so that its last lines are not missed
			gone = append(gone, one)
		default:
		}
		news = append(news, one.readNewEvents()...)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, one := range gone {
		one.file.Close()
		close(one.finished)
		f.tailers = slices.DeleteFunc(f.tailers, func(o *fileTailer) bool { return o == one })
	}
	return news, len(f.tailers) > 0
}

func (one *fileTailer) readNewEvents() (news []pendingEvent) {
	text, _ := io.ReadAll(one.file)
	one.offset += int64(len(text))
	for text = append(one.partialLine, text...); ; {
		line, rest, whole := bytes.Cut(text, []byte("\n"))
		if !whole {
			one.partialLine = text
			return news
		}
		if o, ok := one.parse(string(line)); ok {
			news = append(news, pendingEvent{o, one.onEvent})
		}
		text = rest
	}
}

// eventsFile returns the file to which our own program writes a node's events.
func eventsFile(spec backend.LaunchSpec) string { return filepath.Join(spec.Dir, ".events") }

// Environment returns the variables that a node's program needs in its environment, besides the usual ones.
func Environment(spec backend.LaunchSpec) map[string]string {
	variables := map[string]string{"REDISLAB_EVENTS": eventsFile(spec)}
	if speaks := os.Getenv(version.Variable); speaks != "" { // a container doesn't inherit it
		variables[version.Variable] = speaks
	}
	return variables
}

// parseNodeEvent parses an event that our own program has written.
func parseNodeEvent(line string) (o view.Observation, ok bool) {
	err := json.Unmarshal([]byte(line), &o)
	return o, err == nil
}

func fileSize(path string) int64 {
	if st, err := os.Stat(path); err == nil {
		return st.Size()
	}
	return 0
}

// Followed returns the files that the backend opens as soon as a node answers, to read its events.
func Followed(spec backend.LaunchSpec) []string { return []string{spec.LogFile, eventsFile(spec)} }
