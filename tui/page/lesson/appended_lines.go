package lesson

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab"
)

// skipAppendedLines finishes the next lines if their files have their text already, as after a break or a repair.
// A sentinel doesn't start with the same line twice.
func (m *stepModel) skipAppendedLines() {
	if len(m.current().Needs) == 0 {
		return
	}
	offer := &m.state().offer
	for len(offer.lines.open()) > 0 && isAppended(m.run.lab(), offer.lines.open()[0].Cmd) {
		offer.lines.finishNext()
		offer.detourAt = offer.lines.doneCount()
	}
}

// appendPattern matches the end of any loop, the text and the file.
var appendPattern = regexp.MustCompile(`^(?:for i in \{1\.\.(\d)\}; do )?echo "([^"]+)" >> (\S+\.conf)(?:; done)?$`)

// isAppended reports whether a line appends to configuration files, and all of them have its text.
func isAppended(l *lab.Lab, c kit.Cmd) bool {
	found := appendPattern.FindStringSubmatch(c.Line)
	if found == nil {
		return false
	}
	last, _ := strconv.Atoi(found[1]) // 0 without a loop
	for i := range max(1, last) {
		n := l.Node(strings.ReplaceAll(path.Dir(found[3]), "$i", strconv.Itoa(i+1)))
		if n == nil {
			return false
		}
		text, err := os.ReadFile(n.ConfigFile())
		if err != nil || !slices.Contains(strings.Split(string(text), "\n"), found[2]) {
			return false
		}
	}
	return true
}
