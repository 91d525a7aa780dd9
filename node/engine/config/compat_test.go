package config

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sort"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// inEachVersion compares with Redis 7.0, and with each later version in a sub-test.
func inEachVersion(t *testing.T, compare func(*testing.T, version.Version, *recording.Recording)) {
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) { compare(t, v, recording.OpenOf(t, v)) })
	}
	compare(t, version.Redis70, recording.Open(t))
}

// dirHook does to dir what a server does: see whether it is there.
func dirHook(s *Set) func([]string) error {
	return func(changed []string) error {
		if slices.Contains(changed, "dir") {
			if _, err := os.Stat(s.String("dir")); err != nil {
				return &ArgError{Name: "dir", Reason: osReason(err)}
			}
		}
		return nil
	}
}

// passwordHook does to requirepass what a server does.
func passwordHook(s *Set) func([]string) error {
	return func(changed []string) error {
		if slices.Contains(changed, "requirepass") {
			s.Users.SetPassword(s.String("requirepass"))
		}
		return nil
	}
}

// sameAsRedis compares with what redis-server says, or said when it was recorded.
func sameAsRedis(t *testing.T, said *recording.Recording, what, got string, ask func() string) {
	t.Helper()
	if want := said.Answer(what, ask); !recording.Equal(want, got) {
		t.Errorf("%s (-redis +ours):\n%s", what, cmp.Diff(want, got))
	}
}

// checkSameValues compares what CONFIG GET says.
func checkSameValues(t *testing.T, said *recording.Recording, o *oracle, s *Set, what string, patterns ...string) {
	t.Helper()
	sameAsRedis(t, said, what, o.values(asMap(s.Get(patterns...))), func() string { return o.values(o.get(t, patterns...)) })
}

func TestDefaultsLikeRedis(t *testing.T) { inEachVersion(t, compareDefaults) }

func compareDefaults(t *testing.T, v version.Version, said *recording.Recording) {
	o := startOracle(t, v, nil, "")
	s := defaultOf(v)
	applyOracleArgs(t, s, o)
	checkSameValues(t, said, o, s, "CONFIG GET * without configuration", "*")
	if shown := len(s.Get("*")); shown < 190 {
		t.Errorf("%d directives only, want at least 190", shown)
	}
	hiddenNames := []string{}
	for _, i := range Table(version.All) {
		if i.Name != "speaks" && !slices.ContainsFunc(s.Get("*"), func(p Pair) bool { return p.Name == i.Name }) {
			hiddenNames = append(hiddenNames, i.Name)
		}
	}
	checkSameValues(t, said, o, s, "hidden directives, and those of other versions", hiddenNames...)
}

// applyOracleArgs returns a Set what startOracle gives every real server.
func applyOracleArgs(t *testing.T, s *Set, o *oracle) {
	t.Helper()
	given := map[string]string{"port": "0", "unixsocket": filepath.Join(o.dir, "s")}
	if s.Bool("cluster-enabled") && s.Speaks().Behaves(version.Redis72) && !s.Speaks().Behaves(version.Valkey90) {
		given["databases"] = "1" // as a node does when it starts
	}
	for name, value := range given {
		if err := s.SetInternal(name, value); err != nil {
			t.Fatal(err)
		}
	}
	if s.String("dir") == Default().String("dir") {
		if err := s.SetInternal("dir", o.dir); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSetLikeRedis sends the same CONFIG SETs to a real server and to a Set, in turn, and compares the replies and then
// every value.
func TestSetLikeRedis(t *testing.T) { inEachVersion(t, compareSet) }

func compareSet(t *testing.T, v version.Version, said *recording.Recording) {
	o := startOracle(t, v, nil, "", "--enable-protected-configs", "yes")
	s := defaultOf(v)
	applyOracleArgs(t, s, o)
	if err := s.SetInternal("enable-protected-configs", "yes"); err != nil {
		t.Fatal(err)
	}
	for _, pairs := range append(configSetCases(), laterConfigSetCases(v)...) {
		if knownToDiffer(v, strings.Join(pairs, " ")) {
			continue
		}
		got := "OK"
		if err := s.ApplyAs(Caller{}, pairs, dirHook(s)); err != nil {
			got = "-" + err.Error()
		}
		sameAsRedis(t, said, fmt.Sprintf("CONFIG SET %q", pairs), got, func() string { return o.do(t, append([]string{"CONFIG", "SET"}, pairs...)...) })
		checkSameValues(t, said, o, s, "", "*")
		if t.Failed() {
			t.FailNow() // every value that follows would differ
		}
	}
}

func TestProtectedLikeRedis(t *testing.T) { inEachVersion(t, compareProtected) }

func compareProtected(t *testing.T, v version.Version, said *recording.Recording) {
	set := func(s *Set, caller Caller, pairs ...string) string {
		if err := s.ApplyAs(caller, pairs, nil); err != nil {
			return "-" + err.Error()
		}
		return "OK"
	}
	s := defaultOf(v)
	if err := s.SetInternal("enable-protected-configs", "local"); err != nil {
		t.Fatal(err)
	}
	o := startOracle(t, v, nil, "", "--enable-protected-configs", "local") // a unix socket counts as local
	sameAsRedis(t, said, "a local client", set(s, Caller{Local: true}, "dbfilename", "x.rdb"), func() string {
		return o.do(t, "CONFIG", "SET", "dbfilename", "x.rdb")
	})
	if got, want := set(s, Caller{}, "dbfilename", "x.rdb"), "-"+configSetError("dbfilename", "can't set protected config").Error(); got != want {
		t.Errorf("a client from elsewhere: got %s, want %s", got, want)
	}
	plain := startOracle(t, v, nil, "")
	sameAsRedis(t, said, "by default", set(defaultOf(v), Caller{}, "dir", "/tmp"), func() string { return plain.do(t, "CONFIG", "SET", "dir", "/tmp") })
}

func TestGetLikeRedis(t *testing.T) { inEachVersion(t, compareGet) }

func compareGet(t *testing.T, v version.Version, said *recording.Recording) {
	o := startOracle(t, v, nil, "")
	s := defaultOf(v)
	applyOracleArgs(t, s, o)
	for _, patterns := range [][]string{
		{"port", "PO*"}, {"Port", "port"}, {"PORT"}, {"hash-max-z*", "hash-max-l*"}, {"use-exit*"}, {"slave-pri*"},
		{"use-exit*", "use-exit-on-panic"}, {"SLAVE-priority", "slave-priority"}, {"h[zZ]", "?z"}, {"nothing"},
		{"*max-*-value", "h*"}, {"replicaof", "slaveof"}, {"[a-d]*"}, {"[^a-w]*"}, {"[^A-W]*"}, {"[d-a]*"}, {"h\\z"},
		{"*\\-max-[l]*"}, {"h["}, {"[h"}, {"[hz"}, {"[]"}, {"*["}, {"**z"}, {"*s*s*s*"}, {"?*?"}, {"[\\h]z"}, {"port?"},
		{"aof*cpu*", "AOF*CPU*"}, {"h\\*", "*"}, {""},
	} {
		checkSameValues(t, said, o, s, fmt.Sprintf("CONFIG GET %q", patterns), patterns...)
	}
}

// parseOracleArgs parses what startOracle gave to a real server.
func parseOracleArgs(t *testing.T, o *oracle, conf *string, stdin string, args ...string) (*Set, error) {
	args = append([]string(nil), args...)
	if conf != nil {
		args = append([]string{o.writeConf(t, *conf)}, args...)
	}
	args = append(args, "--port", "0", "--unixsocket", filepath.Join(o.dir, "s"))
	return ParseFor(o.version, args, strings.NewReader(stdin), nil)
}

// compareStart starts both and compares what they say if they refuse, and all values if they do not.
func compareStart(t *testing.T, v version.Version, said *recording.Recording, conf *string, stdin string, args ...string) {
	t.Helper()
	o := startOracle(t, v, conf, stdin, args...)
	s, err := parseOracleArgs(t, o, conf, stdin, args...)
	if v == version.Redis88 && regexp.MustCompile(`Bad directive|Module`).MatchString(fmt.Sprint(err)) {
		return // it refuses too, but takes any unknown directive for a module's and doesn't name the line
	}
	var fatal *FatalError
	var file *FileError
	got := ""
	switch {
	case errors.As(err, &fatal):
		got = "prints " + o.hideDir(fatal.Error())
	case errors.As(err, &file):
		got = "logs " + o.hideDir(file.Error())
	case err != nil:
		t.Fatalf("%q %q: %v", deref(conf), args, err)
	default:
		applyOracleArgs(t, s, o)
		got = o.values(asMap(s.Get("*")))
	}
	sameAsRedis(t, said, fmt.Sprintf("%q %q", deref(conf), args), got, func() string {
		switch {
		case o.conn != nil:
			return recording.RestorePorts(o.values(o.get(t, "*")))
		case o.stderr.Len() > 0:
			return "prints " + o.hideDir(recording.RestorePorts(o.stderr.String()))
		}
		log := strings.Split(strings.TrimSpace(o.stdout.String()), "\n")
		_, last, _ := strings.Cut(log[len(log)-1], " # ")
		return "logs " + o.hideDir(last)
	})
}

func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func TestFilesLikeRedis(t *testing.T) { inEachVersion(t, compareFiles) }

func compareFiles(t *testing.T, v version.Version, said *recording.Recording) {
	for _, conf := range append(confFiles(), laterFiles(v)...) {
		if !knownToDiffer(v, conf) {
			compareStart(t, v, said, &conf, "")
		}
	}
}

func TestArgumentsLikeRedis(t *testing.T) { inEachVersion(t, compareArguments) }

func compareArguments(t *testing.T, v version.Version, said *recording.Recording) {
	for _, args := range commandLines() {
		compareStart(t, v, said, nil, "", args...)
	}
	conf := "timeout 1\nsave 10 1\n"
	compareStart(t, v, said, &conf, "", "--timeout", "5", "--save", "20 2")
	compareStart(t, v, said, &conf, "", "--port", "x")
	compareStart(t, v, said, &conf, "hz 20\n", "-", "--hz", "30")
	compareStart(t, v, said, nil, "hz 20\ntimeout 9", "-", "--hz", "30")
	compareStart(t, v, said, nil, "hz 20\ntimeout x", "-", "--hz", "30")
}

// TestRewriteLikeRedis lets both rewrite the same file after the same CONFIG SETs. What is appended below the signature
// comes in the order of a hash table in Redis, so those lines are sorted first.
func TestRewriteLikeRedis(t *testing.T) { inEachVersion(t, compareRewrite) }

func compareRewrite(t *testing.T, v version.Version, said *recording.Recording) {
	for _, c := range append(rewriteCases(), laterRewrites(v)...) {
		o := startOracle(t, v, &c.conf, "", c.args...)
		s, err := parseOracleArgs(t, o, &c.conf, "", c.args...)
		if err != nil {
			t.Fatalf("%q: %v", c.conf, err)
		}
		applyOracleArgs(t, s, o)
		pass := s.String("requirepass")
		if s.Users, err = s.NewUsers(); err != nil {
			t.Fatal(err)
		}
		for _, pairs := range c.sets {
			if err := s.ApplyAs(Caller{}, pairs, passwordHook(s)); err != nil {
				t.Fatal(err)
			}
		}
		if c.replicaOf != "" {
			if err := s.SetInternal("replicaof", c.replicaOf); err != nil {
				t.Fatal(err)
			}
		}
		got := s.Rewrite([]byte(c.conf))
		sameAsRedis(t, said, fmt.Sprintf("%q rewritten", c.conf), o.rewrittenFile(string(got), c.conf), func() string {
			return o.rewrittenFile(o.rewrite(t, c, pass), c.conf)
		})
		again, err := ParseFor(v, []string{"x"}, nil, func(string) ([]byte, error) { return got, nil })
		if err != nil {
			t.Fatalf("%q rewritten cannot be read again: %v", c.conf, err)
		}
		before := asMap(s.Get("*"))
		if strings.HasPrefix(c.conf, "include ") && !v.IsValkey() {
			before["save"] = "60 10000" // Redis appends a line for each save point, and then reads only the last
		}
		if diff := cmp.Diff(before, asMap(again.Get("*"))); diff != "" {
			t.Errorf("%q rewritten and read again (-before +after):\n%s", c.conf, diff)
		}
	}
}

// rewrite has the real server do the same.
func (o *oracle) rewrite(t *testing.T, c rewriteCase, pass string) string {
	t.Helper()
	if o.conn == nil {
		t.Fatalf("%q: redis-server did not start: %s%s", c.conf, o.stderr.String(), o.stdout.String())
	}
	if pass != "" {
		o.do(t, "AUTH", pass)
	}
	for _, pairs := range c.sets {
		if reply := o.do(t, append([]string{"CONFIG", "SET"}, pairs...)...); reply != "OK" {
			t.Fatalf("CONFIG SET %q: got %v, want %q", pairs, reply, "OK")
		}
	}
	if c.replicaOf != "" {
		o.do(t, append([]string{"REPLICAOF"}, recording.ReservePortsIn(strings.Fields(c.replicaOf))...)...)
	}
	if reply := o.do(t, "CONFIG", "REWRITE"); reply != "OK" {
		t.Fatalf("CONFIG REWRITE: got %v, want %q", reply, "OK")
	}
	file, err := os.ReadFile(filepath.Join(o.dir, "redis.conf"))
	if err != nil {
		t.Fatal(err)
	}
	return recording.RestorePorts(string(file))
}

// rewrittenFile returns a rewritten file in the form that is compared.
func (o *oracle) rewrittenFile(content, old string) string {
	return o.hideDir(sortAppended(content, old))
}

// sortAppended sorts the lines after the last one that stems from the old file.
func sortAppended(content, old string) string {
	lines := strings.Split(content, "\n")
	from := slices.Index(lines, rewriteSignature) + 1
	if strings.Contains(old, rewriteSignature) {
		for from < len(lines) && lines[from] != "" {
			from++
		}
	}
	sort.Strings(lines[from:])
	return strings.Join(lines, "\n")
}
