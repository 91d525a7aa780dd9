package verdict_test

import (
	"testing"

	"redislab/lab/internal/tests/testkit"
	"redislab/lab/verdict"
)

func TestAll(t *testing.T) {
	passed, failed := verdict.Of(true), verdict.Of(false)
	testkit.Equal(t, "no parts", verdict.All(), verdict.NotJudged)
	testkit.Equal(t, "all passed", verdict.All(passed, passed), verdict.Passed)
	testkit.Equal(t, "one not judged", verdict.All(passed, verdict.NotJudged), verdict.NotJudged)
	testkit.Equal(t, "one failed", verdict.All(passed, verdict.NotJudged, failed), verdict.Failed)
}

func TestText(t *testing.T) {
	var v verdict.Verdict
	for want, text := range []string{0: "not judged", verdict.Passed: "passed", verdict.Failed: "failed"} {
		testkit.Must(t, v.UnmarshalText([]byte(text)))
		testkit.Equal(t, text, v, verdict.Verdict(want))
		again, _ := v.MarshalText()
		testkit.Equal(t, "MarshalText", string(again), text)
	}
	testkit.Match(t, "UnmarshalText", v.UnmarshalText([]byte("ok")), `unknown verdict "ok"`)
}
