package journal

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/say"
)

// MarkIdle records that the Redis commands for a node, from the line with the index first on, have changed nothing.
func (j *Log) MarkIdle(first int, node string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, line := range j.lines[min(first, len(j.lines)):] {
		if line.Node == node && len(line.RedisCommands()) > 0 {
			j.idle = append(j.idle, line)
		}
	}
}

func (j *Log) hasIdle() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.idle) > 0
}

// Faults returns the faults that have struck, and the commands that have changed nothing.
func (j *Log) Faults() (struck, idle []Line) {
	j.mu.Lock()
	defer j.mu.Unlock()
	unmatched := slices.Clone(j.idle) // in simulated time, a line and its idle repetition can be equal
	for _, line := range lists.Filter(j.lines, j.isFault) {
		if i := slices.Index(unmatched, line); i >= 0 {
			idle, unmatched = append(idle, line), slices.Delete(unmatched, i, i+1)
		} else {
			struck = append(struck, line)
		}
	}
	return struck, idle
}

// CheckCommandsStruck returns an error if commands have changed nothing, and no other fault makes up for them. A setting makes up only
// for another setting, since it may just prepare the fault that has missed.
func (j *Log) CheckCommandsStruck() error {
	if !j.hasIdle() { // each reset of a strict lab asks, so don't read all lines again
		return nil
	}
	struck, idle := j.Faults()
	for _, line := range idle {
		if !slices.ContainsFunc(struck, func(other Line) bool { return line.IsSetting() || !other.IsSetting() }) {
			return say.Errorf("%q changed nothing, so no fault was tried; correct that line", "%q 没有改变任何东西，因此没有测试到故障；请修改这一行",
				secret.Hide(line.Text()))
		}
	}
	return nil
}

// ForgetIdle forgets which commands have changed nothing.
func (j *Log) ForgetIdle() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.idle = nil
}
