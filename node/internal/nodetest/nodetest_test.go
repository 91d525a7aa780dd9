package nodetest

import (
	"testing"
	"testing/synctest"
)

type failureRecorder struct {
	testing.TB
	failed bool
}

func (r *failureRecorder) Errorf(string, ...any) { r.failed = true }

// A transcript that passes whatever the node says would hide the bugs of every part.
func TestWrongExpectationsFail(t *testing.T) {
	for text, wantFailure := range map[string]bool{
		"SET k v ; MGET k x\n\t=> OK ; [v nil]":          false,
		"ECHO one => $x\n# comment\nECHO $x | n. => ne":  false,
		"a,7.2> info redis_version => 7.0.… / 7.2.…":     false,
		"write f \"hz 5\" ; start f ; cat f => hz 5":     false,
		"SHUTDOWN ; status => (closed) ; ended":          false,
		"a/far> CLIENT INFO | 192.0.2.99 => 192.0.2.99":  false,
		"m> listen\nREPLICAOF m 6379\nm> read => [PING]": false,
		"ECHO one => on":            true,
		"ECHO one ; ECHO two => o…": true,
		"PING ; NOPE":               true,
		"start --nope":              true,
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &failureRecorder{TB: t}
			play(r, "file", parse("== case\n" + text)[0].lines, nil)
			if r.failed != wantFailure {
				t.Errorf("%q fails = %v, want %v", text, r.failed, wantFailure)
			}
		})
	}
}
