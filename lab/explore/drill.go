package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"redislab/lab"
	"redislab/lab/clock"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/traffic"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// Drill plays a fixed list of failures against a long-running program, each in a lab of its own, and judges the program by its traffic.
// All its times are on the machine's clock, as the program's own timers are.
type Drill struct {
	Settings Settings                        // with [InRealTime]
	Open     func(*Run) (lab.Backend, error) // the backend must pass the connections of clients through [Run.Dial]
	Program  Program                         // it must connect through the lab's Dial, as with control.Options.WatchClients
	WarmUp   time.Duration                   // how long the drill learns what the program does, before each fault
	Timeout  time.Duration                   // how long the program may take after Redis is back
	Outage   time.Duration                   // how long Redis stays away in the failures that have no failover
	Only     []string                        // names of failures; nil for all
}

// DrillRow is the result of one failure.
type DrillRow struct {
	Name    string
	Title   say.Text
	Verdict verdict.Verdict
	Lines   []lab.TypedLine // what was done to the lab

	RedisBack, ProgramBack time.Duration // since the fault; negative if it was not back
	Watched, Unwatched     []say.Text    // what the program did regularly before the fault, and what it did too rarely to be judged
	Codes                  []string      // the kinds of the reasons, such as "dead-connection"
	Reasons, Advice        []say.Text    // unless the row has passed
	Output                 string        // the program's last lines
}

// drillRun is a row while it is played.
type drillRun struct {
	Drill
	fault   drillFault
	struck  atomic.Pointer[drillStrike] // nil until the fault
	dialing sync.Mutex
	row     DrillRow
	isFinal bool // the row was judged while the program ran
}

type drillStrike struct {
	at    time.Time
	lines int
}

// Names returns the names of the drill's failures. Its error says what is wrong with the drill.
func (d Drill) Names() (names []string, err error) {
	names = lists.Map(d.Settings.drillFaults(d.Outage), func(f drillFault) string { return f.name })
	for _, name := range d.Only {
		if !slices.Contains(names[1:], name) {
			return nil, say.Errorf("this topology has no failure %q: use one of %v", "这个拓扑没有故障 %q：可用 %v", name, names[1:])
		}
	}
	if min(d.WarmUp, d.Timeout, d.Outage) < time.Second {
		return nil, say.Errorf("the warm-up, the timeout and the outage must each be at least 1s", "预热时间、超时和中断时间都至少为 1s")
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return len(d.Only) > 0 && name != names[0] && !slices.Contains(d.Only, name) }), nil
}

// Run returns a row for each failure, after a first row without a fault. It calls progress, from any goroutine, when a row is done. If ctx
// ends, the unfinished rows are not judged.
func (d Drill) Run(ctx context.Context, progress func()) ([]DrillRow, error) {
	names, err := d.Names()
	if err != nil {
		return nil, err
	}
	faults := slices.DeleteFunc(d.Settings.drillFaults(d.Outage), func(f drillFault) bool { return !slices.Contains(names, f.name) })
	play := programPlayer(d.Settings, d.Open, d.Program)
	rows, slots := make([]DrillRow, len(faults)), make(chan struct{}, d.Settings.Workers)
	var playing sync.WaitGroup
	for i, f := range slices.Backward(faults) { // the last one takes longest
		slots <- struct{}{}
		playing.Go(func() {
			run := &drillRun{Drill: d, fault: f, row: DrillRow{Name: f.name, Title: f.title, RedisBack: -1, ProgramBack: -1}}
			rows[i] = run.result(play(ctx, Job{drill: run}))
			progress()
			<-slots
		})
	}
	playing.Wait()
	isSteady := rows[0].Verdict != verdict.Failed
	for i := range rows {
		if row := &rows[i]; !isSteady && row.Verdict == verdict.Failed {
			row.Verdict, row.Advice = verdict.NotJudged, nil
			row.Reasons = append(row.Reasons, say.Textf("The program stops working even without a fault. It must run until it is stopped; if its start takes long, raise --warm-up.",
				"即使没有故障，程序也会停止工作。它必须一直运行；如果启动耗时较长，请增大 --warm-up。"))
		}
	}
	return rows, nil
}

// paceDial limits a program to 200 new connections a second. A client that reconnects without a pause would starve the other rows.
func (d *drillRun) paceDial(ctx context.Context) {
	d.dialing.Lock()
	defer d.dialing.Unlock()
	_ = clock.Wall{}.Sleep(ctx, 5*time.Millisecond) // the dial notices the end of ctx
}

// planDrill waits for the end of the warm-up, and returns the row's strike.
func (p *faultPlayer) planDrill(ctx context.Context) []Strike {
	d := p.job.drill
	if (clock.Wall{}).Sleep(ctx, d.WarmUp) != nil {
		return nil
	}
	v, now := p.lab.View(ctx), time.Now()
	habits := slices.DeleteFunc(p.watch.traffic.Judge(now, now, now), func(h traffic.Habit) bool { return !h.IsRegular })
	s := d.fault.strike(v, p.settings, habits, p.watch.traffic.LastAsked())
	d.struck.Store(&drillStrike{now, len(s.Begin) + len(s.End)})
	return []Strike{s}
}

const (
	drillPollInterval = 200 * time.Millisecond
	steadyTime        = 5 * time.Second  // for which a program must stay back
	aftermathTime     = 15 * time.Second // in which the sentinels demote an old master, and close its connections
)

// observeDrill follows Redis and the program until the row can be judged, or ctx ends.
func (r *Run) observeDrill(ctx context.Context) {
	d, l, log := r.job.drill, r.currentLab(), r.watch.traffic
	began := time.Now()
	disturbedAt, sureAt := began, began
	for polls := 0; !d.isFinal && (clock.Wall{}).Sleep(ctx, drillPollInterval) == nil; polls++ {
		struck := d.struck.Load()
		if struck == nil {
			d.isFinal = time.Since(began) > maxStartTime+d.WarmUp
			sureAt = time.Now()
			continue
		}
		state, now := stateOf(ctx, l), time.Now()
		if state.IsLate && now.Sub(sureAt) < aftermathTime {
			continue
		} else if !state.IsLate {
			sureAt = now
		}
		log.NoteState(state)
		state.At = log.StateAt(time.Now()).At
		if !r.isPlayed() || disturbedAt.Before(struck.at) {
			disturbedAt = now
		}
		if polls%4 != 0 {
			continue
		}
		backAt := d.judge(log.Judge(struck.at, struck.at, now), struck.at, state)
		calm := min(now.Sub(disturbedAt), now.Sub(state.At))
		switch {
		case len(d.row.Watched) == 0:
			d.isFinal = true
		case len(state.Missing) > 0:
			d.isFinal = calm > 3*r.settings.failureTimeout()+time.Minute
		case d.row.Verdict == verdict.Passed && now.Sub(backAt) >= steadyTime:
			d.isFinal = calm > max(steadyTime, time.Duration(float64(aftermathTime)/l.Speed()))
		case d.row.Verdict == verdict.Failed:
			d.isFinal = calm > 0 && now.Sub(state.At) > d.Timeout
		case now.Sub(state.At) > d.Timeout+2*steadyTime:
			d.isFinal = true
			d.row.set(verdict.Failed, "partly", say.Textf("The program works only now and then.", "程序只是偶尔能工作。"))
		}
	}
}

// judge sets the row by the present traffic, and returns since when the program is back.
func (d *drillRun) judge(habits []traffic.Habit, faultAt time.Time, redis traffic.State) (backAt time.Time) {
	row := DrillRow{Name: d.row.Name, Title: d.row.Title, RedisBack: redis.At.Sub(faultAt), ProgramBack: -1}
	var stuck []traffic.Habit
	for _, h := range habits {
		if !h.IsRegular {
			row.Unwatched = append(row.Unwatched, h.Text())
			continue
		}
		row.Watched = append(row.Watched, h.Text())
		if h.BackAt.IsZero() {
			stuck = append(stuck, h)
		} else if h.BackAt.After(backAt) {
			backAt = h.BackAt
		}
	}
	row.Watched = slices.Compact(row.Watched)
	row.Unwatched = slices.DeleteFunc(slices.Compact(row.Unwatched), func(t say.Text) bool { return slices.Contains(row.Watched, t) })
	switch {
	case len(row.Watched) == 0:
		row.RedisBack = -1
		row.set(verdict.NotJudged, "idle", say.Textf("The program did nothing regularly in its first %s. Give it some load, or raise --warm-up.",
			"程序在最初的 %s 内没有规律地做任何事。请给它一些负载，或增大 --warm-up。", d.WarmUp))
	case len(redis.Missing) > 0:
		row.RedisBack = -1
		row.set(verdict.NotJudged, "no-recovery", say.Textf("Redis itself has not recovered: %s.", "Redis 本身没有恢复：%s。", say.Join(redis.Missing, "; ", "；")))
	case len(stuck) > 0:
		row.Verdict = verdict.Failed
		row.Codes, row.Reasons, row.Advice = explainHabits(stuck)
	default:
		row.Verdict, row.ProgramBack = verdict.Passed, backAt.Sub(faultAt)
	}
	d.row = row
	return backAt
}

// set gives a row a verdict other than Passed, with its one reason.
func (row *DrillRow) set(v verdict.Verdict, code string, reason say.Text, advice ...say.Text) {
	row.Verdict, row.ProgramBack, row.Codes, row.Reasons, row.Advice = v, -1, []string{code}, []say.Text{reason}, advice
}

// result returns the row, corrected by how the run has ended.
func (d *drillRun) result(o Outcome, err error) DrillRow {
	row, struck := d.row, d.struck.Load()
	row.Lines, row.Output = o.Lines, shortenOutput(o.Output)
	switch {
	case errors.Is(err, context.Canceled):
		row.set(verdict.NotJudged, "stopped-drill", say.Textf("The drill was stopped.", "演练已停止。"))
	case err != nil:
		row.set(verdict.NotJudged, "error", say.Textf("The lab has failed: %s.", "实验环境出错：%s。", err))
	case struck == nil && d.isFinal:
		row.set(verdict.NotJudged, "idle", say.Textf("No command has reached a node. The program must take its addresses from REDIS_URL, REDIS_NODES or REDIS_SENTINELS.",
			"没有命令到达节点。程序必须从 REDIS_URL、REDIS_NODES 或 REDIS_SENTINELS 获取地址。"))
	case struck == nil:
		row.set(verdict.NotJudged, "ended-early", say.Textf("The program ended before the fault. It must run until it is stopped; if its copies share a port or a file, add --parallel 1.",
			"程序在故障之前就结束了。它必须一直运行；如果多个副本共用端口或文件，请加上 --parallel 1。"))
	case !d.isFinal:
		row.set(verdict.Failed, "exited", say.Textf("The program has exited.", "程序已退出。"),
			say.Textf("Catch the client's errors and try again, or let a supervisor restart the program.", "请捕获客户端的错误并重试，或由守护进程重启程序。"))
	case len(row.Watched) == 0:
	case len(o.Lines) < struck.lines || struck.lines == 0 && d.fault.plan != nil:
		row.set(verdict.NotJudged, "no-fault", say.Textf("The fault could not be played: %s.", "无法制造这个故障：%s。", cmp.Or(o.miss, say.Textf("no node fits", "没有合适的节点"))))
	case row.Verdict == verdict.Failed && o.Delay > steadyTime:
		row.set(verdict.NotJudged, "overloaded", say.Textf("This machine is overloaded. Lower --parallel.", "这台机器过载。请降低 --parallel。"))
	}
	return row
}
