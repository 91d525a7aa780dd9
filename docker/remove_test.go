package docker

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
)

// removingEngine answers a removal with refusal, and ends a wait only if it tells.
type removingEngine struct {
	client.APIClient
	refusal error
	tells   bool
}

func (e removingEngine) ContainerRemove(context.Context, string, client.ContainerRemoveOptions) (client.ContainerRemoveResult, error) {
	return client.ContainerRemoveResult{}, e.refusal
}

func (e removingEngine) ContainerWait(ctx context.Context, _ string, _ client.ContainerWaitOptions) client.ContainerWaitResult {
	result, failed := make(chan container.WaitResponse, 1), make(chan error, 1)
	if e.tells {
		result <- container.WaitResponse{}
	}
	context.AfterFunc(ctx, func() { failed <- ctx.Err() })
	return client.ContainerWaitResult{Result: result, Error: failed}
}

func TestRemoveWaitsOnlyForARemovalUnderWay(t *testing.T) {
	for name, c := range map[string]struct {
		engine removingEngine
		gone   bool
	}{
		"removed by us":         {removingEngine{}, true},
		"gone a moment ago":     {removingEngine{refusal: errdefs.ErrNotFound}, true},
		"removes itself":        {removingEngine{refusal: errdefs.ErrConflict, tells: true}, true},
		"never finishes itself": {removingEngine{refusal: errdefs.ErrConflict}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := remove(c.engine, "c"); (err == nil) != c.gone {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}
