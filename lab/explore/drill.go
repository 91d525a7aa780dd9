package explore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Drill plays a fixed list of failures against a long-running program, each in a lab of its own, and judges the program by its traffic.
// All its times are on the machine's clock, as the program's own timers are.
type Drill struct {
	Settings Settings                            // with [InRealTime]
	Open     func(*Run) (backend.Backend, error) // the backend must pass the connections of clients through [Run.Dial]
	Program  Program                             // it must connect through the lab's Dial, as with control.Options.WatchClients
	WarmUp   time.Duration                       // how long the drill learns what the program does, before each fault
	Timeout  time.Duration                       // how long the program may take after Redis is back
	Outage   time.Duration                       // how long Redis stays away in the failures that have no failover
	Only     []string                            // names of failures; nil for all

	// Require and Ignore name activities, such as "RPOP jobs", "RPOP" or "* asynq:*". The program must do the required ones regularly.
	// The ignored ones are not judged, unless they are also required.
	Require, Ignore []string

	Repeat   int             // at how many moments each failure is played; 0 means once
	MaxDelay time.Duration   // a program that is back more than this after Redis fails; 0 leaves that to Timeout
	OnBusy   func(limit int) // may be nil; called when the machine has fallen behind, with the new limit on copies of the program
}

// ErrNotSeen is wrapped in the error of a drill whose program doesn't regularly do a required activity.
var ErrNotSeen = say.Errorf("a required activity is missing", "缺少必需的活动")

// DrillRow is the result of one failure.
type DrillRow struct {
	Name    string
	Title   say.Text
	Verdict verdict.Verdict
	Lines   []commands.TypedLine // what was done to the lab

	// Since the fault; negative if it was not back. If the fault precedes the program's start, ProgramBack is how much longer that took.
	RedisBack, ProgramBack time.Duration

	Watched, Unwatched []say.Text // what the program did regularly before the fault, and what it did too rarely or only at its start
	Codes              []string   // the kinds of the reasons, such as "dead-connection"
	Reasons, Advice    []say.Text // unless the row has passed
	Output             string     // the program's last lines

	Ignored, Stuck     []say.Text // the activities that Ignore has left out, and those that didn't resume
	Facts              []say.Text // what was seen of the activities and connections, if the row has failed
	Plays, FailedPlays int        // the other fields describe the worst play
}

// Delay returns how long after Redis the program was back, or 0 if it wasn't.
func (row DrillRow) Delay() time.Duration { return max(0, row.ProgramBack-max(0, row.RedisBack)) }

// set gives a row a verdict other than Passed, with its one reason.
func (row *DrillRow) set(v verdict.Verdict, code string, reason say.Text, advice ...say.Text) {
	row.Verdict, row.ProgramBack, row.Codes, row.Reasons, row.Advice = v, -1, []string{code}, []say.Text{reason}, advice
	if v != verdict.Failed {
		row.RedisBack, row.Stuck, row.Facts = -1, nil, nil
	}
}

// Names returns the names of the drill's failures. Its error says what is wrong with the drill.
func (d Drill) Names() (names []string, err error) {
	names = lists.Map(d.faults(), func(f drillFault) string { return f.Name })
	for _, name := range d.Only {
		if !slices.Contains(names[1:], name) {
			return nil, say.Errorf("this topology has no failure %q: use one of %v", "这个拓扑没有故障 %q：可用 %v", name, names[1:])
		}
	}
	switch {
	case min(d.WarmUp, d.Timeout, d.Outage) < time.Second:
		return nil, say.Errorf("the warm-up, the timeout and the outage must each be at least 1s", "预热时间、超时和中断时间都至少为 1s")
	case d.Repeat < 0 || d.Repeat > maxRepeat:
		return nil, say.Errorf("each failure can be played 1 to %d times", "每种故障可以演练 1 到 %d 次", maxRepeat)
	case d.MaxDelay < 0:
		return nil, say.Errorf("the longest delay must be positive, such as 10s", "最大延迟必须为正数，例如 10s")
	case slices.Contains(d.Require, "") || slices.Contains(d.Ignore, ""):
		return nil, say.Errorf("name an activity by its command and key, such as 'RPOP jobs'", "请用命令和键指定活动，例如 'RPOP jobs'")
	}
	return lists.Filter(names, func(name string) bool { return len(d.Only) == 0 || name == names[0] || slices.Contains(d.Only, name) }), nil
}

const maxRepeat = 100

// drillSession is a drill while it runs.
type drillSession struct {
	Drill
	play     Player
	throttle *throttle
	routine  *routine
	stop     context.CancelCauseFunc
}

var errTooBusy = errors.New("the machine is too busy")

// Run returns a row for each failure, after a first row without a fault. It calls progress, from any goroutine, when a row is done. If ctx
// ends, the unfinished rows are not judged.
//
// When the machine falls behind, Run plays the affected rows again with fewer at a time. If one at a time is too many, the unfinished
// rows are not judged, and have the code "overloaded".
func (d Drill) Run(ctx context.Context, progress func()) ([]DrillRow, error) {
	names, err := d.Names()
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s := &drillSession{Drill: d, play: programPlayer(d.Settings, d.Open, d.Program), throttle: newThrottle(d.Settings.Workers), routine: newRoutine(d), stop: stop}
	faults := lists.Filter(d.faults(), func(f drillFault) bool { return slices.Contains(names, f.Name) })
	rows := make([]DrillRow, len(faults))
	var playing sync.WaitGroup
	start := func(i, count int) {
		plays, all := make([]DrillRow, count), new(sync.WaitGroup)
		for moment := range plays {
			hasEntered := s.throttle.enter(ctx) == nil
			all.Go(func() { plays[moment] = s.playUndisturbed(ctx, faults[i], moment, hasEntered) })
		}
		playing.Go(func() {
			all.Wait()
			rows[i] = worstOf(plays)
			progress()
		})
	}
	start(0, 1) // the others learn from it
	for _, i := range longestFirst(faults) {
		start(i, max(1, d.Repeat))
	}
	playing.Wait()
	if err := context.Cause(ctx); errors.Is(err, ErrNotSeen) {
		return nil, err
	}
	isSteady := rows[0].Verdict == verdict.Passed
	for i := range rows {
		row := &rows[i]
		if restsOnControl := row.Verdict == verdict.Failed || row.Verdict == verdict.Passed && faults[i].PrecedesStart; !isSteady && restsOnControl {
			row.Verdict, row.ProgramBack, row.Advice = verdict.NotJudged, -1, nil
			row.Reasons = append(row.Reasons, say.Textf("The program isn't seen to work even without a fault. It must run until it is stopped. "+
				"If its start takes long, raise --warm-up; if an activity may end, name it with --ignore.",
				"即使没有故障，程序也没有持续工作。它必须一直运行。如果启动耗时较长，请增大 --warm-up；如果某项活动本来就会结束，请用 --ignore 指定它。"))
		}
	}
	return rows, nil
}

// longestFirst returns the indexes of the failures after the control, in the order in which they should start.
func longestFirst(faults []drillFault) (order []int) {
	var starts []int
	for i := len(faults) - 1; i > 0; i-- {
		if faults[i].PrecedesStart { // they need no warm-up before their timeout
			starts = append(starts, i)
		} else {
			order = append(order, i)
		}
	}
	return append(order, starts...)
}

// maxLoneAttempts is how often a row is played alone before the machine counts as too busy.
const maxLoneAttempts = 2

// playUndisturbed plays a row until the machine has kept up with it. It leaves the throttle if the caller has entered that.
func (s *drillSession) playUndisturbed(ctx context.Context, f drillFault, moment int, hasEntered bool) DrillRow {
	if f.isControl() {
		defer s.routine.finish()
	}
	for loneAttempts, hadSecondChance := 0, false; ; {
		run, limit := s.newRun(f, moment), s.throttle.currentLimit()
		o, err := run.play(ctx)
		row := run.result(o, err)
		switch {
		case errors.Is(context.Cause(ctx), errTooBusy) && (errors.Is(err, context.Canceled) || run.wasDisturbed(row)):
			row.set(verdict.NotJudged, "overloaded", tooBusy())
		case ctx.Err() != nil:
		case run.wasDisturbed(row):
			if s.throttle.halve(limit) && s.OnBusy != nil {
				s.OnBusy(s.throttle.currentLimit())
			}
			if limit == 1 {
				loneAttempts++
			}
			if loneAttempts == maxLoneAttempts {
				s.stop(errTooBusy)
			} else if !f.isControl() { // the others may be waiting for the control
				s.throttle.leave()
				hasEntered = s.throttle.enter(ctx) == nil
			}
			continue
		case mayBeChance(row) && !hadSecondChance:
			hadSecondChance = true
			continue
		}
		if hasEntered {
			s.throttle.leave()
		}
		return row
	}
}

func tooBusy() say.Text {
	return say.Textf("This machine is too busy: it fell behind even with one copy of the program. That says nothing about the program or Redis. "+
		"Stop other work, or use a larger machine.",
		"这台机器过载：即使只运行一个程序副本也跟不上。这不能说明程序或 Redis 有问题。请停止其他任务，或换用更强的机器。")
}

// worstOf returns a failed play, or else one that was not judged, or else the one in which the program took longest.
func worstOf(plays []DrillRow) DrillRow {
	rank := map[verdict.Verdict]int{verdict.NotJudged: 1, verdict.Failed: 2}
	worst := slices.MaxFunc(plays, func(a, b DrillRow) int {
		if a.Verdict != b.Verdict {
			return rank[a.Verdict] - rank[b.Verdict]
		}
		return int((a.Delay() - b.Delay()).Milliseconds())
	})
	worst.Plays = len(plays)
	worst.FailedPlays = len(lists.Filter(plays, func(row DrillRow) bool { return row.Verdict == verdict.Failed }))
	return worst
}
