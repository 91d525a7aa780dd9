package kit_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

func TestWrongVersion(t *testing.T) {
	servers := []version.Version{version.Redis62, version.Redis70, version.Redis74, version.Valkey80, version.Valkey90}
	for _, c := range []struct {
		since, before version.Version
		words, fit    string // one letter for each of the servers
	}{
		{0, 0, "", "yyyyy"},
		{version.Redis72, 0, "Redis 7.2 or later, or Valkey", "--yyy"},
		{version.Redis74, 0, "Redis 7.4 or later", "--y--"},
		{version.Redis74 | version.Valkey90, 0, "Redis 7.4 or later, or Valkey 9.0 or later", "--y-y"},
		{0, version.Redis72, "Redis before 7.2", "yy---"},
		{version.Redis70, version.Redis74 | version.Valkey90, "Redis 7.0 or later, but before 7.4, or Valkey before 9.0", "-y-y-"},
		{kit.OnlyValkey, 0, "Valkey", "---yy"},
		{0, kit.OnlyRedis, "Redis", "yyy--"},
	} {
		ex := kit.Exercise{Since: c.since, Before: c.before}
		if got := ex.Servers().En; got != c.words {
			t.Errorf("the words are %q, want %q", got, c.words)
		}
		for i, v := range servers {
			if err := kit.WrongVersion(ex, backend.Capabilities{RealRedis: true, Version: v}); (err == nil) != (c.fit[i] == 'y') {
				t.Errorf("a lesson for %q on %s: %v, want an error only if the version doesn't fit", c.words, v, err)
			}
		}
	}
	mixed := kit.Exercise{Topology: func() lab.Topology { return lab.OneToOne().WithNode("node-2", lab.Speaks("7.4")) }}
	if err := kit.WrongVersion(mixed, backend.Capabilities{RealRedis: true, Version: version.Redis70}); !errors.Is(err, lab.ErrUnsupported) {
		t.Errorf("a topology with another version: %v, want %v", err, lab.ErrUnsupported)
	}
}

func TestOurNodesSpeakWhatALessonNeeds(t *testing.T) {
	t.Setenv(version.Variable, "")
	for _, c := range []struct{ since, before, want version.Version }{
		{version.Redis72, 0, version.All},
		{0, version.Redis72, version.Redis70},
		{kit.OnlyValkey, 0, version.Valkey80},
		{version.Redis82, 0, version.Redis88},
	} {
		step, got := writeStep("a", "1"), version.Redis62
		step.Do = func(_ context.Context, r *kit.Run) error { got = r.Version(); return nil }
		ex := lessonWithSteps(step)
		ex.Since, ex.Before = c.since, c.before
		runSimulated(t, ex, kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
			if err != nil || got != c.want {
				t.Errorf("a lesson for %s ran on %s, want %s; %v", ex.Servers(), got, c.want, err)
			}
		})
	}
}

func TestWrongVersionSkips(t *testing.T) {
	t.Setenv(version.Variable, "7.0")
	ex := lessonWithSteps(writeStep("a", "1"))
	ex.Since = version.Redis74
	runSimulated(t, ex, kit.Watch, func(_ *kit.Runner, _ kit.Report, err error) {
		var skip *kit.SkipError
		if !errors.As(err, &skip) {
			t.Fatalf("error %v, want a SkipError", err)
		}
		en, zh := skip.Error(), say.In(say.Zh, skip)
		if !strings.HasSuffix(en, "it needs Redis 7.4 or later, and the server is Redis 7.0") || !strings.Contains(zh, "需要 Redis 7.4 及以上版本") {
			t.Errorf("the reason is %q, %q; want en to end with %q, zh to contain %q",
				en, zh, "it needs Redis 7.4 or later, and the server is Redis 7.0", "需要 Redis 7.4 及以上版本")
		}
	})
}
