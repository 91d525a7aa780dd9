package lives

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
)

// deterministicTemplates are the commands whose results are defined, one per line. A word that begins with "%" is replaced: see words. XINFO GROUPS is
// not among them: a group forgets entries-read when the log is loaded, in Redis too.
const deterministicTemplates = `
set %str %v
set %str %v
set %str %v
set %str %i
set %str %v keepttl get
setnx %str %v
setex %str 100000 %v
getset %str %v
getex %str ex 100000
getex %str persist
append %str %v
setrange %str %n %v
incr %num
incrby %num %i
decrby %num %n
incrbyfloat %num 0.5
mset %str %v %str %v
msetnx %str %v %num %i
mget %str %num
strlen %str
getrange %str 0 %n
lcs %num %num
setbit %bits %n 1
setbit %bits %big 1
bitfield %bits set u8 #%n 255 incrby i16 %n 7 overflow sat incrby u4 3 9
bitop xor %bits %bits %bits
bitop not %bits %bits
bitcount %bits
rpush %list %ms
rpush %list %ms
rpush %list %ms
lpush %list %ms
rpush %list %v %v %v
lpush %list %v
lpushx %list %v
linsert %list before %m %v
lset %list %n %v
lset %list -1 %v
lrem %list 0 %m
lpop %list %n
rpop %list %n
lmove %list %list left right
rpoplpush %list %list
lmpop 2 %list %list right count %n
lrange %list 0 %n
lpos %list %m
llen %list
hset %hash %fvs
hset %hash %fvs
hset %hash %fvs
hset %hash %m %v
hset %hash %m %i
hincrby %hash %m 1
hincrby %hash %m 1
hincrby %hash %m 1
hsetnx %hash %m %v
hincrby %hash counter %i
hincrbyfloat %hash float 1.25
hdel %hash %ms
hdel %hash %m
hgetall %hash
hmget %hash %ms
hlen %hash
hstrlen %hash %m
sadd %set %ms
sadd %set %ms
sadd %set %ms
sadd %set %is
sadd %set %i
sadd %set %v
srem %set %ms
srem %set %is
smove %set %set %m
smove %set %set %m
smove %set %set %m
smove %set %set %m
smove %set %set %m
smove %set %set %m
scard %set
smembers %set
smismember %set %m %i
sinterstore %made %set %set
sunionstore %set %set %set
sdiffstore %made %set %set
sintercard 2 %set %set
zadd %zset %sms
zadd %zset %sms
zadd %zset %sms
zadd %zset %n %m
zadd %zset gt ch %score %v
zadd %zset xx incr 1.5 %m
zadd %zset inf %m -inf %m
zincrby %zset 0.25 %m
zincrby %zset 0.25 %m
zincrby %zset 0.25 %m
zrem %zset %ms
zremrangebyrank %zset 0 %n
zpopmin %zset %n
zpopmax %zset
zmpop 1 %zset min count %n
zunionstore %made 2 %zset %set weights 2 1 aggregate max
zinterstore %made 2 %zset %zset
zdiffstore %made 2 %zset %zset
zrangestore %made %zset 0 %n rev
zrange %zset 0 -1 withscores
zrank %zset %m
zcount %zset 0 %n
geoadd %geo 13.36 38.11 %m 15.08 37.50 %m
geosearchstore %made %geo fromlonlat 15 37 byradius 200 km
geosearch %geo fromlonlat 15 37 byradius 200 km asc
pfadd %hll %ms
pfadd %hll %m
pfmerge %hll %hll %hll
pfcount %hll %hll
xadd %stream %id %fvs
xadd %stream %id %fvs
xadd %stream %id %fvs
xadd %stream %id f %v
xadd %stream %id f %v g %i
xdel %stream %oldid
xdel %stream %oldid %oldid
xlen %stream
xrange %stream - + count 10
xgroup create %stream g 0 mkstream
xgroup create %stream h $ entriesread 1
xgroup createconsumer %stream g bob
xgroup setid %stream g %oldid
xreadgroup group g bob count %n streams %stream >
xreadgroup group g ann count %n noack streams %stream >
xack %stream g %oldid %oldid
xclaim %stream g ann 0 %oldid %oldid
xclaim %stream g ann 0 %oldid force justid
xautoclaim %stream g bob 0 0 count %n
xpending %stream g
xpending %stream g
xsetid %stream %id entriesadded 100000
exists %any %any
type %any
copy %any %any db 1 replace
touch %any
expire %any 100000
pexpireat %any 4000000000000
expire %any 90000 nx
expire %any 110000 gt
sort %list alpha limit 0 %n store %made
sort %set alpha desc store %made
dbsize
`

// destructiveTemplates are the templates that delete a lot. If they were more frequent, most commands would find nothing to do.
const destructiveTemplates = `
del %any
unlink %any %any
rename %any %any
renamenx %any %any
expire %any -1
pexpireat %any 1
spop %set 1000000
swapdb 0 1
move %any 1
persist %any
xgroup destroy %stream h
getdel %str
copy %any %any replace
xgroup delconsumer %stream g bob
ltrim %list %n -1
ltrim %list 0 %n
zremrangebyscore %zset -inf %n
xtrim %stream maxlen %n
xtrim %stream minid %oldid
xadd %stream maxlen %n %id f %v
flushdb
flushall async
swapdb 1 2
select 1 ; flushdb ; select 0
`

// shortLivedTemplates are templates for keys that exist only briefly. No other command uses these keys, so it does not matter when exactly they
// expire.
const shortLivedTemplates = `
select 3 ; set %new %v px %soon ; select 0
select 3 ; multi ; sadd %new %ms ; pexpire %new %soon ; exec ; select 0
select 3 ; psetex %new %soon %v ; select 0
`

// scriptTemplates are templates that propagate more than what was sent, or something else.
const scriptTemplates = `
eval "for i = 1, tonumber(ARGV[1]) do redis.call('rpush', KEYS[1], i) end return redis.call('llen', KEYS[1])" 1 %list %n
eval "redis.call('set', KEYS[1], ARGV[1]) redis.call('del', KEYS[2]) return redis.pcall('incr', KEYS[1])" 2 %str %any %v
eval "for i = 1, 400 do redis.call('hset', KEYS[1], 'f:' .. i, i) end redis.call('hdel', KEYS[1], 'f:7') return 1" 1 %hash
eval "return redis.call('sadd', KEYS[1], unpack(ARGV))" 1 %set %ms
eval "redis.call('zadd', KEYS[1], 1, 'a') return redis.call('no such command')" 1 %zset
`

// nondeterministicTemplates are the templates whose results depend on the time, on chance, or on what a trim can easily remove. A life with them has no
// twin. Instead, replicas and files must show what the master has made of them.
const nondeterministicTemplates = `
xadd %auto * f %v
xadd %auto nomkstream maxlen ~ %n * f %v
xadd %auto maxlen ~ %n limit %n * f v
xadd %auto minid ~ 1 limit %n * f v
xtrim %auto maxlen ~ %n
xtrim %auto maxlen ~ %n limit %n
xgroup create %auto g $ mkstream
xreadgroup group g ann streams %auto >
spop %set
spop %set %n
set %str %v px %soon
pexpire %any %soon
pexpire %any %soon
getex %str px %soon
eval "redis.call('set', KEYS[1], redis.call('time')[2])" 1 %str
eval "for i = 1, 50 do redis.call('sadd', KEYS[1], math.random(100000)) end" 1 %set
eval "redis.call('set', KEYS[1], 'v', 'px', ARGV[1]) return redis.call('hset', KEYS[2], 'f', 'v')" 2 %str %hash %soon
!evict allkeys-lru %n
!evict allkeys-lfu %n
!evict allkeys-random %n
!evict volatile-ttl %n
`

// scriptGenerator replaces the words of templates.
type scriptGenerator struct {
	rand               *rand.Rand
	versions           versionPair
	keyPrefix          string // prefix of keys, since all keys of a command must be in one slot of a cluster
	isNondeterministic bool   // nondeterministic commands too
	hasAOF             bool   // the master has an append-only file
	nextStreamID       int    // ID of the next entry of a stream
	nextShortLivedKey  int    // number of the next key that lives briefly
}

// randomLine returns a random line of a table.
func (w *scriptGenerator) randomLine(table string) string {
	lines := strings.Split(strings.TrimSpace(table), "\n")
	return lines[w.rand.IntN(len(lines))]
}

// keysPerType is how many keys there are of each type. It is small, so that commands use each other's keys.
const keysPerType = 4

var keyTypes = []string{"str", "num", "bits", "list", "hash", "set", "zset", "geo", "hll", "stream", "made"}

func (w *scriptGenerator) expandPlaceholder(name string) string {
	switch name {
	case "any":
		return w.expandPlaceholder(keyTypes[w.rand.IntN(len(keyTypes))])
	case "v":
		return w.randomValue()
	case "i":
		return strconv.Itoa(w.randomInteger())
	case "score":
		return strconv.Itoa(w.versions.score(w.randomInteger()))
	case "n":
		return strconv.Itoa(w.rand.IntN([]int{3, 20, 150, 600}[w.rand.IntN(4)]))
	case "big":
		return strconv.Itoa(w.rand.IntN(400_000))
	case "m":
		return fmt.Sprint("m:", w.rand.IntN([]int{10, 10, 1200}[w.rand.IntN(3)]))
	case "ms":
		return w.randomRangeWord("m:#")
	case "is":
		return w.randomRangeWord("#")
	case "fvs":
		return w.randomRangeWord([]string{"m:#,#", "m:#,v:#", "m:#,{100*v}"}[w.rand.IntN(3)])
	case "sms":
		return w.randomRangeWord("#,m:#")
	case "id":
		w.nextStreamID++
		return fmt.Sprint(w.nextStreamID, "-1")
	case "oldid":
		return fmt.Sprint(max(1, w.nextStreamID-w.rand.IntN([]int{3, 30, 300}[w.rand.IntN(3)])), "-1")
	case "soon":
		return strconv.Itoa(1 + w.rand.IntN(40))
	case "new":
		return fmt.Sprint("brief:", w.nextShortLivedKey)
	}
	return fmt.Sprint(w.keyPrefix, name, ":", w.rand.IntN(keysPerType))
}

// randomInteger returns a random number, often one at which an encoding ends.
func (w *scriptGenerator) randomInteger() int {
	if w.rand.IntN(2) == 0 {
		return w.rand.IntN(2000) - 200
	}
	return 1<<[]int{6, 7, 8, 12, 13, 15, 16, 23, 24, 31, 32, 47, 62}[w.rand.IntN(13)] - w.rand.IntN(3)
}

// randomValue returns a random string, often one as long as an encoding allows, or a byte longer.
func (w *scriptGenerator) randomValue() string {
	letter := string(rune('a' + w.rand.IntN(26)))
	sizes := []int{0, 1, 11, 20, 44, 45, 63, 64, 65, 127, 128, 255, 256, 1000, 4095, 4096, 8192, 17000, 70000}
	n := sizes[w.rand.IntN(len(sizes))]
	if w.rand.IntN(2) == 0 {
		n = w.rand.IntN(30)
	}
	if n < 12 {
		return strings.Repeat(letter, n)
	}
	return fmt.Sprintf("{%d*%s}", n, letter)
}

// randomRangeWord returns a word for up to a thousand neighbouring elements. The same ones come and go, so that tables grow and shrink.
func (w *scriptGenerator) randomRangeWord(of string) string {
	first := w.rand.IntN([]int{1, 10, 1000}[w.rand.IntN(3)])
	return fmt.Sprintf("{%d..%d,%s}", first, first+w.rand.IntN([]int{5, 60, 300, 1000}[w.rand.IntN(4)]), of)
}

// fillTemplate replaces the words of a template.
func (w *scriptGenerator) fillTemplate(template string) scriptStep {
	line, err := parseScript(template)
	if err != nil || len(line) != 1 {
		panic(fmt.Sprint("the template ", template, " is wrong: ", err))
	}
	w.nextShortLivedKey++
	s := line[0]
	for i, word := range s {
		if at := strings.IndexByte(word, '%'); at >= 0 && !strings.Contains(word, " ") {
			s[i] = word[:at] + w.expandPlaceholder(word[at+1:])
		}
	}
	return s
}
