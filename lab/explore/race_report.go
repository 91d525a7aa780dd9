package explore

import (
	"regexp"
	"strings"
)

// raceHeading begins a report of Go's race detector.
const raceHeading = "WARNING: DATA RACE"

// raceReportPattern matches such a report with the rules around it. Its end may be cut off.
var raceReportPattern = regexp.MustCompile(`(?s)(?:={18}\n)?(` + raceHeading + `\n.*?)(?:={18}\n?|$)`)

// maxRaceStackLines is how many lines of each access are shown: a title and four frames.
const maxRaceStackLines = 9

// cutRaceReports returns the heading and both accesses of an output's first data race, and the output without any
// race reports.
func cutRaceReports(output string) (race []string, rest string) {
	match := raceReportPattern.FindStringSubmatch(output)
	if match == nil {
		return nil, output
	}
	race = []string{raceHeading}
	stacks := strings.Split(strings.TrimPrefix(match[1], raceHeading+"\n"), "\n\n")
	for _, stack := range stacks[:min(len(stacks), 2)] {
		lines := splitLines(stack)
		race = append(race, lines[:min(len(lines), maxRaceStackLines)]...)
	}
	return race, raceReportPattern.ReplaceAllString(output, "")
}
