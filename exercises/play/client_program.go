package play

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/commands"
	"redislab/lab/view"
)

// The programs that use the topology are the lab's own loads. This file shows the learner what happens to them.

const reportInterval = 500 * time.Millisecond

// startProgram starts the program that writes. It also starts to report on all loads that run.
func startProgram(_ context.Context, r *kit.Run) error {
	reportLoads(r)
	writeAgainAfterResets(r)
	return r.Lab.Load(view.LoadWrites, commands.ScenarioWritesPerSecond)
}

// writeAgainAfterResets starts the program that writes after each reset, which ends all loads.
func writeAgainAfterResets(r *kit.Run) {
	handled, _ := r.Lab.Parts().Moments.Resets()
	r.Background(func(ctx context.Context) {
		for r.Sleep(ctx, reportInterval) == nil {
			resets, isUnderWay := r.Lab.Parts().Moments.Resets()
			if resets == handled || isUnderWay {
				continue
			}
			handled = resets
			if r.Lab.WriteLoad().Kind == "" { // otherwise the learner or a scenario has chosen a rate
				_ = r.Lab.Load(view.LoadWrites, commands.ScenarioWritesPerSecond) // fails only if the lab has closed
			}
		}
	})
}

// reportLoads reports on all loads that run, for as long as the lab does.
func reportLoads(r *kit.Run) {
	r.Background(func(ctx context.Context) {
		shown := map[view.LoadKind][]kit.Text{}
		for r.Sleep(ctx, reportInterval) == nil {
			for _, s := range r.Lab.Parts().Clients.Loads() {
				shown[s.Kind] = reportLoad(r, s, shown[s.Kind])
			}
			reportRefusals(r)
		}
	})
}

// reportRefusals shows how many lines of the scenario the nodes have refused, and one reply: that to the first malformed line, or else the latest.
func reportRefusals(r *kit.Run) {
	refused := r.Lab.Refusals()
	if len(refused) == 0 {
		return
	}
	shown := refused[len(refused)-1]
	i := slices.IndexFunc(refused, func(x commands.Refusal) bool { return commands.IsMalformed(x.Reply) })
	if i >= 0 {
		shown = refused[i]
	}
	r.Show("Refused lines", "被拒绝的行", r.Say("%d (line %d: %s)", "%d（第 %d 行：%s）", len(refused), shown.Number, shown.Reply), i >= 0)
}

// loadFigureLabels are the words for the figures of one kind of load. Each figure has one label, wherever it is shown.
type loadFigureLabels struct {
	done, wrong, failed, outage, longest kit.Text
	slots                                kit.Text // the name of a shard's figure; a format
}

var labelsByLoadKind = map[view.LoadKind]loadFigureLabels{
	view.LoadWrites: {
		kit.T("Writes acknowledged", "已确认的写入"), kit.T("Acknowledged, now missing", "已确认却丢失的写入"), kit.T("Writes failed", "失败的写入"),
		kit.T("No writes for", "写入已中断"), kit.T("Longest write outage", "最长写入中断"), kit.T("Slots %s", "槽 %s"),
	},
	view.LoadReads: {
		kit.T("Reads answered", "成功的读取"), kit.T("Stale reads", "读到旧值"), kit.T("Reads failed", "失败的读取"),
		kit.T("No reads for", "读取已中断"), kit.T("Longest read outage", "最长读取中断"), kit.T("Reads of slots %s", "读取槽 %s"),
	},
	view.LoadMessages: {
		kit.T("Messages published", "已发布的消息"), kit.T("Published, never arrived", "已发布却没收到"), kit.T("Messages failed", "发布失败的消息"),
		kit.T("No messages for", "发布已中断"), kit.T("Longest message outage", "最长发布中断"), kit.Text{}, // any node takes messages
	},
}

// Figures returns how a program is doing, in words. An outage lasts from the first request that failed to the next one that worked. In a
// cluster each shard has its own outages, and the longest outage is that of any shard.
func Figures(s view.LoadStatus, l kit.Lang) []kit.Measure {
	name := labelsByLoadKind[s.Kind]
	list := []kit.Measure{
		{Name: name.done, Value: strconv.Itoa(s.Done)},
		{Name: name.wrong, Value: strconv.Itoa(s.Wrong), Bad: s.Wrong > 0 && s.Kind == view.LoadWrites}, // wrong reads and lost messages are over, lost writes stay lost
		{Name: name.failed, Value: formatFailures(s)},
	}
	if len(s.Shards) == 0 {
		list = append(list, kit.Measure{Name: name.outage, Value: formatSeconds(s.Without, l), Bad: s.Without > 0})
	}
	for _, part := range s.Shards {
		value := kit.T("ok", "正常").In(l)
		switch {
		case part.Without > 0:
			value = s.Kind.Outage(part.Without).In(l)
		case part.Last > 0:
			value = fmt.Sprintf(kit.T("back after %s", "中断 %s后恢复").In(l), formatSeconds(part.Last, l))
		}
		of := kit.T(fmt.Sprintf(name.slots.En, part.Slots), fmt.Sprintf(name.slots.Zh, part.Slots))
		list = append(list, kit.Measure{Name: of, Value: value, Bad: part.Without > 0})
	}
	return append(list, kit.Measure{Name: name.longest, Value: formatSeconds(s.Longest, l)})
}

// LiveFigures is like [Figures], for a screen. It shows no loss as "?" while some writes can't be read back.
func LiveFigures(s view.LoadStatus, l kit.Lang) []kit.Measure {
	figures := Figures(s, l)
	for i, m := range figures {
		if m.Name == labelsByLoadKind[s.Kind].wrong && s.Wrong == 0 && s.IsUnverified {
			figures[i].Value = "?"
		}
	}
	return figures
}

// IsShardFigure reports whether a figure is about one shard. Its name changes when slots move, so an older one may name slots that no
// master has together any more.
func IsShardFigure(m kit.Measure) bool {
	for _, labels := range labelsByLoadKind {
		if prefix, ok := strings.CutSuffix(labels.slots.En, "%s"); ok && strings.HasPrefix(m.Name.En, prefix) {
			return true
		}
	}
	return false
}

// FiguresForScripts returns a program's figures as integers under keys like "writes.longest_outage_ms", which depend on
// neither wording nor language.
func FiguresForScripts(s view.LoadStatus) map[string]string {
	figures := map[string]string{}
	add := func(key string, n any) { figures[string(s.Kind)+"."+key] = fmt.Sprint(n) }
	add("done", s.Done)
	add("wrong", s.Wrong)
	add("failed", s.Failed())
	add("outage_ms", s.Without.Milliseconds())
	add("longest_outage_ms", s.Longest.Milliseconds())
	for kind, count := range s.Errors {
		add("errors."+kind, count)
	}
	for _, shard := range s.Shards {
		add("slots."+shard.Slots+".outage_ms", shard.Without.Milliseconds())
		add("slots."+shard.Slots+".last_outage_ms", shard.Last.Milliseconds())
	}
	return figures
}

// Summary returns the main figures of a program in one line: its current outage, or else how many requests worked and failed.
func Summary(s view.LoadStatus, l kit.Lang) string { return s.Summary().In(l) }

// reportLoad shows a load's figures in place of those with the earlier names, and returns their names, which change when slots move.
func reportLoad(r *kit.Run, s view.LoadStatus, earlier []kit.Text) (names []kit.Text) {
	figures := Figures(s, r.Lang)
	for _, m := range figures {
		names = append(names, m.Name)
	}
	if !slices.Equal(names, earlier) {
		r.Values.Hide(earlier...)
	}
	for _, m := range figures {
		r.Show(m.Name.En, m.Name.Zh, m.Value, m.Bad)
	}
	return names
}

// formatFailures returns how many requests failed, and with which errors: "45 (CLUSTERDOWN 7, refused 38)".
func formatFailures(s view.LoadStatus) string {
	if len(s.Errors) == 0 {
		return "0"
	}
	return fmt.Sprintf("%d (%s)", s.Failed(), formatErrors(s))
}

func formatErrors(s view.LoadStatus) string {
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(s.Errors)) {
		parts = append(parts, fmt.Sprintf("%s %d", kind, s.Errors[kind]))
	}
	return cmp.Or(strings.Join(parts, ", "), "0")
}

func formatSeconds(d time.Duration, l kit.Lang) string {
	return fmt.Sprintf(kit.T("%.1f s", "%.1f 秒").In(l), d.Seconds())
}
