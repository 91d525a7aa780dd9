package docker

import (
	"context"
	"fmt"
	"log"
	"sync"
	"time"
)

// slowStartDelay is how long a start stays silent.
const slowStartDelay = 5 * time.Second

// startLog tells what a start is doing, once it has become slow.
type startLog struct {
	print func(...any)

	mu               sync.Mutex
	step             string
	isSlow, hasEnded bool
}

type startLogKey struct{}

// logSlowStart returns a context for [noteStep]. The caller must call end when the start is over.
func logSlowStart(ctx context.Context) (_ context.Context, end func()) {
	return (&startLog{print: log.Print}).begin(ctx)
}

func (s *startLog) begin(ctx context.Context) (_ context.Context, end func()) {
	timer := time.AfterFunc(slowStartDelay, func() { s.update(func() { s.isSlow = true }) })
	return context.WithValue(ctx, startLogKey{}, s), func() {
		timer.Stop()
		s.update(func() { s.hasEnded = true })
	}
}

func (s *startLog) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	if s.isSlow && !s.hasEnded {
		s.print("redislab: still starting: ", s.step)
	}
}

// noteStep says what a start does next, if ctx comes from logSlowStart.
func noteStep(ctx context.Context, format string, args ...any) {
	if s, ok := ctx.Value(startLogKey{}).(*startLog); ok {
		s.update(func() { s.step = fmt.Sprintf(format, args...) })
	}
}
