// Package startup keeps sentinels and the nodes of a cluster from taking a lab's slow start for a failure.
//
// It starts each of them with a long failure timeout, and sets the configured one by command when the start is complete. That works with
// every server, on every backend.
//
// For a start in a kept folder, which may never get ready, it also tells progress from a standstill, and finds
// the nodes and slots that don't fit the kept cluster.
package startup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/files"
	"redislab/node/redis/confline"
	"redislab/node/resp"
)

// heldTimeout is the failure timeout during a start.
const heldTimeout = 10 * time.Minute

// Node is a node that is about to start, or has started.
type Node interface {
	Spec() backend.NodeSpec
	State() view.NodeState
	ConfigFile() string
	AdminConn() *adminconn.Conn // a new one
}

// Hold knows the nodes whose failure timeouts are yet to be set. Its zero value knows none.
type Hold struct {
	mu        sync.Mutex
	held      map[Node][]timeout
	ownEvents map[string]int // how many +set events each sentinel is yet to report because of Release
}

// timeout is one failure timeout of a node.
type timeout struct {
	master string // the name of a sentinel's master; "" in a cluster
	millis string
}

func (t timeout) directive() string {
	if t.master == "" {
		return fmt.Sprintf("%s %s\n", topology.NodeTimeout, t.millis)
	}
	return fmt.Sprintf("sentinel %s %s %s\n", topology.DownAfter, resp.Quote(t.master), t.millis)
}

func (t timeout) command() []string {
	if t.master == "" {
		return []string{"CONFIG", "SET", topology.NodeTimeout, t.millis}
	}
	return []string{"SENTINEL", "SET", t.master, topology.DownAfter, t.millis}
}

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// Launch calls launch while the node's configuration file has long failure timeouts.
func (h *Hold) Launch(n Node, launch func() error) error {
	path := n.ConfigFile()
	config, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	timeouts := failureTimeouts(n.Spec(), string(config))
	if len(timeouts) == 0 {
		return launch()
	}
	held := string(config)
	for _, t := range timeouts {
		held += timeout{t.master, millis(heldTimeout)}.directive()
	}
	if err := os.WriteFile(path, []byte(held), files.Private); err != nil {
		return err
	}
	h.mu.Lock()
	if h.held == nil {
		h.held, h.ownEvents = map[Node][]timeout{}, map[string]int{}
	}
	h.held[n] = timeouts
	h.mu.Unlock()
	if err = launch(); err == nil && n.Spec().Sentinel { // the file is the sentinel's now, and it rewrites it after the command
		return nil
	}
	return errors.Join(err, os.WriteFile(path, config, files.Private))
}

// failureTimeouts returns the failure timeouts in a node's configuration. It returns none if the node may refuse the command that sets them.
func failureTimeouts(s backend.NodeSpec, config string) (all []timeout) {
	configured := map[string]string{} // by master
	if s.Cluster {
		all = append(all, timeout{"", millis(topology.DefaultNodeTimeout)})
	}
	for line := range confline.All(config) {
		name, words := line.Name(), line.Words
		if len(words) < 2 {
			continue
		}
		switch {
		case slices.Contains([]string{"rename-command", "aclfile", "include"}, name), name == "user" && words[1] == "default":
			return nil
		case name == topology.NodeTimeout:
			configured[""] = words[1]
		case len(words) < 4:
		case name == "sentinel monitor":
			all = append(all, timeout{words[2], millis(topology.DefaultDownAfter)})
		case name == "sentinel "+topology.DownAfter:
			configured[words[2]] = words[3]
		}
	}
	for i, t := range all {
		all[i].millis = cmp.Or(configured[t.master], t.millis)
	}
	return all
}

// IsHeld reports whether a node still has its long timeout.
func (h *Hold) IsHeld() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.held) > 0
}

// Release gives the nodes their configured timeouts. It returns why some have not taken them; call it again for those.
func (h *Hold) Release(ctx context.Context) (missing []say.Text) {
	var calls sync.WaitGroup
	h.mu.Lock()
	for n, timeouts := range h.held {
		hasEnded := n.State() == view.StateKilled || n.State() == view.StateStopped
		if hasEnded && !n.Spec().Sentinel { // its file has the configured timeout already
			delete(h.held, n)
			continue
		}
		if n.Spec().Sentinel {
			h.ownEvents[n.Spec().ID] = len(timeouts)
		}
		calls.Go(func() {
			err := setTimeouts(ctx, n, timeouts)
			h.mu.Lock()
			defer h.mu.Unlock()
			if err != nil {
				missing = append(missing, say.Textf("%s has not taken its failure timeout: %s", "%s 还没有接受故障超时设置：%s", n.Spec().ID, err))
			} else {
				delete(h.held, n)
			}
		})
	}
	h.mu.Unlock()
	calls.Wait()
	return missing
}

func setTimeouts(ctx context.Context, n Node, timeouts []timeout) error {
	conn := n.AdminConn()
	defer conn.Close()
	for _, t := range timeouts {
		replies, err := conn.Do(ctx, t.command())
		if err != nil {
			return err
		}
		if err := replies[0].Err(); err != nil {
			return err
		}
	}
	return nil
}

// Caused reports whether an event of a node is only the echo of Release. Call it once for each event.
func (h *Hold) Caused(id string, o view.Observation) bool {
	if o.Kind != view.EventSentinel || o.Fields["name"] != "+set" {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.ownEvents[id] == 0 {
		return false
	}
	h.ownEvents[id]--
	return true
}
