package watch

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"syscall"
	"time"

	"redislab/lab/collect"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/syserr"
	"redislab/tui/internal/watch/judging"
)

// origin says why a node is watched.
type origin int

const (
	byProcess   origin = iota
	byName             // the user has named it
	byPeer             // another node has named it
	byContainer        // the engine lists it
)

// node is one address, and what was last seen there.
type node struct {
	addr      string
	origin    origin
	process   Process        // the user's latest one at this address, if any
	container *containerLink // nil unless its origin is byContainer
	poller    *collect.Poller
	stop      context.CancelFunc // ends the polling

	reply       *collect.Reply // the last one; nil before the first
	self        view.NodeView  // by that reply
	err         error          // of the last poll
	isSilent    bool
	signature   string    // of what the picture shows beyond counters
	startedAt   time.Time // when its present process first answered
	downAt      time.Time // when it stopped answering; zero while it answers
	isDismissed bool
	wasNeeded   bool // it has been the master of a shard
	isReplaced  bool // it was a master and doesn't answer, but no shard depends on it

	links
	history
	data           dataTrail
	lookup         nameLookup
	log            []string
	hasLog         bool
	triedPasswords []string
	wasPromptedFor bool      // the page named it when the user typed a password
	isLoggingIn    bool      // the last of those has had no answer yet
	lockedAt       time.Time // when it began to ask for a password
}

func (n *node) answers() bool { return n.reply != nil && n.err == nil && !n.isSilent }

func (n *node) isLoading() bool { return n.answers() && n.reply.Info["loading"] == "1" }

func (n *node) answersAsMaster() bool {
	return n.answers() && n.self.Role == view.Master && !n.isLoading()
}

// isLinked reports whether a replica answers, and has its link up.
func (n *node) isLinked() bool { return n.answers() && n.self.LinkStatus == "up" }

// usesOtherDatabases reports whether a node that has replied has keys outside database 0.
func (n *node) usesOtherDatabases() bool {
	for name, value := range n.reply.Info {
		if name != "db0" && strings.HasPrefix(name, "db") && strings.HasPrefix(value, "keys=") {
			return true
		}
	}
	return false
}

// wasLinked reports whether a replica whose link is down has had one since it started.
func (n *node) wasLinked() bool {
	return view.Number(n.reply.Info, "master_link_down_since_seconds", -1) >= 0
}

// isMember reports whether a node last had an ID in its cluster, and slots.
func (n *node) isMember(id string) bool {
	me := n.self.Cluster.Me()
	return me != nil && me.ID == id && len(me.Slots) > 0
}

// isMute reports whether a node was asked, and gives no reply at all, not even an error.
func (n *node) isMute() bool { return n.trouble() != nil && !collect.IsErrorReply(n.err) }

// refuses reports whether nothing listens at the address.
func (n *node) refuses() bool { return syserr.Is(n.err, syscall.ECONNREFUSED) }

func (n *node) isStopped() bool {
	return n.refuses() && (n.reply != nil || n.process.PID != 0 || n.container.get().HasStopped)
}

// isRunning reports whether one of the user's processes holds the node's port, whether it answers or not.
func (n *node) isRunning() bool {
	return n.process.PID != 0 && (n.err == nil || n.isSilent) && !n.refuses()
}

func (n *node) isSuspended() bool {
	return (n.process.IsSuspended || n.container.get().IsPaused) && !n.answers() && !n.refuses()
}

// isOwn reports whether the node is one of the user's processes or containers.
func (n *node) isOwn() bool { return n.process.PID != 0 || n.origin == byContainer }

// isShown is false for an address at which no node has ever been seen, unless other nodes expect one there.
func (n *node) isShown() bool {
	if n.isUnconfirmed() {
		return false
	}
	mayLogIn := collect.NeedsLogin(n.err) && n.process.PID != 0 && time.Since(n.lockedAt) < 2*searchInterval // its file may have the password
	if n.sameAs != nil || n.isDismissed || n.reply == nil && (n.err == nil && !n.isSilent || mayLogIn) {
		return false
	}
	return n.reply != nil || n.isOwn() || len(n.namedAs) > 0 || n.origin == byName && !n.refuses()
}

var errSilent = say.Errorf("no answer (timeout)", "没有回应（超时）")

// trouble returns why a node has no current reply, or nil.
func (n *node) trouble() error {
	if n.isSilent && n.err == nil {
		return errSilent
	}
	return n.err
}

// poll asks a node from now on with p, in place of its former Poller.
func (w *Watcher) poll(n *node, p *collect.Poller) {
	if n.stop != nil {
		n.stop()
	}
	ctx, stop := context.WithCancel(w.ctx)
	n.poller, n.stop = p, stop
	post := func(f func()) {
		w.post(func() {
			if ctx.Err() == nil {
				f()
			}
		})
	}
	w.running.Go(func() {
		defer p.Close()
		var listening sync.Mutex
		wasAnswering, failures := false, 0
		every(ctx, pollInterval, func() {
			r, err := p.Poll(ctx)
			if err != nil && wasAnswering { // a server may close a connection and go on, as after CLIENT KILL
				r, err = p.Poll(ctx)
			}
			wasAnswering = err == nil
			if err == nil && r.Role == view.SentinelRole && listening.TryLock() {
				w.running.Go(func() {
					defer listening.Unlock()
					p.Listen(ctx, func(message string) {
						at := time.Now()
						post(func() { w.takeSentinelEvent(n, at, message) })
					})
				})
			}
			post(func() { w.takeReply(n, r, err) })
			if collect.NeedsLogin(err) { // each try counts as an error on the server
				pause(ctx, 3*pollInterval)
			}
			if err != nil && n.container != nil {
				pause(ctx, probePause(n.container.get(), p, err, failures))
				failures++
			}
		})
	})
}

func (w *Watcher) takeReply(n *node, r *collect.Reply, err error) {
	if collect.NeedsLogin(err) && !collect.NeedsLogin(n.err) {
		n.lockedAt = time.Now()
	}
	if n.container != nil && n.poller.HasMetRedis() {
		n.container.hasMetRedis = true
	}
	n.err, n.isLoggingIn = err, false
	if err == nil {
		if n.reply == nil || n.reply.Info["run_id"] != r.Info["run_id"] {
			n.startedAt = r.At
			w.events.add(view.Event{At: r.At, Node: n.addr, Kind: view.EventStarted})
		}
		before := n.reply
		n.reply, n.isSilent, n.isDismissed, n.triedPasswords = r, false, false, nil
		w.readReply(n)
		n.remember(before, &w.nodes)
		w.wipes.takeReply(n)
	}
	w.noteState(n, time.Now())
}

// checkSilence notices a frozen node long before its poll times out.
func (w *Watcher) checkSilence(n *node, now time.Time) {
	if n.poller == nil || n.isSilent {
		return
	}
	if waiting := n.poller.Waiting(); waiting > silenceTime {
		n.isSilent = true
		w.noteState(n, now.Add(-waiting))
	}
}

// noteState records that a node may have changed at a time.
func (w *Watcher) noteState(n *node, at time.Time) {
	if n.answers() {
		if !n.downAt.IsZero() { // so that no later failover counts from that silence
			w.events.add(view.Event{At: at, Node: n.addr, Kind: view.EventResumed})
		}
		n.downAt = time.Time{}
	} else if n.downAt.IsZero() && n.reply != nil {
		n.downAt = at
		if n.self.Role == view.Master { // a failover's times count from here
			w.events.add(view.NewEvent(at, n.addr, view.EventExited, say.Textf("%s stopped answering", "%s 不再响应", n.addr), nil))
		}
	}
	if signature := judging.Signature(n.view()); signature != n.signature {
		n.signature, w.hasNews = signature, true
	}
}

// readReply puts our names into a node's new reply, which nobody else has seen yet.
func (w *Watcher) readReply(n *node) {
	r, names := n.reply, w.nodes.namesFor(n, &w.machine)
	v := view.NodeView{Role: r.Role, RunID: r.Info["run_id"], LastIOSeconds: -1, ClusterMode: r.Info["cluster_enabled"] == "1"}
	v.Sentinel, v.Cluster = r.Sentinel, r.Cluster
	if r.Sentinel != nil {
		r.Sentinel.Explain(n.addr, r.Info, w.events.since(n.startedAt), r.At)
		r.Sentinel.NameNodes(n.addr, names)
	} else {
		v.ReadInfo(r.Info, names)
		v.MasterID = names[v.MasterAddr]
	}
	if me := r.Cluster.Me(); me != nil {
		if r.Cluster != n.self.Cluster { // or else it is the list of the last reply, which pictures may be reading
			r.Cluster.MyID, names[me.ID] = me.ID, n.addr
			r.Cluster.NameNodes(names, w.nodes.addrs)
			w.addCountdowns(n)
		}
		if me = r.Cluster.Me(); me.Role == view.Replica && v.Role == view.Master { // it has not begun to follow yet
			v.Role, v.MasterID, v.LinkStatus = view.Replica, me.MasterID, "down"
		}
	}
	n.self = v
}

// addCountdowns adds why a cluster's master that doesn't answer has not been replaced. How many masters report it is unknown.
func (w *Watcher) addCountdowns(n *node) {
	r := n.reply
	skew := r.At.Sub(time.UnixMicro(view.Number(r.Info, "server_time_usec", r.At.UnixMicro())))
	for i := range r.Cluster.Members {
		if m := &r.Cluster.Members[i]; !m.Pinged.IsZero() {
			m.Pinged = m.Pinged.Add(skew)
		}
	}
	for _, m := range r.Cluster.Overdue(r.At) {
		if m.Health != view.HealthPFail && r.Settings["cluster-node-timeout"] != "" {
			m.Why = r.Cluster.ElectionRules(n.addr, r.Info, r.Settings, w.events.since(n.startedAt), r.At).Blockers(m, 0)
		}
	}
}

// view returns the node as pictures take it. Whether a node was killed or shut down can't be seen from outside.
func (n *node) view() view.NodeView {
	v := n.self
	v.ID, v.Addr, v.PID, v.State = n.addr, n.addr, n.process.PID, view.StateUp
	if n.reply == nil && n.isSentinelPeer {
		v.Role = view.SentinelRole
	}
	if n.isStopped() {
		v.State = view.StateStopped
	} else if n.isSuspended() {
		v.State = view.StatePaused
	} else if !n.answers() {
		v.Silent = true
	}
	if collect.NeedsLogin(n.err) {
		v.Error = "NOAUTH"
	}
	return v
}

// compareAddrs orders addresses by host, and then by port.
func compareAddrs(x, y string) int {
	xPort, yPort := portOf(x), portOf(y)
	xHost, yHost := strings.TrimSuffix(x, xPort), strings.TrimSuffix(y, yPort)
	return cmp.Or(len(xHost)-len(yHost), strings.Compare(xHost, yHost), len(xPort)-len(yPort), strings.Compare(xPort, yPort))
}
