package topo

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/lipgloss"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// deployment is what only events tell about the surroundings of the nodes. Its maps are replaced and never changed.
type deployment struct {
	lastMoves    map[string]view.Event // by node: its latest change of address
	restartTimes map[string]time.Time  // by node: when the orchestrator starts it again
	rolloutStep  view.Event            // the latest step of a rolling update that is under way
}

// AddEvent takes the next event of the lab.
func (s *Stage) AddEvent(e view.Event) {
	switch e.Kind {
	case view.EventMoved, view.EventMoveStopped:
		s.reshard.addEnd(e)
	case view.EventNewIP:
		s.lastMoves = withEntry(s.lastMoves, e.Node, e)
	case view.EventRestartDue:
		delay, _ := time.ParseDuration(e.Fields["delay"]) // the lab has formatted it
		s.restartTimes = withEntry(s.restartTimes, e.Node, e.At.Add(delay))
	case view.EventStarted:
		if !s.restartTimes[e.Node].IsZero() {
			s.restartTimes = withEntry(s.restartTimes, e.Node, time.Time{})
		}
	case view.EventRollout:
		if s.rolloutStep = e; e.Fields["step"] == "end" {
			s.rolloutStep = view.Event{}
		}
	}
}

func withEntry[V any](m map[string]V, key string, value V) map[string]V {
	changed := make(map[string]V, len(m)+1)
	maps.Copy(changed, m)
	changed[key] = value
	return changed
}

// note is a statement below the nodes, in several lengths, the longest first.
type note struct {
	style lipgloss.Style
	texts []string
}

// noteLines returns the notes about the deployment in at most room lines, or else in one. Notes share lines if they must.
func (d drawer) noteLines(width, room int) (lines []string) {
	notes := slices.Concat(d.placeNotes(), d.addressNotes(), d.orchestratorNotes())
	for room = max(1, room); len(notes) > 0; room-- {
		count := (len(notes) + room - 1) / room
		lines, notes = append(lines, joinNotes(notes[:count], width)), notes[count:]
	}
	return lines
}

// joinNotes returns notes as one line. Each is as long as it can be while the later ones still fit.
func joinNotes(notes []note, width int) string {
	const gap = "  "
	parts := make([]string, len(notes))
	for _, n := range notes {
		width -= widget.Width(n.texts[len(n.texts)-1] + gap)
	}
	for i, n := range notes {
		width += widget.Width(n.texts[len(n.texts)-1])
		text := firstFitting(width+len(gap), n.texts...)
		parts[i], width = n.style.Render(text), width-widget.Width(text)
	}
	return strings.Join(parts, gap)
}

// orchestratorNotes says which nodes the orchestrator restarts next, and how far a rolling update has got.
func (d drawer) orchestratorNotes() (notes []note) {
	var ids []string
	soonest := math.Inf(1)
	for _, n := range d.view.Nodes {
		if at := d.restartTimes[n.ID]; n.Ended() && at.After(d.view.At) {
			switch left := math.Ceil(at.Sub(d.view.At).Seconds()); {
			case left < soonest:
				ids, soonest = []string{n.ID}, left
			case left == soonest:
				ids = append(ids, n.ID)
			}
		}
	}
	if format := "↻ " + i18n.DiagramRestartDueFmt.In(d.lang); len(ids) > 0 {
		notes = append(notes, note{d.theme.Accent, []string{
			fmt.Sprintf(format, d.nameEnds(ids), soonest), fmt.Sprintf(format, d.countNodes(ids), soonest), "↻ " + fmt.Sprintf(i18n.DiagramRestartInFmt.In(d.lang), soonest),
		}})
	}
	if text := d.rolloutStep.In(d.lang); text != "" {
		notes = append(notes, note{d.theme.Accent, []string{"↻ " + text, "↻ " + i18n.DiagramRollout.In(d.lang)}})
	}
	return notes
}

// endpointLines returns the line that says where the endpoint sends new connections; none without an endpoint.
func (d drawer) endpointLines(width int) []string {
	e := d.view.Endpoint
	if e == nil {
		return nil
	}
	arrow, targets := d.theme.Good.Render("────▶"), slices.Clone(e.Targets)
	for i, id := range targets {
		if n := d.view.Node(id); !isActiveMaster(n) {
			trouble := d.stateWord(n)
			if n.LoadedPercent > 0 && n.Answers() {
				trouble = d.keyCountLabel(n)
			} else if n.Answers() {
				trouble = d.theme.Warn.Render(i18n.TopoReplica.In(d.lang))
			}
			arrow, targets[i] = d.theme.Warn.Render("────▶"), id+" ("+trouble+")"
		}
	}
	if len(targets) == 0 {
		arrow, targets = d.theme.Bad.Render("╌╌╌╌╳"), []string{i18n.DiagramNowhere.In(d.lang)}
	}
	name, to := d.theme.Bold.Render("["+i18n.DiagramEndpoint.In(d.lang)+"]")+" ", arrow+" "+strings.Join(targets, " + ")
	long, settings := name+i18n.DiagramNewConnections.In(d.lang)+" "+to, "  "+d.theme.Faint.Render(e.Settings)
	if d.HideSolution {
		settings = ""
	}
	return []string{firstFitting(width, long+settings, name+to+settings, long, name+to)}
}

// syncProgress returns how much of its master's snapshot a replica has received, if that stands for a large data set; or else "".
func (d drawer) syncProgress(n view.NodeView) string {
	if size := d.view.Node(n.MasterID).DataSet; size > 0 {
		return fmt.Sprintf("%d%%", min(100, 100*n.SyncedBytes/size))
	}
	return ""
}

// formatDataSet returns a size in Redis's units, as the setting dataset takes it.
func formatDataSet(bytes int64) string {
	size, unit := float64(bytes), 0
	for ; size >= 1024 && unit < 3; unit++ {
		size /= 1024
	}
	return strconv.FormatFloat(math.Round(size*10)/10, 'f', -1, 64) + []string{"b", "kb", "mb", "gb"}[unit]
}
