package wiretest

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"redislab/node/engine/script"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// evalCommands returns an EVAL for each line of scripts.
func evalCommands(scripts string) (lines string) {
	for text := range strings.Lines(strings.TrimSpace(scripts)) {
		lines += quotedCommand([]string{"eval", strings.TrimSpace(text), "0"}) + "\n"
	}
	return lines
}

func TestLaterScripts(t *testing.T) {
	compareLater(t, []compatCase{
		{name: "names", script: evalCommands(`
			local t = {} for k in pairs(_G) do t[#t+1] = k end table.sort(t) return table.concat(t, ' ')
			return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM, redis.SERVER_NAME, redis.VALKEY_VERSION, redis.VALKEY_VERSION_NUM}
			return {server == redis, server.call('echo', 1)}
			local began = os.clock() return began > 0 and os.clock() >= began
			os.clock = nil
			return cmsgpack._COPYRIGHT`) + `
			function load "#!lua name=l\nlocal v = server.VALKEY_VERSION server.register_function('f', function() return server.call('echo', v) end)"
			fcall f 0
			function load "#!lua name=m\nredis.register_function('f')"
			function load "#!lua name=m\nredis.register_function('f', 1)"
		`},
		{name: "errors", script: evalCommands(`
			return {redis.pcall(), redis.pcall({}), redis.pcall('nosuch'), redis.pcall('get'), redis.pcall('multi')}
			redis.set_repl()
			redis.setresp()
			redis.log(1)
			redis.log(9, 'x')
			redis.acl_check_cmd('nosuch')`) + "evalsha x 0\nevalsha " + script.SHA1(nil) + " 0"},
		{name: "numbers", script: evalCommands(`
			local t = {} for i, v in ipairs{0.1, 1e17, 2^62, 2^62+1024, 1e19, 1.5e300, -0/1, math.huge, 1e-5, 1.5e-7, 1/3} do t[i] = redis.call('echo', v) end return t
			return {{double = 0.1}, {double = 1e17}}`)},
		{name: "environments", script: evalCommands(`
			return {getfenv() == _G, getfenv(0) == _G, getfenv(type) == _G, getfenv(function() end) == _G, #getfenv().KEYS}
			return setfenv(function() return type(x) .. #KEYS end, {x = 5, KEYS = {1}, type = function(v) return v + 1 end})()
			setfenv(1, {x = 3}) return x
			setfenv(1, {x = 3}) return x
			getfenv().x = 1
			setfenv(type, {})
			setfenv(1, 2)
			setfenv({}, {})
			getfenv(-1)
			getfenv(50)
			return {type(newproxy()), type(getmetatable(newproxy())), type(getmetatable(newproxy(true)))}
			newproxy({})
			local p = newproxy(true) getmetatable(p).__len = function() return 4 end return #newproxy(p)`)},
		{name: "seen", args: []string{"--slowlog-log-slower-than", "0"},
			hideRules: []hideRule{hideMatch(`127\.0\.0\.1:\d+`, "ADDR"), forCommand("slowlog", hideInts), forCommand("hello", hideItems)}, script: `
			client setname me
			eval "return redis.call('get','a')" 0
			slowlog get 2
			hello 3
			client tracking on
			eval "return redis.call('get','a')" 1 k
			b| mset k 1 a 1
			< 1
		`},
		{name: "eviction", hideRules: []hideRule{keepInfoLines("stats", "evicted_scripts"), keepInfoLines("memory", "number_of_cached_scripts")},
			script: evictionScript()},
	})
}

// evictionScript has EVAL load a few more scripts than are kept, and asks which of the first ones are left.
func evictionScript() string {
	var first, many string
	for i := range 6 {
		first += " " + script.SHA1(fmt.Append(nil, "return ", i))
	}
	for i := range 497 {
		many += fmt.Sprintf(`EVAL 'return -%d' 0\r\n`, i)
	}
	return "script load \"return 5\"\n" + evalCommands("return 0\nreturn 1\nreturn 2\nreturn 3\nreturn 4\nreturn 5") + `
		script load "return 0"
		evalsha ` + script.SHA1([]byte("return 1")) + ` 0
		eval "return 2" 0
		! "CLIENT REPLY OFF\r\n` + many + `"
		client reply on
		script exists` + first + `
		script show ` + strings.ToUpper(script.SHA1([]byte("return 1"))) + `
		script show ` + script.SHA1([]byte("return 3")) + `
		info memory
		script flush
		info stats
		config resetstat
		info stats`
}

// TestLaterScriptsInACluster asks for keys in two slots, and for a key whose slot nobody serves.
func TestLaterScriptsInACluster(t *testing.T) {
	c := compatCase{script: "cluster addslots 3300 7365\n" + evalCommands("return {redis.pcall('mget', 'b', 'c'), redis.pcall('get', 'a')}")}
	for _, v := range recording.Later() {
		t.Run(v.String(), func(t *testing.T) {
			args := func() []string {
				return []string{"--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(freeport.For(t)), "--cluster-require-full-coverage", "no"}
			}
			got := c.runScript(t, startNodeOfVersion(t, v, t.TempDir(), args()...).Addr().String())
			sameAnswersAs(t, recording.OpenOf(t, v), got, func() []exchange { return c.runScript(t, startPeerOfVersion(t, v, t.TempDir(), args()...)) })
		})
	}
}

// TestFrozenTime has a script work for some milliseconds between two looks at the time.
func TestFrozenTime(t *testing.T) {
	const looks = `local function now() local t = redis.call('time') return t[1] * 1e6 + t[2] end redis.call('set', 'k', 1, 'px', 1) ` +
		`local began = now() for i = 1, 1e6 do if now() > began + 3000 or i > tonumber(ARGV[1]) then break end end ` +
		`return {now() == began and 'frozen' or 'moves', redis.call('pttl', 'k'), redis.call('get', 'k')}`
	same := forCommand("exec", func(_ []string, r *reply) {
		r.text, r.items = fmt.Sprint(r.items[0].String() == r.items[2].String()), r.items[1:2]
	})
	within := func(most string) []compatCase {
		line := quotedCommand([]string{"eval", looks, "0", most})
		return []compatCase{{name: "looks", hideRules: []hideRule{same}, script: line + "\nmulti\ntime\n" + line + "\ntime\nexec"}}
	}
	compareLater(t, within("2000"))
	c := within("1000000")[0]
	sameAnswers(t, c.runScript(t, testNode(t).Addr().String()), func() []exchange { return c.runScript(t, redisPeer(t, t.TempDir())) })
}

// TestScriptsOfABatchSeeTimePass matters to programs that take TIME for a unique name.
func TestScriptsOfABatchSeeTimePass(t *testing.T) {
	conn := dialCompat(t, startNodeOfVersion(t, version.All, t.TempDir()).Addr().String())
	const slow = `EVAL \"for i = 1, 1e4 do end return server.call('time')\" 0\r\n`
	conn.step(t, `! "`+slow+slow+`"`, nil)
	if first, second := conn.step(t, "< 1", nil), conn.step(t, "< 1", nil); first == second || !strings.HasPrefix(first, "* 2") {
		t.Errorf("got %q and %q, want two different times", first, second)
	}
}
