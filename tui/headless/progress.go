package headless

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// Work that takes longer than progressDelay gets a line of progress, and another one after each progressInterval.
const (
	progressDelay    = 2 * time.Second
	progressInterval = 5 * time.Second
)

// StartProgress writes status and the time so far to w every few seconds, until stop is called. Short work prints nothing, and so does a nil w.
// status is called from another goroutine, and stop doesn't wait for it.
func StartProgress(w io.Writer, status func() string) (stop func()) {
	var mu sync.Mutex // guards w, which is nil once stopped
	began, stopped := time.Now(), make(chan struct{})
	go func() {
		for pause := progressDelay; ; pause = progressInterval {
			select {
			case <-stopped:
				return
			case <-time.After(pause):
			}
			text := status()
			mu.Lock()
			if w != nil {
				fmt.Fprintf(w, "[%s] %s\n", time.Since(began).Round(time.Second), text)
			}
			mu.Unlock()
		}
	}()
	return sync.OnceFunc(func() {
		mu.Lock()
		defer mu.Unlock()
		w = nil
		close(stopped)
	})
}
