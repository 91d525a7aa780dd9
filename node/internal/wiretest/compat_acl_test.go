package wiretest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
)

var (
	commandRulesPattern = regexp.MustCompile(`[+-][^@ ()][^ ()]*( [+-][^@ ()][^ ()]*)+`)
	clientLinePattern   = regexp.MustCompile(`(?m)^id=.* (flags=\S+(?: capa=)? db=\d+) .* (cmd=\S+ user=\S+) .*$`)
)

// hideACLRuleOrder hides the order of commands in rules, which is that of a hash table in Redis, and the client and the time in ACL LOG.
func hideACLRuleOrder() []hideRule {
	return []hideRule{
		forCommand("hello", hideInts),
		forCommand("exec", hideClients), forCommand("client list", hideClients),
		forCommand("acl genpass", hideMatch(`[0-9a-f]`, "x")),
		forCommand("acl log", hideLogTimes),
		forCommand("acl", func(_ []string, r *reply) {
			r.each(func(r *reply) {
				r.text = commandRulesPattern.ReplaceAllStringFunc(r.text, func(rules string) string {
					words := strings.Fields(rules)
					slices.Sort(words)
					return strings.Join(words, " ")
				})
			})
		}),
	}
}

// hideLogTimes hides the clients and the times in ACL LOG.
func hideLogTimes(argv []string, r *reply) {
	hideClients(argv, r)
	r.each(func(r *reply) {
		for i := 1; i < len(r.items); i++ {
			if name := r.items[i-1].text; name == "age-seconds" || strings.HasPrefix(name, "timestamp-") {
				r.items[i].text = "0"
			}
		}
	})
}

// hideClients leaves only those parts of client lines that depend on ACL rules. It also sorts the lines: with more than five clients,
// Redis's CLIENT LIST begins with a different one every 100 ms.
func hideClients(_ []string, r *reply) {
	r.each(func(r *reply) {
		if clientLinePattern.MatchString(r.text) {
			lines := strings.SplitAfter(clientLinePattern.ReplaceAllString(r.text, "$1 $2"), "\n")
			slices.Sort(lines)
			r.text = strings.Join(lines, "")
		}
	})
}

func TestUsersLikeRedis(t *testing.T) {
	compare(t, []compatCase{
		{name: "commands", hideRules: hideACLRuleOrder(), script: `
			acl
			acl foo
			acl help
			acl list
			acl users
			acl whoami
			acl cat
			acl cat x y
			acl cat nosuch
			acl genpass
			acl genpass 5
			acl genpass 4096
			acl genpass 0
			acl genpass 4097
			acl genpass x
			acl genpass 1 2
			acl getuser default
			acl getuser nobody
			acl save
			acl load
			acl load x
			acl log
			acl log x
			acl log -1
			acl log reset
			acl log reset x
			acl setuser
			acl setuser "a b" on
			acl setuser "a\x00b" on
			acl setuser "" on
			acl setuser Case on
			acl setuser case on
			acl users
			acl deluser
			acl deluser case nobody case ""
			acl deluser Case default
			acl users
			hello 3
			acl getuser default
			acl getuser nobody
			acl getuser Case
			acl list
			acl cat
			acl log
		`},
		{name: "single rules", hideRules: hideACLRuleOrder(), script: ruleScript},
		{name: "described rules", hideRules: hideACLRuleOrder(), script: randomRules(1, 400)},
		{name: "what is allowed", hideRules: hideACLRuleOrder(), script: allowedScript},
		{name: "selectors", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass ~a* +get (~b* +set +get) (%R~* +sort +mget) (&c* +publish)
			b| auth u x
			b| get a
			b| get b
			b| set b 1
			b| set a 1
			b| mget a b c
			b| sort x by y* get z*
			b| sort x store y
			b| set c 1
			b| get c
			b| publish c x
			b| publish d x
			b| del a
			acl log
			acl setuser u clearselectors
			b| set b 1
		`},
		{name: "patterns of sort", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass ~a* +@all
			b| auth u x
			b| sort a1
			b| sort a1 by nosort
			b| sort a1 by w*
			b| sort a1 get #
			b| sort a1 by a* get a*
			b| sort_ro a1 get a*
			acl setuser u resetkeys %R~*
			b| sort a1 by w* get a*
			b| sort a1 by w* store a2
			acl setuser u resetkeys %W~*
			b| sort a1 by w*
			acl setuser u resetkeys ~a* (~* +sort)
			b| sort a1 by w*
			acl setuser u clearselectors (~* +get)
			b| sort a1 by w*
			acl setuser u resetkeys ~*
			b| sort a1 by w*
		`},
		{name: "transactions", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass ~* &* +@all
			b| auth u x
			b| multi
			b| get a
			acl setuser u -mget resetkeys ~a
			b| get b
			b| set b
			b| mget a
			b| exec
			b| multi
			b| get a
			b| set a 1
			b| publish c x
			b| ping
			b| set a 2
			acl setuser u -ping resetkeys ~b resetchannels
			b| exec
			acl setuser u resetkeys ~* -exec
			b| exec
			b| multi
			b| exec
			b| discard
			acl setuser u +@all
			b| multi
			b| auth u x
			b| acl whoami
			b| acl setuser u -get
			b| get a
			b| client info
			b| acl deluser u
			b| exec
			b| ping
			acl log 100
		`},
	})
	// Later versions accept the rule and then crash. They also forget to reply to a wrong AUTH while other replies are waiting.
	compareWithOldest(t, []compatCase{
		{name: "rule without letters", script: "acl setuser z %rw~b %"},
		{name: "wrong password in a transaction", hideRules: hideACLRuleOrder(), script: "multi\nping\nauth nobody x\nexec\nacl log"},
	})
}

func TestClientsOfUsersLikeRedis(t *testing.T) {
	compare(t, []compatCase{
		{name: "who loses a channel is closed", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass allchannels +@all
			b| auth u x
			b| subscribe x
			c| auth u x
			c| ssubscribe z
			d| auth u x
			d| psubscribe p*
			e| auth u x
			e| subscribe x
			e| psubscribe p*
			f| auth u x
			f| subscribe z
			f| unsubscribe z
			g| subscribe z
			acl setuser u resetchannels &x &p*
			b| ping
			c| ping
			d| ping
			e| ping
			f| ping
			g| ping
			acl setuser u &z +get -get
			h| hello 3
			h| subscribe other
			h| auth u x
			acl setuser u &w
			h| ping
			acl setuser v on nopass +@all
			i| hello 3
			i| subscribe other
			i| auth v x
			acl setuser v &w
			i| ping
			acl setuser v &w
			i| ping
			acl setuser u resetchannels &p? &x
			b| ping
			d| ping
			e| ping
			h| ping
			client list
		`},
		{name: "users that are deleted", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass +@all ~*
			acl setuser v on nopass +@all
			b| auth u x
			c| auth u x
			c| > blpop l 0
			blocked 1
			d| auth v x
			e| auth v x
			d| acl deluser nobody u v
			d| ping
			b| ping
			c| < 1
			e| ping
			client list
			acl users
		`},
		{name: "client kill", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass +@all
			b| auth u x
			c| auth u x
			client kill user nobody
			client kill user u skipme yes
			b| ping
			c| ping
			acl setuser u off
			d| auth u x
			d| ping
			client kill user default
			d| ping
			client kill user default skipme no
			ping
		`},
		{name: "the default user", hideRules: hideACLRuleOrder(), script: defaultUserScript},
		{name: "reset", hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass +@all -reset -quit -auth -hello
			b| auth u x
			b| hello 3 auth u x
			b| reset
			b| acl whoami
			b| auth u x
			b| quit
		`},
		{name: "log", args: []string{"--acllog-max-len", "3"}, hideRules: hideACLRuleOrder(), script: `
			acl setuser u on nopass ~a +@all -set
			b| auth u x
			b| get x
			b| get y
			b| get x
			b| set a 1
			b| mget a z
			acl log
			config set acllog-max-len 2
			acl log
			b| mget a z
			acl log 2
			b| mget a w
			acl log
			config set acllog-max-len 0
			b| mget a v
			acl log
			acl log reset
			acl log
		`},
	})
}

const defaultUserScript = `
	acl setuser admin on nopass allkeys allcommands allchannels
	a| auth admin x
	b| ping
	b| acl setuser default >x
	b| ping
	c| ping
	c| debug sleep 0
	c| hello 3
	c| auth x
	c| hello 2
	c| reset
	c| ping
	d| ping
	acl setuser default nopass
	d| ping
	d| hello 2
	d| acl whoami
	e| hello 2
	acl setuser default off
	d| ping
	e| ping
	f| ping
	f| auth x
	f| auth default x
	b| ping
	b| reset
	b| ping
	acl setuser default on >y
	config get requirepass
	config set requirepass z
	config get requirepass
	acl getuser default
	config set requirepass ""
	acl getuser default
	acl setuser default resetpass >y
	config set requirepass ""
	acl getuser default
	config set requirepass z
	acl setuser default resetpass >y
	config set requirepass z
	acl getuser default
	acl setuser default reset
	acl getuser default
	config set requirepass z2
	acl getuser default
	acl setuser default on +get ~a
	g| auth z2
	g| get a
	g| get b
`

// TestUserFilesLikeRedis loads a different file from each of several folders.
func TestUserFilesLikeRedis(t *testing.T) {
	const all = "user default on nopass ~* &* +@all\n"
	files := map[string]string{
		"users.acl":              all + "user al on >p ~* &* +@all\nuser bo on >p ~* &* +@all\n",
		"rules/users.acl":        "user c on >p (+get ~a*) ( +set %R~x )\n\n   \n\t user al off ~b \r\n" + all,
		"no-default/users.acl":   "user c on",
		"only-default/users.acl": "user default on nopass ~a +@all",
		"empty/users.acl":        "",
		"missing/other.acl":      "",
		"wrong/users.acl": "user a on >p +get\n\nuser b +foo +@bar zzz yyy >x #1 +nosuch|x\n# x\nuser a on\nuser default off\nuser\nuser  two on\n" +
			"user t\tab on\nuser\ttab on\nuser d \"on\" on\nuser e +config|get|x\nUSER f on\n",
	}
	script := "acl list\nb| auth al p\nc| auth bo p\nd| auth al p\nd| subscribe x\ne| subscribe x\n"
	for _, dir := range []string{"wrong", "missing", "rules", "no-default", "only-default", "empty"} {
		script += "config set dir " + dir + "\nacl load\nacl list\nb| ping\nd| ping\ne| ping\nconfig set dir ..\n"
	}
	script += `
		acl setuser z on >x ~z* %R~y* &c +get (~* +set)
		acl save
		acl setuser y on
		acl deluser z
		acl load
		acl list
		b| auth z x
		b| acl load
		b| ping
		config get aclfile
		config set aclfile x
	`
	compare(t, []compatCase{{name: "", files: files, args: []string{"--aclfile", "users.acl", "--enable-protected-configs", "yes"},
		hideRules: hideACLRuleOrder(), script: script}})
}

// TestMutatedACLFilesLikeRedis loads a file that is cut after each of its bytes, and one in which each byte in turn is changed. The line
// of the default user stays whole, so that the test can go on. An open parenthesis and a lone % are left out: they crash real servers.
func TestMutatedACLFilesLikeRedis(t *testing.T) {
	const begin, text = "user default on nopass ~* &* +@all\n", "user a on >p ~k* %R~r &c +get (~* +set)\n\nuser b off #x -@all +config|get\n"
	r := rand.New(rand.NewPCG(1, 0))
	files, script := map[string]string{"users.acl": begin}, ""
	add := func(dir, text string) {
		for line := range strings.Lines(config.DropNULs(text)) {
			if line = " " + strings.TrimSpace(line) + " "; strings.Count(line, " (") != strings.Count(line, ") ") || strings.Contains(line, " % ") {
				return
			}
		}
		files[dir+"/users.acl"] = begin + text
		script += "config set dir " + dir + "\nacl load\nacl list\nconfig set dir ..\n"
	}
	for i := range text {
		add(fmt.Sprint("cut", i), text[:i])
		add(fmt.Sprint("bent", i), text[:i]+string([]byte{byte(r.IntN(256))})+text[i+1:])
		add(fmt.Sprint("odd", i), text[:i]+string(" \t\n\r\x00'\"|@~&%+-#<>!"[r.IntN(18)])+text[i+1:])
	}
	hide := append(hideACLRuleOrder(), forCommand("acl load", hideMatch("\r", " "))) // in Redis's errors, it can end the line too early
	compare(t, []compatCase{{files: files, args: []string{"--aclfile", "users.acl", "--enable-protected-configs", "yes"}, hideRules: hide, script: script}})
}

const ruleScript = `
	acl setuser z %~a
	acl setuser z %R
	acl setuser z %RW
	acl setuser z %RR~a
	acl setuser z %rw~b %Wr~c %R~d %W~d %R~e ~e %W~f ~g~h
	acl getuser z
	acl setuser z +
	acl setuser z -
	acl setuser z +@
	acl setuser z "+get "
	acl setuser z "~a b"
	acl setuser z "&a b"
	acl setuser z "x y"
	acl setuser z ~* ~b
	acl setuser z ~* %~b
	acl setuser z resetkeys ~* &* &b
	acl setuser z <foo
	acl setuser z !foo
	acl setuser z #foo
	acl setuser z #148DE9c5a7a44d19e56cd9ae1a554bf67847afb0c58f6e12fa29ac7ddfca9940
	acl setuser z !148de9c5a7a44d19e56cd9ae1a554bf67847afb0c58f6e12fa29ac7ddfca9940
	acl setuser z #148de9c5a7a44d19e56cd9ae1a554bf67847afb0c58f6e12fa29ac7ddfca9940 >p >q
	acl getuser z
	acl setuser z <p nopass
	acl getuser z
	acl setuser z >
	acl setuser z <
	acl setuser z resetpass sanitize-payload
	acl getuser z
	acl setuser z skip-sanitize-payload
	acl getuser z
	acl setuser z "( +get"
	acl setuser z ( +get
	acl setuser z on ( +get
	acl setuser z on (+get (+set)
	acl setuser z on (+get (+set +del)
	acl setuser z (on)
	acl setuser z (reset)
	acl setuser z ()
	acl setuser z ( )
	acl setuser z (~* ~a)
	acl setuser z (~a ~b &c resetchannels &d %R~e +select|1 allkeys)
	acl setuser z "(+get \"+set)"
	acl setuser z "(+get '+set')"
	acl setuser z "(~'a b')"
	acl setuser z "(+get \"\")"
	acl setuser z )
	acl setuser z (
	acl getuser z
	acl setuser z clearselectors
	acl setuser z +config|get|x
	acl setuser z +config|
	acl setuser z +get|
	acl setuser z -select|0
	acl setuser z +|x
	acl setuser z +config|foo
	acl setuser z -config|foo
	acl setuser z +foo|x
	acl setuser z foo
	acl setuser z "" on ""
	acl setuser z +debug|SLEEP +select|0 +SELECT|0 +debug|sleep +debug|"\xff"
	acl getuser z
	acl setuser z +select -select +@slow -debug
	acl getuser z
	acl setuser z +debug|sleep -@admin +select|0 -@keyspace
	acl getuser z
	acl setuser z RESET ON NoPass AllKeys AllChannels +@ALL -@Dangerous +KEYS -Config|Set
	acl getuser z
	config set acl-pubsub-default allchannels
	acl setuser new
	acl getuser new
	acl setuser new reset (+get) (resetchannels) (&a)
	acl setuser new reset (+get) (resetchannels) (resetchannels &a)
	acl getuser new
	acl list
`

const allowedScript = `
	acl setuser u on >p ~a* %R~r* %W~w* &c* +@all -mget -config +config|get -@admin -select +select|0
	b| auth u q
	b| auth v p
	b| hello 3 auth u q
	b| auth u p
	b| acl whoami
	b| get a
	b| get b
	b| get ""
	b| get r1
	b| set r1 x
	b| set w1 x
	b| get w1
	b| set w1 x get
	b| copy r1 w1
	b| copy w1 r1
	b| exists r1 w1 a b
	b| type w1
	b| mget a
	b| select 0
	b| select 1
	b| config get x
	b| config set x y
	b| config foo
	b| config
	b| nosuch
	b| get
	b| mget
	b| publish c1 x
	b| publish d x
	b| spublish d x
	b| subscribe d
	b| subscribe c1 d
	b| psubscribe c1
	b| client kill user u
	b| client list
	b| shutdown
	b| debug sleep 0
	b| zunionstore w2 2 a r1
	b| zunionstore w2 2 a x
	b| zunionstore w2 nonsense a x
	b| migrate 127.0.0.1 1 a 0 1
	b| migrate 127.0.0.1 1 "" 0 1 keys a b
	b| bitfield r1 get u8 0
	b| bitfield r1 set u8 0 1
	b| client setname x
	b| acl log
	b| psubscribe c*
	b| get b
	b| get a
	b| ping
	acl log 100
	acl dryrun u get a
	acl dryrun u get b
	acl dryrun u mget a
	acl dryrun u nosuch a
	acl dryrun u config set x
	acl dryrun u config set x y
	acl dryrun u config foo
	acl dryrun u config
	acl dryrun u get
	acl dryrun nobody get a
	acl dryrun u subscribe c1 d e
	acl dryrun u auth x
	acl dryrun u
	acl dryrun u "a\x00b"
`

// randomRules gives a user one command rule after another, and asks each time for the description of the rules.
func randomRules(seed uint64, count int) string {
	r := rand.New(rand.NewPCG(seed, 0))
	names := []string{"@all"}
	for _, category := range acl.Categories() {
		names = append(names, "@"+category, "@"+category)
	}
	for _, s := range command.Documented(version.Redis70) {
		names = append(names, s.Name)
		for _, sub := range s.Subs {
			names = append(names, sub.FullName())
		}
	}
	var b strings.Builder
	for range count {
		fmt.Fprintf(&b, "acl setuser u %c%s\nacl getuser u\n", "+-"[r.IntN(2)], names[r.IntN(len(names))])
	}
	return b.String()
}
