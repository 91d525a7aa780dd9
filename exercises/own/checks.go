package own

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/base/textfile"
	"redislab/lab/view"
)

// checkSpec is a check for lessons without Go. It calls the function of the same name in package expect.
type checkSpec struct {
	name, args string   // args names each argument's kind in capitals: see validateArg
	helpText   kit.Text // when the check passes
	newCheck   func(a []string) kit.Check
}

// checkSpecs lists the checks in the order in which help shows them.
func checkSpecs() []checkSpec {
	return []checkSpec{
		{"get", "NODE KEY VALUE", kit.T("the key has this value", "键的值为 VALUE"),
			func(a []string) kit.Check { return expect.Get(a[0], a[1], a[2]) }},
		{"no-key", "NODE KEY", kit.T("the key doesn't exist", "键不存在"),
			func(a []string) kit.Check { return expect.NoKey(a[0], a[1]) }},
		{"reply", "NODE REPLY COMMAND...", kit.T("the node answers the command with REPLY; (nil) means no value", "节点对命令的回复是 REPLY；(nil) 表示没有值"),
			func(a []string) kit.Check { return expect.Reply(a[0], a[1], a[2:]...) }},
		{"fails", "NODE ERROR COMMAND...", kit.T("the lab keeps sending the command, and the node refuses it with ERROR, such as READONLY; use a key that nothing else uses", "实验环境反复发送命令，节点以 ERROR（如 READONLY）拒绝；请使用专用的键"),
			func(a []string) kit.Check { return expect.Fails(a[0], a[1], a[2:]...) }},
		{"stranger", "NODE ERROR COMMAND...", kit.T("like fails, for a client without a password: NOAUTH", "同 fails，但客户端不带密码（NOAUTH）"),
			func(a []string) kit.Check { return expect.Stranger(a[0], a[1], a[2:]...) }},
		{"refused", "NODE ERROR", kit.T("the node refused one of the learner's commands with ERROR", "节点以 ERROR 拒绝过学生的命令"),
			func(a []string) kit.Check { return expect.Refused(a[0], a[1]) }},
		{"refused-times", "NODE ERROR NUMBER", kit.T("the node refused at least NUMBER of the learner's commands with ERROR", "节点以 ERROR 拒绝过学生的命令至少 NUMBER 次"),
			func(a []string) kit.Check { return expect.RefusedTimes(a[0], a[1], parseNumber(a[2])) }},
		{"refused-again", "NODE ERROR COMMAND...", kit.T("the node refused one of the learner's commands with ERROR, and then also COMMAND, which the lab sends itself", "节点以 ERROR 拒绝过学生的命令，随后也拒绝了实验环境发送的 COMMAND"),
			func(a []string) kit.Check { return expect.RefusedAgain(a[0], a[1], a[2:]...) }},
		{"called", "NODE COMMAND NUMBER", kit.T("the learner sent the command at least NUMBER times: get, config|get", "学生至少发送了 NUMBER 次该命令，如 get、config|get"),
			func(a []string) kit.Check { return expect.Called(a[0], a[1], parseNumber(a[2])) }},
		{"config", "NODE DIRECTIVE VALUE", kit.T("CONFIG GET returns this value", "CONFIG GET 返回 VALUE"),
			func(a []string) kit.Check { return expect.Config(a[0], a[1], a[2]) }},
		{"info", "NODE SECTION FIELD VALUE", kit.T("the INFO field has this value", "INFO 中该字段的值为 VALUE"),
			func(a []string) kit.Check { return expect.Info(a[0], a[1], a[2], a[3]) }},
		{"rises", "NODE SECTION FIELD NUMBER", kit.T("the INFO field grows by at least NUMBER during the step", "INFO 中该字段在这一步至少增加 NUMBER"),
			func(a []string) kit.Check { return expect.Rises(a[0], a[1], a[2], parseNumber(a[3])) }},
		{"role", "NODE ROLE", kit.T("the node has this role: master or slave", "节点的角色是 ROLE：master 或 slave"),
			func(a []string) kit.Check { return expect.Role(a[0], a[1]) }},
		{"follows", "NODE NODE", kit.T("the first node is a replica of the second, and in sync", "第一个节点是第二个节点的从节点，且已同步"),
			func(a []string) kit.Check { return expect.Follows(a[0], a[1]) }},
		{"replicas", "NODE NUMBER", kit.T("this many replicas are attached", "已连接 NUMBER 个从节点"),
			func(a []string) kit.Check { return expect.Replicas(a[0], int(parseNumber(a[1]))) }},
		{"link-up", "NODE", kit.T("the replica is in sync with its master", "从节点已与主节点同步"),
			func(a []string) kit.Check { return expect.LinkUp(a[0]) }},
		{"link-down", "NODE", kit.T("the replica has lost its master", "从节点与主节点的连接已断开"),
			func(a []string) kit.Check { return expect.LinkDown(a[0]) }},
		{"same-data", "NODE NODE", kit.T("both nodes hold the same keys and values", "两个节点的键和值完全相同"),
			func(a []string) kit.Check { return expect.SameData(a[0], a[1]) }},
		{"up", "NODE", kit.T("the node answers", "节点有响应"),
			func(a []string) kit.Check { return expect.Up(a[0]) }},
		{"down", "NODE", kit.T("the node accepts no connections", "节点不接受连接"),
			func(a []string) kit.Check { return expect.Down(a[0]) }},
		{"logged", "NODE TEXT", kit.T("a line of the node's log contains this text", "节点的日志中有一行包含 TEXT"),
			func(a []string) kit.Check { return expect.Logged(a[0], a[1]) }},
		{"cluster-info", "NODE FIELD VALUE", kit.T("the CLUSTER INFO field has this value", "CLUSTER INFO 中该字段的值为 VALUE"),
			func(a []string) kit.Check { return expect.ClusterInfo(a[0], a[1], a[2]) }},
		{"has-slot", "NODE NUMBER", kit.T("every node considers this one the master of the slot", "所有节点都认为该哈希槽由这个节点负责"),
			func(a []string) kit.Check { return expect.HasSlot(a[0], int(parseNumber(a[1]))) }},
		{"considers", "NODE NODE HEALTH", kit.T("the first node considers the second ok, pfail or fail", "第一个节点认为第二个节点的状态是 HEALTH：ok、pfail 或 fail"),
			func(a []string) kit.Check { return expect.Considers(a[0], a[1], view.Health(a[2])) }},
		{"moved", "NODE NODE COMMAND KEY", kit.T("the first node redirects clients to the second for this key", "访问该键时，第一个节点把客户端重定向到第二个节点"),
			func(a []string) kit.Check { return expect.Moved(a[0], a[1], a[2:]...) }},
	}
}

func parseNumber(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64) // validateArg has already checked it
	return n
}

// withinKeyword may follow a check: "check role node-2 master within 30s".
const withinKeyword = "within"

// parseCheckLine parses what follows the word "check", which must not be empty. If something is wrong, it says what.
func parseCheckLine(words []string, nodes []string) (check kit.Check, wrong kit.Text) {
	for _, w := range checkSpecs() {
		if w.name != words[0] {
			continue
		}
		args, timeout, wrong := cutWithinClause(words[1:])
		if wrong.En == "" {
			w.normalizeFullWidthArgs(args)
			wrong = w.validateArgs(args, nodes)
		}
		if wrong.En != "" {
			usage := "check " + w.name + " " + w.args
			return check, kit.T(wrong.En+"; usage: "+usage, wrong.Zh+"；用法："+usage)
		}
		check = w.newCheck(args)
		if kit.Unfilled(strings.Join(args, " ")) != "" {
			check = w.deferredCheck(args)
		}
		if timeout > 0 {
			check = check.In(timeout)
		}
		return check, wrong
	}
	return check, kit.Textf("unknown check %q: redislab lint --help lists them", "未知的检查 %q：redislab lint --help 列出全部检查", words[0])
}

// deferredCheck returns a check whose arguments contain placeholders. It fills them in at each look, because addresses are unknown until
// the lab runs.
func (w checkSpec) deferredCheck(args []string) kit.Check {
	now := func(r *kit.Run) kit.Check {
		filled := slices.Clone(args)
		for i := range filled {
			filled[i] = r.Expand(filled[i])
		}
		return w.newCheck(filled)
	}
	check := w.newCheck(args)
	check.Probe = func(ctx context.Context, r *kit.Run) (string, error) { return now(r).Probe(ctx, r) }
	if check.Begin != nil {
		check.Begin = func(ctx context.Context, r *kit.Run) error { return now(r).Begin(ctx, r) }
	}
	return check
}

func cutWithinClause(args []string) (rest []string, timeout time.Duration, wrong kit.Text) {
	at := len(args) - 2
	if at < 0 || textfile.Plain(args[at]) != withinKeyword {
		return args, 0, wrong
	}
	timeout, err := time.ParseDuration(textfile.Plain(args[at+1]))
	if err != nil || timeout <= 0 {
		return nil, 0, kit.Textf("%q is not a duration like 200ms", "%q 不是有效的时长（例如 200ms）", args[at+1])
	}
	return args[:at], timeout, wrong
}

// normalizeFullWidthArgs replaces full-width characters in the arguments that are names or numbers. Data stays as written.
func (w checkSpec) normalizeFullWidthArgs(args []string) {
	for i, kind := range strings.Fields(w.args) {
		if i < len(args) && !slices.Contains([]string{"KEY", "VALUE", "REPLY", "TEXT", "ERROR"}, kind) {
			args[i] = textfile.Plain(args[i])
		}
	}
}

// validateArgs says what is wrong with the arguments of the check. The text is empty if they are right.
func (w checkSpec) validateArgs(args, nodes []string) kit.Text {
	want := strings.Fields(w.args)
	open := strings.HasSuffix(w.args, "...")
	if len(args) < len(want) || len(args) > len(want) && !open {
		return kit.Textf("wrong number of arguments for %s: found %d, expected %d", "%s 的参数个数不对：写了 %d 个，应为 %d 个", w.name, len(args), len(want))
	}
	for i, kind := range want {
		if wrong := validateArg(kind, args[i], nodes); wrong.En != "" {
			return wrong
		}
	}
	return kit.Text{}
}

// validateArg says what is wrong with text as an argument of this kind.
func validateArg(kind, text string, nodes []string) kit.Text {
	oneOf := map[string][]string{
		"NODE": nodes, "ROLE": {"master", "slave"},
		"HEALTH": {string(view.HealthOK), string(view.HealthPFail), string(view.HealthFail)},
	}[kind]
	if oneOf != nil && !slices.Contains(oneOf, text) {
		return kit.Textf("there is no %[1]s %[2]q; use one of %[4]s", "没有%[3]s %[2]q；可用：%[4]s",
			strings.ToLower(kind), text, map[string]string{"NODE": "节点", "ROLE": "角色", "HEALTH": "状态"}[kind], strings.Join(oneOf, ", "))
	}
	if _, err := strconv.ParseInt(text, 10, 64); kind == "NUMBER" && err != nil {
		return kit.Textf("%q is not a whole number", "%q 不是整数", text)
	}
	return kit.Text{}
}
