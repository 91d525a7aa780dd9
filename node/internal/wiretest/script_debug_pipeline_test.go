package wiretest

import "testing"

// A client can read a reply and send its next command before the writing goroutine has reported that write.
func TestScriptDebugAfterReadReplyIsNotPipelined(t *testing.T) {
	c := dialCompat(t, nodeWithoutEventLoop(t).Addr().String())
	for i := range 5000 {
		if got := c.step(t, "script debug yes", nil); got != "+ OK\n" {
			t.Fatalf("reply %d = %q, want OK", i, got)
		}
	}
}
