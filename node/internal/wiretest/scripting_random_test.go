package wiretest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"redislab/node/testkit/recording"
)

// TestRandomScriptsLikeRedis has both servers run programs that a grammar makes. Most end with an error somewhere, whose text is
// compared too, but for what it calls an operand.
func TestRandomScriptsLikeRedis(t *testing.T) {
	recording.RequireServer(t)
	ours, real := dialCompat(t, testNode(t).Addr().String()), dialCompat(t, redisPeer(t, t.TempDir()))
	for seed := range uint64(1500) {
		g := luaGenerator{rand.New(rand.NewPCG(seed, 51))}
		body := g.statement(3) + g.statement(3) + "return " + g.expression(3) + ", " + g.expression(2)
		line := quotedCommand([]string{"eval", fmt.Sprintf(randomScriptWrapper, body), "1", "k", "v", "5"})
		want, got := real.step(t, line, nil), ours.step(t, line, nil)
		if hideNamesAndAddresses(want) != hideNamesAndAddresses(got) {
			t.Fatalf("seed %d: %s\nredis-server: %s\nnode: %s", seed, body, want, got)
		}
	}
}

// randomScriptWrapper shows what a program returns, or the error that it ends with.
const randomScriptWrapper = `local a, b, c, d = 1, "2", {3}, nil
local function show(v, depth)
	if type(v) ~= 'table' then return type(v) == 'function' and 'function' or tostring(v) end
	local items = {}
	for i = 1, depth < 4 and #v or 0 do items[i] = show(v[i], depth + 1) end
	return '{' .. table.concat(items, ',') .. '}'
end
local result = {pcall(function() %s end)}
for i = 1, 4 do result[i] = show(result[i], 0) end
return result`

// operandNamePattern is what errors call an operand, address a table's place in memory.
var operandNamePattern, tableAddressPattern = regexp.MustCompile(`\w+ '[^']*' \((a \w+ value)\)`), regexp.MustCompile(`0x[0-9a-f]{6,}`)

func hideNamesAndAddresses(reply string) string {
	return tableAddressPattern.ReplaceAllString(operandNamePattern.ReplaceAllString(reply, "$1"), "0x")
}

type luaGenerator struct{ *rand.Rand }

func (g luaGenerator) pick(words string) string {
	all := strings.Split(words, "|")
	return all[g.IntN(len(all))]
}

// expandPattern replaces each # of a pattern by an expression, each @ by a statement and each $ by a variable.
func (g luaGenerator) expandPattern(pattern string, depth int) string {
	var b strings.Builder
	for _, r := range pattern {
		switch r {
		case '#':
			b.WriteString(g.expression(depth - 1))
		case '@':
			b.WriteString(g.statement(depth - 1))
		case '$':
			b.WriteString(g.pick("a|b|c|d"))
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

func (g luaGenerator) expression(depth int) string {
	if depth <= 0 {
		return g.pick(`a|b|c|d|1|2|0|3.5|-1|"x"|"10"|"abc"|nil|true|false|1e9|0.1|{}|{1,2,3}|KEYS[1]|ARGV[1]|"0x10"`)
	}
	return g.expandPattern(g.pick(`(# + #)|(# - #)|(# * #)|(# / #)|(# % #)|(# .. #)|(# .. #)|(# == #)|(# < #)|(# >= #)|(# and #)|(# or #)|(not #)|(- #)`+
		`|tostring(#)|tonumber(#)|type(#)|{#, #}|({#, #, k=#})[#]|({#, #, k=#}).k|(function(a, ...) @ return #, ... end)(#, #)|select(2, #, #)`+
		`|string.format("%5.2f", #)|string.format("%d", #)|string.format("%q", #)|(#):sub(#)|(#):upper()|(#):find(#)|(#):byte()|math.floor(#)|math.max(#, #)`+
		`|unpack({#, #})|cjson.encode({#, #})|cjson.decode(cjson.encode({#}))|(# or # and #)`), depth)
}

func (g luaGenerator) statement(depth int) string {
	if depth <= 0 {
		return ""
	}
	return g.expandPattern(g.pick(`local $ = # |$ = # |$, $ = #, # |if # then @ else @ end |for i = 1, 3 do @ if i > # then break end end |for k, v in pairs({#, #}) do $ = v end `+
		`|local t = {} t[1] = # t.x = # $ = t[1] |do @ @ end |local n = 0 while n < 3 do n = n + 1 @ end |local n = 0 repeat local z = n n = n + 1 @ until z >= 2 or # `+
		`|local function f(a, ...) @ return a, ... end $ = f(#, #) |@ @ |local f = function() return $ end $ = # $ = f() `), depth) + " "
}
