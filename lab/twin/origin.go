package twin

import (
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
	"redislab/lab/verdict"
)

// Flaw is something that is certainly wrong in the input's files. A deployment with a flaw never passes.
type Flaw struct {
	Text        evidence.Text `json:"text"`
	CannotStart []string      `json:"cannot_start,omitempty"` // the processes that exit at their next start
}

// Unmodelled is a key of the deployment files that may change how failures end, and that the twin lacks.
type Unmodelled struct {
	Key string        `json:"key"`
	Why evidence.Text `json:"why,omitzero"`

	bearsOn deploy.Failures
	ids     []string // none for all nodes
}

// origin is what a twin knows of the files that it was built from.
type origin struct {
	deployment *deploy.Deployment // nil unless the twin has nothing but deployment files
	options    Options
	processes  map[string]string // the deployment's name for each ID
	configs    []config
	unchecked  []evidence.Text // doubts about the configs, which a check by our node's parser replaces
	doubts     []evidence.Text // that this check has left
	flaws      []Flaw
	unmodelled []Unmodelled
	intended   *Twin // if the master can't start: the twin that the files aim at, or nil if that is unclear

	hasNoFixedIPs bool // as in deploy.Deployment
}

// twinOfFiles returns the twin of deployment files. It has no nodes if flaws keep a master from starting.
func twinOfFiles(d *deploy.Deployment, o Options) (*Twin, error) {
	b := newBuilder(o)
	b.deployment = *d
	return b.buildFromFiles()
}

func (b *builder) buildFromFiles() (*Twin, error) {
	d := b.deployment
	b.origin.deployment, b.origin.options = &d, b.Options
	var stopped []string
	for _, f := range d.Flaws {
		stopped = slices.Concat(stopped, f.CannotStart, f.CannotJoin)
		names := lists.Map(f.CannotStart, func(name string) string {
			if b.Anonymize {
				return b.label("other", name)
			}
			return name
		})
		b.origin.flaws = append(b.origin.flaws, Flaw{Text: b.deploymentText(f.Text), CannotStart: names})
	}
	b.all = b.deployed()
	lacksMaster := slices.ContainsFunc(b.all, func(n *original) bool {
		return slices.Contains(stopped, n.Master) || slices.ContainsFunc(n.Watches, func(w evidence.Watch) bool { return slices.Contains(stopped, w.Master) })
	})
	empty := &Twin{Nodes: []*Node{}, Assumptions: []Assumption{}, Unseen: []evidence.Text{}, original: &observation{}, origin: b.origin}
	for _, u := range d.Unmodelled {
		if u.BearsOn == deploy.OnlyStart {
			empty.origin.unmodelled = append(empty.origin.unmodelled, b.unmodelled(u))
		}
	}
	if lacksMaster || len(b.all) == 0 {
		return empty.withIntended(), nil
	}
	t, err := b.build()
	if err != nil && len(stopped) > 0 { // such as a cluster without some of its slots
		return empty.withIntended(), nil
	}
	return t, err
}

// withIntended completes the twin of deployment files that can't start.
func (t *Twin) withIntended() *Twin {
	d, err := t.origin.deployment.AsIntended()
	if err != nil || len(d.Processes) == 0 {
		return t
	}
	b := newBuilder(t.origin.options)
	b.deployment = *d
	b.all = b.deployed()
	intended, err := b.build()
	if err != nil { // the flaws already say what is wrong
		return t
	}
	t.MasterName, t.IsCluster = intended.MasterName, intended.IsCluster
	t.origin.intended = intended
	return t
}

// errNoNodes is the error of a twin whose master can't start.
func (t *Twin) errNoNodes() error {
	texts := lists.Map(t.origin.flaws, func(f Flaw) say.Text { return say.Text(f.Text) })
	return say.Errorf("the deployment can't start. %s", "这套部署无法启动。%s", say.Join(texts, " ", ""))
}

// takeOrigin records the members' names, and the keys that bear on them.
func (b *builder) takeOrigin() {
	b.origin.processes, b.origin.hasNoFixedIPs = map[string]string{}, b.deployment.HasNoFixedIPs
	for i, n := range b.Nodes {
		b.origin.processes[n.ID] = b.members[i].Name
	}
	for _, u := range b.deployment.Unmodelled {
		own := b.unmodelled(u)
		for _, name := range u.On {
			if n := b.twinOf(b.find(name)); n != nil && b.report == nil {
				own.ids = append(own.ids, n.ID)
			}
		}
		b.origin.unmodelled = append(b.origin.unmodelled, own)
	}
}

// unmodelled returns a key as the report may show it.
func (b *builder) unmodelled(u deploy.Unmodelled) Unmodelled {
	if b.Anonymize { // the keys above it may be names of services
		return Unmodelled{Key: u.Key[strings.LastIndexByte(u.Key, '.')+1:], bearsOn: u.BearsOn}
	}
	return Unmodelled{Key: u.Key, Why: evidence.Text(u.Why), bearsOn: u.BearsOn}
}

// checked returns a twin with what our node's parser says about its configurations. If that is a twin of deployment files, the processes
// that can't start are left out.
func (e *examiner) checked(t *Twin) (*Twin, error) {
	found, err := e.findBadLines(t)
	if err != nil {
		return nil, err
	}
	certain := lists.Filter(found, func(bad badLine) bool { return bad.IsCertain })
	if t.origin.deployment != nil && len(certain) > 0 {
		if t, err = t.without(certain); err != nil {
			return nil, err
		}
		return e.checked(t)
	}
	t = t.clone()
	t.origin.configs, t.origin.unchecked = nil, nil
	for _, bad := range found {
		if bad.IsCertain {
			t.origin.flaws = append(slices.Clip(t.origin.flaws), Flaw{Text: bad.text(), CannotStart: bad.ids})
		} else {
			t.origin.doubts = append(slices.Clip(t.origin.doubts), bad.text())
		}
	}
	return t, nil
}

// without returns the twin of the same deployment files, in which some lines are flaws.
func (t *Twin) without(lines []badLine) (*Twin, error) {
	d := *t.origin.deployment
	for _, bad := range lines {
		names := lists.Map(bad.ids, func(id string) string { return t.origin.processes[id] })
		d.Flaws = append(slices.Clip(d.Flaws), deploy.Flaw{Text: say.Text(bad.text()), Fix: bad.fix(names), CannotStart: names})
		d.Processes = lists.Filter(d.Processes, func(p *deploy.Process) bool { return !slices.Contains(names, p.Name) })
	}
	return twinOfFiles(&d, t.origin.options)
}

// markUnmodelled takes the verdict from a failure that some unmodelled keys bear on.
func (t *Twin) markUnmodelled(f *Failure) {
	if f.Kind == Death && !f.IsBack && !t.IsCluster && len(t.sentinels()) == 0 { // no key replaces a master
		return
	}
	kinds := map[Kind]deploy.Failures{Death: deploy.Death, Isolation: deploy.Isolation, Restart: deploy.Restart,
		SecondFailover: deploy.Death | deploy.Restart, RollingRestart: deploy.RollingRestart}[f.Kind]
	isHit := func(id string) bool { return slices.Contains(f.Nodes, id) }
	needsAll := slices.ContainsFunc(t.masters(), func(m *Node) bool { return isHit(m.ID) }) // the others vote, or take over
	for _, u := range t.origin.unmodelled {
		needsOthers := needsAll && u.bearsOn&(deploy.Death|deploy.Isolation) != 0
		if u.bearsOn&kinds != 0 && (u.ids == nil || needsOthers || slices.ContainsFunc(u.ids, isHit)) {
			f.Unmodelled, f.Verdict = lists.AppendNew(f.Unmodelled, u.Key), verdict.NotJudged
		}
	}
}
