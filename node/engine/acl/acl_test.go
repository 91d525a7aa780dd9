package acl

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/mutate"
)

// testCatalog returns a small catalog with all kinds of commands.
func testCatalog() *Catalog {
	return NewCatalog(version.Redis70, []Command{
		{"get", []string{"read", "string", "fast"}}, {"set", []string{"write", "string", "slow"}}, {"mset", []string{"write", "string", "slow"}},
		{"config", []string{"slow"}}, {"config|get", []string{"admin", "slow", "dangerous"}}, {"config|help", []string{"slow"}},
		{"config|set", []string{"admin", "slow", "dangerous"}},
		{"select", []string{"fast", "connection"}}, {"subscribe", []string{"pubsub", "slow"}}, {"shutdown", []string{"admin", "slow", "dangerous"}},
	})
}

func mustSet(t testing.TB, users *Users, name, rules string) *User {
	t.Helper()
	u, _, err := users.Set(name, strings.Fields(rules))
	if err != nil {
		t.Fatalf("%s: %v", rules, err)
	}
	return u
}

func TestDescribe(t *testing.T) {
	for rules, want := range map[string]string{
		"":                                      "off resetchannels -@all",
		"on nopass allkeys allchannels +@all":   "on nopass ~* &* +@all",
		"+@read +@write -mset":                  "off resetchannels -@all +@read +set",
		"+@all -@dangerous +config|get":         "off resetchannels +@all -@admin +config|get",
		"+config -config|set":                   "off resetchannels -@all +config -config|set",
		"+select|1 +SELECT|2 ~a %R~b (+get ~*)": "off ~a %R~b resetchannels -@all +select|1 +select|2 (~* resetchannels -@all +@read)",
		">x reset (+get":                        "",
	} {
		users := NewUsers(testCatalog())
		u, _, err := users.Set("u", strings.Fields(rules))
		if err != nil {
			if want != "" || users.Find("u") != nil {
				t.Errorf("%s: got %v, want %q", rules, err, want)
			}
			continue
		}
		if got := users.Describe(u); got != want {
			t.Errorf("%s: %s, want %s", rules, got, want)
		}
	}
}

func TestCheck(t *testing.T) {
	users := NewUsers(testCatalog())
	u := mustSet(t, users, "u", "+get +select|0 %R~r* %W~w* ~b* &c* (+set ~s) (+subscribe &x)")
	call := func(name string, access Access, args ...string) *Call {
		c := &Call{Command: users.Catalog().ID(name), Args: [][]byte{[]byte(name)}}
		for i, a := range args {
			c.Args = append(c.Args, []byte(a))
			if access != 0 {
				c.Keys = append(c.Keys, Key{i + 1, access})
			}
		}
		if name == "subscribe" {
			c.FirstChannel, c.LastChannel = 1, len(args)
		}
		return c
	}
	for i, c := range []struct {
		call *Call
		want Denial
	}{
		{call("get", Read, "r1"), Denial{}},
		{call("get", Read, "w1"), Denial{DeniedKey, 1}},
		{call("get", Write, "w1"), Denial{}},
		{call("get", Read|Write, "b1", "r1"), Denial{DeniedKey, 2}},
		{call("set", Write, "s"), Denial{}},
		{call("set", Write, "b"), Denial{DeniedKey, 1}},
		{call("mset", Write, "b"), Denial{DeniedCommand, 0}},
		{call("select", 0, "0"), Denial{}},
		{call("select", 0, "1"), Denial{DeniedCommand, 0}},
		{call("select", 0), Denial{DeniedCommand, 0}},
		{call("subscribe", 0, "x"), Denial{}},
		{call("subscribe", 0, "x", "c1"), Denial{DeniedChannel, 2}},
		{&Call{Command: users.Catalog().ID("shutdown"), Public: true}, Denial{}},
	} {
		if got := u.Check(c.call); got != c.want {
			t.Errorf("%d: %q: %+v, want %+v", i, c.call.Args, got, c.want)
		}
	}
	mustSet(t, users, "u", "resetkeys +@all (~* +@all allchannels)")
	if !u.Unlimited() {
		t.Error("a selector without limits does not count")
	}
}

func TestPasswords(t *testing.T) {
	users := NewUsers(testCatalog())
	if !users.Default().Accepts([]byte("anything")) {
		t.Error("the default user has a password")
	}
	u := mustSet(t, users, "u", ">one >two")
	for _, c := range []struct {
		rules, right, wrong string
	}{{"off", "", "one"}, {"on", "one", "three"}, {"<one", "two", "one"}, {"nopass", "x", ""}, {"resetpass", "", "two"}} {
		mustSet(t, users, "u", c.rules)
		if c.right != "" && !u.Accepts([]byte(c.right)) || c.wrong != "" && u.Accepts([]byte(c.wrong)) {
			t.Errorf("after %s: got %+v, want %q accepted and %q rejected", c.rules, u, c.right, c.wrong)
		}
	}
	if users.Find("nobody").Accepts(nil) {
		t.Error("nobody can log in")
	}
}

func TestFailedRulesChangeNothing(t *testing.T) {
	users := NewUsers(testCatalog())
	u := mustSet(t, users, "u", "on >x ~a +select|1 (+get ~b)")
	before := users.Lines()
	for _, rules := range []string{"+get off nonsense", "clearselectors resetkeys +nosuch", "+select|2 (+get", "<y", "~c +select|3 #1"} {
		if _, _, err := users.Set("u", strings.Fields(rules)); err == nil {
			t.Errorf("%s: no error; want an error", rules)
		}
	}
	if _, err := users.Load("f", "user v on\nuser u +nosuch"); err == nil {
		t.Error("a wrong file is loaded")
	}
	if after := users.Lines(); !slices.Equal(before, after) || users.Find("u") != u {
		t.Errorf("%q became %q, want no change", before, after)
	}
}

func TestLoad(t *testing.T) {
	users := NewUsers(testCatalog())
	old, def := mustSet(t, users, "old", "on"), users.Default()
	users.SetPassword("secret")
	replaced, err := users.Load("f", "user new on\n")
	if err != nil || !slices.Equal(replaced.Gone, []*User{old}) || users.Default() != def || !def.Unlimited() || !def.NoPass() {
		t.Errorf("%v, %v, %+v; want the old user gone and an unrestricted default user", replaced, err, def)
	}
	if names := users.Names(); !slices.Equal(names, []string{"default", "new"}) {
		t.Errorf("got %v, want [default new]", names)
	}
}

func TestLog(t *testing.T) {
	l := Log{Max: 20}
	for i := range 12 {
		l.Add(Event{Object: string(rune('a' + i)), At: int64(i)})
	}
	l.Add(Event{Object: "a", At: 12})                    // too far back to be found
	l.Add(Event{Object: "l", At: 13})                    // moves to the front
	l.Add(Event{Object: "l", At: 13 + groupingWindowMs}) // still recent enough
	l.Add(Event{Object: "l", At: 14 + 2*groupingWindowMs})
	var got string
	for _, e := range l.Last(4) {
		got += e.Object + string(rune('0'+e.Count))
	}
	if got != "l1l3a1k1" || len(l.Last(100)) != 14 || len(l.Last(-1)) != 0 {
		t.Errorf("%s, %d events; want l1l3a1k1, 14 events", got, len(l.Last(100)))
	}
	l.Max = 2
	l.Add(Event{Object: "z"})
	if list := l.Last(10); len(list) != 2 || list[0].Object != "z" || list[1].Count != 1 {
		t.Errorf("got %v, want 2 events: z, and one with count 1", list)
	}
}

// FuzzRules gives rules to a user. The description of that user must make an equal one.
func FuzzRules(f *testing.F) {
	for _, rules := range []string{
		"on nopass ~* &* +@all",
		"+@all -@dangerous +config|get (%R~a +get &x) (~b",
		"+select|1 #x <p >p !",
		"reset ( +set ) %RW~a",
		"+config|set -config +select|\xff",
	} {
		f.Add(rules)
	}
	catalog, later := testCatalog(), testCatalog()
	later.version = version.All
	sameCommands := func(a, b selector) bool { return a.commands == b.commands }
	mutate.Fuzz(f, func(t *testing.T, rules string) {
		if upper := strings.ToUpper(rules); strings.Contains(upper, "W~*") || strings.Contains(upper, "R~*") {
			return // Redis, too, writes %RW~* as ~*, which replaces the patterns before it when it is read
		}
		users := NewUsers(catalog)
		_, _, err := users.Set("u", strings.Split(rules, " "))
		var rule *RuleError
		var open *OpenError
		if err != nil {
			if !errors.As(err, &rule) && !errors.As(err, &open) || users.Find("u") != nil {
				t.Fatalf("%q: got %v, want a RuleError or OpenError and no new user", rules, err)
			}
			return
		}
		inOrder, read := NewUsers(later), NewUsers(catalog)
		if _, _, err := inOrder.Set("u", strings.Split(rules, " ")); err != nil {
			t.Fatalf("%q by default: %v", rules, err)
		}
		_, err = read.Load("f", strings.Join(inOrder.Lines(), "\n"))
		if err != nil || !slices.EqualFunc(read.Find("u").selectors, users.Find("u").selectors, sameCommands) {
			t.Fatalf("%q is written down as %q, which 7.0 takes for %q, %v", rules, inOrder.Lines(), read.Lines(), err)
		}
		again := NewUsers(catalog)
		if _, err := again.Load("f", strings.Join(users.Lines(), "\n")); err != nil || !slices.Equal(again.Lines(), users.Lines()) {
			t.Fatalf("%q is written down as %q, which means %q, %v", rules, users.Lines(), again.Lines(), err)
		}
	})
}

// FuzzFile loads files. A wrong one must change nothing. A right one must replace the other users and keep the default user.
func FuzzFile(f *testing.F) {
	for _, text := range []string{"user a on +get\nuser default off", "user a (+get\n", "\x00\nuser\n", "user a\tb on\r\n", "user a ( ~a )"} {
		f.Add(text)
	}
	catalog := testCatalog()
	mutate.Fuzz(f, func(t *testing.T, text string) {
		users := NewUsers(catalog)
		mustSet(t, users, "old", "on >x")
		before, def := users.Lines(), users.Default()
		replaced, err := users.Load("f", text)
		if users.Default() != def {
			t.Fatal("the default user is another one")
		}
		if err != nil && (!slices.Equal(users.Lines(), before) || replaced.Gone != nil) {
			t.Fatalf("%q: %v, but users are %q; want no change after an error", text, err, users.Lines())
		}
		if err == nil && len(replaced.Gone) != 1 {
			t.Fatalf("%q: replaced %v; want one user gone", text, replaced)
		}
	})
}
