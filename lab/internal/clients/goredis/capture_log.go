package goredis

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/runtime/lifetime"
)

// logger is go-redis's logger while tests have labs. All clients of a process share it, so it belongs to no single lab.
var logger sharedLogger

// sharedLogger keeps what go-redis clients log, for each lab that it may concern.
type sharedLogger struct {
	once     sync.Once
	mu       sync.Mutex
	captures []*logCapture
}

// logCapture are the latest lines that may concern one lab.
type logCapture struct {
	addrs []string // of its nodes
	lines []string
}

// CaptureLog keeps the lines that may concern the nodes at addrs, until stop returns them.
// It sets the logger only once, because go-redis reads it without a lock.
func CaptureLog(addrs []string) (stop func() []string) {
	c, h := &logger, &logCapture{addrs: addrs}
	c.once.Do(func() { redis.SetLogger(c) })

	c.mu.Lock()
	defer c.mu.Unlock()
	c.captures = append(c.captures, h)
	return func() []string {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.captures = slices.DeleteFunc(c.captures, func(o *logCapture) bool { return o == h })
		return h.lines
	}
}

// maxLogLines is how many of the latest lines are kept for a lab.
const maxLogLines = 20

// Printf takes a line from go-redis. A line that contains a node's address is for the lab of that node, any other line is for all labs.
func (c *sharedLogger) Printf(_ context.Context, format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if runes := []rune(line); len(runes) > 200 {
		line = string(runes[:200]) + " …"
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	isAboutClosing := strings.Contains(line, lifetime.ErrClosed.Error()) || strings.Contains(line, redis.ErrClosed.Error())
	if len(c.captures) == 0 && !isAboutClosing { // a test's clients may be dialling when it ends
		fmt.Fprintln(os.Stderr, "redis:", line)
	}
	concerns := func(h *logCapture) bool {
		return slices.ContainsFunc(h.addrs, func(addr string) bool { return strings.Contains(line, addr) })
	}
	forAll := !slices.ContainsFunc(c.captures, concerns)
	for _, h := range c.captures {
		if forAll || concerns(h) {
			h.lines = slices.DeleteFunc(h.lines, func(o string) bool { return o == line }) // a repeated line is kept once
			h.lines = append(h.lines[max(0, len(h.lines)-maxLogLines+1):], line)
		}
	}
}
