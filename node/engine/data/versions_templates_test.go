package data

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/version"
)

// templateFamily is the templates for some types, with the words for their angle brackets. Other words come from generator.word.
type templateFamily struct {
	templates     []string
	choices       func(of string) []string
	cachedChoices map[string][]string // results of choices
}

const (
	laterKeyTemplates = `EXPIREAT <k> 33177117420 <eo>|PEXPIREAT <k> 3317711742<digit>000 <eo>|near> PEXPIRETIME <k>|OBJECT REFCOUNT i<k>|SORT_RO <k> <ro>|BITFIELD_RO <k> GET <ty> <i>
scan> SCAN 0 COUNT 1000 MATCH <k>|scan> SCAN 0 COUNT 1000 MATCH <k> TYPE <type>`

	laterListTemplates = `OBJECT ENCODING <l>|OBJECT ENCODING <l>|OBJECT ENCODING <l>|DUMP <ll>|RPUSH <l> <m> <big>|LPUSH <l> <big>|LSET <l> <i> <big>|LINSERT <l> <w> <m> <big>|LINSERT <l> <w> <m> <m>
RPUSH <l> <m> <m> <m> <m> <m> <m> <m>|SORT <ll> BY nosort STORE <l>`

	laterCollectionTemplates = `ZRANK <z> <m> WITHSCORE|ZREVRANK <z> <m> WITHSCORE|ZADD <z> <double> <m>|ZINCRBY <z> <double> <m>|ZRANGE <z> <b> <b> BYSCORE REV LIMIT <i> <i>
scan> ZSCAN <z> 0 COUNT 1000|scan> SSCAN <s> 0 COUNT 1000|scan> HSCAN <h> 0 COUNT 1000|scan> HSCAN <h> 0 COUNT 1000 NOVALUES|SADD <s> <n> <m> <n> <m> <m>|OBJECT ENCODING <s>|SORT <s> ALPHA STORE <l>`

	// The order of fields depends on their times, so only the hash ht gets times that count from now.
	fieldExpiryTemplates = `HSET <h> <m> <m> <m> <m>|HSET <h> <m> <m> <m> <f>|HSET <h> <m> <m> <m> <m> <m> <m>|HDEL <h> <m>|HINCRBY <h> <m> <i>|HINCRBYFLOAT <h> <m> <f>|pairs> HGETALL <h>|OBJECT ENCODING <h>|HLEN <h>
HEXPIREAT <h> <at> <fields>|HEXPIREAT <h> <at> <if> <fields>|HPEXPIREAT <h> <at>000 <fields>|HPEXPIREAT <h> <at>500 <if> <fields>|HEXPIRE <h> <never> <fields>|HPEXPIRE <h> <never> <if> <fields>
near> HTTL <h> <fields>|near> HPTTL <h> <fields>|HEXPIRETIME <h> <fields>|HPEXPIRETIME <h> <fields>|HPERSIST <h> <fields>|COPY <h> <h> REPLACE|RENAME <h> <h>
HSET ht <m> <m> <m> <m>|HEXPIRE ht <t> <if> <fields>|HPEXPIRE ht <t> <fields>|near> HPEXPIRETIME ht <fields>`

	// The fields of the hash hx expire at once, and stay there until a command finds them.
	lapsedFieldTemplates = `lapse> HPEXPIRE hx 1 FIELDS 1 <few>|lapse> HPEXPIRE hx 1 FIELDS 1 <few>|HSET hx <few> 1 <few> 2|HSET hx <few> 3|HGET hx <few>|HMGET hx <few> <few> <few>|HEXISTS hx <few>|HSTRLEN hx <few>|HLEN hx|pairs> HGETALL hx
HDEL hx <few>|HSETNX hx <few> 4|HINCRBY hx <few> 1|HINCRBYFLOAT hx <few> 1|HPERSIST hx FIELDS 2 <few> <few>|HEXPIRETIME hx FIELDS 1 <few>|HEXPIREAT hx <at> <if> FIELDS 1 <few>|any> HRANDFIELD hx`

	fieldGetSetTemplates = `HGETEX <h> <fields>|HGETEX <h> <fo> <fields>|HGETEX <h> <fo> <fields>|HGETEX <h> <fields> <fo>|HGETEX <h> <fo> <fo> <fields>|HGETDEL <h> <fields>|HGETEX ht EX <t> <fields>
HSETEX <h> <pairs>|HSETEX <h> <fo> <pairs>|HSETEX <h> <fo> <pairs>|HSETEX <h> <fc> <fo> <pairs>|HSETEX <h> <fo> <pairs> <fc>|HSETEX <h> <fc> <fc> <pairs> <fo>|HSETEX ht <fc> PX <t> <pairs>
HEXPIREAT <h> <at> <fields> <if>|HEXPIREAT <h> <at> <if> <if> <fields>|HEXPIRE <h> <never> <fo> <fields> <fields>|HGETDEL <h> <if> 1 <m>|HSETEX <h> <fc> <fo> <fc> <fo>|HGETEX <h> <fo> <fo> <fo>
HGETEX hx <fo> FIELDS 1 <few>|HGETEX hx EXAT 33177117420 FIELDS 2 <few> <few>|HGETEX hx PERSIST FIELDS 2 <few> <few>|HGETDEL hx FIELDS 2 <few> <few>|HSETEX hx <fc> <fo> FIELDS 2 <few> 5 <few> 6|HSETEX hx <fo> FIELDS 1 <few> 7|lapse> HSETEX hx PX 1 FIELDS 1 <few> 8`

	conditionalTemplates = `SET <k> <v>|SET <k> <v>|SET <k> <v> <is>|SET <k> <v> <is> <so>|SET <k> <v> <so> <is> <so>|SET <k> <v> <is> <is>|OBJECT ENCODING <k>|near> PEXPIRETIME <k>|GET <k>
MSETEX 1 <k> <v>|MSETEX 2 <k> <v> <k> <v> <so>|MSETEX 2 <k> <v> <k> <v> <so> <so>|MSETEX <i> <k> <v> <so>|DEL <k>|RPUSH c a
SET e <sized>|OBJECT ENCODING e|SET et <sized> EX 100000|OBJECT ENCODING et`

	redis8StringTemplates = `DELEX <k>|DELEX <k> <is>|DELEX <k> <is>|DELEX <k> <so>|DELEX <k> IFDEQ 12|SET <k> <v> IFDNE 12|DIGEST <k>|BITOP <logic> <k> <k>|BITOP <logic> <k> <k> <k>|BITOP <logic> <k> <k> <k> <k>`

	redis8StreamTemplates = `XDELEX <sk> IDS 2 <ri> <ri>|XDELEX <gk> <refs> IDS 3 <ri> <ri> <ri>|XDELEX <gk> IDS <b> <ri> <refs>|XDELEX <gk> <refs> <refs> IDS 1 x|XACKDEL <gk> <g> IDS 2 <ri> <ri>
XACKDEL <gk> <g> <refs> IDS 4 <ri> <ri> <ri> <ri>|XACKDEL <gk> <g> <refs> IDS 4 <ri> <ri> <ri> <ri>|XACKDEL <gk> <g> IDS <b> <ri> <refs>|XTRIM <gk> <st> <refs>|XTRIM <gk> <refs> <st> LIMIT <b>|XTRIM <gk> MAXLEN ~ <b> <refs>
XADD <gk> <refs> <st> <id> <sp>|XADD <gk> <refs> <id> <sp>|XADD s <id> <sp>|XADD s <id> <sp>|XADD s <id> <sp>|XACK s <g> <ri> <ri> <ri> <ri> <ri> <ri>|XCLAIM <gk> <g> <m> 0 <ri> <ri> <ri> TIME 100<digit>
idle> XREADGROUP GROUP <g> <m> CLAIM <idle> STREAMS <gk> >|idle> XREADGROUP GROUP <g> <m> COUNT 3 CLAIM <idle> STREAMS s r > >|idle> XREADGROUP GROUP <g> <m> COUNT 2 NOACK CLAIM <idle> STREAMS <gk> >
XREADGROUP GROUP <g> <m> CLAIM <idle> STREAMS <gk> <ri>|XREAD CLAIM 1 STREAMS s 0`

	countTemplates = `ZUNION 2 <z> <z> AGGREGATE COUNT WITHSCORES|ZINTER 2 <z> <z> WEIGHTS <f> <f> AGGREGATE COUNT WITHSCORES|ZUNIONSTORE <z> 3 <z> <z> <s> WEIGHTS 1 <f> 2 AGGREGATE COUNT
ZINTERSTORE <z> 2 <z> <z> AGGREGATE COUNT AGGREGATE <a>`

	polygonTemplates = `GEOSEARCH <geo> <polygon> <with>|GEOSEARCH <geo> <polygon> <with> <with>|GEOSEARCHSTORE g3 <geo> <polygon>|GEOSEARCH <geo> <polygon> <shape>|GEOSEARCH <geo> FROMMEMBER <m> <polygon>
GEOSEARCH <geo> FROMLONLAT <place> <with> <with>`

	laterStreamTemplates = `XREAD STREAMS <sk> +|XREAD COUNT 2 STREAMS <sk> <gk> + <ri>`

	geoTemplates = `GEOADD <geo> <place> <m>|GEOADD <geo> <place> <m> <place> <m>|GEOADD <geo> <o> <place> <m>|GEODIST <geo> <m> <m> <unit>|GEOPOS <geo> <m> <m>|GEOHASH <geo> <m> <m>|ZREM <geo> <m>
GEOSEARCH <geo> FROMLONLAT <place> <shape> <with>|GEOSEARCH <geo> FROMMEMBER <m> <shape> <with> <with>|GEOSEARCHSTORE <geo> <geo> FROMLONLAT <place> <shape>|OBJECT ENCODING <geo>
GEORADIUS <geo> <place> <size> <unit> <with>|GEORADIUSBYMEMBER_RO <geo> <m> <size> <unit> <with>|GEORADIUS <geo> <place> <size> km STORE g3|ZRANGE <geo> 0 -1 WITHSCORES`

	hllTemplates = `PFADD <hll> <number>|PFADD <hll> <number> <number> <number> <number>|PFADD <hll> <number> <number> <m>|PFADD <hll> <m>|PFADD <hll>|PFCOUNT <hll>|PFCOUNT <hll> <hll>|PFMERGE <hll> <hll>
STRLEN <hll>|GETRANGE <hll> 0 200|PFDEBUG ENCODING <hll>|DEL <hll>`
)

func laterChoices() map[string][]string {
	choices := collectionChoices()
	for name, words := range map[string]string{
		"ll": "l3|p1|p2", "geo": "g1|g1|g1|g2|g2|g3|l1", "hll": "u1|u1|u2|u3|l1", "unit": "m|km|km|KM|mi|ft|x", "size": "0|50|300|2000|30000|-1",
		"shape": "BYRADIUS <size> <unit>|BYBOX <size> <size> <unit>", "with": "ASC|DESC|WITHDIST|WITHCOORD|WITHHASH|COUNT 3|COUNT 2 ANY|x",
		"at": "3317711742<digit>|3317711742<digit>|3317711742<digit>|1000", "never": "0|0|-1|x|9223372036854775807", "if": "NX|XX|GT|LT|GT|LT|x",
		"fields": "FIELDS 1 <m>|FIELDS 2 <m> <m>|FIELDS 3 <m> <m> <m>|FIELDS 4 <m> <m> <m> <m>|FIELDS <n> <m> <m>",
		"pairs":  "FIELDS 1 <m> <m>|FIELDS 2 <m> <f> <m> <m>|FIELDS 3 <m> 1 <m> 2 <m> 3|FIELDS <n> <m> <m>", "few": "a|b|c", "fc": "FNX|FXX|FNX|FXX|NX|XX",
		"fo":      "EXAT <at>|EXAT <at>|PXAT <at>250|PERSIST|KEEPTTL|EX <never>|PX",
		"polygon": "BYPOLYGON 3 <place> <place> <place>|BYPOLYGON 5 <place> <place> <place> <place> <place>|BYPOLYGON 4 4 44 16 44 <place> 4 56|BYPOLYGON <n> <place> <place> 200 0",
	} {
		choices[name] = strings.Split(words, "|")
	}
	return choices
}

// familiesOf returns the templates that a version has commands for.
func familiesOf(v version.Version) (families []*templateFamily) {
	add := func(choices func(string) []string, templates ...string) {
		f := &templateFamily{choices: choices, cachedChoices: map[string][]string{}}
		for template := range strings.FieldsFuncSeq(strings.Join(templates, "|"), func(r rune) bool { return r == '|' || r == '\n' }) {
			f.templates = append(f.templates, template)
		}
		families = append(families, f)
	}
	more := laterChoices()
	ofCollections := func(of string) []string { return more[of] }
	collections := strings.ReplaceAll(strings.Join(collectionTemplates(), "|"), "_", " ")
	lists, others, _ := strings.Cut(collections, "|HSET")
	add(placeholderChoices, append(commandTemplates(), laterKeyTemplates)...)
	add(ofCollections, lists, laterListTemplates)
	add(ofCollections, "HSET"+others, laterCollectionTemplates)
	add(ofCollections, collections, laterListTemplates, laterCollectionTemplates)
	add(streamChoices, streamTemplates, laterStreamTemplates)
	add(ofCollections, geoTemplates, geoTemplates, hllTemplates)
	if v.Offers(version.Redis74 | version.Valkey90) {
		add(ofCollections, fieldExpiryTemplates, lapsedFieldTemplates)
	}
	if v.Offers(version.Redis80 | version.Valkey91) {
		add(ofCollections, fieldExpiryTemplates, lapsedFieldTemplates, fieldGetSetTemplates, fieldGetSetTemplates)
	}
	if v.Offers(version.Redis88) {
		add(placeholderChoices, conditionalTemplates, redis8StringTemplates)
		add(streamChoices, streamTemplates, redis8StreamTemplates)
		add(ofCollections, "HSET"+others, countTemplates, countTemplates)
	}
	if v.Offers(version.Valkey91) {
		add(placeholderChoices, conditionalTemplates, "DELIFEQ <k> <v>|DELIFEQ <k> 12")
		add(ofCollections, geoTemplates, polygonTemplates)
	}
	return families
}

// stepGenerator makes the steps of one block.
type stepGenerator struct {
	r           *rand.Rand
	maxStreamID int  // of the IDs of streams
	timeCount   int  // handed out so far
	hashTables  bool // a small hash may be a hash table, as in Valkey if its fields expire
}

// randomBlock returns a block that has most of its commands from one family, so that its values grow. In two of three blocks the limits
// of the encodings are low and change now and then. In the others, all collections stay small, and so their order is compared too.
func randomBlock(number int, v version.Version, families []*templateFamily) *commandBlock {
	g := stepGenerator{r: rand.New(rand.NewPCG(uint64(number), 11)), maxStreamID: 1, hashTables: v.Behaves(version.Valkey90)}
	b := &commandBlock{proto: 2 + g.r.IntN(2)}
	main, low := families[number%len(families)], g.r.IntN(3) > 0
	for i := range blockLength {
		if i == 0 || low && i%250 == 0 {
			g.setEncodingLimits(b, low)
		}
		f := main
		if g.r.IntN(4) == 0 {
			f = families[g.r.IntN(len(families))]
		}
		b.add(g.expandTemplate(f))
		if s := &b.steps[len(b.steps)-1]; !low && keepsOrder(string(s.argv[0])) && !(g.hashTables && s.argv[0][0] == 'H') {
			s.mode = ""
		}
	}
	return b
}

// keepsOrder reports whether a command replies in the order of a small encoding in every version.
func keepsOrder(name string) bool {
	return slices.Contains([]string{"SMEMBERS", "SINTER", "SRANDMEMBER", "SSCAN", "HGETALL", "HKEYS", "HVALS", "HSCAN"}, name)
}

// setEncodingLimits sets each directive to its first value or, if low is set, to one of the others. An intset never has a lower limit than a
// listpack: otherwise the encoding of a union would depend on the order of a hash table.
func (g *stepGenerator) setEncodingLimits(b *commandBlock, low bool) {
	for _, line := range []string{
		"rdbcompression no no", "list-max-listpack-size -2 -2 -1 1 2 3 4 8 16", "hash-max-listpack-entries 512 512 0 3 8",
		"hash-max-listpack-value 64 64 30", "set-max-intset-entries 512 512 5 6", "set-max-listpack-entries 128 0 2 4 5", "set-max-listpack-value 64 64 30 5",
		"zset-max-listpack-entries 128 128 0 2 4 8", "zset-max-listpack-value 64 64 30", "stream-node-max-entries 100 100 3 7", "hll-sparse-max-bytes 3000 3000 100",
	} {
		values := strings.Fields(line)
		name, value := values[0], values[1]
		if low {
			value = values[2+g.r.IntN(len(values)-2)]
		}
		b.add("config> " + name + " " + value)
	}
}

func (g *stepGenerator) expandTemplate(f *templateFamily) string {
	var step strings.Builder
	for rest := f.templates[g.r.IntN(len(f.templates))]; ; {
		before, after, found := strings.Cut(rest, "<")
		if step.WriteString(before); !found {
			return step.String()
		}
		name, after, _ := strings.Cut(after, ">")
		if rest = g.word(f, name); strings.Contains(rest, "<") {
			rest += after
		} else {
			step.WriteString(rest)
			rest = after
		}
	}
}

func (g *stepGenerator) word(f *templateFamily, name string) string {
	r := g.r
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	switch name {
	case "t": // any two are so far apart that GT and LT don't depend on the time between the commands
		g.timeCount++
		far := strconv.Itoa(100_000_000 + g.timeCount*389%1009*1_000_000)
		return pick(far, far, far, "-1", "0", "x", "9223372036854775807")
	case "id":
		g.maxStreamID += r.IntN(2)
		return fmt.Sprintf("%d-%s", g.maxStreamID, pick("*", "*", "1", "7"))
	case "ri":
		return fmt.Sprintf("%d-%d", max(g.maxStreamID-r.IntN(25), 0), r.IntN(3))
	case "digit":
		return strconv.Itoa(r.IntN(10))
	case "number":
		return strconv.Itoa(r.IntN(100_000))
	case "double":
		return strconv.FormatFloat(math.Ldexp(float64(r.Int64N(1<<53)-1<<52), r.IntN(120)-90), 'g', 1+r.IntN(17), 64)
	case "place":
		return fmt.Sprintf("%d.%04d %d.%04d", 5+r.IntN(10), r.IntN(10_000), 45+r.IntN(10), r.IntN(10_000))
	case "big":
		return strings.Repeat("b", []int{70, 70, 900, 2040, 4090, 4100, 8200}[r.IntN(7)])
	case "sized": // around the limits of "embstr"
		return strings.Repeat("s", []int{38, 102, 110}[r.IntN(3)]+r.IntN(5))
	case "is": // the digest is that of "hello"
		return pick("IFEQ <v>", "IFEQ <v>", "IFEQ 12", "IFNE <v>", "IFDEQ 9555e8555c62dcfd", "IFDNE 9555E8555C62DCFD", "IFDEQ sixteen-letters.")
	case "logic":
		return pick("DIFF", "DIFF1", "andor", "ONE")
	case "refs":
		return pick("KEEPREF", "DELREF", "ACKED", "ACKED")
	case "idle":
		return pick("0", "0", "100000000", "100000000", "-1", "x")
	case "type":
		return pick("string", "string", "LIST", "x")
	}
	if f.cachedChoices[name] == nil {
		f.cachedChoices[name] = f.choices(name)
	}
	return pick(f.cachedChoices[name]...)
}
