package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync/atomic"

	"redislab/lab/base/output"
	"redislab/lab/base/secret"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/tui/internal/lesson/headless"
)

// printProgress says every few seconds how far a search has got, until stop is called. The search passes its reports to progress.
func (s searchFlags) printProgress(out io.Writer, lang say.Lang) (progress func(explore.Report), stop func()) {
	var status atomic.Value
	if s.program == nil {
		goal := say.Textf("a way to lose an acknowledged write", "丢失已确认写入的办法")
		if s.acceptsLoss {
			goal = say.Textf("faults from which the topology never recovers", "使拓扑无法恢复的故障")
		}
		fmt.Fprintln(out, say.Sprintf(lang, "Searching for %s. Ctrl-C stops.", "正在寻找%s。按 Ctrl-C 停止。", goal))
		status.Store(say.Sprintf(lang, "trying the topology without faults", "正在试运行没有故障的拓扑"))
	} else {
		fmt.Fprintln(out, say.Sprintf(lang, "Searching for faults that your program doesn't survive, on %s. Ctrl-C stops.", "正在寻找你的程序无法承受的故障，拓扑：%s。按 Ctrl-C 停止。",
			secret.Hide(s.topology)))
		status.Store(say.Sprintf(lang, "waiting for the program's first runs; it must end by itself", "正在等待程序的前几次运行；它必须自行结束"))
	}
	return func(r explore.Report) {
		text := r.Summary()
		if r.IsReducing {
			text = say.Textf("schedule %d has failed; reducing and replaying it: run %d of usually 10 to 40", "第 %d 个故障计划失败；正在精简并重放：已运行 %d 次，通常需要 10 到 40 次", r.Tried, r.Reruns)
		} else if s.keepsGoing {
			text = say.Textf("%s; distinct failures: %d", "%s；不同的失败：%d", text, len(r.Failures()))
		} else if f := r.Failure; f != nil {
			text = say.Textf("%d of %d schedules; one failure repeats in only %d of %d replays, so the search goes on. Ctrl-C shows that failure",
				"故障计划 %d/%d；已发现的失败在 %[4]d 次重放中只出现 %[3]d 次，搜索继续。按 Ctrl-C 查看它", r.Tried, r.Wanted, f.Repeated, f.Replays)
		}
		status.Store(text.In(lang))
	}, headless.StartProgress(out, func() string { return status.Load().(string) })
}

func (s searchFlags) printResult(out io.Writer, lang say.Lang, r explore.Report, file string) error {
	if r.Retried > 0 {
		fmt.Fprintln(out, say.Sprintf(lang, "Schedules that failed while this machine was overloaded, and passed when run alone: %d. Lower --parallel or --speed to avoid that.",
			"有 %d 个故障计划在机器过载时失败，单独运行时通过。降低 --parallel 或 --speed 可以避免。", r.Retried))
	}
	for _, slip := range r.Slips() {
		printLine(out, say.Sprintf(lang, "Warning about the program's own faults: %s",
			"关于程序自身故障的警告：%s", slip.Problem))
	}
	switch v, reason := r.Verdict(); v {
	case verdict.NotJudged:
		return say.Errorf("not judged, stopped after %s: %s", "无法判定，已停止：%s。%s", r.Summary(), s.hide(reason.In(lang)))
	case verdict.Passed:
		result := say.Textf("No write was lost in %s.", "没有写入丢失：%s。", r.Summary())
		if s.program != nil {
			result = say.Textf("The program survived %s.", "程序全部通过：%s。", r.Summary())
		} else if s.acceptsLoss {
			result = say.Textf("Once its faults had ended, the topology recovered in %s. An outage while a fault lasts doesn't count.",
				"故障结束后，拓扑每次都恢复了：%s。故障持续期间的中断不计在内。", r.Summary())
		}
		fmt.Fprintln(out, say.Sprintf(lang, "%s\n%s\nThat is no proof: try a larger --budget, or more --schedules.", "%s\n%s\n这不是证明：可以试试更大的 --budget 或更多的 --schedules。", result, r.Coverage()))
		return nil
	}
	fmt.Fprintln(out, say.Sprintf(lang, "Found after %s.", "已找到：%s。", r.Summary()))
	all := r.Failures()
	for i, f := range all {
		if len(all) > 1 {
			fmt.Fprintln(out, say.Sprintf(lang, "\n=== Failure %d of %d %s", "\n=== 失败 %d/%d %s", i+1, len(all), f.Story.Code))
		}
		name, ext := file, filepath.Ext(file)
		if i > 0 && file != "" {
			name = fmt.Sprintf("%s-%d%s", strings.TrimSuffix(file, ext), i+1, ext)
		}
		r.Failure = f
		if err := s.printFailure(out, lang, r, name); err != nil {
			return err
		}
	}
	return errLessonsFailed
}

// cases returns a test case for each failure, or one for the whole search. err is the search's error.
func (s searchFlags) cases(r explore.Report, err error, lang say.Lang) (cases []headless.Case) {
	v, text := r.Verdict()
	switch {
	case err != nil:
		v, text = verdict.NotJudged, say.Textf("%s", "%s", err)
	case v == verdict.Passed:
		text = r.Summary()
	case v == verdict.Failed:
		for i, f := range r.Failures() {
			name := fmt.Sprint(i+1, " ", cmp.Or(f.Story.Code, "failure"))
			cases = append(cases, headless.Case{Name: name, Verdict: v, Text: s.hide(f.Output[strings.LastIndex(f.Output, "\n")+1:] + "\n" + f.In(lang))})
		}
		return cases
	}
	return []headless.Case{{Name: "search", Verdict: v, Text: s.hide(text.In(lang))}}
}

// printFailure prints the report's failure, and saves its scenario.
func (s searchFlags) printFailure(out io.Writer, lang say.Lang, r explore.Report, file string) error {
	fmt.Fprintln(out, s.hide(r.Failure.In(lang)))
	file = cmp.Or(file, freeName("explore-%d.txt"))
	place, err := output.CheckSealed(file, isFinding)
	if err == nil {
		if secret.IsIn(r.File()) {
			place.MakePrivate()
		}
		err = place.WriteString(r.File())
	}
	if err != nil {
		return say.Errorf("--out: %w. You can also copy the scenario from above", "--out：%w。也可以复制上面的场景", err)
	}
	if s.program != nil {
		program := secret.HideAll(s.program, s.topology, secret.Args(s.program))
		fmt.Fprintln(out, say.Sprintf(lang, "To replay it with your program: %s", "用你的程序重放：%s", replayCommand(file, s.speed, r.Failure.Lasted, program)))
	}
	fmt.Fprintln(out, say.Sprintf(lang, "To watch it: redislab play %s", "观看回放：redislab play %s", say.ShellPath(file)))
	return nil
}
