package wiretest

import (
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// TestStreamWaitsLater compares how blocked readers are served since Redis 7.2, which runs their commands again.
func TestStreamWaitsLater(t *testing.T) {
	compareLater(t, []compatCase{
		{name: "readers", script: `
			b| > xread block 0 streams s t $ $
			blocked 1
			set s v
			del s
			multi
			xadd t 1-1 a b
			xadd s 1-1 c d
			exec
			b| < 1
			b| > xread block 0 streams s $
			blocked 1
			multi
			xadd s 2-1 a b
			xdel s 2-1
			exec
			blocked 1
			xadd s 3-1 a b
			b| < 1
			b| > xread block 0 streams s t $ $
			blocked 1
			set t v
			xadd s 4-1 a b
			b| < 1
			b| > xread block 0 streams many $
			blocked 1
			eval "for i = 1, 1001 do redis.call('xadd', 'many', i, 'a', 'b') end" 0
			b| < 1`,
			hideRules: []hideRule{func(_ []string, r *reply) {
				r.each(func(in *reply) { in.items = in.items[max(len(in.items)-3, 0):] })
			}},
		},
		{name: "consumers", script: `
			xgroup create s g $ mkstream
			b| > xreadgroup group g b block 0 streams s >
			blocked 1
			c| > xreadgroup group g c block 0 streams s >
			blocked 2
			xinfo groups s
			xadd s 1-1 a b
			b| < 1
			blocked 1
			xgroup destroy s g
			c| < 1
			xgroup create s g $
			b| > xreadgroup group g b block 0 streams s >
			blocked 1
			del s
			b| < 1
			xgroup create s g $ mkstream
			b| > xreadgroup group g b block 0 streams s >
			blocked 1
			set s v
			b| < 1`},
		{name: "scripts", script: `
			xgroup create s g $ mkstream
			eval "return redis.pcall('xread', 'block', 0, 'streams', 's', '$')" 0
			xadd s 1-1 a b
			eval "return redis.pcall('xreadgroup', 'group', 'g', 'c', 'block', 0, 'streams', 's', '>')" 0`},
	})
}

// A reader that waits with "+" gets only the last of several new entries.
func TestStreamWaitsForLastEntry(t *testing.T) {
	c := compatCase{script: `
		b| > xread block 0 streams s +
		blocked 1
		multi
		xadd s 1-1 a b
		xadd s 2-1 c d
		exec
		b| < 1
		xdel s 2-1
		b| > xread block 0 streams s +
		blocked 1
		xadd s 3-1 e f
		b| < 1`}
	for _, v := range []version.Version{version.Redis74, version.Valkey80} {
		t.Run(v.String(), func(t *testing.T) { c.compareWith(t, v, recording.OpenOf(t, v)) })
	}
}
