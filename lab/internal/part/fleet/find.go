package fleet

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// SentinelAddrs returns the addresses of the sentinels that are running.
func (fl *Fleet) SentinelAddrs() []string {
	return lists.Map(lists.Filter(fl.Sentinels(), (*Node).IsRunning), (*Node).Addr)
}

// SeedNodes returns the nodes that a client may ask for the slot map first. It leaves out those that started alone, which may not know
// the cluster, unless there are no others.
func (fl *Fleet) SeedNodes() []*Node {
	all := fl.withoutOutsiders(fl.ClusterNodes())
	if some := slices.DeleteFunc(slices.Clone(all), func(n *Node) bool { return n.spec.Alone }); len(some) > 0 {
		return some
	}
	return all
}

// withoutOutsiders leaves out the nodes that knew no other node when the lab last asked, if a running one did.
func (fl *Fleet) withoutOutsiders(nodes []*Node) []*Node {
	knownTo := func(n *Node) int {
		last := fl.poller.Last(n).Cluster
		if last == nil {
			return 0
		}
		return len(last.Members)
	}
	if !slices.ContainsFunc(nodes, func(n *Node) bool { return n.State() == view.StateUp && knownTo(n) > 1 }) {
		return nodes
	}
	return slices.DeleteFunc(nodes, func(n *Node) bool { return knownTo(n) == 1 })
}

// findMasterTimeout is how long FindMaster waits for a node that runs but doesn't answer: on a busy machine an answer can be late.
const findMasterTimeout = 10 * time.Second

// FindMaster returns the node that is master at this moment: the only one that answers and says that it is. Its error says what every
// node is instead. After a kill, use Lab.WaitFailover to wait for the next master.
func (fl *Fleet) FindMaster(ctx context.Context) (*Node, error) {
	fl.Poll(ctx, RefreshTimeout, true) // an answer under way may be older than this call
	ctx, cancel := context.WithTimeout(ctx, findMasterTimeout)
	defer cancel()
	var masters []string
	var others []say.Text
	_ = fl.Life.WaitUntilMet(ctx, say.Text{}, func() (silent []say.Text) { // if it gives up, others says why
		fl.Poll(ctx, RefreshTimeout, true)
		masters, others, silent = view.Roles(fl.LastView())
		if len(masters) > 0 {
			return nil
		}
		return silent
	})
	switch len(masters) {
	case 1:
		return fl.Node(masters[0]), nil
	case 0:
		return nil, StateErrorf("there is no master now: %s", "现在没有主节点：%s", say.Join(others, ", ", "，"))
	}
	return nil, StateErrorf("there are %d masters now: %s", "现在有 %d 个主节点：%s",
		len(masters), strings.Join(masters, ", "))
}

// FindNode returns the node that a command names, by its ID or as "master": the node that is master at this moment. In a cluster,
// "key:user:7" and "slot:866" name the master of that key or slot.
func (fl *Fleet) FindNode(ctx context.Context, name string) (*Node, error) {
	if n := fl.Node(name); n != nil {
		return n, nil
	}
	if name == string(view.Master) {
		n, err := fl.FindMaster(ctx)
		return n, fl.withHowToName(err, name)
	}
	if n, err := fl.findByKeyOrSlot(ctx, name); n != nil || err != nil {
		return n, fl.withHowToName(err, name)
	}
	return nil, fl.NoSuchNode(name)
}

// withHowToName adds what to write in place of a name that stands for no single node now. It suggests no whole command,
// which might be harmful.
func (fl *Fleet) withHowToName(err error, name string) error {
	switch {
	case !errors.As(err, new(StateError)):
		return err
	case name == string(view.Master) && len(fl.ClusterNodes()) > 0:
		return say.Errorf("%w. In place of %q, write a node's name, or key:KEY or slot:N for the master of that key or slot",
			"%w。请把 %q 换成节点名；也可以写 key:键名 或 slot:槽号，表示该键或槽的主节点", err, name)
	}
	return say.Errorf("%w. In place of %q, write a node's name", "%w。请把 %q 换成节点名", err, name)
}

// FindNodes is like FindNode, but also takes the name of a zone or a host, and "*" for all nodes.
func (fl *Fleet) FindNodes(ctx context.Context, name string) (nodes []*Node, err error) {
	if name == rule.AnyNode {
		return fl.Nodes(), nil
	}
	if fl.Node(name) == nil && name != "" {
		for _, id := range fl.Plan().OnHost(name) {
			if n := fl.Node(id); n != nil {
				nodes = append(nodes, n)
			}
		}
	}
	if len(nodes) > 0 {
		return nodes, nil
	}
	n, err := fl.FindNode(ctx, name)
	if err != nil {
		if places := fl.Plan().Places(); len(places) > 0 && name != string(view.Master) && !strings.Contains(name, ":") {
			err = say.Errorf("%w, and the zones and hosts %v", "%w；可用区和主机：%v", err, places)
		}
		return nil, err
	}
	return []*Node{n}, nil
}

// FindOwner returns the current master of a slot, according to most of the nodes that answer.
func (fl *Fleet) FindOwner(ctx context.Context, slot int) (*Node, error) {
	v, err := fl.ClusterView(ctx)
	if err != nil {
		return nil, err
	}
	return fl.SlotOwnerInView(v, slot)
}

// SlotOwnerInView returns the master that a view has for a slot, or why no node serves that slot.
func (fl *Fleet) SlotOwnerInView(v view.View, slot int) (*Node, error) {
	for _, o := range v.SlotMap() {
		if slot < o.First || slot > o.Last {
			continue
		}
		n := fl.Node(o.Node)
		switch {
		case o.Node == "":
			return nil, StateErrorf("slot %d has no master now", "槽 %d 现在没有主节点", slot)
		case n == nil:
			return nil, StateErrorf("slot %d is %s's, which is none of the lab's nodes",
				"槽 %d 属于 %s，但它不是实验环境的节点", slot, o.Node)
		case n.State() != view.StateUp:
			return nil, StateErrorf("slot %d is still %s's, which is %s", "槽 %d 仍属于 %s，但它%s", slot, o.Node, n.State())
		}
		return n, nil
	}
	return nil, StateErrorf("no node answers, so the master of slot %d is unknown", "没有节点响应，无法得知槽 %d 的主节点", slot)
}

// FindReplicas returns the nodes that are up and say that they are replicas of master.
func (fl *Fleet) FindReplicas(ctx context.Context, master *Node) ([]*Node, error) {
	v, err := fl.ClusterView(ctx)
	if err != nil {
		return nil, err
	}
	var found []*Node
	for _, n := range v.Nodes {
		if n.State == view.StateUp && n.Role == view.Replica && n.MasterID == master.ID() {
			found = append(found, fl.Node(n.ID))
		}
	}
	return found, nil
}

// findByKeyOrSlot returns the master of the slot that a name like "key:user:7" or "slot:866" stands for; nil for any other name.
func (fl *Fleet) findByKeyOrSlot(ctx context.Context, name string) (*Node, error) {
	if key, ok := strings.CutPrefix(name, "key:"); ok {
		return fl.FindOwner(ctx, view.SlotOf(key))
	}
	if text, ok := strings.CutPrefix(name, "slot:"); ok {
		slot, err := strconv.Atoi(text)
		if err != nil || slot < 0 || slot >= view.SlotCount {
			return nil, say.Errorf("%s is not a slot: use 0 to %d", "%s 不是槽的编号：请使用 0 到 %d", text, view.SlotCount-1)
		}
		return fl.FindOwner(ctx, slot)
	}
	return nil, nil
}
