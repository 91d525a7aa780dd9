package shop

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// Mailer sends the mails that wait in the list "mails". Each mail has an ID, so no two are equal.
type Mailer struct{ rdb *redis.Client }

func OpenMailer(env Env) *Mailer {
	rdb := redis.NewFailoverClient(env.SentinelOptions())
	env.CloseAtExit(rdb)
	return &Mailer{rdb}
}

// Work sends mails until ctx ends. Several workers run at once, each with its own name, and send may take minutes.
// A worker may crash at any moment. After a crash or a shutdown, it starts again under the same name.
//
// Unless Redis itself loses writes, every mail is sent once. Only a crash may repeat a mail, and only one.
// A worker that runs alone keeps the list's order, also after a crash or an error.
// After a restart, a broken connection or a time of refused writes, the waiting mails go out within a minute.
//
// When ctx ends, Work lets send finish, and then returns within 30 seconds.
// That counts as a crash only if Redis fails at the same time.
func (m *Mailer) Work(ctx context.Context, name string, send func(mail string)) {
	own := "mails:" + name // keeps a mail until it is sent
	for ctx.Err() == nil {
		mail, err := m.rdb.LIndex(ctx, own, 0).Result() // left by a crash, or by a lost reply
		if errors.Is(err, redis.Nil) {
			mail, err = m.rdb.BLMove(ctx, "mails", own, "LEFT", "RIGHT", time.Second).Result()
		}
		if err != nil || ctx.Err() != nil {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		send(mail)
		m.acknowledge(ctx, own, mail)
	}
}

// acknowledge removes a sent mail, and tries until that works. At a shutdown, it makes three more tries.
func (m *Mailer) acknowledge(ctx context.Context, own, mail string) {
	for triesLeft := 3; triesLeft > 0; {
		if ctx.Err() != nil {
			triesLeft--
		}
		try, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		err := m.rdb.LRem(try, own, 1, mail).Err()
		cancel()
		if err == nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}
