package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/lab/verdict"
)

// drillMoment is a moment after a row's fault.
type drillMoment struct {
	now, faultAt time.Time
	disturbedAt  time.Time // when the last line was played
	redis        traffic.State
	speed        float64
}

// sortedHabits holds the habits of a row by what has become of them.
type sortedHabits struct{ back, stuck, unwatched, ignored []traffic.Habit }

func (d *drillRun) sort(habits []traffic.Habit, mayEnd func(traffic.Habit) bool) (s sortedHabits) {
	for _, h := range habits {
		switch {
		case d.routine.isIgnored(h):
			s.ignored = append(s.ignored, h)
		case !h.IsRegular || h.BackAt.IsZero() && mayEnd(h), h.HasFullCache && !d.routine.isRequired(h):
			s.unwatched = append(s.unwatched, h)
		case h.BackAt.IsZero():
			s.stuck = append(s.stuck, h)
		default:
			s.back = append(s.back, h)
		}
	}
	return s
}

// distinctNames returns the names of the habits, but for those that are among others.
func distinctNames(habits []traffic.Habit, others ...say.Text) (names []say.Text) {
	for _, h := range habits {
		if !slices.Contains(others, h.Text()) {
			names = lists.AppendNew(names, h.Text())
		}
	}
	return names
}

// maxStartUpCount is how often a program may do something during a slow start that outlasts the warm-up.
const maxStartUpCount = 5

// learn passes on what the control has seen. It returns a test for the habits that belong to the program's start.
func (d *drillRun) learn(log *traffic.Log, habits []traffic.Habit, m drillMoment) (hasEnded func(traffic.Habit) bool) {
	var ended []string
	for _, h := range habits {
		goesOn := func(o traffic.Habit) bool {
			isOver := m.now.Sub(o.LastAt) > o.Pause || m.now.Sub(m.faultAt) > d.Timeout && o.BackAt.IsZero()
			return o.Name() == h.Name() && (!isOver || o.LastAt.After(m.faultAt) && (o.Count > maxStartUpCount || o.Kind.Waits()))
		}
		if !slices.ContainsFunc(habits, goesOn) && !d.routine.isRequired(h) {
			ended = append(ended, h.Name())
		}
	}
	d.routine.learn(log.Learn(m.now), ended, d.launchedAt)
	return func(h traffic.Habit) bool { return slices.Contains(ended, h.Name()) }
}

// judge sets the row by the present traffic, and decides whether that is final.
func (d *drillRun) judge(log *traffic.Log, m drillMoment) {
	d.habits = log.Judge(m.faultAt, m.faultAt, m.now)
	mayEnd := d.routine.mayEnd
	_, isRoutineFinal, usualStart := d.routine.progress()
	if d.fault.isControl() {
		mayEnd, isRoutineFinal = d.learn(log, d.habits, m), true
	}
	s, row := d.sort(d.habits, mayEnd), DrillRow{Name: d.row.Name, Title: d.row.Title, RedisBack: max(0, m.redis.At.Sub(m.faultAt)), ProgramBack: -1}
	row.Watched, row.Ignored, row.Stuck = distinctNames(slices.Concat(s.back, s.stuck)), distinctNames(s.ignored), distinctNames(s.stuck)
	row.Unwatched = distinctNames(s.unwatched, row.Watched...)
	backAt, isProven := m.faultAt, true
	for _, h := range s.back {
		backAt = slices.MaxFunc([]time.Time{backAt, h.BackAt}, time.Time.Compare)
		isProven = isProven && h.LastAt.After(m.disturbedAt.Add(time.Second)) // a command may have slipped through before the fault struck
	}
	served := m.now.Sub(m.redis.At)
	calm := min(m.now.Sub(m.disturbedAt), served)
	wait, isWaitShort := log.ShortWait()
	isWaitIgnored := d.routine.isIgnored(traffic.Habit{Activity: traffic.Activity{Command: "WAIT"}})
	switch {
	case len(row.Watched) == 0:
		row.set(verdict.NotJudged, "idle", d.idleReason(row, m.now))
		d.isFinal = true
	case len(m.redis.Missing) > 0:
		row.set(verdict.NotJudged, "no-recovery", noRecovery(m.redis))
		d.isFinal = calm > d.recoveryLimit()
	case len(s.stuck) > 0:
		row.Verdict = verdict.Failed
		d.isFinal = calm > 0 && served > d.Timeout && isRoutineFinal
	case isWaitShort && !isWaitIgnored && !d.fault.isControl():
		row.set(verdict.NotJudged, "short-wait", shortWait(wait))
		d.isFinal = calm > 0 && served > d.Timeout && m.now.Sub(wait.Since) > steadyTime && isRoutineFinal
	case isProven && m.now.Sub(backAt) >= steadyTime:
		if row.Verdict, row.ProgramBack = verdict.Passed, backAt.Sub(m.faultAt); d.fault.PrecedesStart {
			row.RedisBack, row.ProgramBack = 0, max(0, startTimeOf(s.back, d.launchedAt)-usualStart)
		}
		d.isFinal = calm > max(steadyTime, time.Duration(float64(aftermathTime)/m.speed)) && isRoutineFinal
	default:
		row.set(verdict.Failed, "partly", say.Textf("The program works only now and then.", "程序只是偶尔能工作。"))
		d.isFinal = calm > 0 && served > d.Timeout+2*steadyTime && isRoutineFinal
	}
	d.row = row
}

func (d *drillRun) idleReason(row DrillRow, now time.Time) say.Text {
	if len(row.Ignored) > 0 {
		return say.Textf("--ignore has left nothing that the program does regularly.", "--ignore 排除了程序所有规律的活动。")
	}
	hasStopped := func(h traffic.Habit) bool { return h.Count > 1 && now.Sub(h.LastAt) > h.Pause }
	if slices.ContainsFunc(d.habits, hasStopped) {
		return say.Textf("The program stopped sending commands before any fault. It must keep working: give it steady load, or see whether it hangs by itself.",
			"程序在故障之前就不再发送命令。它必须持续工作：请给它稳定的负载，或检查它是否自己卡住了。")
	}
	return say.Textf("The program did nothing regularly in its first %s. Give it some load, or raise --warm-up.",
		"程序在最初的 %s 内没有规律地做任何事。请给它一些负载，或增大 --warm-up。", d.WarmUp)
}

func shortWait(w traffic.ShortWait) say.Text {
	return say.Textf("The program's commands work, but WAIT now reports %d of the %d replicas that it asks for. "+
		"If it refuses such writes, it is down while a node is dead. If it accepts them, add --ignore WAIT.",
		"程序的命令能执行，但 WAIT 现在只报告 %d 个从节点，而它要求 %d 个。"+
			"如果程序因此拒绝写入，那么只要有节点宕机，它就不可用。如果它仍然接受写入，请加上 --ignore WAIT。", w.Got, w.Asked)
}

func noRecovery(redis traffic.State) say.Text {
	return say.Textf("Redis itself has not recovered: %s.", "Redis 本身没有恢复：%s。", say.Join(redis.Missing, "; ", "；"))
}

// judgeStart ends a row whose program takes too long to begin.
func (d *drillRun) judgeStart(now time.Time) {
	_, isRoutineFinal, usualStart := d.routine.progress()
	switch waited := now.Sub(d.launchedAt); {
	case d.fault.PrecedesStart && isRoutineFinal && len(d.routine.work()) > 0:
		if d.isFinal = waited > usualStart+max(d.Timeout, maxWarmUps*d.warmUp); d.isFinal {
			d.row.set(verdict.Failed, "not-started",
				say.Textf("The program doesn't begin all of its work while that node is down.", "该节点下线期间，程序没有开始它的全部工作。"))
			d.row.RedisBack = 0
		}
	case waited > maxStartTime+d.WarmUp && !d.hasBegun.Load() && (isRoutineFinal || !d.fault.PrecedesStart):
		d.isFinal = true
		d.row.set(verdict.NotJudged, "idle", say.Textf("No command has reached a node. The program must take its addresses from REDIS_URL, REDIS_NODES or REDIS_SENTINELS.",
			"没有命令到达节点。程序必须从 REDIS_URL、REDIS_NODES 或 REDIS_SENTINELS 获取地址。"))
	}
}

// explain gives a failed row its facts, and the reasons that fit them.
func (d *drillRun) explain(log *traffic.Log, origin, faultAt, now time.Time) {
	var s sortedHabits
	if d.struck.Load() != nil {
		s = d.sort(log.Judge(origin, faultAt, now), func(h traffic.Habit) bool { return slices.Contains(d.row.Unwatched, h.Text()) })
	} else {
		s.back = log.Learn(now)
		s.stuck = lists.Map(d.routine.notBegunIn(s.back), func(h traffic.Habit) traffic.Habit { return traffic.Habit{Activity: h.Activity} })
		s.back = lists.Filter(s.back, func(h traffic.Habit) bool { return h.IsRegular })
	}
	if !d.isFinal { // nothing works in a program that has exited
		s.stuck, s.back = slices.Concat(s.stuck, s.back), nil
	}
	d.row.Stuck, d.row.Facts = distinctNames(s.stuck), log.Facts(origin, faultAt, now, s.stuck, s.back)
	if d.isFinal && len(d.row.Codes) == 0 {
		d.row.Codes, d.row.Reasons, d.row.Advice = explainHabits(s.stuck)
	}
}

// result returns the row, corrected by how the run has ended.
func (d *drillRun) result(o Outcome, err error) DrillRow {
	row, struck := d.row, d.struck.Load()
	row.Lines = append(lists.Map(d.before.Begin, func(line string) commands.TypedLine { return commands.TypedLine{Line: line} }), o.Lines...)
	row.Output = shortenOutput(o.Output)
	missing := d.routine.missingFrom(d.habits)
	maxDelay := cmp.Or(d.MaxDelay, d.Timeout+2*steadyTime) // a row that waits for the control may outlast its timeout
	switch {
	case errors.Is(err, context.Canceled):
		row.set(verdict.NotJudged, "stopped-drill", say.Textf("The drill was stopped.", "演练已停止。"))
	case err != nil:
		row.set(verdict.NotJudged, "error", say.Textf("The lab has failed: %s.", "实验环境出错：%s。", err))
	case struck == nil && !d.isFinal && !d.fault.PrecedesStart:
		row.set(verdict.NotJudged, "ended-early", endedEarly())
	case !d.isFinal:
		row.set(verdict.Failed, "exited", say.Textf("The program has exited.", "程序已退出。"),
			say.Textf("Catch the client's errors and try again, or let a supervisor restart the program.", "请捕获客户端的错误并重试，或由守护进程重启程序。"))
	case struck == nil || len(row.Watched) == 0:
	case len(o.Lines) < struck.lines || len(row.Lines) == 0 && !d.fault.isControl():
		why := cmp.Or(o.miss, say.Textf("no node fits", "没有合适的节点"))
		row.set(verdict.NotJudged, "no-fault", say.Textf("The fault could not be played: %s.", "无法制造这个故障：%s。", why))
	case d.whyEmpty.En != "":
		row.set(verdict.NotJudged, "empty-fault", say.Textf(
			"The fault met nothing: %s. If the program keeps no connection open, choose the other rows with --only.",
			"故障没有产生任何影响：%s。如果程序不保持连接，请用 --only 选择其他行。", d.whyEmpty))
	case row.Verdict != verdict.Passed:
	case d.fault.isControl():
		row.Watched = append(row.Watched, distinctNames(missing, row.Watched...)...)
		row.Unwatched = distinctNames(d.routine.seen(), row.Watched...) // also what began after the warm-up
	case len(missing) > 0 || d.routine.checkRequired(d.habits) != nil:
		row.set(verdict.NotJudged, "not-warm", say.Textf("This copy of the program had not begun all of its work before the fault. Raise --warm-up.",
			"故障之前，这个程序副本还没有开始全部工作。请增大 --warm-up。"))
		row.Stuck = distinctNames(missing)
	case row.Delay() > maxDelay:
		row.Verdict, row.Codes = verdict.Failed, []string{"slow"}
		row.Reasons = []say.Text{say.Textf("The program was back more than %s after Redis.", "Redis 恢复后，程序超过 %s 才恢复。", maxDelay)}
	}
	return row
}

func endedEarly() say.Text {
	return say.Textf("The program ended before the fault. It must run until it is stopped; if its copies share a port or a file, add --parallel 1.",
		"程序在故障之前就结束了。它必须一直运行；如果多个副本共用端口或文件，请加上 --parallel 1。")
}

// mayBeChance reports whether a row was not judged for a reason that another play may not meet.
func mayBeChance(row DrillRow) bool {
	return slices.ContainsFunc(row.Codes, func(code string) bool {
		return slices.Contains([]string{"not-warm", "no-recovery", "no-fault", "empty-fault", "error"}, code)
	})
}
