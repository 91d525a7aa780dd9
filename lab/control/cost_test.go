package control_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"redislab/lab/control"
)

// send is like api.do, but keeps no response until the test ends.
func (a api) send(lines ...string) {
	for _, line := range lines {
		response, err := http.Post(a.url, "text/plain", strings.NewReader(line))
		if err != nil {
			a.t.Fatal(err)
		}
		var r control.Reply
		err = json.NewDecoder(response.Body).Decode(&r)
		_ = response.Body.Close()
		if err != nil || !r.OK {
			a.t.Fatalf("%s: %s, %v", line, r.Error, err)
		}
	}
}

// serveLikeUp has the options of redislab up with a command.
func serveLikeUp(t testing.TB) api {
	t.Setenv("REDISLAB_STRICT", "")
	return serve(t, "single", control.Options{KeepChecks: true, TrustChecks: true, ReadsFirst: true})
}

func TestCheckCostsNoMoreAfterEarlierSlips(t *testing.T) {
	const slips = 300
	a := serveLikeUp(t)
	allocations := func() float64 {
		a.send("reset")
		return testing.AllocsPerRun(5, func() { a.send("check") })
	}
	fresh := allocations()
	for range slips {
		a.send("resume node-1")
	}
	if later := allocations(); later > fresh+slips {
		t.Errorf("check allocates %v times after %d slips and a reset, and %v times before", later, slips, fresh)
	}
	got := 0
	for _, e := range a.lab.FaultRecord() {
		if e.IsSlip() && e.BeforeReset && e.Caller != "" {
			got++
		}
	}
	if got != slips {
		t.Errorf("the record has %d slips from before the reset, want %d", got, slips)
	}
}

// BenchmarkRound measures one test of a long suite, after some number of earlier ones. Give it a fixed count, since
// each round adds to the history:
//
//	go test ./lab/control -run '^$' -bench Round -benchtime 1000x
func BenchmarkRound(b *testing.B) {
	round := []string{
		"@node-1 SET k v", "acked k", "pause node-1", "resume node-1",
		"resume node-1", // ends no fault
		"check", "reset",
	}
	for _, earlier := range []int{100, 10_000} {
		b.Run(fmt.Sprint("after-", earlier), func(b *testing.B) {
			a := serveLikeUp(b)
			for range earlier {
				a.send(round...)
			}
			b.ReportAllocs()
			for b.Loop() {
				a.send(round...)
			}
		})
	}
}
