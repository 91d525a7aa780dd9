package lesson_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/resp"
	"redislab/tui/internal/testkit/controltest"
)

// wantNoControls opens the screens behind some keys. It looks at them before the theme's last filter does.
func (l *learner) wantNoControls(keys string) {
	l.t.Helper()
	controltest.WantNone(l.t, "the screen", l.m.View())
	for _, key := range strings.Fields(keys) {
		l.press("/", key)
		for range 4 { // a node's window has four tabs
			l.watch(300 * time.Millisecond)
			controltest.WantNone(l.t, "the screen of /"+key, l.m.View())
			if key != "o" {
				break
			}
			l.press("tab")
		}
		l.press("esc")
	}
}

func TestControlBytesInAFailedCheck(t *testing.T) {
	for seed := range controltest.Seeds() {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				data := controltest.NewData(seed)
				step := kit.Step{Name: "write", Commands: []kit.Cmd{kit.At("node-1", "SET city Paris")},
					Checks: []kit.Check{expect.Get("node-1", "city", "Paris")}}
				l := startSmall(t, kit.Exercise{ID: "a/city", Topology: lab.Single, Steps: []kit.Step{step}}, kit.En)
				l.enterLine("SET city "+resp.Word(data.Value), time.Second)
				l.press("/", "c")
				l.watch(time.Minute)
				l.wantShown("got: ", true)
				l.wantNoControls("a")
			})
		})
	}
}

// shellWord returns a word in the shell's $'…'.
func shellWord(word string) string { return fmt.Sprintf("$'%s'", hexBytes(word)) }

func hexBytes(text string) (escaped string) {
	for _, c := range []byte(text) {
		escaped += fmt.Sprintf(`\x%02x`, c)
	}
	return escaped
}

func TestControlBytesInAPlayground(t *testing.T) {
	for seed := range controltest.Seeds() {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			data := controltest.NewData(seed)
			var scenario string
			inproc.Bubble(t, func(t *testing.T) { scenario = playWithControls(t, data) })
			controltest.WantNone(t, "the scenario", scenario)
			replayControls(t, scenario, data)
		})
	}
}

// playWithControls checks the screens and the saved test, and returns the scenario.
func playWithControls(t *testing.T, data controltest.Data) (scenario string) {
	l := startPlayground(t, "one-to-one", kit.En)
	for _, line := range []string{
		"SET " + resp.Word(data.Key) + " " + resp.Word(data.Value),
		"GET " + resp.Word(data.Key),
		"EVAL 'return {err = ARGV[1]}' 0 " + resp.Word(data.Key), // the error has it
		"redis-cli -p node-1 set argument " + shellWord(data.Setting),
		"echo -n " + shellWord(data.Value) + " | redis-cli -p node-1 -x set piped",
		"redis-cli -p node-1 --raw get piped",
		"echo " + shellWord("# "+data.Setting) + " >> node-1/redis.conf",
		"cat node-1/redis.conf",
		"CONFIG SET requirepass " + resp.Word(data.Password),
		"CLIENT KILL TYPE replica",
	} {
		l.enterLine(line, time.Second)
		controltest.WantNone(t, "the screen after "+line, l.m.View())
	}
	l.watch(10 * time.Second)
	l.wantShown("CONFIG SET masterauth", true)
	l.wantNoControls("y e a o")
	l.press("tab", "enter")
	l.watch(10 * time.Second)
	if l.session.Lab().View(t.Context()).Node("node-2").LinkStatus != "up" {
		l.failf("the offered repair hasn't restored the link")
	}

	t.Chdir(t.TempDir())
	saved, err := l.session.SaveTest(t.Context(), kit.En, true)
	if err != nil {
		t.Fatal(err)
	}
	controltest.WantNone(t, "the saved test", saved.Source+strings.Join(saved.Gaps, "\n"))
	for _, word := range []string{data.Key, data.Value, data.Password} {
		if !strings.Contains(saved.Source, strconv.Quote(word)) {
			t.Errorf("the saved test doesn't send %q:\n%s", word, saved.Source)
		}
	}
	return l.session.Scenario().String()
}

func replayControls(t *testing.T, text string, data controltest.Data) {
	scenario, err := lab.ParseScenario(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		if err := scenario.Play(t.Context(), l); err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		master, replica := l.MustNode("node-1"), l.MustNode("node-2")
		for key, want := range map[string]string{data.Key: data.Value, "argument": data.Setting, "piped": data.Value} {
			if got := replica.Get(key); got != want {
				t.Errorf("GET %q = %q, want %q, after\n%s", key, got, want, text)
			}
		}
		if got := replica.Client().ConfigGet(t.Context(), "masterauth").Val()["masterauth"]; got != data.Password {
			t.Errorf("masterauth = %q, want %q", got, data.Password)
		}
		config, err := os.ReadFile(master.ConfigFile())
		if !strings.Contains(string(config), "\n# "+data.Setting+"\n") {
			t.Errorf("redis.conf = %q, %v; want a comment with %q", config, err, data.Setting)
		}
	})
}
