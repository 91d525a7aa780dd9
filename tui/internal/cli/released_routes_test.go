package cli

import (
	"path"
	"regexp"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page/app"
)

// releasedRoutes has state folders that the program of e507c643 wrote in a terminal, with TMPDIR=/tmp/gone. A script
// took each main route from its start, and quit here and there. A folder's name begins with the document's number.
//
// No file was edited, but some were left out to save room. 1-cluster and 3-promotion have all checkpoints of their last
// lab, and the other folders only the last checkpoint of each lab.
const releasedRoutes = "routes-e507c643/"

// routeStop is a folder in releasedRoutes, and what the release itself showed when it opened that folder.
type routeStop struct {
	folder  string
	section string // to which Continue leads
	passed  string // the sections
	hasKeys bool   // the learner is in a lab with their own keys
}

// routeStops begins with one stop on each route. Those without keys are in labs whose steps the release recorded
// under the lessons that it had borrowed them from.
var routeStops = []routeStop{
	{"1-cluster", "4.2", "1 2.1 2.2 2.3 2.4 3.1 3.2 3.3 4.1", true},
	{"2-slots-and-settings", "2", "1", false}, // left just after the last step of section 1
	{"3-promotion", "6", "1 2 3 4 5", true},   // left after the step's prediction
	{"4-replica-protocol", "2", "1", false},
	{"5-arrange-replicas", "4.2.1.1", "4.1", false},

	{"1-inside-a-cluster", "4.2.3", "1 2.1 2.2 2.3 2.4 3.1 3.2 3.3 4.1 4.2 4.2.1 4.2.2", true},
	{"2-grown-cluster", "5.2", "1 2 3.1 3.2 3.3 3.4 3.5 4 5.1", true},
	{"3-sentinels-at-work", "7", "1 2 3 4 5 6", false},
	{"3-several-masters", "8", "1 2 3 4 5 6 7", false},
	{"4-sentinel-protocol", "4", "1 2 3", false},
	{"4-cluster-protocol", "6", "1 2 3 4 5", false},
	{"5-sentinels-at-work", "4.2.2", "4.1 4.2.1.1 4.2.1.2 4.2.1.3", false},
	{"5-build-and-split", "4.2.3.3", "4.1 4.2.1.1 4.2.1.2 4.2.1.3 4.2.2 4.2.3.1 4.2.3.2", false},
	{
		"5-operate-a-cluster", "4.2.3.7",
		"4.1 4.2.1.1 4.2.1.2 4.2.1.3 4.2.2 4.2.3.1 4.2.3.2 4.2.3.3 4.2.3.4 4.2.3.5 4.2.3.6", false,
	},
}

func TestReleasedRoutesContinue(t *testing.T) {
	for _, stop := range testset.Variants(5, routeStops) {
		t.Run(stop.folder, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l, section := pressContinue(t, releasedRoutes+stop.folder)
				if section != stop.section {
					t.Errorf("Continue leads to section %s, want %s", section, stop.section)
				}
				if stop.hasKeys {
					checkOwnKeys(t, l, "node-1")
				}
			})
		})
	}
}

func TestReleasedSectionsStayPassed(t *testing.T) {
	for _, stop := range routeStops {
		t.Run(stop.folder, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				if got := passedSections(t, releasedRoutes+stop.folder); got != stop.passed {
					t.Errorf("passed sections = %q, want %q", got, stop.passed)
				}
			})
		})
	}
}

// pressContinue chooses Continue on the start screen, and returns the lab and the number of the section that open.
func pressContinue(t *testing.T, folder string) (l *lab.Lab, section string) {
	cues := []cue{{"Continue", "c"}}
	if path.Base(folder) == "1-inside-a-cluster" { // these sections now use the learner's cluster, so the lab asks
		cues = append(cues, cue{"You left your nodes", "1"})
	}
	l, status := continueWalkthrough(t, folder, cues)
	if status.Section == nil {
		t.Fatalf("Continue leads to %q, want a main route", status.Lesson.ID)
	}
	return l, status.Section.Number
}

// passedSections returns the numbers that have a tick in the list of the folder's document.
func passedSections(t *testing.T, folder string) string {
	cfg, _ := releasedAppConfig(t, folder)
	cfg.OpenDocumentID = "document-" + path.Base(folder)[:1]
	screen, _ := app.New(cfg).Update(tea.WindowSizeMsg{Width: 80, Height: 60})
	var numbers []string
	for _, m := range regexp.MustCompile(`✓ ([\d.+]+) `).FindAllStringSubmatch(screen.View(), -1) {
		numbers = append(numbers, m[1])
	}
	return strings.Join(numbers, " ")
}

// checkOwnKeys reads, through a node, the keys that the learner has added to the released labs.
func checkOwnKeys(t *testing.T, l *lab.Lab, node string) {
	t.Helper()
	for _, c := range []struct{ command, want string }{
		{"get mine", "née 数"},
		{"get later", "soon"},
		{"ttl later", `\d{9,10}`}, // until 2096; that date moves in simulated time, which begins in 2000
		{"lrange list 0 -1", "a b c"},
		{"hgetall hash", "f v"},
		{"smembers set", "7"},
		{"zrange zset 0 -1 withscores", `a 1\.5`},
		{"xrange stream - +", "1-1 f v"},
		{"xpending stream g", "1 1-1 1-1 me 1"},
	} {
		wantReply(t, l, node, "-c "+c.command, c.want)
	}
}
