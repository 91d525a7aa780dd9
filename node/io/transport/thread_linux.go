package transport

import (
	"runtime"

	"redislab/node/base/thread"
)

// lockLowLatencyThread locks the calling goroutine to a thread that the kernel runs soon after it becomes ready, even when snapshots, loading and
// the garbage collector keep every processor busy. Clients wait for the event loop more often than for anything else.
//
// The kernel favours threads that sleep most of the time, and threads that ask for short time slices. Without a thread of its own, the
// goroutine would also pay for what ran on its threads before.
func lockLowLatencyThread() {
	runtime.LockOSThread()      // for good: the thread ends with its goroutine
	thread.RequestShortSlices() // optional: without it the loop also works, only with more delay
}
