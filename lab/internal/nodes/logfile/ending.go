package logfile

import (
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// Ending returns the end of a node's log, up to the reason of a crash, for an error about it.
func Ending(logs []string) say.Text {
	if len(logs) == 0 {
		return say.Text{}
	}
	for i, line := range slices.Backward(logs) { // a crash report has a hundred lines after the reason
		if strings.Contains(line, "Guru Meditation:") {
			logs = logs[:i+1]
			break
		}
		if strings.Contains(line, " is starting ") {
			break
		}
	}
	return say.Textf("; its log ends:\n  %s", "；日志的最后几行：\n  %s", strings.Join(lists.Tail(logs, 5), "\n  "))
}
