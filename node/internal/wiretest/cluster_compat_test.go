package wiretest

import (
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// A pairCase is a conversation with two nodes of a cluster. Two real nodes and two of ours must give the same replies. The first node
// has slots 0 to 8191, the second one has the others. The script is that of a compatCase. Connections with small letters go to the first
// node, those with capital letters to the second one. There is one more kind of line:
//
//	until a| get k ~ MOVED     repeat until the reply contains the text; the reply is not compared
//
// $1 and $2 stand for the nodes' IDs, $port1 and $port2 for their ports, in commands and in replies.
type pairCase struct {
	name   string
	args   []string
	script string
}

// clusterPair is two nodes of one kind.
type clusterPair struct {
	addrs   [2]string
	nodeIDs [2]string // IDs
	conns   map[string]*compatConn
}

func (c *pairCase) compare(t *testing.T) { c.compareWith(t, version.Redis70, recording.Open(t)) }

func (c *pairCase) compareWith(t *testing.T, v version.Version, said *recording.Recording) {
	args := append([]string{"--cluster-enabled", "yes", "--cluster-node-timeout", "15000"}, c.args...)
	ours := c.runScript(t, newPair(t, func() string { return startNodeOfVersion(t, v, t.TempDir(), args...).Addr().String() }))
	sameAnswersAs(t, said, ours, func() []exchange {
		return c.runScript(t, newPair(t, func() string {
			return startPeerOfVersion(t, v, t.TempDir(), append(args, "--cluster-port", strconv.Itoa(freeport.For(t)))...)
		}))
	})
}

// newPair starts two nodes and waits until they are a cluster.
func newPair(t *testing.T, start func() string) *clusterPair {
	p := &clusterPair{conns: map[string]*compatConn{}}
	for i := range p.addrs {
		p.addrs[i] = start()
	}
	a, b := p.conn(t, "a"), p.conn(t, "A")
	p.nodeIDs = [2]string{strings.Fields(a.step(t, "cluster myid", nil))[1], strings.Fields(b.step(t, "cluster myid", nil))[1]}
	a.step(t, "cluster addslotsrange 0 8191", nil)
	b.step(t, "cluster addslotsrange 8192 16383", nil)
	a.step(t, "cluster set-config-epoch 1", nil)
	b.step(t, "cluster set-config-epoch 2", nil)
	_, rest, _ := strings.Cut(b.step(t, "cluster nodes", nil), "@")
	busPort := rest[:strings.IndexAny(rest, ", ")]
	a.step(t, p.expandIDs("cluster meet 127.0.0.1 $port2 ")+busPort, nil)
	for _, c := range []*compatConn{a, b} {
		c.repeatUntil(t, "cluster info", "cluster_state:ok")
	}
	return p
}

func (p *clusterPair) port(i int) string {
	_, port, _ := net.SplitHostPort(p.addrs[i])
	return port
}

// conn returns the connection with this letter.
func (p *clusterPair) conn(t *testing.T, name string) *compatConn {
	if p.conns[name] == nil {
		addr := p.addrs[0]
		if name == strings.ToUpper(name) {
			addr = p.addrs[1]
		}
		p.conns[name] = dialCompat(t, addr)
	}
	return p.conns[name]
}

// expandIDs replaces placeholders by IDs and ports; hide does the reverse.
func (p *clusterPair) expandIDs(text string) string {
	return strings.NewReplacer("$1", p.nodeIDs[0], "$2", p.nodeIDs[1], "$port1", p.port(0), "$port2", p.port(1)).Replace(text)
}

func (p *clusterPair) hideIDs(text string) string {
	text = strings.NewReplacer(p.nodeIDs[0], "$1", p.nodeIDs[1], "$2").Replace(text)
	return hidePort(hidePort(text, p.port(0), "$port1"), p.port(1), "$port2")
}

// hidePort replaces a port with a name, except where its digits are part of a longer number.
func hidePort(text, port, name string) string {
	return digitRun.ReplaceAllStringFunc(text, func(number string) string {
		if number == port {
			return name
		}
		return number
	})
}

var digitRun = regexp.MustCompile(`\d+`)

func TestPortIsNotHiddenInsideValues(t *testing.T) {
	p := clusterPair{addrs: [2]string{"127.0.0.1:34567", "127.0.0.1:45678"}, nodeIDs: [2]string{"aaaa", "bbbb"}}
	if got, want := p.hideIDs("0123456789 aaaa 127.0.0.1:34567 45678"), "0123456789 $1 127.0.0.1:$port1 $port2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// repeatUntil repeats a command until the reply contains text.
func (c *compatConn) repeatUntil(t *testing.T, command, text string) {
	t.Helper()
	eventually(t, command+" says "+text, func() error {
		if reply := c.step(t, command, nil); !strings.Contains(reply, text) {
			return fmt.Errorf("it says %s", reply)
		}
		return nil
	})
}

// clusterHideRules lists what differs from run to run.
var clusterHideRules = []hideRule{
	forCommand("client info", hideMatch(`(?s).*( flags=\S+)(?: capa=\S*)?( db=\S+ .*multi=\S+).*`, "$1$2")),
	forCommand("client info", hideMatch(`multi=0`, "multi=-1")), // Valkey 9.1 shows 0 once a client has had a transaction
	forCommand("hello", hideInts), forCommand("hello", hideBuild), forCommand("keys", sortItems(1)), forCommand("pubsub shardchannels", sortItems(1)),
	forCommand("cluster slot-stats", hideTimes), forCommand("blpop user1000", slotOrCluster), forCommand("blpop {b}q", slotOrCluster),
}

// hideBuild hides what HELLO says about the build: the modules that are built in, and that it is a snapshot of Redis 8.8.
func hideBuild(_ []string, r *reply) {
	if len(r.items) > 0 {
		r.items[3].text = strings.Replace(r.items[3].text, "255.255.255", version.Redis88.Release(), 1)
		r.items[len(r.items)-1].items = nil
	}
}

// slotOrCluster hides why a waiting client gets an error: Redis may check the client before or after it notices that a slot is missing.
func slotOrCluster(_ []string, r *reply) {
	if r.text == "CLUSTERDOWN Hash slot not served" {
		r.text = "CLUSTERDOWN The cluster is down"
	}
}

// runScript runs the script.
func (c *pairCase) runScript(t *testing.T, p *clusterPair) (log []exchange) {
	for line := range strings.Lines(c.script) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		name, rest := "a", line
		question, wait := strings.CutPrefix(line, "until ")
		if wait {
			rest = question
		}
		if before, after, found := strings.Cut(rest, "| "); found && len(before) == 1 {
			name, rest = before, after
		}
		if wait {
			command, text, _ := strings.Cut(rest, " ~ ")
			p.conn(t, name).repeatUntil(t, p.expandIDs(command), p.expandIDs(text))
			continue
		}
		log = append(log, exchange{line, p.hideIDs(p.conn(t, name).step(t, p.expandIDs(rest), clusterHideRules))})
	}
	return log
}

// The first key decides the slot: "b" is in slot 3300 of the first node, "a" in slot 15495 of the second one.
func TestClusterCompat(t *testing.T) {
	t.Parallel()
	for _, c := range []pairCase{
		{name: "redirects", script: redirectScript},
		{name: "open slots", script: openSlotScript},
		{name: "down", script: downScript},
		{name: "replica", script: replicaScript},
		{name: "lost slot", args: []string{"--notify-keyspace-events", "KEA"}, script: lostSlotScript},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.compare(t)
		})
		for _, v := range recording.AllLater() {
			t.Run(c.name+"@"+v.String(), func(t *testing.T) {
				t.Parallel()
				recording.RequireServerOf(t, v)
				c.compareWith(t, v, nil)
			})
		}
	}
}

const redirectScript = `
	config resetstat
	get a
	get b
	set b 1
	mget b {b}1
	mget b a
	mget a b
	mget a {a}1
	mset b 1 a 2
	del a
	GET a
	exists b b b
	object encoding b
	object encoding a
	object help
	zunionstore b 2 {b}1 {b}2
	zunionstore b 2 a {b}2
	zunionstore a 1 b
	zunionstore a 0
	zunion x a
	lmpop 1 a left
	lmpop 2 a left
	blmpop 0 1 a left
	sort b store a
	sort a
	set a
	msetnx b
	memory usage a
	rename b a
	migrate 127.0.0.1 $port2 a 0 1000
	migrate 127.0.0.1 $port2 "" 0 1000 keys a b
	migrate 127.0.0.1 $port2 "" 0 1000 keys {b}5 {b}6
	watch a
	watch b a
	watch b
	unwatch
	nosuch a

	# a redirect spoils a transaction
	multi
	set b 2
	get a
	set b 3
	exec
	get b
	multi
	set b 3
	mget a b
	discard
	exec
	multi
	set b 4
	get {b}1
	exec
	multi
	ping
	exec
	multi
	set b 4
	set {c}1 4
	set {d}1 4
	exec
	exec

	# what there is only once
	select 0
	select 1
	select x
	select 99
	move b 1
	move a 1
	swapdb 0 1
	swapdb x 1
	copy b {b}7 db 1
	copy b {b}7 db 0
	copy b {b}7 db 99
	copy b a
	rpush {b}l 3 1 2
	sort {b}l
	sort {b}l by nosort
	sort {b}l by x*
	sort {b}l get #
	sort {b}l get x*
	sort_ro {b}l by x* get y
	replicaof 127.0.0.1 1
	replicaof no one

	# flags of the connection
	readonly
	client info
	readwrite
	asking
	client info
	reset
	readonly x
	asking x

	# shard channels go with slots
	ssubscribe a
	ssubscribe b a
	ssubscribe a b
	c| ssubscribe b {b}2
	c| < 1
	pubsub shardchannels
	pubsub shardnumsub b a {b}2
	spublish b hello
	c| < 1
	spublish a hello
	sunsubscribe a
	sunsubscribe b
	sunsubscribe
	multi
	ssubscribe b
	spublish b hello
	exec
	c| sunsubscribe b
	c| sunsubscribe
	c| ping

	dbsize
	keys {b}*
	flushall
	randomkey
	scan 0
	dbsize
	info cluster
	info errorstats
`

const openSlotScript = `
	mset {b}1 one {b}2 two {b}3 three
	A| cluster setslot 3300 importing $1
	cluster setslot 3300 migrating $2

	# the source has some of the keys
	get {b}1
	get {b}no
	mget {b}1 {b}no
	mget {b}no {b}nor
	mget {b}no {b}no
	mget {b}no a
	set {b}new 1
	asking
	get {b}no
	exists {b}1 {b}2
	del {b}no {b}1x
	multi
	get {b}1
	get {b}no
	exec
	multi
	get {b}1
	get {b}2
	exec
	blpop {b}no 0
	ssubscribe {b}no
	sunsubscribe {b}no
	reset
	spublish {b}no x
	migrate 127.0.0.1 $port2 {b}no 0 1000

	# the target has none
	A| get {b}1
	A| asking
	A| get {b}1
	A| get {b}1
	A| asking
	A| nosuch
	A| get {b}1
	A| asking
	A| asking
	A| get {b}1
	A| asking
	A| mget {b}1 {b}2
	A| asking
	A| mget {b}1 {b}1
	A| asking
	A| multi
	A| get {b}1
	A| mget {b}1 {b}2
	A| exec
	A| get {b}1
	A| asking
	A| multi
	A| get {b}1
	A| get {b}2
	A| exec
	A| multi
	A| asking
	A| get {b}1
	A| discard
	A| asking
	A| set {b}new 1
	A| get {b}new
	A| asking
	A| mget {b}new {b}new
	A| asking
	A| del {b}new
	A| ssubscribe {b}x
	A| spublish {b}x 1
	A| migrate 127.0.0.1 $port1 {b}1 0 1000
	A| restore-asking {b}r 0 x
	A| restore {b}r 0 x
	A| readonly
	A| get {b}1
	A| readwrite

	# one key goes, then all
	migrate 127.0.0.1 $port2 {b}1 0 5000
	get {b}1
	mget {b}1 {b}2
	A| asking
	A| get {b}1
	A| asking
	A| mget {b}1 {b}2
	migrate 127.0.0.1 $port2 "" 0 5000 keys {b}1 {b}2 {b}3
	mget {b}1 {b}2
	cluster countkeysinslot 3300
	A| cluster countkeysinslot 3300

	# who waits for a key or has subscribed to a channel there is told
	c| ssubscribe {b}1
	c| subscribe news
	d| hello 3
	d| ssubscribe {b}1
	e| multi
	e| lpush {b}q 1
	e| exec
	A| cluster setslot 3300 node $2
	cluster setslot 3300 node $2
	c| < 1
	d| < 1
	c| ping
	pubsub shardchannels
	get {b}1
	A| get {b}1
	A| mget {b}1 {b}2 {b}3
`

const downScript = `
	set b 1
	c| > blpop {b}q {b}r 0
	d| > blpop user1000 0
	A| > blpop a 0
	until info clients ~ blocked_clients:2
	until B| info clients ~ blocked_clients:1
	cluster delslots 3300
	get b
	get a
	get user1000
	mget b a
	mget a b
	c| < 1
	d| < 1
	ping
	keys {b}*
	multi
	get user1000
	exec
	ssubscribe user1000
	reset
	config set cluster-allow-pubsubshard-when-down no
	ssubscribe user1000
	spublish user1000 x
	spublish b x
	config set cluster-allow-reads-when-down yes
	get user1000
	get a
	get b
	set user1000 1
	multi
	get user1000
	set user1000 1
	exec
	multi
	get user1000
	exec
	config set cluster-allow-reads-when-down no
	cluster addslots 3300
	until get b ~ 1
	config set cluster-require-full-coverage no
	cluster delslots 3300
	until cluster info ~ cluster_state:ok
	get b
	get user1000
	e| > blpop user1000 0
	until info clients ~ blocked_clients:1
	cluster setslot 3443 node $2
	e| < 1
`

// Packets that the second node sent before it gave up its slots may still arrive. The slots stay with the first node because it takes
// them at once and with a newer epoch.
const replicaScript = `
	cluster bumpepoch
	A| cluster delslotsrange 8192 16383
	multi
	cluster delslotsrange 8192 16383
	cluster addslotsrange 8192 16383
	exec
	set b 1
	until B| cluster nodes ~ 0-16383
	A| cluster replicate $1
	until cluster nodes ~ slave
	until A| info replication ~ master_link_status:up
	until A| cluster info ~ cluster_state:ok
	A| get b
	A| readonly
	A| get b
	A| set b 2
	A| client info
	A| mget b a
	A| multi
	A| get b
	A| exec
	A| multi
	A| get b
	A| set b 1
	A| exec
	A| blpop b 0
	A| readwrite
	A| get b
	C| ssubscribe b
	spublish b x
	C| < 1
	A| spublish b x
	A| keys *
	A| dbsize
	A| flushall
	A| asking
	A| get b
	A| replicaof no one
	cluster failover
	A| cluster failover takeover now
	A| cluster failover
	until A| role ~ master
	until role ~ slave
	until get b ~ MOVED
	A| get b
`

// Another node takes over a slot that has keys here.
const lostSlotScript = `
	mset b 1 {b}2 2
	set user1000 3
	c| psubscribe __key*
	d| watch b
	d| multi
	e| ssubscribe {b}x
	A| cluster setslot 3300 importing $1
	A| cluster setslot 3300 node $2
	until get b ~ MOVED
	e| < 1
	until cluster countkeysinslot 3300 ~ 0
	dbsize
	A| get b
	del user1000
	c| < 2
	d| exec
`
