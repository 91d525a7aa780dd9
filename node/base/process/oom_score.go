package process

import (
	"os"
	"strconv"
	"strings"
)

// oomScoreFile tells Linux how readily to kill the process when memory runs out.
const oomScoreFile = "/proc/self/oom_score_adj"

// OOMScore changes how readily the system kills the process when memory runs out. It remembers the original score. The zero value is ready.
type OOMScore struct {
	changed       bool
	originalScore int
}

// Set applies oom-score-adj: "no" restores the original score, "relative" adds value to it, and "absolute" takes value itself.
func (s *OOMScore) Set(mode string, value int) error {
	if mode == "no" && !s.changed {
		return nil
	}
	if !s.changed {
		text, err := os.ReadFile(oomScoreFile)
		if err != nil {
			return err
		}
		if s.originalScore, err = strconv.Atoi(strings.TrimSpace(string(text))); err != nil {
			return err
		}
	}
	s.changed = mode != "no"
	score := s.originalScore
	switch mode {
	case "no":
		value = 0
	case "absolute":
		score = 0
	}
	score = min(max(score+value, -1000), 1000)
	return os.WriteFile(oomScoreFile, []byte(strconv.Itoa(score)), 0o644)
}
