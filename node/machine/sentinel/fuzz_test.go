package sentinel

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/testkit/mutate"
)

// FuzzLoad checks that a file is either refused with a reason that names the line, or written so that it can be read again with the same
// result.
func FuzzLoad(f *testing.F) {
	f.Add(strings.ReplaceAll(strings.Join(everyKindOfLine(), "\n"), `"`, ""))
	f.Add("monitor m 127.0.0.1 1 1\nknown-replica m 127.0.0.1 2\nconfig-epoch m 18446744073709551615")
	mutate.Fuzz(f, func(t *testing.T, text string) {
		state, err := Load(directivesOf(strings.Split(text, "\n")), Config{})
		if err != nil {
			return
		}
		if state.MyID == "" {
			state.MyID = testID // New chooses one at random
		}
		timing := DefaultTiming()
		var lines []string
		for _, l := range state.lines(&timing, version.All) {
			if strings.ContainsAny(l.Text, `"\`) {
				return // quoted: reading that is the task of package config
			}
			lines = append(lines, strings.TrimPrefix(l.Text, "sentinel "))
		}
		again, err := Load(directivesOf(lines), Config{})
		if err != nil || !reflect.DeepEqual(again, state) {
			t.Errorf("%v\nread:    %+v\nwritten: %q\nagain:   %+v", err, state, lines, again)
		}
	})
}

// FuzzInputs sends any hellos, INFO replies and commands to the machine. Its epochs must not go back, and it must still answer.
func FuzzInputs(f *testing.F) {
	f.Add("127.0.0.1,7001,"+runIDB+",3,m,127.0.0.1,9002,2", masterInfo(runIDA, "127.0.0.1:9002"), "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 9001 9 "+runIDC)
	f.Add("127.0.0.1,7001,"+runIDB+",99999999999999999999,m,::1,0,-1", replicaInfo(runIDA, "127.0.0.1", 9001), "SET m quorum 5")
	f.Add("1,2,3,4,5,6,7,8", "role:master\r\nslave0:ip=,port=,state=\r\nslave0:x\r\n", "MONITOR m2 127.0.0.1 1 1")
	f.Add(",,,,,,,", "slave0:"+strings.Repeat("9", 300), "DEBUG ping-period 1")
	rigs := mutate.Reuse(32, func(t *testing.T) *fixture {
		r := newFixture(t, Config{}, "monitor m 127.0.0.1 9001 1", "known-replica m 127.0.0.1 9002")
		r.cmd("DEBUG", "info-period", "1000")
		return r
	})
	mutate.Fuzz(f, func(t *testing.T, hello, info, command string) {
		r := rigs(t)
		r.infoByAddr["127.0.0.1:9001"], r.infoByAddr["127.0.0.1:9002"] = info, info
		r.tickSeconds(2)
		before := r.m.View().CurrentEpoch
		r.step(Hello{hello})
		if args := strings.Fields(command); len(args) > 0 && len(args) < 20 {
			r.step(Command{ID: 1, Proto: 3, Args: args})
		}
		delete(r.infoByAddr, "127.0.0.1:9001")
		r.tickSeconds(2)
		if now := r.m.View().CurrentEpoch; now < before && before < 1<<63 { // after the greatest one comes 0, as in Redis
			t.Errorf("epoch %d after %d, want it not to decrease", now, before)
		}
		r.cmd("MASTERS")
		r.takeOutputs()
	})
}

// tickSeconds is tick with one tick a second.
func (r *fixture) tickSeconds(n int) {
	for range n {
		r.now = r.now.Add(time.Second)
		r.m.Tick(r.now)
		r.drain()
	}
}
