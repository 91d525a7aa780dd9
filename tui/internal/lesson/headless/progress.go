package headless

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"redislab/lab/base/clock"
	"redislab/node/resp"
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
	ctx, cancel := context.WithCancel(context.Background())
	began := time.Now()
	go func() {
		for pause := progressDelay; (clock.Wall{}).Sleep(ctx, pause) == nil; pause = progressInterval {
			text := status()
			mu.Lock()
			if w != nil {
				_, _ = fmt.Fprintf(w, "[%s] %s\n", time.Since(began).Round(time.Second), resp.EscapeControls(text))
			}
			mu.Unlock()
		}
	}()
	return func() {
		mu.Lock()
		defer mu.Unlock()
		w = nil
		cancel()
	}
}
