package libraries

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

// refuseAsynq makes asynq's worker retry without a pause.
func refuseAsynq(t *testing.T, l *lab.Lab) {
	c := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: l.Dialer("client")})
	l.Adopt(c)
	s := asynq.NewServerFromRedisClient(c, asynq.Config{LogLevel: asynq.FatalLevel})
	if err := s.Start(asynq.NewServeMux()); err != nil {
		t.Fatal(err)
	}
	defer s.Shutdown()
	if err := l.Answer("master", lab.Answer{Key: "asynq:*", Error: "ERR busy"}); err != nil {
		t.Fatal(err)
	}
	time.Sleep(2 * time.Second)
}

func TestRetryLoopIsNamedWithAdviceThatWorks(t *testing.T) {
	if os.Getenv("TEST_IS_CHILD") != "" {
		inproc.Simulate(t, lab.Single(), refuseAsynq)
		return
	}
	const advice = "delay client * 1ms"
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=3m")
	cmd.Env = append(os.Environ(), "TEST_IS_CHILD=1")
	out, _ := cmd.CombinedOutput()
	for _, want := range []string{"retries without a pause", "asynq.(*processor)", "ERR busy", advice} {
		if !strings.Contains(string(out), want) {
			t.Errorf("got no %q in:\n%s", want, out)
		}
	}
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		if _, err := l.Exec(t.Context(), advice); err != nil {
			t.Fatal(err)
		}
		refuseAsynq(t, l)
	})
}
