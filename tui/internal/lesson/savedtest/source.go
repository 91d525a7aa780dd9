package savedtest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"go/format"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/scanner"

	"redislab/lab"
	"redislab/lab/say"
	"redislab/node/resp"
)

// writer writes the body of a test.
type writer struct {
	body     bytes.Buffer
	lang     say.Lang
	topology lab.Topology
	steps    []step

	promoted   map[string]bool   // replicas whose promotion the test has awaited ahead of their step
	priorities map[string]int    // see pinWinner
	preferred  []string          // the nodes that begin with firstPriority and the following ones
	barred     map[string]bool   // replicas of a cluster that may not stand for election
	doomedKeys map[string]string // by node: a key that it has acknowledged and will lose
	uncertain  map[string]bool   // keys whose values may differ from run to run
	isChancy   bool              // a fault has left the data to chance

	tasks          []task         // still running
	names          map[string]int // how many variables have each name, followed by a number
	slotsMayDiffer bool           // a move of slots has ended halfway
	loss           lossRecord
	lostNothing    bool // see isLossless
	gaps           []string

	record    []lab.FaultEntry
	isRewound bool // so record lacks the earlier faults
}

func (w *writer) code(format string, args ...any) { fmt.Fprintf(&w.body, format+"\n", args...) }

// insert is like code for an earlier place in the body.
func (w *writer) insert(at int, format string, args ...any) {
	rest := string(w.body.Bytes()[at:])
	w.body.Truncate(at)
	w.code(format, args...)
	w.body.WriteString(rest)
}

// gap says what the test can't repeat, both there and on the screen.
func (w *writer) gap(en, zh string, args ...any) {
	text := strings.Join(strings.Fields(resp.EscapeControls(w.say(en, zh, args...))), " ")
	w.code("// %s", text)
	if !slices.Contains(w.gaps, text) {
		w.gaps = append(w.gaps, text)
	}
}

func (w *writer) say(en, zh string, args ...any) string { return say.Sprintf(w.lang, en, zh, args...) }

func (w *writer) comment(en, zh string, args ...any) { w.code("// %s", w.say(en, zh, args...)) }

func (w *writer) waitUntil(what, condition string, args ...any) {
	w.code("waitUntil(t, %q, func() bool { return %s })", what, fmt.Sprintf(condition, args...))
}

// Test is a Go test that repeats a session.
type Test struct {
	Source string   // a formatted file
	Gaps   []string // what it can't repeat, as its comments say too
}

// Test returns a test that repeats what was done to l. Its comments are in lang.
func (j *Journal) Test(ctx context.Context, l Lab, lang say.Lang) (Test, error) {
	w := writer{
		lang: lang, topology: l.InitialTopology(), steps: j.steps(ctx, l),
		record: l.FaultRecord(), isRewound: j.isRewound,
		promoted: map[string]bool{}, priorities: map[string]int{}, barred: map[string]bool{},
		doomedKeys: map[string]string{}, uncertain: map[string]bool{}, names: map[string]int{},
	}
	if len(w.steps) == 0 {
		return Test{}, say.Errorf("nothing to save yet: cause a fault or send a command first", "还没有可保存的内容：请先制造故障或发送命令")
	}
	w.lostNothing = w.isLossless(ctx, l)
	w.startWrites()
	for i := range w.steps {
		w.writeStep(i)
	}
	w.assertNoHarm()
	w.writeOwnPlace()
	steps := w.body.String()
	w.body.Reset()
	w.comment("TestSaved repeats a session of Redis Lab. Time is simulated, so waiting for a failover takes milliseconds.",
		"TestSaved 重现在 Redis Lab 中的操作。时间是模拟的，等待故障转移只需几毫秒。")
	w.code("func TestSaved(t *testing.T) {")
	w.writeTopology()
	w.code("inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {\nctx := t.Context()")
	w.code("rdb := func(node string) *redis.Client { return l.MustNode(node).Client() }\n%s}, lab.Strict())\n}", steps)
	w.writeHelpers()
	source, err := withImports(w.body.String())
	return Test{string(source), w.gaps}, err
}

func (w *writer) writeStep(i int) {
	s := w.steps[i]
	w.code("")
	maps.DeleteFunc(w.barred, func(id string, _ bool) bool { return s.before.Node(id).Ended() }) // a restart undoes CONFIG SET
	for _, id := range w.promotionsAfter(i) {
		w.pinWinner(id, s.before.View)
	}
	if s.Node != "" {
		w.writeRedisCommand(s)
	} else if !w.writeInBackground(i) {
		w.writeLabCommand(s)
		w.writeDoomedKeys(i)
	}
	if w.isOpaque(s) {
		w.code("time.Sleep(%s)", durationCode(s.until-s.sentAt))
		if i+1 < len(w.steps) {
			w.steps[i+1].before = s.before
		}
		return
	}
	if s.unwatched && s.until > s.sentAt {
		w.code("time.Sleep(%s) // %s", durationCode(s.until-s.sentAt), w.say("the screen didn't show this time", "屏幕没有显示这段时间"))
	}
	w.writeReachability(s)
	isFailing := w.awaitOutage(s)
	w.finishTasks(s)
	w.writeChanges(s)
	if isFailing {
		w.awaitEndOfOutage(s)
	}
	w.awaitLoss(s)
	w.keepWriting(i)
	if i+1 < len(w.steps) {
		w.finishElections(w.steps[i+1])
	}
	w.awaitProgress(s)
}

func (w *writer) writeTopology() {
	text, isExact := w.topology.Describe()
	if !isExact {
		text = cmp.Or(w.topology.Text, text)
	}
	w.code("topology, err := lab.ParseTopology(%q)\nmust(t, err)", text)
	if len(w.preferred) > 0 {
		w.comment("Sentinels choose among equal replicas by run ID, which is random. This makes them choose as you saw.",
			"从节点条件相同时，哨兵按随机的 run ID 选择。下面的设置让结果与你看到的一致。")
	}
	var settings []string
	for i, id := range w.preferred {
		settings = append(settings, fmt.Sprintf(`WithNode(%q, lab.Set("replica-priority", "%d"))`, id, firstPriority+i))
	}
	for line := range slices.Chunk(settings, 2) {
		w.code("topology = topology.%s", strings.Join(line, "."))
	}
}

func (w *writer) writeHelpers() {
	used := namesIn(w.body.String())
	for _, h := range []struct{ name, en, zh, code string }{
		{"must", "ends the test if err is not nil.", "在 err 不为 nil 时结束测试。", `(t *testing.T, err error) {
			t.Helper()
			if err != nil { t.Fatal(err) }`},
		{"waitUntil", "polls ok. The limit allows for split votes, after which sentinels pause for six minutes by default.",
			"轮询 ok。时限考虑了选票分散的情况：此后哨兵默认暂停六分钟。", `(t *testing.T, what string, ok func() bool) {
			t.Helper()
			for end := time.Now().Add(20 * time.Minute); !ok(); time.Sleep(100 * time.Millisecond) {
				if time.Now().After(end) { t.Fatal("never happened:", what) }
			}
			t.Log(what)`},
		{"staysTrue", "checks ok for ten seconds.", "持续检查 ok 十秒。", `(t *testing.T, what string, ok func() bool) {
			t.Helper()
			for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
				if !ok() { t.Fatal("no longer true:", what) }
			}
			t.Log(what)`},
		{"isSilent", "reports whether a node doesn't answer at once.", "判断节点是否没有立即响应。", `(ctx context.Context, node *redis.Client) bool {
			ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
			defer cancel()
			return node.Ping(ctx).Err() != nil`},
		{"has", "reports whether a reply contains a text.", "判断回复是否包含某段文本。", `(reply *redis.StringCmd, text string) bool {
			return strings.Contains(reply.Val(), text)`},
		{"follows", "reports whether a replica has a working link to master.", "判断从节点与 master 的复制连接是否正常。",
			`(ctx context.Context, replica *redis.Client, master *lab.Node) bool {
			info := replica.InfoMap(ctx, "replication").Val()["Replication"]
			return info["master_port"] == fmt.Sprint(master.Port()) && info["master_link_status"] == "up"`},
	} {
		if used[h.name] {
			w.code("\n// %s %s\nfunc %[1]s%[3]s\n}", h.name, w.say(h.en, h.zh), h.code)
		}
	}
}

// namesIn returns the identifiers in Go code. The user's keys and values don't count.
func namesIn(code string) map[string]bool {
	names, s := map[string]bool{}, new(scanner.Scanner).Init(strings.NewReader(code))
	s.Error = func(*scanner.Scanner, string) {} // formatting reports errors
	for token := s.Scan(); token != scanner.EOF; token = s.Scan() {
		names[s.TokenText()] = token == scanner.Ident
	}
	return names
}

func withImports(code string) ([]byte, error) {
	used, head := namesIn(code), "package saved\n\nimport (\n"
	for _, name := range []string{"context", "fmt", "strings", "testing", "time"} {
		if used[name] {
			head += strconv.Quote(name) + "\n"
		}
	}
	return format.Source([]byte(head + "\n\"github.com/redis/go-redis/v9\"\n\n\"redislab/lab\"\n\"redislab/lab/inproc\"\n)\n\n" + code))
}
