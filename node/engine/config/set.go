package config

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"redislab/node/engine/acl"
	"redislab/node/redis/glob"
	"redislab/node/redis/version"
)

// Set is the current value of every directive, plus the lines of a configuration file that are not values.
type Set struct {
	NoSync bool // files that are written need not survive a power failure
	// Users are the server's users, for CONFIG REWRITE. If it is nil, CONFIG REWRITE writes the users that the directives make.
	Users *acl.Users

	directives          []directive
	defaults            []value
	values              []value
	version             version.Version
	rowByName           map[string]int // every name and alias that the version has → row
	rowByAnyVersionName map[string]int // likewise for the program, which knows the directives of all versions
	newerNames          map[int]string // row → the name that a later version gave it

	file        string
	isSentinel  bool
	originByRow map[int]Line // row → where the file or command line set it last
	lines       map[string][]Line
}

// Line is a directive as a configuration file or command line gave it.
type Line struct {
	Num  int      // counting as redis-server does
	Text string   // trimmed
	Args []string // the words after the directive's name, unquoted
}

// Fatal returns the error that stops the start because of this line.
func (l Line) Fatal(reason string) *FatalError {
	return &FatalError{Line: l.Num, Text: l.Text, Reason: reason}
}

// SavePoint asks for a snapshot when the last one is more than Seconds old and there have been at least Changes since.
type SavePoint struct {
	Seconds, Changes int64
}

// OutputLimit bounds the replies waiting for one client: Hard bytes at once, or Soft bytes for SoftSeconds; 0 means no limit.
type OutputLimit struct {
	Hard, Soft  uint64
	SoftSeconds int64
}

// Default returns the configuration of a server that was started without arguments.
func Default() *Set { return defaultOf(version.All) }

func defaultOf(v version.Version) *Set {
	s := baseSet()[v]()
	s.originByRow, s.lines = map[int]Line{}, map[string][]Line{}
	cwd, err := filepath.Abs(".")
	if err != nil {
		cwd = "" // as Redis shows a working directory that it cannot determine
	}
	dir := s.row("dir")
	s.defaults = slices.Clone(s.defaults)
	s.defaults[dir] = s.directives[dir].defaultValue(cwd)
	s.values = slices.Clone(s.defaults)
	return &s
}

// baseSet returns what all sets of a version begin with: the table, its index and the defaults. They are made once and must not be changed.
var baseSet = sync.OnceValue(func() map[version.Version]func() Set {
	all := map[version.Version]func() Set{}
	for _, v := range version.Spoken() {
		all[v] = sync.OnceValue(func() Set { return newBaseSet(v) })
	}
	return all
})

func newBaseSet(v version.Version) Set {
	s := Set{version: v, rowByName: make(map[string]int, 256), rowByAnyVersionName: make(map[string]int, 256), newerNames: map[int]string{}}
	s.directives, s.defaults = make([]directive, 0, 256), make([]value, 0, 256)
	add := func(d directive, offered bool) {
		d = d.inVersion(v)
		if !offered {
			d.flags |= hidden
		}
		for _, name := range []string{d.name, d.alias} {
			if name != "" {
				s.rowByAnyVersionName[name] = len(s.directives)
			}
			if name != "" && offered {
				s.rowByName[name] = len(s.directives)
			}
		}
		s.directives, s.defaults = append(s.directives, d), append(s.defaults, d.defaultValue(""))
	}
	for _, d := range append(slices.Concat(allDirectives()...), versionDirective()) {
		add(d, d.existsIn(v))
	}
	for _, a := range addedDirectives() {
		for _, d := range a.directives {
			add(d, v.Offers(a.since) && d.existsIn(v))
		}
		for name, older := range a.aliases {
			if v.Offers(a.since) {
				s.rowByName[name], s.newerNames[s.rowByAnyVersionName[older]] = s.rowByAnyVersionName[older], name
			}
		}
	}
	return s
}

// Speaks returns the version that the server is limited to.
func (s *Set) Speaks() version.Version { return s.version }

// Product returns the name that the server gives itself in replies: "Redis", or "Valkey" unless extended-redis-compatibility is on.
func (s *Set) Product() string {
	if s.version.IsValkey() && !s.Bool("extended-redis-compatibility") {
		return "Valkey"
	}
	return "Redis"
}

// Named returns one of Redis's texts with Product in place of "Redis".
func (s *Set) Named(text string) string { return strings.ReplaceAll(text, "Redis", s.Product()) }

// defaultValue parses the table's own default.
func (d directive) defaultValue(cwd string) value {
	if _, isUpstream := d.kind.(masterAddressKind); isUpstream {
		return value{}
	}
	args := []string{d.defaultText}
	if d.flags&multiArg != 0 {
		args = strings.Split(d.defaultText, " ")
	}
	v, reason := d.kind.parse(value{s: cwd}, args)
	if reason != "" {
		panic("config: default of " + d.name + ": " + reason)
	}
	return v
}

// Clone returns a Set that can be changed without changing s.
func (s *Set) Clone() *Set {
	own := *s
	own.values, own.originByRow, own.lines = slices.Clone(s.values), maps.Clone(s.originByRow), maps.Clone(s.lines)
	return &own
}

// row returns the row of a directive that the program asks for by name. It panics if there is none.
func (s *Set) row(name string) int {
	i, known := s.rowByAnyVersionName[name]
	if !known {
		panic("config: no directive " + strconv.Quote(name))
	}
	return i
}

// Int returns the value of a number. A percentage is negative; sizes beyond int64 keep their bits.
func (s *Set) Int(name string) int64 { return s.values[s.row(name)].n }

// Bool returns the value of a yes/no directive.
func (s *Set) Bool(name string) bool { return s.values[s.row(name)].n != 0 }

// String returns the value as CONFIG GET shows it. This is also the way to read an enum.
func (s *Set) String(name string) string {
	i := s.row(name)
	return s.directives[i].kind.show(s.values[i])
}

// SavePoints returns the value of "save".
func (s *Set) SavePoints() []SavePoint {
	n := s.parseIntList("save")
	points := make([]SavePoint, len(n)/2)
	for i := range points {
		points[i] = SavePoint{Seconds: n[2*i], Changes: n[2*i+1]}
	}
	return points
}

// OutputLimits returns the value of "client-output-buffer-limit" for normal clients, replicas and subscribers.
func (s *Set) OutputLimits() [3]OutputLimit {
	var limits [3]OutputLimit
	list := s.values[s.row("client-output-buffer-limit")].list
	for i := range limits {
		limits[i].Hard, _ = strconv.ParseUint(list[3*i], 10, 64) // all were formatted by parse
		limits[i].Soft, _ = strconv.ParseUint(list[3*i+1], 10, 64)
		limits[i].SoftSeconds, _ = strconv.ParseInt(list[3*i+2], 10, 64)
	}
	return limits
}

// parseIntList parses a list that a kind has formatted itself.
func (s *Set) parseIntList(name string) []int64 {
	var out []int64
	for _, word := range s.values[s.row(name)].list {
		n, err := strconv.ParseInt(word, 10, 64)
		if err != nil {
			panic(fmt.Sprintf("config: %s holds %q: %v", name, word, err))
		}
		out = append(out, n)
	}
	return out
}

// ReplicaOf returns the master to replicate. ok is false if there is none.
func (s *Set) ReplicaOf() (host string, port int, ok bool) {
	list := s.values[s.row("replicaof")].list
	if len(list) == 0 {
		return "", 0, false
	}
	port, err := strconv.Atoi(list[1])
	return list[0], port, err == nil
}

// Bind returns the addresses to listen on, as written: "-" marks one that may be missing, "*" stands for all.
func (s *Set) Bind() []string { return append([]string(nil), s.values[s.row("bind")].list...) }

// NotifyFlags returns the letters of all enabled classes of keyspace events. CONFIG GET, and so String, abbreviates them to A,
// which hides n.
func (s *Set) NotifyFlags() string {
	row := s.row("notify-keyspace-events")
	return s.directives[row].kind.(eventClassesKind).letters(s.values[row].n)
}

// Percentiles returns the value of "latency-tracking-info-percentiles".
func (s *Set) Percentiles() []float64 {
	var out []float64
	for _, word := range s.values[s.row("latency-tracking-info-percentiles")].list {
		f, _ := strconv.ParseFloat(word, 64) // formatted by parse
		out = append(out, f)
	}
	return out
}

// InDir resolves a file name against "dir". Redis has no need for that, because it works in that directory.
func (s *Set) InDir(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(s.String("dir"), name)
}

// File returns the absolute path of the configuration file given at the start, or "".
func (s *Set) File() string { return s.file }

// Sentinel reports whether the arguments asked for a sentinel.
func (s *Set) Sentinel() bool { return s.isSentinel }

// SentinelLines returns the "sentinel …" lines in the order given.
func (s *Set) SentinelLines() []Line { return s.lines["sentinel"] }

// RenamedCommands returns the "rename-command" lines. Each has two Args, the command and its new name ("" disables it). The
// server must check whether the command exists.
func (s *Set) RenamedCommands() []Line { return s.lines["rename-command"] }

// Fatal returns the error that stops the start because of a directive's value. It blames the line that set the value, if one did.
// The server uses it for what only the server can find out, such as a dir that does not exist.
func (s *Set) Fatal(name, reason string) *FatalError {
	fatal := s.originByRow[s.row(name)].Fatal(reason)
	fatal.Speaks = s.version
	return fatal
}

// SetInternal changes a directive on the server's own account, such as replicaof after REPLICAOF, so that CONFIG GET shows it and
// CONFIG REWRITE keeps it. It may change immutable directives too.
func (s *Set) SetInternal(name, val string) error {
	i, known := s.rowByName[lowerASCII(name)]
	if !known {
		return fmt.Errorf("config: no directive %q", name)
	}
	v, reason := s.parseValue(i, val)
	if reason != "" {
		return &ArgError{Name: s.directives[i].name, Reason: reason}
	}
	s.values[i] = v
	return nil
}

// Pair is a name, as asked for, and a value.
type Pair struct {
	Name, Value string
}

// Get implements CONFIG GET. A pattern without wildcards asks for one directive by any of its names, other patterns for all
// directives that match. Redis's order is that of a hash table and differs from run to run; here it is the order of the table.
func (s *Set) Get(patterns ...string) []Pair {
	var out []Pair
	seen := map[string]bool{}
	add := func(i int, shown string) {
		if key := lowerASCII(shown); !seen[key] {
			seen[key] = true
			out = append(out, Pair{shown, s.directives[i].kind.show(s.values[i])})
		}
	}
	for _, p := range patterns {
		if !strings.ContainsAny(p, "[*?") {
			if i, known := s.rowByName[lowerASCII(p)]; known {
				add(i, p)
			}
			continue
		}
		for i, d := range s.directives {
			if d.flags&hidden != 0 {
				continue
			}
			for _, name := range []string{d.name, d.alias, s.newerNames[i]} {
				if name != "" && glob.Match(p, name, true) {
					add(i, name)
				}
			}
		}
	}
	return out
}
