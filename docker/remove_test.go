package docker

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
)

// fakeRemoveEngine answers a removal with refusal, and ends a wait only if it tells.
type fakeRemoveEngine struct {
	client.APIClient
	removeErr error
	endsWait  bool
}

func (e fakeRemoveEngine) ContainerRemove(context.Context, string, client.ContainerRemoveOptions) (client.ContainerRemoveResult, error) {
	return client.ContainerRemoveResult{}, e.removeErr
}

func (e fakeRemoveEngine) ContainerWait(ctx context.Context, _ string, _ client.ContainerWaitOptions) client.ContainerWaitResult {
	result, failed := make(chan container.WaitResponse, 1), make(chan error, 1)
	if e.endsWait {
		result <- container.WaitResponse{}
	}
	context.AfterFunc(ctx, func() { failed <- ctx.Err() })
	return client.ContainerWaitResult{Result: result, Error: failed}
}

func TestRemoveWaitsOnlyForARemovalUnderWay(t *testing.T) {
	for name, c := range map[string]struct {
		engine fakeRemoveEngine
		gone   bool
	}{
		"removed by us":         {fakeRemoveEngine{}, true},
		"gone a moment ago":     {fakeRemoveEngine{removeErr: errdefs.ErrNotFound}, true},
		"removes itself":        {fakeRemoveEngine{removeErr: errdefs.ErrConflict, endsWait: true}, true},
		"never finishes itself": {fakeRemoveEngine{removeErr: errdefs.ErrConflict}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := removeContainer(c.engine, "c"); (err == nil) != c.gone {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}
