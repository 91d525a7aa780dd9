package shop

import (
	"context"
	"testing"
	"time"

	"redislab/lab"
)

// Service is somebody else's order service.
type Service interface {
	// Place stores an order. If it returns nil, the order must survive a failover to either replica.
	// It may refuse an order, and treats both replicas alike.
	Place(ctx context.Context, id string) error
	// Has reports whether the master has an order. It may fail for ten seconds, which proves nothing: ask again.
	Has(ctx context.Context, id string) (bool, error)
}

// losesOrders is your test. It reports whether the service can lose an order that it has confirmed,
// even though one of the replicas survives with its data.
// It may return true only after Has has shown such a loss.
// The lab has the master node-1, the replicas node-2 and node-3, and three sentinels.
// l.Cut("node-1", "node-2") breaks a link, and l.MustNode("node-2").Kill() kills a node.
func losesOrders(t *testing.T, l *lab.Lab, service Service) bool {
	ctx, old := t.Context(), l.Master(t)
	l.Cut("node-1", "node-2")
	if service.Place(ctx, "1") != nil {
		return false // it has promised nothing
	}

	old.Kill()
	l.MustNode("node-3").Kill() // the only replica that could have the order
	_, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
	noError(t, "waiting for the failover", err)

	var isStored bool
	worksWithin(t, 15*time.Second, "Has", func() (err error) {
		isStored, err = service.Has(ctx, "1")
		return err
	})
	return !isStored
}
