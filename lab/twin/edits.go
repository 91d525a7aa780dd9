package twin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/carry"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
)

// edited is a twin of changed deployment files, and the steps that lead there. Without steps, the files can't express the change.
type edited struct {
	twin  *Twin
	steps []evidence.Text
}

// editKey names changes to one reading of the files.
type editKey struct {
	deployment *deploy.Deployment
	changes    string
}

// applyRemedy changes a twin, which it may reuse. For a twin of deployment files, it changes those and reads them again.
func (e *examiner) applyRemedy(t *Twin, r remedy) (edited, error) {
	if t.origin.deployment == nil {
		return edited{t, r.apply(t)}, nil
	}
	wanted := t.clone()
	steps := r.apply(wanted)
	changes := changesBetween(t, wanted)
	got, err := e.edit(t, changes)
	isWorse := got.twin != nil && (len(got.twin.origin.flaws) > len(t.origin.flaws) || len(got.twin.doubts()) > len(t.doubts()))
	if err != nil || got.steps == nil || isWorse {
		return edited{twin: t}, err
	}
	if t.origin.options.Anonymize { // the user's own terms are names
		got.steps = steps
	} else if slices.ContainsFunc(changes, func(c deploy.Change) bool { return c.Directive == "appendonly" }) {
		got.steps = append(slices.Clip(got.steps), textf("Send `CONFIG SET appendonly yes` to each running server first, or it restarts without its snapshot.",
			"请先向每个运行中的服务器发送 `CONFIG SET appendonly yes`，否则它重启时不会加载快照。"))
	}
	return got, nil
}

// edit makes as many of some changes as a twin's deployment files can express.
func (e *examiner) edit(t *Twin, changes []deploy.Change) (got edited, err error) {
	d := t.origin.deployment
	key := editKey{d, fmt.Sprint(changes)}
	if known, ok := e.edits[key]; ok {
		return known, nil
	}
	for _, c := range changes {
		var steps []say.Text
		steps, d = d.Apply(c)
		for _, step := range steps {
			got.steps = lists.AppendNew(got.steps, evidence.Text(step))
		}
	}
	if got.steps != nil {
		changed, unusable := twinOfFiles(d, t.origin.options)
		if unusable != nil {
			return edited{}, nil
		}
		got.twin, err = e.checked(changed)
	}
	e.edits[key] = got
	return got, err
}

// fixFlaws makes the fixes that a twin's flaws come with. One fix may uncover the next flaw.
func (e *examiner) fixFlaws(t *Twin) (edited, error) {
	const maxRounds = 5
	fixed := edited{twin: t}
	for i := 0; i < maxRounds && fixed.twin.origin.deployment != nil; i++ {
		var changes []deploy.Change
		for _, f := range fixed.twin.origin.deployment.Flaws {
			changes = append(changes, f.Fix...)
		}
		next, err := e.edit(fixed.twin, changes)
		if err != nil || next.steps == nil {
			return fixed, err
		}
		fixed = edited{next.twin, append(fixed.steps, next.steps...)}
	}
	return fixed, nil
}

// changesBetween says in Redis's terms what a remedy has done to a twin of deployment files.
func changesBetween(t, wanted *Twin) (changes []deploy.Change) {
	add := func(c deploy.Change, n *Node) {
		i := slices.IndexFunc(changes, func(o deploy.Change) bool {
			return o.Kind == c.Kind && o.Directive == c.Directive && o.Value == c.Value
		})
		if i < 0 {
			i, changes = len(changes), append(changes, c)
		}
		changes[i].On = lists.AppendNew(changes[i].On, t.origin.processes[n.ID])
	}
	switch {
	case t.DropsNames && !wanted.DropsNames:
		return []deploy.Change{{Kind: deploy.UseFixedIPs}}
	case len(wanted.sentinels()) > len(t.sentinels()):
		return []deploy.Change{{Kind: deploy.AddSentinels, Count: len(wanted.sentinels())}}
	case len(wanted.servers()) > len(t.servers()):
		return []deploy.Change{{Kind: deploy.AddReplicas, Count: 1}}
	}
	for _, n := range t.Nodes {
		w := cmp.Or(wanted.node(n.ID), n)
		if w.Host != n.Host {
			add(deploy.Change{Kind: deploy.SpreadOverHosts}, n)
		}
		either := maps.Clone(n.Settings)
		maps.Copy(either, w.Settings)
		for _, name := range slices.Sorted(maps.Keys(either)) {
			if c := changeOfSetting(w, name); c.Kind != 0 && w.Settings[name] != n.Settings[name] {
				add(c, n)
			}
		}
	}
	return changes
}

// changeOfSetting returns the change that gives a process a node's setting, or the zero value if there is none.
func changeOfSetting(n *Node, name string) deploy.Change {
	value, has := n.Settings[name]
	switch {
	case slices.Contains(loginSettings, name):
		return deploy.Change{Kind: deploy.MatchPasswords}
	case name == "disk":
		return deploy.Change{Kind: deploy.KeepData}
	case name == "rename-command" && !has:
		return deploy.Change{Kind: deploy.RemoveDirective, Directive: name}
	case has && n.isSentinel() && (name == quorum || sentinelDefaults[name] != ""):
		return deploy.Change{Kind: deploy.SetDirective, Directive: "sentinel " + name, Value: value}
	case has && carry.IsPlain(name):
		return deploy.Change{Kind: deploy.SetDirective, Directive: name, Value: value}
	}
	return deploy.Change{}
}

// counterpart returns today's failure that corresponds to one of a changed twin. A change may rename the nodes, as a chart's sentinel.enabled
// does: the masters then correspond by their order.
func (today *Report) counterpart(changed *Twin, f Failure) (Failure, bool) {
	if old, exists := today.Find(f); exists {
		return old, true
	}
	masters := today.Twin.masters()
	for i, m := range changed.masters() {
		if i >= len(masters) || !slices.Contains(f.Nodes, m.ID) || today.Twin.node(m.ID) != nil {
			continue
		}
		for _, old := range today.Failures {
			if old.Kind == f.Kind && old.Unit == f.Unit && slices.Contains(old.Nodes, masters[i].ID) {
				return old, true
			}
		}
	}
	return Failure{}, false
}
