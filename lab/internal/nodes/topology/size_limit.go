package topology

import (
	"errors"
	"strings"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/node/resp"
)

// maxNodes is the largest number of nodes, so that a slip of the finger doesn't start thousands.
const maxNodes = 250

var (
	errTooManyNodes = say.Errorf("more than %d nodes", "节点超过 %d 个", maxNodes)
	errTooLong      = say.Errorf("the topology is larger than the limit of %d MB: check that it is the right file",
		"拓扑超过了 %d MB 的上限：请确认文件是否正确", textfile.MaxSize>>20)
)

// IsTooLarge reports whether err wraps an error of [SizeLimit.Add].
func IsTooLarge(err error) bool { return errors.Is(err, errTooManyNodes) || errors.Is(err, errTooLong) }

// SizeLimit measures a topology line by line, so that a reader can refuse an oversized one without parsing the rest.
// The zero value is ready to use.
type SizeLimit struct {
	bytes int
	ids   map[string]bool
}

// Add takes the next line that is not empty, without its comment. It returns an error if the topology now has too many
// nodes or bytes. That error quotes nothing, and other mistakes are left to [Parse].
func (s *SizeLimit) Add(line string) error {
	isFirst := s.ids == nil
	if isFirst {
		s.ids = map[string]bool{}
	}
	words, _ := resp.SplitArgs(line)
	switch {
	case len(words) > 1 && words[0] == "node":
		for id := range strings.SplitSeq(words[1], ",") {
			s.ids[id] = true
			if len(s.ids) > maxNodes {
				return errTooManyNodes
			}
		}
	case len(words) > 0 && isFirst:
		shape, _ := parseShape(words[0])
		for _, n := range shape.Nodes {
			s.ids[n.ID] = true
		}
	}
	s.bytes += len(line) + len("\n")
	if s.bytes > textfile.MaxSize {
		return errTooLong
	}
	return nil
}

func checkSize(text string) error {
	var size SizeLimit
	for line := range strings.Lines(text) {
		line = textfile.CutComment(strings.TrimSpace(line))
		if line == "" {
			continue
		}
		if err := size.Add(line); err != nil {
			return err
		}
	}
	return nil
}
