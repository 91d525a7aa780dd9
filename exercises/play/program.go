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
	"redislab/lab"
)

// The programs that use the topology are the lab's own loads. This file shows the learner what happens to them.

const (
	writesFirst = 20 // a second, from the beginning
	tellEvery   = 500 * time.Millisecond
	settleFor   = 4 * time.Second // after a scenario, to see what happened to the writes
)

// startProgram starts the program that writes. It also starts to report on all loads that run.
func startProgram(_ context.Context, r *kit.Run) error {
	tellAll(r)
	return r.Lab.Load(lab.LoadWrites, writesFirst)
}

// tellAll reports on all loads that run, for as long as the lab does.
func tellAll(r *kit.Run) {
	r.Background(func(life context.Context) {
		for r.Sleep(life, tellEvery) == nil {
			for _, s := range r.Lab.Loads() {
				tell(r, s)
			}
			tellRefusals(r)
		}
	})
}

// tellRefusals shows how many lines of the scenario the nodes have refused, and one reply: that to the first malformed line, or else the latest.
func tellRefusals(r *kit.Run) {
	refused := r.Lab.Refusals()
	if len(refused) == 0 {
		return
	}
	shown := refused[len(refused)-1]
	i := slices.IndexFunc(refused, func(x lab.Refusal) bool { return lab.IsMalformed(x.Reply) })
	if i >= 0 {
		shown = refused[i]
	}
	r.Show("Refused lines", "被拒绝的行", r.Say("%d (line %d: %s)", "%d（第 %d 行：%s）", len(refused), shown.Number, shown.Reply), i >= 0)
}

// writer returns the figures of the program that writes.
func writer(r *kit.Run) lab.LoadStatus {
	for _, s := range r.Lab.Loads() {
		if s.Kind == lab.LoadWrites {
			return s
		}
	}
	return lab.LoadStatus{}
}

// names has the names of the figures for each kind of load. off names an outage of some slots only.
var names = map[lab.LoadKind]struct{ done, wrong, without, longest, errors, off kit.Text }{
	lab.LoadWrites: {
		kit.T("Writes acknowledged", "已确认的写入"), kit.T("Acknowledged, now missing", "已确认却查不到"),
		kit.T("Cannot write for", "已无法写入"), kit.T("Longest time without writing", "最长无法写入"), kit.T("Write errors", "写入错误"),
		kit.T("no writes for %s", "无法写入 %s"),
	},
	lab.LoadReads: {
		kit.T("Reads answered", "已回答的读取"), kit.T("Older than acknowledged", "读到旧值"),
		kit.T("Cannot read for", "已无法读取"), kit.T("Longest time without reading", "最长无法读取"), kit.T("Read errors", "读取错误"),
		kit.T("no reads for %s", "无法读取 %s"),
	},
	lab.LoadMessages: {
		kit.T("Messages published", "已发布的消息"), kit.T("Published, never arrived", "已发布却没收到"),
		kit.T("Cannot publish for", "已无法发布"), kit.T("Longest time without publishing", "最长无法发布"), kit.T("Publishing errors", "发布错误"),
		kit.Text{}, // any node takes messages
	},
}

// Figures returns how a program is doing, in words. In a cluster, the times without writing are those in which no write worked at all.
// Slots that had an outage of their own have a figure each.
func Figures(s lab.LoadStatus, l kit.Lang) []kit.Measure {
	name := names[s.Kind]
	if len(s.Shards) > 1 {
		verb := map[lab.LoadKind]string{lab.LoadWrites: "write", lab.LoadReads: "read"}[s.Kind]
		name.without = kit.T("All slots: cannot "+verb+" for", "全部槽"+name.without.Zh)
		name.longest = kit.T("All slots: longest "+verb+" gap", "全部槽"+name.longest.Zh)
	}
	list := []kit.Measure{
		{Name: name.done, Value: strconv.Itoa(s.Done)},
		{Name: name.wrong, Value: strconv.Itoa(s.Wrong), Bad: s.Wrong > 0 && s.Kind == lab.LoadWrites}, // wrong reads and lost messages are over, lost writes stay lost
		{Name: name.without, Value: kit.Seconds(s.Nothing), Bad: s.Nothing > 0},
	}
	for _, part := range s.Shards {
		if part.Last == 0 {
			continue
		}
		text := kit.T("back after %s", "中断 %s 后恢复")
		if part.Without > 0 {
			text = name.off
		}
		of := kit.T("Slots "+part.Slots, "槽 "+part.Slots)
		if s.Kind == lab.LoadReads { // writes have a figure for the same slots
			of = kit.T("Reads of slots "+part.Slots, "读取槽 "+part.Slots)
		}
		list = append(list, kit.Measure{Name: of, Value: fmt.Sprintf(text.In(l), kit.Seconds(part.Last)), Bad: part.Without > 0})
	}
	return append(list, kit.Measure{Name: name.longest, Value: kit.Seconds(s.LongestNothing)}, kit.Measure{Name: name.errors, Value: errorList(s.Errors)})
}

func tell(r *kit.Run, s lab.LoadStatus) {
	for _, m := range Figures(s, r.Lang) {
		r.Show(m.Name.En, m.Name.Zh, m.Value, m.Bad)
	}
}

func errorList(errors map[string]int) string {
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(errors)) {
		parts = append(parts, fmt.Sprintf("%s %d", kind, errors[kind]))
	}
	return cmp.Or(strings.Join(parts, ", "), "0")
}
