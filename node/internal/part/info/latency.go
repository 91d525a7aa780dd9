package info

import (
	"fmt"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/metrics"
	"redislab/node/redis/version"
)

func (r *Reporter) LatencyHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"latency|latest": r.latencyLatest, "latency|history": r.latencyHistory, "latency|reset": r.latencyReset,
		"latency|doctor": r.latencyDoctor, "latency|graph": r.latencyGraph, "latency|histogram": r.latencyHistogram,
		"latency|help": command.ReplyHelp,
	}
}

func (r *Reporter) latencyLatest(ctx *command.Ctx) {
	events := r.Latency.Events()
	ctx.Array(len(events))
	for _, name := range events {
		s := r.Latency.Series(name)
		last := s.Samples[len(s.Samples)-1]
		figures := []int64{last.At, last.Ms, s.Worst}
		if ctx.Speaks.Behaves(version.Valkey81) {
			figures = append(figures, s.Sum, s.Count)
		}
		ctx.Array(1 + len(figures))
		ctx.BulkString(name)
		for _, figure := range figures {
			ctx.Int(figure)
		}
	}
}

func (r *Reporter) latencyHistory(ctx *command.Ctx) {
	var samples []metrics.Sample
	if s := r.Latency.Series(ctx.Arg(2)); s != nil {
		samples = s.Samples
	}
	ctx.Array(len(samples))
	for _, s := range samples {
		ctx.Array(2)
		ctx.Int(s.At)
		ctx.Int(s.Ms)
	}
}

// latencyReset deletes the named events, or all of them, and replies with how many it deleted.
func (r *Reporter) latencyReset(ctx *command.Ctx) {
	ctx.Int(int64(r.Latency.Reset(core.ArgStrings(ctx, 2)...)))
}

func (r *Reporter) latencyGraph(ctx *command.Ctx) {
	s := r.Latency.Series(ctx.Arg(2))
	if s == nil {
		ctx.Error("ERR No samples available for event '" + ctx.Arg(2) + "'")
		return
	}
	ctx.Verbatim("txt", s.Graph(ctx.Arg(2), r.NowMs/1000))
}

func (r *Reporter) latencyDoctor(ctx *command.Ctx) {
	ctx.Verbatim("txt", r.latencyReport())
}

// latencyHistogram replies with the distribution of command times over powers of two of microseconds. The name of a
// container also selects its subcommands. Unknown commands and commands that nobody called are left out.
func (r *Reporter) latencyHistogram(ctx *command.Ctx) {
	mark, count := ctx.Defer(), 0
	show := func(s *command.Spec) {
		if hist := r.CmdStats[s.ID].Hist; hist.Total() > 0 {
			ctx.BulkString(s.FullName())
			replyHistogram(ctx, hist)
			count++
		}
	}
	if len(ctx.Argv) == 2 {
		for id := range r.CmdStats {
			show(r.Commands.ByID(id))
		}
	}
	for _, name := range ctx.Argv[2:] {
		s := r.Commands.Find(string(name))
		if s == nil {
			continue
		}
		show(s)
		for _, sub := range s.Subs {
			show(sub)
		}
	}
	ctx.PutMap(mark, count)
}

func replyHistogram(ctx *command.Ctx, hist *metrics.Histogram) {
	ctx.Map(2)
	ctx.IntField("calls", hist.Total())
	ctx.BulkString("histogram_usec")
	steps := hist.CumulativeBuckets()
	ctx.Map(len(steps))
	for _, s := range steps {
		ctx.Int(s.Microseconds)
		ctx.Int(s.Calls)
	}
}

// The report of LATENCY DOCTOR begins with one of these. latencyDoctorDisabledReport and doctorNoSpikes are the whole report: there is
// nothing to examine.
const (
	latencyDoctorDisabledReport = "Latency is not being watched. CONFIG SET latency-monitor-threshold 100 records whatever takes 100 milliseconds or longer.\n"
	doctorNoSpikes              = "Nothing has taken longer than latency-monitor-threshold since the server started, or since LATENCY RESET.\n"
	doctorSpikesHeading         = "These took longer than latency-monitor-threshold:\n\n"
)

// latencyReport returns the report of LATENCY DOCTOR: figures for each event, then advice.
func (r *Reporter) latencyReport() string {
	if len(r.Latency.Events()) == 0 {
		if r.Settings.LatencyThreshold == 0 {
			return latencyDoctorDisabledReport
		}
		return doctorNoSpikes
	}
	var b strings.Builder
	b.WriteString(doctorSpikesHeading)
	slow := false
	for i, name := range r.Latency.Events() {
		fmt.Fprintf(&b, "%d. %s: %s\n", i+1, name, r.Latency.Series(name).Summary(r.NowMs/1000))
		slow = slow || name == "command" || name == "fast-command"
	}
	b.WriteString("\nAdvice:\n\n")
	for _, line := range r.latencyAdvice(slow) {
		b.WriteString("- " + line + "\n")
	}
	return b.String()
}

// latencyAdvice returns advice on where to look next. slow means that commands themselves took long.
func (r *Reporter) latencyAdvice(slow bool) (lines []string) {
	limit := r.Settings.LatencyThreshold * 1000
	if slow {
		switch slower := r.Settings.SlowlogThreshold; {
		case slower < 0:
			lines = append(lines, fmt.Sprintf("The slow log is off. Turn it on with 'CONFIG SET slowlog-log-slower-than %d'.", limit))
		case slower > limit:
			lines = append(lines, fmt.Sprintf("The slow log leaves out commands that the latency monitor counts. Bring them in line with 'CONFIG SET slowlog-log-slower-than %d'.", limit))
		}
		lines = append(lines,
			"SLOWLOG GET shows the slow commands themselves, their arguments and their clients.",
			"One command holds up all others: replace KEYS by SCAN, and split values with very many elements.")
	}
	if limit == 0 {
		lines = append(lines, "Latency monitoring is off now: these are old samples.")
	}
	return append(lines, "LATENCY HISTORY and LATENCY GRAPH show when the spikes came; LATENCY RESET forgets them.")
}
