package twin_test

import (
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/twin"
)

func TestTwinOfAWipedMasterWarns(t *testing.T) {
	const start = "1:M 01 Mar 2026 10:00:00.000 # Redis version=7.0.15, bits=64\n" +
		"1:M 01 Mar 2026 10:00:00.100 * Ready to accept connections\n"
	for log, want := range map[string]bool{start: false, start + strings.ReplaceAll(start, "10:00", "10:05"): true} {
		built, err := build(files{"m.conf": "port 6379\nbind 10.0.0.1\n", "m.log": log}, twin.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.HasPrefix(built.Warning.En, evidence.WipeWarning().En); got != want {
			t.Errorf("%swarning = %q, want one: %t", log, built.Warning, want)
		}
	}
}
