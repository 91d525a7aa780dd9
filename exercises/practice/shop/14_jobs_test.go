package shop

import (
	"slices"
	"testing"
	"time"

	"redislab/lab"
)

func TestJobs(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, want, sent := t.Context(), []string{"ann", "bob", "cat", "dan", "eve"}, make(chan string, 1000)
		noError(t, "queueing mails", l.Master(t).Client().RPush(ctx, "mails", want).Err())

		go OpenMailer(labEnv(t, l, "client-crashing")).Work(ctx, "worker-1", func(mail string) {
			if mail == "bob" { // the worker's machine dies before the mail is out
				l.Cut("client-crashing", "*")
				<-ctx.Done()
			}
			sent <- mail
		})
		time.Sleep(2 * time.Second)
		killAndReplaceMaster(t, l)

		for _, name := range []string{"worker-2", "worker-1"} {
			go OpenMailer(labEnv(t, l, "client-"+name)).Work(ctx, name, func(mail string) {
				time.Sleep(time.Second)
				sent <- mail
			})
			time.Sleep(1500 * time.Millisecond) // worker-2 is sending when worker-1 starts again
		}
		time.Sleep(10 * time.Second)

		var got []string
		for len(sent) > 0 {
			got = append(got, <-sent)
		}
		slices.Sort(got)
		if !slices.Equal(slices.Compact(slices.Clone(got)), want) {
			t.Fatalf("worker-1 crashed while sending to bob, and restarted. Mails went to %q, want %q", got, want)
		}
		if others := slices.DeleteFunc(got, func(mail string) bool { return mail == "bob" }); len(others) > 4 {
			t.Fatalf("two healthy workers have sent the same mail. Apart from bob, mails went to %q", others)
		}

		admin := l.Master(t).Client()
		noError(t, "queueing mails", admin.RPush(ctx, "mails", "fay", "gus").Err())
		time.Sleep(500 * time.Millisecond) // both workers are sending
		noError(t, "queueing a mail", admin.RPush(ctx, "mails", "hal").Err())
		_ = l.Answer("master", lab.Answer{Key: "mails", Cut: true, Times: 1}) // real Redis lacks this fault
		time.Sleep(10 * time.Second)
		for got = nil; len(sent) > 0; {
			got = append(got, <-sent)
		}
		if !slices.Contains(got, "hal") {
			t.Fatalf("the reply with hal's mail got lost. Mails went to %q, want hal too", got)
		}
	})
}
