package lesson

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/step"
)

// stepWorld answers the step machine's questions.
type stepWorld struct {
	run     *labRun
	seen    *labState
	console *consoleModel
}

func (w stepWorld) Commands() []kit.Cmd       { return w.run.session.Commands() }
func (w stepWorld) Look() []kit.Cmd           { return w.run.session.Look() }
func (w stepWorld) Trouble() kit.Trouble      { return w.run.session.Trouble() }
func (w stepWorld) Resolve(c kit.Cmd) kit.Cmd { return w.console.Resolve(c.Input()) }
func (w stepWorld) IsSending() bool           { return w.console.Busy() }
func (w stepWorld) HasWaitingLines() bool     { return len(w.console.Waiting()) > 0 }
func (w stepWorld) Answers(node string) bool  { return w.seen.view.Node(node).Answers() }
func (w stepWorld) HasAutoFailover() bool     { return w.seen.hasAutoFailover() }

func (w stepWorld) Effect(c kit.Cmd) (e step.Effect) {
	l := w.run.lab()
	if l == nil || c.Node != kit.LabNode {
		return e
	}
	spec, names := commands.Lookup(l.Parts().Commands.Shell().Equivalent(c.Line))
	switch spec.Name {
	case "kill", "stop":
		e.States = []view.NodeState{view.StateKilled, view.StateStopped}
		e.IsMoot = slices.ContainsFunc(names, w.isDeadOrGone)
	case "restart", "resume":
		e.States = []view.NodeState{view.StateUp}
	case "pause":
		e.States = []view.NodeState{view.StatePaused}
	default:
		return e
	}
	e.Nodes, e.Holds = names, len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool {
		n := l.Node(name)
		return n == nil || !slices.Contains(e.States, n.State())
	})
	return e
}

// isDeadOrGone reports whether a node's name, or "master", stands for no running node.
func (w stepWorld) isDeadOrGone(name string) bool {
	if name == string(view.Master) {
		return len(w.seen.view.Nodes) > 0 && !slices.ContainsFunc(w.seen.view.Nodes, isRunningMaster)
	}
	n := w.run.lab().Node(name)
	if n != nil {
		return n.State() == view.StateKilled || n.State() == view.StateStopped
	}
	return slices.ContainsFunc(w.seen.topologySpec.Nodes, func(n backend.NodeSpec) bool { return n.ID == name })
}

func isRunningMaster(n view.NodeView) bool { return n.Role == view.Master && !n.Ended() }

func (w stepWorld) EndsForGood(c kit.Cmd) bool {
	l := w.run.lab()
	mayRestart := w.seen.usesSetting(backend.OrchestratorSetting)
	return l != nil && !mayRestart && c.ControlsContainers(l) && step.LabSpec(c).EndsNode
}

// appendPattern matches the end of any loop, the text and the file.
var appendPattern = regexp.MustCompile(`^(?:for i in \{1\.\.(\d)\}; do )?echo "([^"]+)" >> (\S+\.conf)(?:; done)?$`)

func (w stepWorld) IsAppended(c kit.Cmd) bool {
	l, found := w.run.lab(), appendPattern.FindStringSubmatch(c.Line)
	if l == nil || found == nil {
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
