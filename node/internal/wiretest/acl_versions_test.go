package wiretest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// keepInfoLines leaves only some lines of INFO.
func keepInfoLines(section string, names ...string) hideRule {
	return forCommand("info "+section, func(_ []string, r *reply) { r.text = keepLines(r.text, names...) })
}

// compareWithOldest is compare for conversations that later versions can't have.
func compareWithOldest(t *testing.T, cases []compatCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) { c.compareWith(t, version.Redis70, recording.Open(t)) })
	}
}

// sortWords sorts the words of a text.
func sortWords(_ []string, r *reply) {
	r.text = strings.Join(slices.Sorted(strings.FieldsSeq(r.text)), " ")
}

func TestACLOfNewerVersions(t *testing.T) {
	hide := []hideRule{forCommand("acl log", hideLogTimes), keepInfoLines("stats",
		"acl_access_denied_auth", "acl_access_denied_cmd", "acl_access_denied_key", "acl_access_denied_channel")}
	compareLater(t, []compatCase{
		{name: "rules in order", script: `
			acl list
			acl setuser u +GET +@Read -config|set +select|A +config|get -get +@read +geTset (+@all -@write +set ~a)
			acl getuser u
			acl setuser u +config -select +select|1 -@read skip-sanitize-payload
			acl list
			acl setuser u +get +nosuch
			acl setuser u on (+get (+set +del)
			acl setuser u on (+get (+set
			acl setuser v +get allcommands -del
			acl setuser w +get reset +set
			acl list
			acl save
		`},
		{name: "refusals", hideRules: hide, script: `
			acl setuser u on nopass ~a &c +@all -set
			b| auth nobody x
			b| auth u x
			b| set a 1
			b| get b
			b| get c
			b| set a 2
			b| publish d x
			b| eval "return {redis.pcall('set','a',1), redis.pcall('get','b'), redis.pcall('publish','d',1)}" 0
			acl dryrun u set a 1
			acl dryrun u get b
			acl dryrun u publish d x
			acl log 5
			info stats
			config resetstat
			acl log reset
			config set acllog-max-len 0
			b| get b
			config set acllog-max-len 1
			b| get b
			acl log
			info stats
		`},
		{name: "load", args: []string{"--aclfile", "users.acl"},
			files: map[string]string{"users.acl": "user default on nopass ~* &* +@all\nuser u on nopass &x +@all -echo\n"}, script: `
			acl setuser u &y +echo
			acl setuser gone on nopass +@all
			b| auth u x
			c| auth u x
			c| subscribe x
			d| auth u x
			d| subscribe y
			e| auth gone x
			acl load
			b| echo x
			c| ping
			d| ping
			e| ping
			acl setuser u +echo
			b| echo x
		`},
	})
}

// TestACLFileOfDefaultVersion saves users with the default version, and has 7.0 read them.
func TestACLFileOfDefaultVersion(t *testing.T) {
	const old = "user default on nopass ~* &* +@all\nuser u on nopass ~* (+del (+get ~a) +@read -@hash +hget\n"
	c := compatCase{files: map[string]string{"users.acl": old}, script: "acl save"}
	dir := c.makeDir(t)
	c.runScript(t, startNodeOfVersion(t, version.All, dir, "--aclfile", "users.acl").Addr().String())
	saved, err := os.ReadFile(filepath.Join(dir, "users.acl"))
	if err != nil || !strings.Contains(string(saved), " -@all +@read -@hash +hget (~a ") {
		t.Fatalf("got %q, %v; want it to contain %q", saved, err, " -@all +@read -@hash +hget (~a ")
	}
	c = compatCase{files: map[string]string{"users.acl": string(saved)}, script: "acl dryrun u hget h f\nacl dryrun u hlen h"}
	got := c.runScript(t, startNodeOfVersion(t, version.Redis70, c.makeDir(t), "--aclfile", "users.acl").Addr().String())
	sameAnswersAs(t, recording.Open(t), got, func() []exchange { return c.runScript(t, redisPeer(t, c.makeDir(t), "--aclfile", "users.acl")) })
}

func TestLaterTransactions(t *testing.T) {
	compareLater(t, []compatCase{
		{name: "nested", script: "multi\nmulti\nexec\nmulti\nwatch a\nexec"},
		{name: "no memory left", args: []string{"--maxmemory", "1"}, script: "multi\nget a\nexec\nmulti\nget a\nset a 1\nexec"},
		{name: "spoiled", hideRules: []hideRule{forCommand("client list", hideMatch(`(?m)^id=.* (multi=\S+) .*$`, "$1")), forCommand("client list", sortWords)}, script: `
			watch w
			multi
			get a
			b| set w 1
			b| client list
			exec
			multi
			get a
			nosuch
			b| client list
			exec
		`},
	})
}

func TestLaterBlocking(t *testing.T) {
	hide := []hideRule{
		forCommand("info commandstats", hideMatch(`(?m)usec=\d+,usec_per_call=[0-9.]+,|^cmdstat_(info|config|client|acl).*\n`, "")),
		forCommand("info commandstats", sortLines),
	}
	compareLater(t, []compatCase{
		{name: "refused when woken", hideRules: hide, script: `
			config resetstat
			acl setuser u on nopass ~* +@all
			b| auth u x
			b| > blpop q 0
			blocked 1
			c| > blpop q 0
			blocked 2
			acl setuser u -blpop
			rpush q x
			b| < 1
			c| < 1
			c| > blmove q r left left 0
			blocked 1
			multi
			rpush q x
			config set maxmemory 1
			exec
			c| < 1
			llen q
			info commandstats
			info errorstats
		`},
		{name: "counted at the end", hideRules: hide, script: `
			config resetstat
			blpop q 0.001
			wait 1 1
			b| > blpop q 0
			c| > bzpopmin z 0
			blocked 2
			info commandstats
			rpush q x
			b| < 1
			b| > wait 1 0
			blocked 2
			replicaof 127.0.0.1 <nobody>
			b| < 1
			c| < 1
			info commandstats
		`},
		{name: "woken in a pause", script: `
			b| > blpop q 0
			blocked 1
			multi
			rpush q x
			client pause 100000 write
			exec
			llen q
			client unpause
			b| < 1
			llen q
		`},
		{name: "in scripts", script: `
			eval "return {redis.call('blpop','q',0), redis.call('bzpopmin','z',0), redis.call('blmove','q','r','left','left',0)}" 0
			eval "redis.call('rpush','q','x') return {redis.call('brpop','q',0), redis.call('wait',1,0)}" 0
		`},
	})
}
