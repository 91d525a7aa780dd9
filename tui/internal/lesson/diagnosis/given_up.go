package diagnosis

import (
	"slices"
	"strconv"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/resp"
)

// SeeGivenUp takes a line whose reply the learner hasn't waited for, and corrects the next steps of the causes that
// Diagnose has just returned. A frozen or cut-off node may still run that line.
func (d *Diagnoser) SeeGivenUp(l *lab.Lab, c kit.Cmd, causes []Cause) {
	defer d.advise(l, causes)
	words, _ := resp.SplitArgs(c.Line)
	if c.Node != kit.LabNode {
		d.adviser.SeeGivenUp(c.Node, words)
		return
	}
	if !slices.Contains(words, "redis-cli") {
		return
	}
	// Any node that the line names by its port may have got it, and the command may begin at any word.
	targets := slices.DeleteFunc(slices.Clone(l.Nodes()), func(n *lab.Node) bool {
		return !slices.Contains(words, strconv.Itoa(n.Port()))
	})
	if len(targets) == 0 {
		targets = l.Nodes()
	}
	for _, n := range targets {
		for i := 0; i < len(words) && n.State() == view.StatePaused; i++ { // behind a cut, redis-cli can't connect
			d.adviser.SeeGivenUp(n.ID(), words[i:])
		}
	}
}
