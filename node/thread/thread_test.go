package thread_test

import (
	"runtime"
	"testing"

	"redislab/node/thread"
)

func TestTurnsLeaveTheThreadAsItWas(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before := slice(t)
	turns := thread.TakeTurns()
	if thread.ShortSlices() && slice(t) >= before {
		t.Errorf("the time slice is %d ns, and was %d; want it shorter", slice(t), before)
	}
	turns.Next()
	turns.End()
	if after := slice(t); after != before {
		t.Errorf("the time slice is %d ns afterwards, and was %d", after, before)
	}
}
