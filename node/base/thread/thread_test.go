package thread_test

import (
	"runtime"
	"testing"

	"redislab/node/base/thread"
)

func TestTurnsLeaveTheThreadAsItWas(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before := currentTimeSlice(t)
	turns := thread.NewYielder()
	if thread.RequestShortSlices() && currentTimeSlice(t) >= before {
		t.Errorf("the time slice is %d ns, and was %d; want it shorter", currentTimeSlice(t), before)
	}
	turns.MaybeYield()
	turns.End()
	if after := currentTimeSlice(t); after != before {
		t.Errorf("the time slice is %d ns afterwards, and was %d", after, before)
	}
}
