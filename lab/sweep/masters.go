package sweep

import (
	"fmt"
	"slices"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// master is the master of the node that gets a command.
type master struct {
	*lab.Node
	isReplaceable bool // sentinels or a cluster will promote a replica
}

// minVotingMasters is how many masters a cluster needs to replace one of them.
const minVotingMasters = 3

func (h hit) masters() (nodes []*lab.Node) {
	for _, n := range h.lab.View(h.aborted).Nodes {
		if n.Role == view.Master && n.State == view.StateUp {
			nodes = append(nodes, h.lab.Node(n.ID))
		}
	}
	return nodes
}

func (h hit) findMaster() (master, error) {
	v, id := h.lab.View(h.aborted), h.at.node
	if h.lab.Node(id) == nil {
		id = lists.Last(v.Endpoint.Targets)
	}
	id = masterOf(v, id)
	n := h.lab.Node(id)
	if n == nil || n.State() != view.StateUp {
		return master{}, noMaster
	}
	isItsReplica := func(r view.NodeView) bool { return r.MasterID == id && r.State == view.StateUp }
	hasReplica := slices.ContainsFunc(v.Nodes, isItsReplica)
	hasSentinels := slices.ContainsFunc(h.lab.Topology().Groups(), func(g view.Group) bool {
		return len(g.Sentinels) > 0 && slices.Contains(g.Nodes, id)
	})
	hasVoters := n.Spec().Cluster && len(v.SlotOwners()) >= minVotingMasters
	return master{n, hasReplica && (hasSentinels || hasVoters)}, nil
}

// masterOf returns the master from which a node has its data, or the node itself if it is not a replica.
func masterOf(v view.View, id string) string {
	for range v.Nodes { // a replica may follow another replica
		if v.Node(id).Role == view.Replica {
			id = v.Node(id).MasterID
		}
	}
	return id
}

// secureMaster returns the master once its replicas and its disk have all its writes.
func (h hit) secureMaster() (master, error) {
	m, err := h.findMaster()
	if err != nil {
		return m, err
	}
	if h.settings.inRealTime() {
		h.pauseWrites(m)
		err = h.awaitReplicas()
	} else {
		// The odd nanosecond keeps clients from writing between the last look and the fault.
		err = h.waitUntil(time.Millisecond+time.Nanosecond, maxSyncTime, func(v view.View) []say.Text {
			return view.Lagging(v, v)
		})
	}
	if err != nil {
		return m, err
	}
	_, err = h.do(m.Node, "SAVE")
	return m, err
}

const maxSyncTime = 5 * time.Second

func (h hit) maxRecoveryTime() time.Duration {
	if h.settings.isShort {
		return 3 * time.Minute
	}
	return 15 * time.Minute // sentinels repeat a failed election after six minutes
}

func (h hit) lookInterval() time.Duration {
	if h.settings.inRealTime() {
		return 10 * time.Millisecond
	}
	return time.Second
}

func (h hit) awaitSuccessor() error {
	return h.waitUntil(h.lookInterval(), h.maxRecoveryTime(), h.whyNotServing)
}

func (h hit) whyNotServing(v view.View) []say.Text {
	_, missing := v.Serving(h.lab.Topology().Groups())
	return missing
}

// awaitRecovery waits until the checks can use every node.
func (h hit) awaitRecovery() error {
	h.letOthersRun()
	return h.waitUntil(h.lookInterval(), h.maxRecoveryTime(), func(v view.View) []say.Text {
		isDown := func(n view.NodeView) bool { return n.State != view.StateUp }
		isCut := func(f view.Fault) bool { return f.Kind == rule.Cut }
		if slices.ContainsFunc(v.Nodes, isDown) || slices.ContainsFunc(v.Faults, isCut) {
			return h.whyNotServing(v) // the test's own faults stay, so the lab may never be ready
		}
		return slices.Concat(h.whyNotServing(v), view.Unmet(h.lab.Parts().Launch.Conditions()), view.FailingOver(v))
	})
}

// waitUntil looks at the lab until nothing is missing. Looks cost more than simulated time, so they get rarer.
func (h hit) waitUntil(pause, limit time.Duration, missing func(view.View) []say.Text) error {
	began := time.Now()
	for {
		reasons := missing(h.lab.View(h.aborted))
		if len(reasons) == 0 {
			return nil
		}
		if time.Since(began) > limit {
			return fmt.Errorf("after %s, %s", limit, say.Join(reasons, "; ", "；").En)
		}
		if err := h.lab.Clock().Sleep(h.aborted, pause+time.Since(began)/8); err != nil {
			return err
		}
	}
}
