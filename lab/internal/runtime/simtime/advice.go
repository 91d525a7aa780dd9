package simtime

import "strings"

// SweepInRealTime is the advice for a sweep whose code can't run in simulated time.
const SweepInRealTime = "sweep in real time: inproc.Sweep(t, topology, body, sweep.InRealTime(inproc.Open))"

// advice has the parts of a message that depend on what runs in the bubble.
type advice struct {
	dialer    string // what the client under test dials with
	stall     string // ends a message about a stall
	retryLoop string // ends a message about a loop without a pause
	leftovers string // follows a message about goroutines that outlive the test
}

func (w *hangWatchdog) advice() advice {
	if w.activity.IsSweep() {
		const otherwise = "If you can't change that, " + SweepInRealTime
		return advice{"c.Dialer()", otherwise, otherwise, "\n" + otherwise}
	}
	return advice{
		dialer: "Lab.Dialer", stall: RealTimeHint,
		retryLoop: "If the loop is a library's, let its tries take time with the fault `delay client * 1ms`, " +
			"or use inproc.Run.",
	}
}

// describeHang adds the verdict and the advice to the reason for a hang.
func (w *hangWatchdog) describeHang(reason string) string {
	if strings.HasPrefix(reason, StandsStill) {
		reason += "\n\n" + w.advice().stall
	}
	return w.limits.verdict + w.testName + " hangs: " + reason
}
