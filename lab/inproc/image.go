package inproc

import (
	"cmp"
	"context"
	"errors"
	"hash/crc32"
	"slices"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/node"
)

// Hold implements [backend.Imager].
func (b *Backend) Hold(ctx context.Context, instances []backend.Instance, visit func(backend.TakeImage) error) error {
	b.holding.Lock() // two callers that each held some of the nodes would wait for each other
	defer b.holding.Unlock()
	var visitErr error
	err := node.Hold(ctx, lists.Map(instances, nodeOf), func(held []node.Held) {
		visitErr = visit(func(inst backend.Instance, limit int64) (*backend.Image, error) {
			return takeImage(held[slices.Index(instances, inst)], limit)
		})
	})
	return cmp.Or(err, visitErr)
}

// IsLinked implements [backend.Imager].
func (b *Backend) IsLinked(inst backend.Instance) bool { return nodeOf(inst).IsLinked() }

func nodeOf(inst backend.Instance) *node.Node { return inst.(*instance).node }

func takeImage(held node.Held, limit int64) (*backend.Image, error) {
	image, err := held.Image(limit)
	switch {
	case errors.Is(err, node.ErrEnded):
		return nil, nil
	case errors.Is(err, node.ErrTooMuchData):
		return nil, backend.ErrTooMuchData
	case errors.Is(err, node.ErrScriptWrote):
		return nil, backend.ErrScriptWrote
	}
	return (*backend.Image)(image), err
}

// seedAfter returns the seed for a node that may start from an image. The saved lab's backend may have had the same
// seeds, and the node must not draw its own ID again for a handshake, or its old replication ID as the new one.
func seedAfter(image *backend.Image, seed uint64) uint64 {
	if image == nil || seed == 0 {
		return seed
	}
	return seed ^ uint64(crc32.ChecksumIEEE(image.Data))<<1
}
