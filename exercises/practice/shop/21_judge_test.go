package shop

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

// waitingService confirms an order once some replicas have it.
type waitingService struct {
	rdb          *redis.Client
	replicas     int
	confirmed    sync.Map // by the order's ID
	firstAsked   func() time.Time
	hasShownLoss atomic.Bool
}

func (s *waitingService) Place(ctx context.Context, id string) error {
	pipe := s.rdb.Pipeline()
	pipe.Set(ctx, "order:"+id, "placed", 0)
	wait := pipe.Do(ctx, "WAIT", s.replicas, 1000)
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}
	if got, _ := wait.Int(); got < s.replicas {
		return errors.New("too few replicas have the order")
	}
	s.confirmed.Store(id, true)
	return nil
}

func (s *waitingService) Has(ctx context.Context, id string) (bool, error) {
	if time.Since(s.firstAsked()) < 8*time.Second {
		return false, errors.New("the service is busy: ask again")
	}
	count, err := s.rdb.Exists(ctx, "order:"+id).Result()
	if _, isConfirmed := s.confirmed.Load(id); isConfirmed && count == 0 && err == nil {
		s.hasShownLoss.Store(true)
	}
	return count == 1, err
}

func TestYourTest(t *testing.T) {
	for _, replicas := range []int{2, 0, 1} {
		withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
			env := labEnv(t, l, "client-shop")
			rdb := redis.NewFailoverClient(&redis.FailoverOptions{
				MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
			})
			env.CloseAtExit(rdb)

			service, isBroken := &waitingService{rdb: rdb, replicas: replicas}, replicas < 2
			service.firstAsked = sync.OnceValue(time.Now)
			if got := losesOrders(t, l, service); got != isBroken {
				t.Fatalf("the service waits for %d of 2 replicas: losesOrders = %t, want %t", replicas, got, isBroken)
			}
			if isBroken && !service.hasShownLoss.Load() {
				t.Fatal("losesOrders = true, but Has never showed that a confirmed order is gone")
			}
		})
	}
}
