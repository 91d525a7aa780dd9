package shop

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// Mailer sends the mails that wait in the list "mails". Several workers share that list.
type Mailer struct{ rdb *redis.Client }

func OpenMailer(env Env) *Mailer {
	rdb := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: env.MasterName, SentinelAddrs: env.Sentinels, Dialer: env.Dialer,
	})
	env.CloseAtExit(rdb)
	return &Mailer{rdb}
}

// Work sends mails until ctx ends. A worker may crash at any moment, and then starts again under the same name.
// No mail may get lost. Only a mail that was in the middle of a crash may be sent twice.
// A mail must not wait for a restart just because a connection broke.
func (m *Mailer) Work(ctx context.Context, name string, send func(mail string)) {
	own := "mails:" + name // keeps a mail until it is sent
	for ctx.Err() == nil {
		mail, err := m.rdb.LIndex(ctx, own, 0).Result() // left by a crash, or by a lost reply
		if errors.Is(err, redis.Nil) {
			mail, err = m.rdb.BLMove(ctx, "mails", own, "LEFT", "RIGHT", time.Second).Result()
		}
		if err != nil {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		send(mail)
		m.rdb.LRem(ctx, own, 1, mail) // if this fails, the mail is sent again
	}
}
