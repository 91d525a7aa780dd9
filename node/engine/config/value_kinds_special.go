package config

import (
	"cmp"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/node/resp"
)

// savePointsKind is the kind of "save": pairs of seconds and changes. A file's lines add up until an include.
type savePointsKind struct{}

func (savePointsKind) parse(old value, args []string) (value, string) {
	if len(args) == 1 && cutAtNUL(args[0]) == "" {
		return value{}, "" // save "" discards earlier lines
	}
	const bad = "Invalid save parameters"
	if len(args)%2 != 0 {
		return value{}, bad
	}
	list := slices.Clip(old.list)
	for i, arg := range args {
		n, rest, _ := parseCInt(arg, 10)
		if rest != "" || n < 0 || i%2 == 0 && n < 1 {
			return value{}, bad
		}
		if i%2 == 1 {
			n = int64(int32(n)) // Redis keeps changes in an int
		}
		list = append(list, strconv.FormatInt(n, 10))
	}
	return value{list: list}, ""
}

func (savePointsKind) show(v value) string { return strings.Join(v.list, " ") }

func (savePointsKind) rewrite(name string, v, _ value) []rewriteLine {
	if len(v.list) == 0 {
		return []rewriteLine{{name + ` ""`, true}}
	}
	var lines []rewriteLine
	for i := 0; i < len(v.list); i += 2 {
		lines = append(lines, rewriteLine{name + " " + v.list[i] + " " + v.list[i+1], true})
	}
	return lines
}

func (savePointsKind) describe(i *Info) { i.Kind = "save points" }

// bufferLimitsKind is the kind of "client-output-buffer-limit": hard bytes, soft bytes and soft seconds for three classes of clients.
// Classes that a line does not name keep their limits.
type bufferLimitsKind struct{}

func clientClassNames() [3][]string {
	return [3][]string{{"normal"}, {"slave", "replica"}, {"pubsub"}}
}

func (bufferLimitsKind) parse(old value, args []string) (value, string) {
	if len(args)%4 != 0 {
		return value{}, "Wrong number of arguments in buffer limit configuration."
	}
	list := make([]string, 9)
	copy(list, old.list)
	for ; len(args) > 0; args = args[4:] {
		class := parseClientClass(args[0])
		if class < 0 {
			return value{}, "Invalid client class specified in buffer limit configuration."
		}
		hard, hardOK := parseMemory(args[1])
		soft, softOK := parseMemory(args[2])
		seconds, rest, _ := parseCInt(args[3], 10)
		seconds = int64(int32(seconds)) // an int in Redis
		if !hardOK || !softOK || rest != "" || seconds < 0 {
			return value{}, "Error in hard, soft or soft_seconds setting in buffer limit configuration."
		}
		list[class*3] = strconv.FormatUint(uint64(hard), 10)
		list[class*3+1] = strconv.FormatUint(uint64(soft), 10)
		list[class*3+2] = strconv.FormatInt(seconds, 10)
	}
	return value{list: list}, ""
}

func parseClientClass(name string) int {
	for class, names := range clientClassNames() {
		if slices.Contains(names, lowerASCII(cutAtNUL(name))) {
			return class
		}
	}
	return -1
}

func (bufferLimitsKind) show(v value) string {
	var words []string
	for class, names := range clientClassNames() {
		words = append(words, names[0])
		words = append(words, v.list[class*3:class*3+3]...)
	}
	return strings.Join(words, " ")
}

func (bufferLimitsKind) rewrite(name string, v, def value) []rewriteLine {
	var lines []rewriteLine
	for class, names := range clientClassNames() {
		l, d := v.list[class*3:class*3+3], def.list[class*3:class*3+3]
		hard, _ := strconv.ParseUint(l[0], 10, 64) // both were formatted by parse
		soft, _ := strconv.ParseUint(l[1], 10, 64)
		words := []string{name, names[len(names)-1], formatMemory(hard), formatMemory(soft), l[2]}
		lines = append(lines, rewriteLine{strings.Join(words, " "), !slices.Equal(l, d)})
	}
	return lines
}

func (bufferLimitsKind) describe(i *Info) { i.Kind = "output buffer limits" }

// oomScoresKind is the kind of "oom-score-adj-values": three small numbers.
type oomScoresKind struct{}

func (oomScoresKind) parse(_ value, args []string) (value, string) {
	if len(args) != 3 {
		return value{}, "wrong number of arguments"
	}
	list := make([]string, 3)
	for i, arg := range args {
		n, rest, _ := parseCInt(arg, 10)
		if rest != "" || n < -2000 || n > 2000 {
			return value{}, "Invalid oom-score-adj-values, elements must be between -2000 and 2000."
		}
		list[i] = strconv.FormatInt(n, 10)
	}
	return value{list: list}, ""
}

func (oomScoresKind) show(v value) string { return strings.Join(v.list, " ") }

func (k oomScoresKind) rewrite(name string, v, def value) []rewriteLine {
	return []rewriteLine{{name + " " + k.show(v), !v.equal(def)}}
}

func (oomScoresKind) describe(i *Info) { i.Kind = "three integers" }

// percentilesKind is the kind of "latency-tracking-info-percentiles".
type percentilesKind struct{}

func (percentilesKind) parse(_ value, args []string) (value, string) {
	if len(args) == 1 && args[0] == "" {
		return value{}, ""
	}
	var list []string
	for _, arg := range args {
		f, ok := parseFloat(arg)
		if !ok {
			return value{}, "Invalid latency-tracking-info-percentiles parameters"
		}
		if f < 0 || f > 100 {
			return value{}, "latency-tracking-info-percentiles parameters should sit between [0.0,100.0]"
		}
		shown := strings.TrimRight(strconv.FormatFloat(f, 'f', 6, 64), "0")
		list = append(list, strings.TrimSuffix(shown, "."))
	}
	return value{list: list}, ""
}

// parseFloat reads a number as strtod(3) does, but allows nothing around it, and no NaN.
func parseFloat(s string) (float64, bool) {
	t := strings.TrimLeft(lowerASCII(s), "+-")
	if strings.Contains(s, "_") || len(s)-len(t) > 1 {
		return 0, false
	}
	if strings.HasPrefix(t, "0x") && !strings.Contains(t, "p") {
		s += "p0" // Go requires the exponent, which is optional in C
	}
	f, err := strconv.ParseFloat(s, 64)
	return f, err == nil && !math.IsNaN(f)
}

func (percentilesKind) show(v value) string { return strings.Join(v.list, " ") }

func (k percentilesKind) rewrite(name string, v, _ value) []rewriteLine {
	if len(v.list) == 0 {
		return []rewriteLine{{name + ` ""`, true}}
	}
	return []rewriteLine{{name + " " + k.show(v), true}}
}

func (percentilesKind) describe(i *Info) { i.Kind = "percentiles" }

// bindAddressesKind is the kind of "bind": up to 16 addresses. "-" before one makes it optional, "*" is every address.
type bindAddressesKind struct{}

func (bindAddressesKind) parse(_ value, args []string) (value, string) {
	if len(args) > 16 {
		return value{}, "Too many bind addresses specified."
	}
	if len(args) == 1 && args[0] == "" {
		return value{}, ""
	}
	var list []string
	for _, arg := range args {
		list = append(list, cutAtNUL(arg))
	}
	return value{list: list}, ""
}

func (bindAddressesKind) show(v value) string { return strings.Join(v.list, " ") }

func (bindAddressesKind) rewrite(name string, v, def value) []rewriteLine {
	switch {
	case v.equal(def):
		return nil
	case len(v.list) == 0:
		return []rewriteLine{{name + ` ""`, true}}
	}
	return []rewriteLine{{name + " " + joinQuoted(v.list), true}}
}

func (bindAddressesKind) describe(i *Info) { i.Kind = "addresses" }

// masterAddressKind is the kind of "replicaof": host and port of the master, or nothing.
type masterAddressKind struct {
	saysPrimary bool // errors use Valkey's word for the master
}

func (k masterAddressKind) parse(_ value, args []string) (value, string) {
	if len(args) != 2 {
		return value{}, "wrong number of arguments"
	}
	if equalFold(args[0], "no") && equalFold(args[1], "one") {
		return value{}, ""
	}
	port, rest, _ := parseCInt(args[1], 10)
	port = int64(int32(port)) // an int in Redis
	if rest != "" || port < 0 || port > maxPort {
		if k.saysPrimary {
			return value{}, "Invalid primary port"
		}
		return value{}, "Invalid master port"
	}
	return value{list: []string{cutAtNUL(args[0]), strconv.FormatInt(port, 10)}}, ""
}

func (masterAddressKind) show(v value) string { return strings.Join(v.list, " ") }

func (masterAddressKind) rewrite(name string, v, _ value) []rewriteLine {
	if len(v.list) == 0 {
		return nil
	}
	return []rewriteLine{{name + " " + joinQuoted(v.list), true}}
}

func (masterAddressKind) describe(i *Info) { i.Kind = "host and port" }

// directoryKind is the kind of "dir". Redis changes into it, so that each relative path starts from the previous one. Several nodes
// may share one process, so here the absolute path is kept instead. The server must check whether it exists.
type directoryKind struct {
	emptyError string // the error for "", if it is not that of the system
}

func (k directoryKind) parse(old value, args []string) (value, string) {
	dir := cutAtNUL(args[0])
	if dir == "" {
		return value{}, cmp.Or(k.emptyError, "No such file or directory")
	}
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(old.s, dir)
	}
	return value{s: filepath.Clean(dir)}, ""
}

func (directoryKind) show(v value) string { return v.s }

func (directoryKind) rewrite(name string, v, _ value) []rewriteLine {
	return []rewriteLine{{name + " " + resp.Quote(v.s), true}}
}

func (directoryKind) describe(i *Info) { i.Kind = "directory" }

// eventClassesKind is the kind of "notify-keyspace-events": a set of letters, with "A" short for all before n.
type eventClassesKind struct {
	all  string // in the order in which CONFIG GET shows them; bit i of the value is letter i
	hint string // as the error lists them
}

var (
	eventClasses        = eventClassesKind{all: "g$lshzxetdnKEm", hint: "Ag$lshzxeKEtmdn"}
	eventClassesRedis88 = eventClassesKind{all: "g$lshzxetdanocKEmSTIV", hint: "Ag$lshzxeKEtmdnocaSTIV"}
)

// before returns the classes that come before a letter.
func (k eventClassesKind) before(letter byte) int64 { return 1<<strings.IndexByte(k.all, letter) - 1 }

func (k eventClassesKind) parse(_ value, args []string) (value, string) {
	var n int64
	for _, c := range []byte(cutAtNUL(args[0])) {
		at := strings.IndexByte(k.all, c)
		switch {
		case c == 'A':
			n |= k.before('n')
		case at < 0:
			return value{}, "Invalid event class character. Use '" + k.hint + "'."
		default:
			n |= 1 << at
		}
	}
	return value{n: n}, ""
}

// show abbreviates as Redis does, which hides n, o and c behind A.
func (k eventClassesKind) show(v value) string {
	if v.n&k.before('n') == k.before('n') {
		return "A" + k.letters(v.n&^k.before('K'))
	}
	return k.letters(v.n)
}

// letters returns the letters of all classes in n.
func (k eventClassesKind) letters(n int64) string {
	var b strings.Builder
	for i := range len(k.all) {
		if n&(1<<i) != 0 {
			b.WriteByte(k.all[i])
		}
	}
	return b.String()
}

func (k eventClassesKind) rewrite(name string, v, _ value) []rewriteLine {
	return []rewriteLine{{name + " " + resp.Quote(k.show(v)), v.n != 0}}
}

func (eventClassesKind) describe(i *Info) { i.Kind = "event classes" }
