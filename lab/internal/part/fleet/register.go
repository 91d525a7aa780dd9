package fleet

import (
	"context"
	"os"
	"path/filepath"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/lifecycle"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Register adds a node to the lab, with an address and a folder, but does not start it.
func (fl *Fleet) Register(ctx context.Context, s backend.NodeSpec) (*Node, error) {
	if fl.Ctx.Err() != nil {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, lifetime.ErrClosed)
	}
	if s.Cluster && !fl.backend.Capabilities().Cluster {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, backend.Lacks(fl.backend, backend.CanCluster))
	}
	if err := fl.LockFolders(s); err != nil {
		return nil, err
	}
	if err := fl.CheckNodeRecordSizes(s); err != nil {
		return nil, err
	}
	lease, err := fl.Addresses.Lease(ctx, s)
	if err != nil {
		return nil, err
	}
	n := &Node{fleet: fl, spec: s, Lease: lease, dir: filepath.Join(fl.dir, s.ID), process: lifecycle.New()}
	n.probeLock = make(chan struct{}, 1)
	if s.Cluster {
		n.clusterID = fl.UniqueID(s.ID)
	}
	fl.mu.Lock()
	defer fl.mu.Unlock()
	if fl.closed {
		return nil, say.Errorf("node %s: %w", "%s：%w", s.ID, lifetime.ErrClosed)
	}
	// Make the folder under the lock. Otherwise Close could remove the lab's folder first, and this one would stay behind.
	if err := os.MkdirAll(n.dir, 0o755); err != nil {
		return nil, say.Errorf("node %s: making its folder: %w", "%s：创建目录：%w", s.ID, err)
	}
	n.IsSpare.Store(fl.Roster.Record.AddedAs(s.ID) == view.Master) // until it has met the cluster
	fl.Roster.Add(n)
	return n, nil
}

// RegisterOnAnyPort is Register, but takes a free port if the node's own is in use.
func (fl *Fleet) RegisterOnAnyPort(ctx context.Context, s backend.NodeSpec) (*Node, error) {
	n, err := fl.Register(ctx, s)
	if err != nil && s.Port != 0 {
		s.Port = 0
		return fl.Register(ctx, s)
	}
	return n, err
}
