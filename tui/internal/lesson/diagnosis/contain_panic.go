package diagnosis

import (
	"fmt"
	"path"
	"runtime"
	"strings"

	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// ownBug is the kind of the cause that stands in for a diagnosis that has panicked.
const ownBug kinds.Kind = "own-bug"

var ownBugSummary = say.Textf("The lab's diagnosis has failed, so look at the nodes yourself. They keep running.",
	"实验环境的诊断出错了，请自行查看各节点。节点仍在运行。")

// containPanic turns a panic into one more cause, since an empty list would be an all-clear. Defer it.
func (d *Diagnoser) containPanic(causes *[]Cause) {
	reason := recover()
	if reason == nil {
		return
	}
	d.hints, d.health = "", Health{} // the next call judges again, and doesn't show what was found before
	what := fmt.Sprintf("%v (%s)", reason, panicPosition())
	hint := say.Textf("This is a bug in Redis Lab: %s", "这是 Redis Lab 自身的缺陷：%s", what)
	*causes = append(*causes, Cause{Kind: ownBug, Summary: ownBugSummary, Next: NextStep{Hint: hint}})
}

// panicPosition returns the line that has panicked, as "file.go:12".
func panicPosition() string {
	callers := make([]uintptr, 32)
	const skipped = 3 // Callers, this function and containPanic
	frames := runtime.CallersFrames(callers[:runtime.Callers(skipped, callers)])
	for {
		f, more := frames.Next()
		if !strings.HasPrefix(f.Function, "runtime.") || !more {
			return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
		}
	}
}
