package cli

import (
	"io"
	"slices"

	"redislab/lab/control"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/headless"
)

// controlOptions returns the options of the control API. Those for a command prepare the check at its end.
func (f *upFlags) controlOptions(w io.Writer) control.Options {
	o := f.control
	o.KeepChecks, o.TrustChecks = f.program != nil, f.program != nil
	o.ReadsFirst = true
	o.KeptCopy = func(folder string) {
		printLine(w, say.Sprintf(o.Lang, "redislab: the check's repair may have erased data; the earlier data is in %s",
			"redislab: 检查时的修复可能清除了数据；之前的数据已保存到 %s", resp.EscapeControls(folder)))
	}
	return o
}

// finalChecks repairs the lab only if the result can still change the exit status.
func (f *upFlags) finalChecks(w io.Writer, s *control.Server, programStatus int) (control.Checks, error) {
	if programStatus != exitOK {
		return s.Inspect(f.ctx)
	}
	stop := headless.StartProgress(w, func() string {
		return say.Sprintf(f.control.Lang, "waiting for Redis to recover, to look for the acknowledged writes",
			"正在等待 Redis 恢复，以查找已确认的写入")
	})
	defer stop()
	return s.Check(f.ctx)
}

// checkProgram checks what a program that has ended has reported, prints what is wrong, and returns up's exit status.
func (f *upFlags) checkProgram(w io.Writer, s *control.Server, programStatus int) int {
	lang := f.control.Lang
	checks, err := f.finalChecks(w, s, programStatus)
	printFinding := func(v verdict.Verdict, reason string) {
		printLine(w, say.Sprintf(lang, "redislab: check %s: %s", "redislab: 检查%s：%s", v.In(lang), reason))
	}
	for _, failure := range checks.Failures {
		printFinding(verdict.Failed, failure)
	}
	for _, slip := range checks.Slips {
		if slices.Contains(checks.Mistakes, slip) {
			printFinding(verdict.NotJudged, slip)
		} else {
			printLine(w, say.Sprintf(lang, "redislab: warning: %s", "redislab: 警告：%s", slip))
		}
	}
	if err != nil && f.ctx.Err() != nil {
		err = say.Errorf("interrupted while looking for acknowledged writes", "查找已确认的写入时被中断")
	}
	if err != nil {
		printFinding(verdict.NotJudged, say.In(lang, err))
	}
	hasPassed := len(checks.Failures) == 0 && len(checks.Mistakes) == 0 && err == nil
	if programStatus == exitOK && !hasPassed {
		return exitFailed
	}
	return programStatus
}
