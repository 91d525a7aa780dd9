package wiretest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// debugCases are sessions of the debugger: commands to it, and after "<endsession>" the reply of the script.
var debugCases = []compatCase{
	{name: "steps", script: `
		set n 1
		script debug sync
		eval "local a = 1\nlocal t = {1, 2, 'x', {true}}\nfor i = 1, 2 do\n  a = a + i\nend\nlocal function f(x)\n  local y = x * 2\n  return y\nend\nredis.call('set', KEYS[1], f(a))\nredis.breakpoint()\nredis.debug('hello', a, t)\nlocal v = redis.call('get', KEYS[1])\nreturn {v, ARGV[1]}\n\n" 1 k argument
		s
		n
		print
		print t
		p nosuch
		p KEYS
		p ARGV
		p a b
		list
		l 5
		l 5 2
		l 0
		l x
		whole
		break
		b 7
		b 8 4
		b
		b 99
		b x
		b 7
		b -4
		b -4
		trace
		c
		t
		p
		p a
		b 0
		c
		s
		step
		abort now
		< 1
		< 1
		b| get k`},
	{name: "lines", script: debugSteps(
		`if true then\n local x = 1 x = 2\n x = 3 end return 5`, 3,
		`local i = 0\nwhile i < 3 do\n i = i + 1\nend\nrepeat\n i = i - 1\nuntil i == 0\nreturn {\n1,\n2,\nredis.sha1hex('x')}`, 19,
		`local a\nlocal function f()\n return 1\nend\na = f()\nlocal g = function(x) return x end\nif a == 2 then\n a = 3\nelse\n a = 4\nend\ndo\n local c = 1\nend\na=5;a=6\nlocal d =\n  a +\n  1\nfor k,v in pairs({1,2}) do\n d = v\nend\ng(1)\nreturn a`, 18,
		`local co = coroutine.create(function()\n local x = 1\n coroutine.yield(2)\n return x\nend)\nlocal ok, v = coroutine.resume(co)\ncoroutine.resume(co)\nreturn v`, 9,
		`local n = 0\nwhile true do\n n = n + 1\n if n > 2 then\n  break\n elseif n == 2 then\n  n = n\n else\n  n = 1\n end\nend\nfor i = 3, 1, -1 do n = n + i end\nreturn n`, 22,
	)},
	{name: "values", script: `
		script debug sync
		eval "local s, n, f = 'a\\n\\0b\"', 1.5, print\nlocal t = {a = {}}\nt.a.t = t\nfor i, v in ipairs({7}) do\n local long = ('x'):rep(400)\n redis.breakpoint()\n n = i\nend\nreturn 1" 0
		c
		p
		p s
		p long
		p long
		maxlen
		maxlen 1
		p long
		maxlen 0
		p long
		maxlen 70
		p
		eval 1+1
		e
		e return nil, 2
		e {1, nil, 3}
		e x = 5
		e "error('boom')"
		e syntax here
		e n
		e "redis.error_reply('x')"
		e "redis.call('incr', 'z')"
		e 1e20
		e 100000000
		e true
		c
		< 1
		< 1
		b| get z`},
	{name: "commands", script: `
		script debug sync
		eval "redis.call('set', 's', 'x')\nredis.call('lpush', 'l', 'a', 'b')\nlocal r = redis.pcall('incr', 's')\nredis.call('lrange', 'l', 0, -1)\nredis.call('mget', 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13)\nredis.pcall('nosuch')\nredis.pcall()\nredis.setresp(3)\nredis.call('hset', 'h', 'f', 'v')\nredis.call('hgetall', 'h')\nredis.call('zadd', 'z', 1.5, 'm')\nredis.call('zscore', 'z', 'm')\nredis.call('get', 'nosuch')\nredis.call('sadd', 'm', 1, 2)\nredis.call('smembers', 'm')\nredis.call('hincrby', 's', 'a', 1)" 0
		redis set r 1
		r get r
		r get nosuch
		r ping
		r nosuch
		r set k
		r eval 1 0
		r
		r lrange x 0 -1
		r incr l
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		s
		< 1
		< 1`},
	{name: "refused", script: `
		script debug foo
		script debug
		script debug yes no
		! "*1\r\n$4\r\nping\r\n*3\r\n$6\r\nscript\r\n$5\r\ndebug\r\n$3\r\nyes\r\n"
		< 2
		multi
		script debug sync
		exec
		script debug sync
		evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
		evalsha_ro e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
		evalsha x 0
		eval
		get x
		script debug no
		eval "return 1" 0
		script debug sync
		eval "return 1" x
		< 1
		< 1
		b| script debug sync
		b| eval "syntax error" 0
		b| < 1
		b| < 1
		c| script debug sync
		c| eval "return 1" 0
		c| ! "garbage\r\n"
		c| < 2
		c| < 1
		d| script debug sync
		d| eval_ro "return 1" 0
		d| ! "*0\r\n"
		d| < 2
		d| < 1`},
}

// debugSteps goes through scripts step by step, each as often as it says.
func debugSteps(scripts ...any) string {
	var b strings.Builder
	for i := 0; i < len(scripts); i += 2 {
		name := string(rune('a' + i))
		b.WriteString(name + "| script debug sync\n" + name + `| eval "` + scripts[i].(string) + "\" 0\n")
		b.WriteString(strings.Repeat(name+"| s\n", scripts[i+1].(int)))
		b.WriteString(name + "| < 1\n" + name + "| < 1\n")
	}
	return b.String()
}

func TestDebuggerLikeRedis(t *testing.T) {
	var cases []compatCase
	for _, mode := range []string{"sync", "yes"} { // one changes the data, one does not
		for _, c := range debugCases {
			c.name, c.script = c.name+" "+mode, strings.ReplaceAll(c.script, "script debug sync", "script debug "+mode)
			cases = append(cases, c)
		}
	}
	cases = append(cases, othersWhileDebugging...)
	for i := range cases {
		cases[i].hideRules = []hideRule{ownDebuggerWords}
	}
	compare(t, cases)
}

const writesTwiceScript = `"redis.call('set', 'k', 'first')\nredis.call('set', 'k', 'second')\nreturn redis.call('get', 'k')" 0`

var othersWhileDebugging = []compatCase{
	{name: "others go on", script: `
		set k before
		script debug yes
		eval ` + writesTwiceScript + `
		b| set k meanwhile
		r get k
		s
		b| get k
		c
		< 1
		< 1
		b| get k`},
	{name: "others wait", script: `
		set k before
		script debug sync
		eval ` + writesTwiceScript + `
		b| > get k
		r get k
		s
		c
		< 1
		b| < 1`},
	{name: "transaction", script: `
		script debug sync
		multi
		set k v
		eval "return KEYS[1]" 1 k
		exec
		help
		nosuch
		a
		< 1
		< 1
		b| get k`},
	{name: "endless", args: []string{"--busy-reply-threshold", "20"}, script: `
		script debug yes
		eval "local i = 0\nwhile true do i = i + 1 end" 0
		c
		c
		b| ping
		a
		< 1
		script debug yes
		b| script debug sync
		b| eval "local i = 0\nwhile true do i = i + 1 end" 0
		b| c
		b| a
		b| < 1`},
}

// TestDebuggerLeaves ends connections in the middle of a session.
func TestDebuggerLeaves(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		a := p.start("a", "--busy-reply-threshold", "20")
		for _, mode := range []string{"yes", "sync"} {
			for _, script := range []string{
				"redis.call('set', KEYS[1], 'first')\nredis.call('set', KEYS[1], 'last')",
				"redis.call('set', KEYS[1], 'endless')\nwhile true do end",
			} {
				a.mustDo("SET", "k", "before")
				c := dialCompat(p.t, a.addr)
				c.step(p.t, "script debug "+mode, nil)
				c.step(p.t, quotedCommand([]string{"eval", script, "1", "k"}), nil)
				c.step(p.t, "> c", nil)
				c.Close()
				a.awaitField("clients", "connected_clients", "1")
				p.recordf("%s, %s: %v", mode, script, a.mustDo("GET", "k"))
			}
		}
	})
}

// TestDebuggerNodeEnds ends a node in the middle of a session.
func TestDebuggerNodeEnds(t *testing.T) {
	for _, mode := range []string{"yes", "sync"} {
		n := testNode(t)
		c := dialCompat(t, n.Addr().String())
		c.step(t, "script debug "+mode, nil)
		if said := c.step(t, `eval "return 1" 0`, nil); !strings.Contains(said, "Stopped at 1") {
			t.Errorf("%s: %s; want it to contain %q", mode, said, "Stopped at 1")
		}
		n.Kill()
		if said := c.step(t, "s", nil); said != "closed\n" {
			t.Errorf("%s: the session goes on: %s; want %q", mode, said, "closed\n")
		}
	}
}

// TestSignalStopsNodeDuringDebugging stops a node by a signal, which the one who keeps it busy must not hold up.
func TestSignalStopsNodeDuringDebugging(t *testing.T) {
	n := testNode(t)
	c := dialCompat(t, n.Addr().String())
	c.step(t, "script debug sync", nil)
	c.step(t, `eval "redis.breakpoint()\nreturn 1" 0`, nil)
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if said := c.step(t, "< 3", nil); !strings.Contains(said, "<endsession>") || !strings.HasSuffix(said, ": 1\n") {
		t.Errorf("the script did not run to its end: %s", said)
	}
}

var (
	memoryAddressPattern = regexp.MustCompile(`@0x[0-9a-f]+`)
	nonProsePattern      = regexp.MustCompile(`^(<(debug|redis|reply|value|retval|error|endsession)>|\* Stopped|[- ][> ][ #][1-9]|(In|From) .*:$)`)
	helpCommandPattern   = regexp.MustCompile(`^[a-z]+(\.[a-z]+)?\b`)
)

// ownDebuggerWords leaves out what is said in our own words.
func ownDebuggerWords(argv []string, r *reply) {
	if r.kind != '*' || len(r.items) == 0 || r.items[0].kind != '+' {
		return
	}
	if word := argv[0]; word == "help" {
		r.items = slices.DeleteFunc(r.items, func(line *reply) bool {
			line.text = helpCommandPattern.FindString(strings.NewReplacer("[", "", "]", "").Replace(line.text))
			return line.text == "" || strings.HasPrefix(line.text, "next line")
		})
		slices.SortFunc(r.items, func(a, b *reply) int { return strings.Compare(a.text, b.text) })
		r.items = slices.CompactFunc(r.items, func(a, b *reply) bool { return a.text == b.text })
		r.text = "commands"
		return
	}
	for _, line := range r.items {
		line.text = memoryAddressPattern.ReplaceAllString(line.text, "@…")
		line.text = strings.ReplaceAll(line.text, "<max recursion level reached! Nested table?>", "<more tables>")
		if strings.HasPrefix(line.text, "<error>") && strings.Contains(line.text, "command") && !strings.Contains(line.text, "Redis command") || !nonProsePattern.MatchString(line.text) {
			line.text = "(a sentence)"
		}
	}
}
