package diagnosis

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// NextStep is the runbook's advice on a cause, as lines for the prompt.
type NextStep struct {
	Lines []kit.Cmd
	Hint  say.Text // what to look for, if the lines only look

	Cost       say.Text // continues "the repair …"; zero if it loses nothing
	LostWrites int      // that it is sure to lose
}

// IsRepair reports whether the lines change something.
func (s NextStep) IsRepair() bool { return len(s.Lines) > 0 && s.Hint == say.Text{} }

// HasCost reports whether the lines lose data, or may do so.
func (s NextStep) HasCost() bool { return s.Cost != say.Text{} }

// Equal reports whether two steps have the same lines.
func (s NextStep) Equal(o NextStep) bool { return slices.Equal(s.Lines, o.Lines) }

// OnTab returns the line that a key may put on the prompt, below some causes. It never costs data.
func OnTab(causes []Cause) (kit.Cmd, bool) {
	if len(causes) == 0 || len(causes[0].Next.Lines) == 0 || causes[0].Next.HasCost() {
		return kit.Cmd{}, false
	}
	return causes[0].Next.Lines[0], true
}

// advise adds the next steps. A symptom has that of its cause, unless only the symptom has a repair.
func (d *Diagnoser) advise(l *lab.Lab, causes []Cause) {
	var root NextStep
	for i := range causes {
		c := &causes[i]
		if !c.IsSymptom || !root.IsRepair() {
			c.Next = nextStepOf(l, d.passwords, d.adviser.Advise(c.Kind, c.Nodes))
		}
		if !c.IsSymptom {
			root = c.Next
		} else if !c.Next.IsRepair() {
			c.Next = root
		}
	}
}

var labCommands = map[evidence.Verb]string{
	evidence.StartNode: "restart", evidence.ResumeNode: "resume", evidence.RepairNode: "repair",
}

func nextStepOf(l *lab.Lab, passwords map[string]string, r evidence.Remedy) NextStep {
	s := NextStep{Hint: r.Hint, Cost: r.Cost.Text, LostWrites: r.Cost.Writes}
	for i, a := range r.Actions {
		if i > 0 && a.Verb == r.Actions[i-1].Verb && labCommands[a.Verb] != "" {
			s.Lines[len(s.Lines)-1].Line += " " + a.Node.Name
		} else {
			s.Lines = append(s.Lines, lineOf(l, passwords, a))
		}
	}
	return s
}

func lineOf(l *lab.Lab, passwords map[string]string, a evidence.Action) kit.Cmd {
	id := a.Node.Name
	cat := func(path func(*lab.Node) string) kit.Cmd {
		if n := l.Node(id); n != nil {
			return kit.AtLab("cat " + id + "/" + filepath.Base(path(n)))
		}
		return kit.AtLab("ls")
	}
	switch a.Verb {
	case evidence.SendCommand:
		if password := passwords[id]; password != "" && l.Node(id) != nil { // the prompt may not be logged in
			return kit.AtLab(withLogin(l.Node(id), password, a.Words))
		}
		words := make([]string, len(a.Words))
		for i, w := range a.Words {
			words[i] = resp.Word(w)
		}
		return kit.At(id, strings.Join(words, " "))
	case evidence.HealNetwork:
		return kit.AtLab("heal")
	case evidence.RepairSlots:
		return kit.AtLab("fix-slots")
	case evidence.RepairAOF:
		return kit.AtLab("check-aof " + id + " --fix")
	case evidence.ShowConfig:
		return cat((*lab.Node).ConfigFile)
	case evidence.ShowLog:
		return cat(func(n *lab.Node) string { return n.Part().LogFile() })
	}
	return kit.AtLab(labCommands[a.Verb] + " " + id)
}

var plainWord = regexp.MustCompile(`^[\w./:-]+$`)

// withLogin returns a line for the lab's shell, which is the same on every system.
func withLogin(n *lab.Node, password string, command []string) string {
	words := []string{"redis-cli", "-p", strconv.Itoa(n.Port()), "-a", password}
	if n.Host() != "127.0.0.1" {
		words = slices.Insert(words, 1, "-h", n.Host())
	}
	words = append(words, command...)
	for i, w := range words {
		escaped := resp.EscapeControls(strings.NewReplacer(`\`, `\\`, "'", `\'`, "\n", `\n`).Replace(w))
		if escaped != w {
			words[i] = "$'" + escaped + "'"
		} else if !plainWord.MatchString(w) {
			words[i] = "'" + w + "'"
		}
	}
	return strings.Join(words, " ")
}

// inform tells the adviser what a look has shown of the nodes.
func (k *look) inform(adviser *evidence.LabAdviser) {
	adviser.SeeView(k.view)
	badDisks, stopped := map[string]bool{}, map[string]bool{}
	for _, e := range k.lab.Events() {
		switch e.Kind {
		case view.EventStopped, view.EventKilled, view.EventExited, view.EventDamaged, view.EventDiskLost, view.EventPowerOff:
			stopped[e.Node] = e.Kind == view.EventStopped
		}
		if e.Kind == view.EventRepaired || e.Kind == view.EventDamaged && strings.HasSuffix(e.Fields["kind"], "-disk") {
			badDisks[e.Node] = e.Kind == view.EventDamaged
		}
	}
	for _, n := range k.view.Nodes {
		known := evidence.LabNode{Settings: k.settings(n.ID), HasBadDisk: badDisks[n.ID], WasStopped: stopped[n.ID]}
		filesMatter := n.Ended() || known.Settings["appendonly"] == "yes" // it may have ignored a snapshot
		if node := k.lab.Node(n.ID); node != nil && filesMatter {
			known.File = configOf(node)
			known.Files = k.dataFiles(node, known.File)
			if known.Files != nil {
				known.Folder = os.DirFS(node.Dir())
			}
		}
		adviser.SeeNode(n, known, k.report)
	}
}

// dataFiles returns nil if the node keeps its data elsewhere than in its folder.
func (k *look) dataFiles(n *lab.Node, config *evidence.ConfigFile) []string {
	_, isInContainer := k.lab.Backend().(backend.FileCopier)
	entries, err := os.ReadDir(n.Dir())
	if isInContainer || err != nil || config == nil || filepath.Base(config.Value("dir")) != filepath.Base(n.Dir()) {
		return nil
	}
	names := []string{}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}
