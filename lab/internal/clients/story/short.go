package story

import (
	"fmt"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/view"
)

// maxShortLines leaves room on a terminal of 24 lines for a test's own message.
const maxShortLines = 12

// Short returns the most telling lines of a story, with their times since began. It first leaves out the steps of
// failovers and the idle waits, and then the oldest lines. It keeps all faults, the test's last steps, the commands
// around the focus, and the last command of each client at each node, even if the story gets longer than usual.
func Short(lines []view.StoryLine, began time.Time, focus Focus) (texts []string) {
	lines = withoutDetails(lines, focus)
	isOmitted := chooseOmitted(lines, focus)
	gap := 0
	for i, line := range lines {
		switch {
		case isOmitted[i]:
			gap++
			continue
		case gap == 1: // a note would take as much room
			texts = append(texts, timedText(lines[i-1], began))
		case gap > 0 && gap == i:
			texts = append(texts, fmt.Sprintf("(%d earlier lines)", gap))
		case gap > 0:
			texts = append(texts, fmt.Sprintf("(%d more lines)", gap))
		}
		gap = 0
		texts = append(texts, timedText(line, began))
	}
	return texts
}

// Whole is like Short, but leaves nothing out.
func Whole(lines []view.StoryLine, began time.Time) []string {
	return lists.Map(lines, func(line view.StoryLine) string { return timedText(line, began) })
}

func timedText(line view.StoryLine, began time.Time) string {
	return fmt.Sprintf("%+7.3f s  %s", line.At.Sub(began).Seconds(), line.Text.En)
}

// withoutDetails leaves out the steps of failovers and the idle waits, oldest first, until the story is short.
func withoutDetails(lines []view.StoryLine, focus Focus) (kept []view.StoryLine) {
	excess := len(lines) - maxShortLines
	for _, line := range lines {
		isDetail := line.Kind == view.StoryEvent || line.Kind == view.StoryIdleWait
		if isDetail && excess > 0 && !focus.beginsChecks(line) {
			excess--
		} else {
			kept = append(kept, line)
		}
	}
	return kept
}

// chooseOmitted marks the oldest lines that aren't essential, until the rest is short. Each gap takes one line.
func chooseOmitted(lines []view.StoryLine, focus Focus) []bool {
	isEssential, isOmitted := essentialLines(lines, focus), make([]bool, len(lines))
	length := len(lines)
	for i := 0; i < len(lines)-1 && length > maxShortLines; i++ {
		isOmitted[i] = !isEssential[i]
		if isOmitted[i] && i > 0 && isOmitted[i-1] {
			length--
		}
	}
	return isOmitted
}

// linesAfterFault is how many lines show the effect of the first fault.
const linesAfterFault = 3

// minTestSteps is how many of a test's last steps a story keeps.
const minTestSteps = 2

func essentialLines(lines []view.StoryLine, focus Focus) []bool {
	type route struct{ client, node string }
	isEssential, hasLine := make([]bool, len(lines)), map[route]bool{}
	firstFault, steps := len(lines), 0
	for i, line := range slices.Backward(lines) {
		r := route{line.Client, line.Node}
		isLastOfRoute := line.Client != "" && !hasLine[r]
		isEssential[i] = line.Kind == view.StoryFault || isLastOfRoute || focus.beginsChecks(line)
		hasLine[r] = true
		if line.Kind == view.StoryTestStep {
			steps++
			isEssential[i] = steps <= minTestSteps
		}
		if line.Kind == view.StoryFault && line.Seq >= focus.Seq {
			firstFault = i
		}
	}
	left := linesAfterFault
	for i := max(0, firstFault-1); i < len(lines) && left > 0; i++ {
		isEssential[i] = true
		if i > firstFault && lines[i].Kind != view.StoryFault {
			left--
		}
	}
	if focus.Client != "" {
		for _, i := range nearestCommands(lines, firstFault, focus.Client) {
			isEssential[i] = true
		}
	}
	return isEssential
}

// nearestCommands returns the indexes of a client's commands just before and after a fault. Those of a rival may stand
// in between.
func nearestCommands(lines []view.StoryLine, fault int, client string) []int {
	var own []int
	for i, line := range lines {
		if line.Client == client {
			own = append(own, i)
		}
	}
	at, _ := slices.BinarySearch(own, fault)
	return own[max(0, at-linesAfterFault):min(len(own), at+linesAfterFault)]
}
