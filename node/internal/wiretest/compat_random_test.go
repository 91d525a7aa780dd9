package wiretest

import (
	"slices"
	"testing"
)

// Cases that tests with random commands have found.

func TestOddOptionsLikeRedis(t *testing.T) {
	compare(t, []compatCase{
		{name: "block in scripts", script: `
			eval "return redis.pcall('XREAD', 'BLOCK', 'x', 'STREAMS', 'a', '0')" 0
			eval "return redis.pcall('xReadGroup', 'GROUP', 'a', 'b', 'BLOCK', '1', 'STREAMS', 'a')" 0
			eval "return redis.pcall('xread', 'COUNT', 'x', 'BLOCK', '1', 'STREAMS', 'a')" 0
		`},
		{name: "integers that are no numbers of Lua", script: `
			set a 9223372036854775806
			eval "return redis.call('incr', KEYS[1])" 1 a
			eval "return redis.call('decrby', KEYS[1], 7)" 1 a
			set a 9007199254740992
			eval "return redis.call('incr', KEYS[1])" 1 a
			set a -9007199254740992
			eval "return redis.call('decr', KEYS[1])" 1 a
		`},
		{name: "sketches from a file", script: `
			pfmerge a
			pfcount a
			pfmerge b
			pfmerge c
			debug reload
			object encoding a
			pfcount a
			object encoding a
			pfdebug x b
			object encoding b
			pfcount c b
			object encoding c
		`},
		{name: "packed values from a file", script: `
			hset h a longer
			zadd z 1 longer
			sadd s 1 2 3
			config set hash-max-listpack-value 5 zset-max-listpack-value 5
			debug reload
			object encoding h
			object encoding z
			config set hash-max-listpack-entries 0 zset-max-listpack-entries 0 set-max-intset-entries 2
			debug reload
			object encoding h
			object encoding z
			object encoding s
		`},
		{name: "a lower limit", script: `
			hset h a 1 b 2 c 3
			config set hash-max-listpack-entries 2
			hdel h none
			object encoding h
			hset h a 2
			object encoding h
		`},
		{name: "limit without a range to limit", script: `
			zadd z 1 a 2 b 3 c
			zrange z 0 -1 limit 1 -1
			zrange z 0 -1 limit 5 -1 withscores
			zrange z 0 -1 limit 0 1
			zrangestore y z 0 -1 limit 2 -1
			geoadd edge 180 85.05112878 a 179 85 b -180 -85.05112878 c
			geosearch edge frommember a byradius 100 km asc
			geosearch edge frommember b byradius 200 km asc
			geosearch edge frommember c bybox 100 100 km asc
			zrange edge 0 -1 withscores
			pfadd p a
			pfdebug "a\x00b" p
		`},
	})
}

// TestScatteredDeletions has commands come across two expired keys. SCAN and RANDOMKEY propagate the deletions without a transaction.
func TestScatteredDeletions(t *testing.T) {
	for _, s := range []serverKind{ourServer, realRedis70} {
		t.Run(s.name, func(t *testing.T) {
			addr := s.start(t, t.TempDir())
			for command, whole := range map[string]bool{"scan 0 count 1000": false, "randomkey": false, "mget a b": true, `eval "return redis.call('scan', '0')" 0`: true} {
				c := compatCase{script: "flushall\ndebug set-active-expire 0\nset a 1 pxat 5\nset b 1 pxat 5\n" + command}
				if got := c.replicationStreamOf(t, addr); slices.Contains(got, `"MULTI"`) != whole || !slices.Contains(got, `"DEL" "a"`) || !slices.Contains(got, `"DEL" "b"`) {
					t.Errorf("%s propagates %q, want DEL a and DEL b, in a transaction: %v", command, got, whole)
				}
			}
		})
	}
}
