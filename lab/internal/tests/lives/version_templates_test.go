package lives

import "redislab/node/redis/version"

// versionPair is a version that the master speaks, with the commands that it gets beside those of Redis 7.0. Its peer is the version of the
// other kind of server, which follows the master and reads its files. A node of ours that speaks that version stands in for a real server
// that is missing.
type versionPair struct {
	master, peer              version.Version
	templates                 string
	nondeterministicTemplates string
}

// versionPairOf returns the version pair of a seed. Each comes in turn.
func versionPairOf(seed uint64) versionPair {
	eras := []versionPair{
		{version.All, version.Redis70, templatesSince72 + compatibleTemplates, ""}, // what the default writes is fit for 7.0, until a field gets an expiry
		{version.Redis70, version.Redis70, "", ""},
		{version.All, version.Redis74, templatesSince72 + compatibleTemplates + fieldExpiryTemplates + templatesSince80, shortLivedFieldTemplates + shortLivedFieldTemplatesSince80},
		{version.Redis74, version.Redis74, templatesSince72 + fieldExpiryTemplates, shortLivedFieldTemplates},
		{version.Valkey80, version.Valkey80, templatesSince72, ""},
		{version.Valkey91, version.Valkey91, valkey91Templates, shortLivedFieldTemplates},
	}
	return eras[seed%uint64(len(eras))]
}

// score returns a number that master and peer can compare as a score. DEBUG DIGEST takes scores as text, and since 7.2 Redis writes
// those of more than 17 digits in another way.
func (e versionPair) score(n int) int {
	if e.master.Behaves(version.Redis72) != e.peer.Behaves(version.Redis72) {
		return min(n, 1<<52)
	}
	return n
}

const templatesSince72 = `
zrank %zset %m withscore
zrevrank %zset %m withscore
sadd %set %m %m
object encoding %set`

// compatibleTemplates need no newer format.
const compatibleTemplates = `
set %num %i ifeq %n
set %str %v ifne %v get
set %str %v ifdne 0123456789abcdef
delex %num ifeq %n
delex %str ifne %v
delifeq %str %v
digest %str
msetex 2 %str %v %num %i ex 100000
msetex 2 %str %v %str %v xx keepttl
bitop diff %bits %bits %bits
bitop diff1 %bits %bits %bits
bitop andor %bits %bits %bits %bits
bitop one %bits %bits %bits %bits
hgetdel %hash fields 2 %m %m
xdelex %stream ids 2 %oldid %oldid
xdelex %stream delref ids 2 %oldid %oldid
xdelex %stream acked ids 1 %oldid
xackdel %stream g ids 2 %oldid %oldid
xackdel %stream g delref ids 1 %oldid
xackdel %stream g acked ids 2 %oldid %oldid
xadd %stream delref maxlen 200 %id f v
xtrim %stream minid %oldid acked
xread streams %stream +`

const fieldExpiryTemplates = `
hexpire %hash 100000 fields 3 %m %m %m
hexpire %hash 100000 fields 3 %m %m %m
hexpire %hash 90000 nx fields 2 %m counter
hpexpire %hash 100000000 xx fields 2 %m float
hexpireat %hash 4000000000 gt fields 2 %m %m
hpexpireat %hash 3900000000000 lt fields 2 %m %m
hpexpireat %hash 1 fields 1 %m
hpersist %hash fields 2 %m %m`

const templatesSince80 = `
hsetex %hash ex 100000 fields 2 %m %v %m %i
hsetex %hash fxx keepttl fields 1 %m %v
hsetex %hash fnx pxat 4000000000000 fields 1 %m %v
hgetex %hash ex 100000 fields 2 %m %m
hgetex %hash persist fields 2 %m %m
hgetex %hash pxat 1 fields 1 %m`

const valkey91Templates = templatesSince72 + fieldExpiryTemplates + templatesSince80 + `
set %num %i ifeq %n
delifeq %str %v
msetex 2 %str %v %num %i ex 100000
hgetdel %hash fields 2 %m %m`

// shortLivedFieldTemplates are nondeterministic templates for fields that exist only briefly. A digest waits for the fields of these keys only.
const shortLivedFieldTemplates = `
waitaof 0 0 0
hset %fleeting %fvs
hset %fleeting %fvs
hpexpire %fleeting %soon fields 3 %m %m %m
hpexpire %fleeting %soon fields 3 %m %m %m
hincrby %fleeting %m 1
hgetall %fleeting
copy %fleeting %fleeting replace`

const shortLivedFieldTemplatesSince80 = `
hsetex %fleeting px %soon fields 2 %m %v %m %i
hgetex %fleeting px %soon fields 2 %m %m
msetex 1 %str %v px %soon
xreadgroup group g bob count %n claim 0 streams %stream >`
