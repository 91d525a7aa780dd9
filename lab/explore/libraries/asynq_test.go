package libraries

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
)

// runAsynq sends tasks through asynq. It calls sent for each task that was accepted, and ran each time that a worker runs one.
func runAsynq(t *testing.T, l *lab.Lab, client redis.UniversalClient, sent, ran func(id string)) {
	producer := asynq.NewClientFromRedisClient(client)
	server := asynq.NewServerFromRedisClient(newGoRedis(t, l, "client-worker"), asynq.Config{Concurrency: 2, LogLevel: asynq.FatalLevel})
	err := server.Start(asynq.HandlerFunc(func(_ context.Context, task *asynq.Task) error {
		time.Sleep(50 * time.Millisecond)
		ran(string(task.Payload()))
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer server.Shutdown()
	for i := range 20 {
		id := fmt.Sprint("mail-", i)
		if _, err := producer.EnqueueContext(t.Context(), asynq.NewTask("mail", []byte(id))); err == nil {
			sent(id)
		}
		time.Sleep(250 * time.Millisecond)
	}
	l.Settle(t)
	time.Sleep(4 * time.Minute) // a task whose worker never got it is retried after its lease, the next recovery and a backoff
}

func asynqMails(t *testing.T, l *lab.Lab) {
	asynqLosesNoMail(t, l, newGoRedis(t, l, "client-producer"))
}

// asynqLosesNoMail checks what asynq promises: each accepted task runs at least once.
func asynqLosesNoMail(t *testing.T, l *lab.Lab, producer redis.UniversalClient) {
	h := check.New(t)
	var done sync.Map
	runAsynq(t, l, producer, h.Acked, func(id string) { done.Store(id, true) })
	h.NoneLost(func(id string) (bool, error) {
		_, ok := done.Load(id)
		return ok, nil
	})
}

func TestAsynq(t *testing.T) { survives(t, singleTopology(), asynqMails) }
