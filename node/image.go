package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
)

// Image is what a node has in memory. Another node continues from it with [Config.Image].
type Image = option.Image

// The reasons why a node can't be copied.
var (
	ErrEnded       = core.ErrNodeEnded
	ErrTooMuchData = errors.New("the node has too much data")
	ErrScriptWrote = errors.New("a script has written, and has not ended")
)

// Held is a node that stands still during a call of [Hold].
type Held struct{ node *Node }

// firstHoldTimeout is how long Hold first waits for the last node. Each further attempt waits twice as long.
const firstHoldTimeout = 50 * time.Millisecond

// Hold calls visit while all nodes stand still, so that their images and files are of one instant. Nodes may be frozen,
// or have ended. visit must not call their methods. Hold only fails if ctx ends while a command keeps a node busy.
func Hold(ctx context.Context, nodes []*Node, visit func([]Held)) error {
	// A busy node may be waiting for one that is held, as with MIGRATE in a transaction. So all are let go in between.
	for timeout := firstHoldTimeout; ctx.Err() == nil; timeout *= 2 {
		if tryHold(ctx, timeout, nodes, visit) {
			return nil
		}
	}
	return ctx.Err()
}

func tryHold(ctx context.Context, timeout time.Duration, nodes []*Node, visit func([]Held)) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	arrived, release := make(chan struct{}, len(nodes)), make(chan struct{})
	defer close(release)
	var held []Held
	for _, n := range nodes {
		held = append(held, Held{n})
		go n.env.Host.Inspect(func() {
			arrived <- struct{}{}
			<-release
		})
	}
	for range nodes {
		select {
		case <-arrived:
		case <-ctx.Done():
			return false
		}
	}
	visit(held)
	return true
}

// Image returns the node's image, unless its keys take more than limit bytes of memory. It changes nothing in the node.
func (h Held) Image(limit int64) (*Image, error) {
	n := h.node
	switch {
	case n.env.Host.Ended():
		return nil, ErrEnded
	case n.scripts.IsHalfDone():
		return nil, ErrScriptWrote
	case n.env.Keys.Used() > limit:
		return nil, ErrTooMuchData
	}
	image := &Image{
		Config: n.env.Directives.InForce(n.sentinel.ConfigLines()),
		Users:  n.clients.UsersText(),
	}
	if n.env.Directives.Sentinel() {
		return image, nil
	}
	if n.cluster.Machine() != nil {
		image.NodesConf = string(n.cluster.Machine().State().Text())
	}
	n.replication.FillImage(image)
	return image, n.disk.FillImage(image)
}

// IsLoading reports whether the node is loading its data, so that clients get the error LOADING.
func (n *Node) IsLoading() (isLoading bool) {
	n.env.Host.Inspect(func() { isLoading = n.disk.IsLoading() })
	return isLoading
}

// IsLinked reports whether the node is a replica whose link to its master is up.
func (n *Node) IsLinked() (isLinked bool) {
	n.env.Host.Inspect(func() { isLinked = n.replication.Follower().Connected() })
	return isLinked
}

// configReader returns what reads the configuration file at the start.
func configReader(cfg *Config) func(string) ([]byte, error) {
	if cfg.Image == nil {
		return core.ConfigReader(cfg)
	}
	return func(string) ([]byte, error) { return []byte(cfg.Image.Config), nil }
}

// prepareImage gives a node that starts from an image its own copy of it, and the folders that may have been deleted.
func prepareImage(cfg *Config, set *config.Set) error {
	if cfg.Image == nil {
		return nil
	}
	if set.File() == "" {
		return errors.New("a node that starts from an image needs the name of a configuration file")
	}
	own := *cfg.Image // the node drops the data once it is loaded
	cfg.Image = &own
	for _, directive := range []string{"dbfilename", "logfile", "cluster-config-file"} {
		file := core.ResolvePath(cfg, set.InDir(set.String(directive)))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
	}
	return nil
}
