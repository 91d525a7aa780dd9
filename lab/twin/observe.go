package twin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// observation is what package evidence shows of a deployment, or of its twin.
type observation struct {
	Claims   map[claim]string
	Findings []evidence.Finding
	Symptoms []evidence.Text // that show it to be broken
	doubts   []evidence.Text
}

// claim is something that a node reports about itself or about a peer.
type claim struct{ Node, Field, Peer string }

const (
	linkField = "master_link_status"
	peerField = "peer"

	deploymentFlaw = "deployment" // the kind of a finding about the deployment files
	driftFlaw      = "drift"      // and of one about a file that disagrees with its server
)

// comparedFields are the fields of INFO and SENTINEL MASTERS in which a twin must agree with its original.
var comparedFields = strings.Fields(`role master_link_status connected_slaves rdb_last_bgsave_status aof_last_write_status loading
	cluster_state cluster_size sentinel_tilt sentinel_simulate_failure_flags num-slaves num-other-sentinels`)

// claimsOf returns what nodes report. ids has the twin's ID for each of their names.
func claimsOf(nodes []*original, ids map[string]string, masterName string) map[claim]string {
	claims := map[claim]string{}
	for _, n := range nodes {
		for _, field := range comparedFields {
			if value := cmp.Or(n.Info[field], n.Masters[masterName][field]); value != "" && carry.IsPlainValue(value) {
				claims[claim{Node: ids[n.Name], Field: field}] = value
			}
		}
		for peer, isDown := range n.SeesDown {
			if ids[peer] != "" {
				claims[claim{ids[n.Name], peerField, ids[peer]}] = map[bool]string{true: "down", false: "up"}[isDown]
			}
		}
		if n.Info["cluster_known_nodes"] != "" && len(n.SeesDown) > 0 { // its list is whole
			for name, id := range ids {
				if _, isListed := n.SeesDown[name]; !isListed {
					claims[claim{ids[n.Name], peerField, id}] = "unknown"
				}
			}
		}
	}
	return claims
}

// harmlessKinds are findings of package evidence that trials judge themselves, or that are about lost data or the application.
var harmlessKinds = []kinds.Kind{kinds.SharedHost, kinds.FewMasters, kinds.UnprotectedMaster, kinds.FailedNode,
	kinds.NodeDown, kinds.NoEvidence, kinds.NoKeys, kinds.TooFewReplicas, kinds.Flushed,
	kinds.Fragmentation, kinds.FailedCommands, kinds.LostWrites, kinds.Emptied, kinds.EmptyRestart, kinds.OldSnapshot,
	kinds.StalePromotion, kinds.RestartedMaster, kinds.RefusedVote, kinds.Backlog, kinds.SlowClient, kinds.ClientDropped,
	kinds.Trimmed, kinds.SeveralMasters}

// designKinds are findings that hold with and without a failure. Trials judge them, and they explain none.
var designKinds = []kinds.Kind{kinds.FewSentinels, kinds.SlowFailover, kinds.NoPersistence, kinds.FileDiffers,
	kinds.UsersDiffer, kinds.ReplicaDiffers, kinds.SmallBuffer, kinds.SharedFiles, kinds.Retired, kinds.OlderReplica}

// isHarmless reports whether the twin may lack a finding of its original. Only what holds now or is latent shapes it.
func isHarmless(f evidence.Finding) bool {
	// These may have gone to a sentinel, or show that a client doesn't follow failovers.
	isOfNodes := slices.Contains([]kinds.Kind{kinds.ClientNoPerm, kinds.ClientWrongPass, kinds.ClientExecAbort,
		kinds.ClientReadOnly, kinds.ClientMoved}, f.Kind)
	isOfServer := f.Kind == kinds.ClientMaxClients || f.Kind == kinds.ClientBusy // it refuses collect too
	return !f.Tense.IsCurrent() || slices.Contains(harmlessKinds, f.Kind) ||
		f.Kind.IsOfClient() && !isOfNodes && !isOfServer
}

// findingsOf includes the past, which in a trial is what the failure did.
func findingsOf(r *evidence.Report) []evidence.Finding {
	questions := lists.Filter(r.Unknowns, func(f evidence.Finding) bool { return f.IsOpen || f.Tense == evidence.Past })
	return lists.Filter(slices.Concat(r.Findings, questions), func(f evidence.Finding) bool {
		return !slices.Contains(designKinds, f.Kind) && (f.Kind != kinds.Evictions || f.Tense.IsCurrent())
	})
}

func (b *builder) observeOriginal() {
	ids := map[string]string{}
	for i, n := range b.Nodes {
		if ids[b.members[i].Name] = n.ID; !n.IsDown {
			b.doubtNode(n, b.members[i])
		}
		for _, name := range b.members[i].unreached {
			if peer := b.twinOf(b.find(name)); peer != nil {
				n.State.CutFrom = append(n.State.CutFrom, peer.ID)
			}
		}
	}
	b.original.Claims = claimsOf(lists.Filter(b.members, func(n *original) bool { return !n.IsDown }), ids, b.watched)
	if b.report == nil {
		for _, flaw := range b.deployment.Flaws {
			b.original.Findings = append(b.original.Findings, evidence.Finding{Kind: deploymentFlaw, Text: b.deploymentText(flaw.Text)})
		}
		return
	}
	b.takeHealth()
	if slices.ContainsFunc(findingsOf(b.report), func(f evidence.Finding) bool { return f.IsWipe }) {
		b.Warning = textf("%s A master may have restarted without its data: see redislab explain.",
			"%s有主节点可能在重启时丢了数据：请查看 redislab explain。", say.Text(evidence.WipeWarning()))
	}
	for _, f := range lists.Filter(findingsOf(b.report), func(f evidence.Finding) bool { return !isHarmless(f) }) {
		if f.Steps = nil; b.Anonymize {
			f = evidence.Finding{Kind: f.Kind, Text: b.explainText(f.Text)}
		}
		b.original.Findings = append(b.original.Findings, f)
	}
}

// observe reads the replies and files of the running twin as if they were a user's.
func (r *run) observe(withLogs bool) (o observation, err error) {
	var in evidence.Input
	ids, names := map[string]string{}, map[string]string{}
	for _, n := range r.lab.View(context.Background()).Nodes {
		for _, addr := range n.FormerAddrs.All() {
			names[addr] = n.ID
		}
	}
	for i, n := range r.lab.Nodes() {
		label := fmt.Sprint("twin", i, "x")
		addr := n.Addr()
		if n.Spec().Setting(backend.NamesSetting) == "yes" && !r.Twin.IsCluster {
			addr = net.JoinHostPort(n.Part().HostName(), strconv.Itoa(n.Port()))
		}
		names[label], names[addr], names[n.Addr()] = n.ID(), n.ID(), n.ID()
		config, _ := os.ReadFile(n.ConfigFile()) // a node without one has no settings to judge
		texts := []string{r.transcript(n, addr), strings.ReplaceAll(string(config), "\nbind ", "\n#bind ")}
		if withLogs {
			texts = append(texts, strings.Join(n.Logs(), "\n"))
		}
		for j, text := range texts {
			text = processIDPattern.ReplaceAllString(text, "${1}1$2") // all nodes have the same, which would join them
			prefix := "\n" + label + " | "
			err = errors.Join(err, in.Add(fmt.Sprint(label, "-", j), strings.NewReader(prefix+strings.ReplaceAll(text, "\n", prefix))))
		}
	}
	report, unusable := in.Explain()
	if err = errors.Join(err, unusable); err != nil {
		return o, err
	}
	for _, n := range report.Nodes {
		if id := cmp.Or(names[n.String()], names[n.Name]); id != "" && len(n.Addrs) > 0 {
			ids[n.Name] = id
		}
	}
	rename := func(text string) string {
		return twinNamePattern.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(names[strings.Split(name, "#")[0]], name) })
	}
	for _, f := range findingsOf(report) {
		f.Fix = withoutWipeWarning(f.Fix)
		text := evidence.Text{En: rename(f.Text.En), Zh: rename(f.Text.Zh)}
		o.Findings = append(o.Findings, evidence.Finding{Kind: f.Kind, Text: text, Fix: f.Fix, Lesson: f.Lesson, Cause: f.Cause,
			Tense: f.Tense, IsOpen: f.IsOpen})
	}
	for _, s := range report.Symptoms {
		o.Symptoms = append(o.Symptoms, evidence.Text{En: rename(s.Text.En), Zh: rename(s.Text.Zh)})
	}
	o.Findings = append(o.Findings, r.denials()...)
	o.Claims = claimsOf(originalsOf(report), ids, r.Twin.MasterName)
	return o, nil
}

// withoutWipeWarning is for advice about a trial, whose wipes put no real file at risk.
func withoutWipeWarning(fix evidence.Text) evidence.Text {
	warning := evidence.WipeWarning()
	return evidence.Text{En: strings.TrimPrefix(fix.En, warning.En+" "), Zh: strings.TrimPrefix(fix.Zh, warning.Zh)}
}

var processIDPattern = regexp.MustCompile(`(?m)^(process_id:)?\d+(:[MSXC] |\r)`)

var twinNamePattern = regexp.MustCompile(`twin\d+x(#\d+)?|[\w.-]+:\d+`)

// transcript returns a node's replies as package collect saves them, or "" if it doesn't answer. Faults of links don't affect it.
func (r *run) transcript(n *lab.Node, addr string) string {
	commands := [][]string{{"INFO", "ALL"}, {"CONFIG", "GET", "save", minReplicas, noFailover, "cluster-replica-validity-factor"}}
	if name := r.Twin.MasterName; n.Spec().Sentinel {
		commands = [][]string{{"INFO"}, {"SENTINEL", "MYID"}, {"SENTINEL", "MASTERS"}, {"SENTINEL", "REPLICAS", name}, {"SENTINEL", "SENTINELS", name}}
	} else if r.Twin.IsCluster {
		commands = append(commands, []string{"CLUSTER", "INFO"}, []string{"CLUSTER", "NODES"})
	}
	text := ""
	for i, reply := range r.ask(n.ID(), commands...) {
		if i == 0 {
			text = evidence.CollectedHeader + " " + addr + " " + n.Addr()
		}
		text += fmt.Sprintf("\n%s> %s\n", addr, strings.Join(commands[i], " "))
		if reply.Err() == nil {
			text += cmp.Or(reply.Text, reply.String())
		}
	}
	return text
}

// differing returns the claims of the original that the twin contradicts.
func (t *Twin) differing(seen observation) []claim {
	claims := slices.SortedFunc(maps.Keys(t.original.Claims), func(x, y claim) int {
		return cmp.Or(cmp.Compare(x.Node, y.Node), cmp.Compare(x.Field, y.Field), cmp.Compare(x.Peer, y.Peer))
	})
	return lists.Filter(claims, func(c claim) bool {
		isDying := c.Peer != "" && t.node(c.Peer) != nil && t.node(c.Peer).IsDown // not all have noticed yet
		return t.node(c.Node) != nil && !isDying && t.original.Claims[c] != seen.Claims[c]
	})
}

// imitate breaks the links of one kind that are down only in the original.
func (t *Twin) imitate(seen observation, field string) {
	for _, c := range t.differing(seen) {
		if c.Field != field || t.original.Claims[c] != "down" {
			continue
		}
		s := &t.node(c.Node).State
		if field == linkField {
			s.IsUnlinked = true
		} else {
			s.CutFrom = append(s.CutFrom, c.Peer)
		}
	}
}

// lacks reports whether a finding about the running original is missing from an observation of its twin.
func (o observation) lacks(f evidence.Finding) bool {
	isOfFiles := f.Kind == deploymentFlaw || f.Kind == driftFlaw
	return !isOfFiles && !slices.ContainsFunc(o.Findings, func(own evidence.Finding) bool { return own.Kind == f.Kind })
}

// unlike returns the IDs of all nodes of the shards in which the running twin contradicts its original.
func (t *Twin) unlike(look result) (ids []string) {
	claims := t.differing(look.Seen)
	isEverywhere := len(look.Refused) > 0 || slices.ContainsFunc(t.original.Findings, look.Seen.lacks)
	shard := func(n *Node) string {
		if !t.IsCluster {
			return ""
		}
		return cmp.Or(n.Master, n.ID)
	}
	for _, n := range t.Nodes {
		isInShard := func(id string) bool { return t.node(id) != nil && shard(t.node(id)) == shard(n) }
		isAbout := func(c claim) bool { return isInShard(c.Node) || isInShard(c.Peer) }
		if isEverywhere || slices.ContainsFunc(claims, isAbout) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

var (
	hintSentinels = say.Textf(
		" Sentinels find each other only if each can log in at the master, and has its own ID and address.",
		"每个哨兵都要能登录主节点，并有自己的 ID 和地址，才能互相发现。")
	hintVersions = say.Textf(
		" The master runs another version, so the replica may be unable to load its snapshot in a full resync.",
		"主节点运行的是另一个版本，因此从节点在全量复制时可能无法加载它的快照。")
	hintPasswords = say.Textf(" The twin starts from the files, so a restart may break this: compare their passwords.",
		"孪生环境按配置文件启动，因此重启可能造成同样的问题：请核对其中的密码。")
)

// hint returns what may explain a claim that the twin contradicts, or nothing.
func (t *Twin) hint(c claim, seen observation) say.Text {
	n := t.node(c.Node)
	master := t.node(n.Master)
	switch {
	case c.Field == "num-other-sentinels":
		return hintSentinels
	case t.original.Claims[c] != "up" || seen.Claims[c] != "down":
		return say.Text{}
	case c.Field == linkField && master != nil && master.version() != n.version():
		return hintVersions
	}
	return hintPasswords
}

// differences says how the twin differs from its original.
func (t *Twin) differences(seen observation, hasFailed bool) []evidence.Text {
	texts := slices.Clone(t.original.doubts)
	for _, f := range t.original.Findings {
		if f.Kind == deploymentFlaw || f.Kind == driftFlaw { // the twin imitates it roughly, which is no ground for a pass
			if !hasFailed {
				texts = append(texts, f.Text)
			}
		} else if f.Kind == kinds.PartialList {
			texts = append(texts, f.Text)
		} else if seen.lacks(f) {
			texts = append(texts, textf("Only the input shows [%s]: %s", "只有输入里出现 [%s]：%s", f.Kind, say.Text(f.Text)))
		}
	}
	byText := map[[3]string][]claim{} // many nodes may say the same
	for _, c := range t.differing(seen) {
		key := [3]string{cmp.Or(c.Peer, c.Field), t.original.Claims[c], cmp.Or(seen.Claims[c], "unknown")}
		byText[key] = append(byText[key], c)
	}
	for _, key := range slices.SortedFunc(maps.Keys(byText), func(x, y [3]string) int { return slices.Compare(x[:], y[:]) }) {
		nodes := lists.Map(byText[key], func(c claim) string { return c.Node })
		texts = append(texts, textf("%s reported %s as %s, but in the twin as %s.%s", "%s 报告的 %s 是 %s，在孪生环境里却是 %s。%s",
			strings.Join(nodes, ", "), key[0], key[1], key[2], t.hint(byText[key][0], seen)))
	}
	return texts
}
