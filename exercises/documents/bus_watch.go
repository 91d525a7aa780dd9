package documents

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// A cluster can reach the right state in the wrong way, so some checks also judge how it got there. They fail only on
// evidence against a step's text: a resumed step has no history, and not every backend can record the bus.

// busHistory has the packets that have arrived during the learner's turn, oldest first. It is never empty.
type busHistory struct {
	since   time.Time
	packets []lab.BusPacket
}

// where returns the packets that match.
func (h busHistory) where(match func(lab.BusPacket) bool) (found []lab.BusPacket) {
	for _, p := range h.packets {
		if match(p) {
			found = append(found, p)
		}
	}
	return found
}

// isWhole reports whether the history is short enough for the recorder to have kept its beginning.
func (h busHistory) isWhole() bool { return len(h.packets) < 5000 }

// busRule returns an error if the packets contradict a step's text, or if it needs more of them.
type busRule func(context.Context, *kit.Run, busHistory) error

// busWatch is the recording of the current step.
type busWatch struct {
	recorder *lab.BusRecorder // nil if the backend can't record, or once the rules have held
	since    time.Time
}

const busWatchVal kit.Key[busWatch] = "bus-watch"

func startBusWatch(_ context.Context, r *kit.Run) error {
	stopBusWatch(r)
	if recorder, err := r.Lab.RecordBus(); err == nil {
		busWatchVal.Set(r, busWatch{recorder, r.Lab.Clock().Now()})
	}
	return nil
}

func stopBusWatch(r *kit.Run) {
	if recorder := busWatchVal.Or(r, busWatch{}).recorder; recorder != nil {
		recorder.Stop()
	}
	busWatchVal.Set(r, busWatch{})
}

// withBusRules returns a check that also needs rules to have held once. A step can have only one such check.
func withBusRules(c kit.Check, rules ...busRule) kit.Check {
	judge := func(ctx context.Context, r *kit.Run) (string, error) {
		watch := busWatchVal.Or(r, busWatch{})
		if watch.recorder == nil {
			return "", nil
		}
		history := busHistory{watch.since, watch.recorder.Packets()}
		if len(history.packets) == 0 { // as with TLS
			return "", nil
		}
		for _, rule := range rules {
			if err := rule(ctx, r, history); err != nil {
				return "", err
			}
		}
		stopBusWatch(r)
		return "", nil
	}
	return expect.Provided(c, kit.Check{Begin: expect.Sequence(expect.MarkTurn, startBusWatch), Probe: judge})
}

// turnDisturbances returns what has happened to nodes and links during the learner's turn.
func turnDisturbances(r *kit.Run) []view.Event { return expect.Events(r, expect.IsDisturbance) }

// keepsTime reports whether the machine has been fast enough to judge the times and the order of packets.
func keepsTime(r *kit.Run) bool { return r.Simulated() || !r.Lab.Overload().MayExplainFailure() }

// isCalmTurn reports whether nothing has disturbed the nodes during the learner's turn.
func isCalmTurn(r *kit.Run) bool { return keepsTime(r) && len(turnDisturbances(r)) == 0 }

// hasOneDisturbance reports whether the learner's turn has had one blow, such as a kill or a partition, and no other.
func hasOneDisturbance(r *kit.Run) bool {
	all := turnDisturbances(r)
	return keepsTime(r) && len(all) > 0 && all[len(all)-1].At.Sub(all[0].At) < 100*time.Millisecond
}
