package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"redislab/node/slot"
)

// createTimeout is how long the nodes may take to start, meet and agree.
const createTimeout = time.Minute

const readyMessage = "The cluster is ready."

// createCluster makes a cluster of the nodes at the addresses (HOST:PORT, masters first), and returns the exit status. With keep, it then
// maintains the cluster until a signal arrives.
func createCluster(args, environment []string, keep bool) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	p, err := planFromArgs(args, environment)
	if err == nil && keep {
		startRecord{Keeper: true}.save()
		_ = p.create(ctx) // it tries more often than keep, which says what is missing
		p.keep(ctx)
		return 0
	}
	if err == nil {
		err = p.create(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "creating the cluster:", err)
		return 1
	}
	fmt.Println(readyMessage)
	return 0
}

// planFromArgs parses the arguments. It takes the nodes' password from the environment, which they share.
func planFromArgs(args, environment []string) (plan, error) {
	directives, err := withEnvironment(nil, environment)
	if err != nil {
		return plan{}, err
	}
	set, _, err := parse(directives)
	if err != nil {
		return plan{}, err
	}
	return newPlan(args, func(addr string) (*client, error) { return login(set, addr) })
}

// plan is the cluster that is wanted. The first nodes are its masters in the beginning, and the others are their replicas in turn. So the
// nodes of a shard are as many places apart as there are masters.
type plan struct {
	addrs   []string // HOST:PORT
	masters int
	dial    func(addr string) (*client, error)
}

func newPlan(args []string, dial func(addr string) (*client, error)) (plan, error) {
	if len(args) < 2 {
		return plan{}, errors.New("the arguments are REPLICAS HOST:PORT…")
	}
	replicas, err := strconv.Atoi(args[0])
	addrs := args[1:]
	if err != nil || replicas < 0 || len(addrs)%(replicas+1) != 0 {
		return plan{}, fmt.Errorf("%d nodes cannot be masters with %s replicas each: write that number, and then all nodes as HOST:PORT", len(addrs), args[0])
	}
	return plan{addrs, len(addrs) / (replicas + 1), dial}, nil
}

// create works until the cluster is complete. It leaves an existing cluster as it is, and completes one that was left half-made.
func (p plan) create(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	pause := time.NewTicker(50 * time.Millisecond)
	defer pause.Stop()
	for {
		err := p.reconcile()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-pause.C:
		}
	}
}

// keepInterval is how often keep checks the nodes of a cluster.
const keepInterval = time.Second

// keep maintains a cluster whose nodes may come back at other addresses, or without their data. Redis knows its nodes by IP address: if all
// of them change, no node finds another. Their names stay the same, so keep introduces the nodes behind these names again.
func (p plan) keep(ctx context.Context) {
	pause := time.NewTicker(keepInterval)
	defer pause.Stop()
	var said string
	for {
		say := readyMessage
		err := p.reconcile()
		if err == nil {
			err = markReady()
		}
		if err != nil {
			say = "The cluster is not ready: " + err.Error()
		}
		if say != said {
			fmt.Println(say)
			said = say
		}
		select {
		case <-ctx.Done():
			return
		case <-pause.C:
		}
	}
}

// reconcile does what can be done now with the nodes that answer, and returns what is still missing.
func (p plan) reconcile() error {
	var missing error
	var nodes []*member
	for i, addr := range p.addrs {
		n, err := p.ask(addr, i%p.masters)
		if err != nil {
			missing = cmp.Or(missing, fmt.Errorf("%s: %w", addr, err))
			continue
		}
		defer n.Close()
		nodes = append(nodes, n)
	}
	if !slices.ContainsFunc(nodes, func(n *member) bool { return len(n.known) > 1 }) {
		if missing == nil {
			missing = shareSlots(nodes, p.masters)
		}
		if missing != nil {
			return missing // a cluster begins with all of its nodes
		}
	}
	for _, step := range []func([]*member) error{meetAll, attachReplicas, checkAgreement} {
		missing = cmp.Or(missing, step(nodes))
	}
	if missing == nil {
		missing = forgetStale(nodes)
	}
	if missing == nil {
		missing = checkInSync(nodes)
	}
	return missing
}

// checkInSync returns an error unless all replicas have their data, and all nodes know whose replicas they are.
func checkInSync(nodes []*member) error {
	for _, n := range nodes {
		if err := (readyTarget{}).checkServer(n.client); err != nil {
			return fmt.Errorf("%s: %w", n.addr, err)
		}
		for _, o := range nodes {
			if n.known[o.self.id].master != o.self.master {
				return fmt.Errorf("%s does not know the role of %s yet", n.addr, o.addr)
			}
		}
	}
	return nil
}

// member is a node that answers, with what it says.
type member struct {
	*client
	addr  string
	shard int
	self  nodeLine
	known map[string]nodeLine // by ID, itself included
}

// nodeLine is a line of CLUSTER NODES.
type nodeLine struct {
	id, addr      string
	master        string // "" for a master
	linked, slots bool
	failed        bool
}

func (p plan) ask(addr string, shard int) (*member, error) {
	c, err := p.dial(addr)
	if err != nil {
		return nil, err
	}
	n := &member{client: c, addr: addr, shard: shard, known: map[string]nodeLine{}}
	now, err1 := c.do("TIME")
	nodes, err2 := c.do("CLUSTER", "NODES")
	if err := errors.Join(err1, err2); err != nil {
		c.Close()
		return nil, err
	}
	first, _, _ := strings.Cut(strings.Join(now.Strings(), " "), " ")
	seconds, _ := strconv.ParseInt(first, 10, 64)
	for line := range strings.Lines(nodes.Text) {
		if f := strings.Fields(line); len(f) >= 8 {
			e := parseNodeLine(f, seconds)
			n.known[e.id] = e
			if strings.Contains(f[2], "myself") {
				n.self = e
			}
		}
	}
	return n, nil
}

// parseNodeLine parses the fields of a line. A connection counts only while the node at its other end answers, because one that is being made
// to an address that nobody has any more is "connected", too.
func parseNodeLine(f []string, now int64) nodeLine {
	at, _, _ := strings.Cut(f[1], ",") // the host name comes after it
	asked, _ := strconv.ParseInt(f[4], 10, 64)
	return nodeLine{
		id:     f[0],
		addr:   at,
		master: strings.TrimPrefix(f[3], "-"),
		linked: f[7] == "connected" && (asked == 0 || now-asked/1000 <= 1),
		slots:  len(f) > 8,
		failed: slices.Contains(strings.Split(f[2], ","), "fail"),
	}
}

// clusterCommand sends a CLUSTER command.
func (n *member) clusterCommand(words ...string) error {
	if _, err := n.do(append([]string{"CLUSTER"}, words...)...); err != nil {
		return fmt.Errorf("%s: CLUSTER %s: %w", n.addr, strings.Join(words, " "), err)
	}
	return nil
}

// shareSlots distributes the slots over the masters, each with an epoch of its own, before the nodes know each other.
func shareSlots(nodes []*member, masters int) error {
	for i, n := range nodes[:masters] {
		if n.self.slots {
			continue
		}
		first, last := i*slot.Count/masters, (i+1)*slot.Count/masters-1
		if err := n.clusterCommand("ADDSLOTSRANGE", strconv.Itoa(first), strconv.Itoa(last)); err != nil {
			return err
		}
		if err := n.clusterCommand("SET-CONFIG-EPOCH", strconv.Itoa(i+1)); err != nil {
			return err
		}
	}
	return nil
}

// meetAll makes nodes meet that have no connection. Gossip would take seconds, and does not help if all nodes have moved. A node also
// learns its own address from the nodes that it meets.
func meetAll(nodes []*member) (missing error) {
	for _, n := range nodes {
		for _, o := range nodes {
			e := n.known[o.self.id]
			if n == o || e.linked && e.addr == o.self.addr {
				continue
			}
			host, port, err := net.SplitHostPort(o.RemoteAddr().String())
			if err != nil {
				return err
			}
			_, busPort, _ := strings.Cut(o.self.addr, "@")
			if err := n.clusterCommand("MEET", host, port, busPort); err != nil {
				return err
			}
			if !e.linked {
				missing = cmp.Or(missing, fmt.Errorf("%s has no connection to %s", n.addr, o.addr))
			}
		}
	}
	return missing
}

// attachReplicas makes nodes without slots replicate a master: new nodes, and those that came back without their data.
func attachReplicas(nodes []*member) (missing error) {
	for _, n := range nodes {
		if n.self.master != "" || n.self.slots {
			continue
		}
		missing = cmp.Or(missing, fmt.Errorf("%s is neither a master with slots nor a replica", n.addr))
		for _, o := range nodes {
			if o.shard == n.shard && o.self.slots && n.known[o.self.id].linked {
				missing = cmp.Or(n.clusterCommand("REPLICATE", o.self.id), missing)
			}
		}
	}
	return missing
}

// checkAgreement returns an error unless every node considers the cluster complete.
func checkAgreement(nodes []*member) error {
	for _, n := range nodes {
		v, err := n.do("CLUSTER", "INFO")
		if err != nil {
			return fmt.Errorf("%s: %w", n.addr, err)
		}
		if !strings.Contains(v.Text, "cluster_state:ok") {
			return fmt.Errorf("%s: the cluster's state is not ok", n.addr)
		}
	}
	return nil
}

// forgetStale removes failed nodes that have no slots and are not among the planned ones, all of which must answer. A node that came back
// without its data has a new ID, and its old ID will never be seen again.
func forgetStale(nodes []*member) error {
	for _, n := range nodes {
		for _, e := range n.known {
			if !e.failed || e.slots || slices.ContainsFunc(nodes, func(o *member) bool { return o.self.id == e.id }) {
				continue
			}
			if err := n.clusterCommand("FORGET", e.id); err != nil {
				return err
			}
		}
	}
	return nil
}
