package control

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/base/spelling"
	"redislab/lab/commands"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

// ownCommand is a command about the program, not about the lab, so only the API has it.
type ownCommand struct {
	name, argsUsage  string
	minArgs, maxArgs int
	run              func(ctx context.Context, args []string) (Reply, error)
}

func (s *Server) ownCommands() []ownCommand {
	h := s.currentHistory()
	record := func(f func(args []string) error) func(context.Context, []string) (Reply, error) {
		return func(_ context.Context, args []string) (Reply, error) { return Reply{}, checkFailed(f(args)) }
	}
	return []ownCommand{
		{"client", "NAME", 1, 1, s.addClient},
		{"announce", "HOST PORT=MAPPED-PORT ...", 2, 1 << 16, s.announcePorts},
		{"acked", "KEY [VALUE]", 1, 2, record(func(args []string) error { h.rules.Acked(args); return nil })},
		{"ran", "ID", 1, 1, record(func(args []string) error { return h.rules.Ran(args[0]) })},
		{"hold", "LOCK HOLDER", 2, 2, record(func(args []string) error { return h.rules.Hold(args[0], args[1]) })},
		{"release", "LOCK HOLDER", 2, 2, record(func(args []string) error { h.rules.Release(args[0], args[1]); return nil })},
		{"recovers", "NAME LIMIT", 2, 2, s.expectRecovery},
		{"works", "NAME", 1, 1, record(func(args []string) error { return h.rules.Works(args[0]) })},
		{"check", "", 0, 0, s.checkCommand},
	}
}

// Usage lists the commands of the API with their arguments.
func Usage() []string {
	usage := lab.Usage()
	for _, c := range (&Server{}).ownCommands() {
		usage = append(usage, strings.TrimSpace(c.name+" "+c.argsUsage))
	}
	return append(usage, "@NODE REDIS-COMMAND")
}

// exec runs a line: one of ownCommands, a Redis command after "@NODE", or a command of the lab.
func (s *Server) exec(ctx context.Context, line string) (r Reply, err error) {
	line = strings.TrimSpace(line)
	words, balanced := resp.SplitArgs(line)
	switch {
	case len(words) == 0 && balanced || strings.ContainsAny(line, "\r\n"):
		return r, badCommand(say.Errorf("send one command as the body, such as: kill master. With curl, a command that begins with @ needs --data-raw",
			"请求体应为一条命令，例如：kill master。用 curl 发送以 @ 开头的命令时，需要 --data-raw"))
	case !balanced:
		return r, badCommand(say.Errorf("%q has unbalanced quotes", "%q 的引号不成对", line))
	case words[0] == "@lab" && strings.HasPrefix(line, "@lab"): // as the console has it
		return s.exec(ctx, strings.TrimPrefix(line, "@lab"))
	}
	own := s.ownCommands()
	switch i, args := slices.IndexFunc(own, func(c ownCommand) bool { return c.name == words[0] }), words[1:]; {
	case i >= 0 && (len(args) < own[i].minArgs || len(args) > own[i].maxArgs):
		return r, badCommand(say.Errorf("usage: %s %s", "用法：%s %s", own[i].name, own[i].argsUsage))
	case i >= 0:
		r, err = own[i].run(ctx, args)
		r.Answer = "OK"
	case strings.HasPrefix(words[0], "@"):
		r.Answer, err = s.sendToNode(ctx, words[0][1:], args)
	default:
		r, err = s.execInLab(ctx, words)
		s.noteIfMisspelled(line, err)
	}
	r.OK = err == nil
	return r, err
}

func (s *Server) execInLab(ctx context.Context, words []string) (Reply, error) {
	verb, line := words[0], strings.Join(words, " ") // without quotes, which the lab's own commands don't have
	if !slices.Equal(strings.Fields(line), words) {
		return Reply{}, badCommand(say.Errorf("the arguments of %s can't be empty or have spaces; for such a key, write slot:NUMBER", "%s 的参数不能为空或含有空格；对于这样的键，请写 slot:NUMBER", verb))
	}
	var names []string
	for _, usage := range Usage() {
		names = append(names, strings.Fields(usage)[0])
	}
	if !slices.Contains(names, verb) {
		return Reply{}, badCommand(say.Errorf("unknown lab command %q; the closest is %s, and help lists all", "未知的命令 %q；最接近的是 %s，help 会列出所有命令", verb, spelling.Closest(verb, names)))
	}
	if _, err := commands.Parse(line); err != nil {
		return Reply{}, badCommand(err)
	}
	if err := s.checkClientNames(line); err != nil {
		return Reply{}, err
	}
	var found findings
	if verb == "reset" && s.opts.KeepChecks && !s.lab.Parts().Fleet.KeepsDir() { // such a lab refuses the reset, and needs its data
		found = s.findingsBeforeReset(ctx)
	}
	answer, err := s.lab.Exec(ctx, line)
	if err != nil {
		return Reply{}, err
	}
	r := Reply{Answer: answer}
	switch n := s.lab.Node(answer); {
	case n != nil:
		at := s.addressOf(n, lab.ClientEnd)
		r.Node = &at
	case verb == "help":
		r.Answer = strings.Join(Usage(), "\n")
	case verb == "reset":
		s.forgetProgram(found)
	}
	return r, s.syncGateways() // so that a node is reachable when restart has answered
}

// forgetProgram clears the checks, and closes connections that could still deliver commands of the last test.
// It keeps what the checks have found.
func (s *Server) forgetProgram(found findings) {
	s.clientsMu.Lock()
	for _, g := range s.gateways {
		g.DropConns()
	}
	s.clientsMu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history.rules.GiveUp()
	s.history = newCheckHistory(s.lab)
	s.earlier.add(found)
}

// sendToNode runs a Redis command past all faults, and returns its reply as JSON values.
func (s *Server) sendToNode(ctx context.Context, name string, command []string) (any, error) {
	if len(command) == 0 {
		return nil, badCommand(say.Errorf("usage: @NODE REDIS-COMMAND", "用法：@NODE REDIS-COMMAND"))
	}
	n, err := s.lab.Parts().Fleet.FindNode(ctx, name)
	if err != nil {
		return nil, err
	}
	conn := n.FirstLoginConn() // not shared, since SELECT or SUBSCRIBE would change it
	defer conn.Close()
	line := strings.Join(lists.Map(command, resp.Word), " ")
	server := fault.Server{IsSentinel: n.Spec().Sentinel, IsUp: n.State() == view.StateUp, Connect: n.FirstLoginConn}
	effect := fault.Watch(ctx, [][]string{{line}}, []fault.Server{server})
	replies, err := conn.Do(ctx, command)
	if err != nil {
		return nil, say.Errorf("%s gives no reply: %w", "%s 没有回复：%w", n.ID(), err)
	}
	answer, err := jsonValue(replies[0]), replies[0].Err()
	hasMissed := fault.IsRedisCommand(line) && (err != nil || effect.ChangedNothing(ctx, fmt.Sprint(answer)))
	if err == nil {
		s.lab.Parts().Commands.RecordEffect(ctx, n.ID(), line, !hasMissed && !effect.MetOnlyTheLab(ctx))
	}
	if !hasMissed { // otherwise it would count as a fault that the program has met
		s.lab.Parts().Commands.Record(n.ID(), line)
	}
	return answer, err
}

func jsonValue(v resp.Value) any {
	switch {
	case v.Null:
		return nil
	case v.Kind == resp.Integer:
		return v.Int
	case v.Kind != resp.Array:
		return v.Raw()
	}
	items := make([]any, len(v.Items))
	for i, item := range v.Items {
		items[i] = jsonValue(item)
	}
	return items
}

var clientNamePattern = regexp.MustCompile(`^[\pL\pN_.-]{1,64}$`)

// addClient gives a client addresses of its own. "east" and "client-east" are the same client.
func (s *Server) addClient(_ context.Context, args []string) (Reply, error) {
	name := args[0]
	if !rule.IsClient(name) {
		name = lab.ClientEnd + "-" + name
	}
	if name == lab.ClientEnd || !clientNamePattern.MatchString(name) {
		return Reply{}, badCommand(say.Errorf("%q can't name a client: use letters, digits and hyphens, as in client east", "%q 不能作为客户端的名字：请使用字母、数字和连字符，例如 client east", args[0]))
	}
	if _, err := s.gatewayFor(name); err != nil {
		return Reply{}, err
	}
	info := s.infoFor(name)
	return Reply{Info: &info}, nil
}

// announcePorts records where clients find the server's ports when these are mapped, as by docker run -P.
func (s *Server) announcePorts(_ context.Context, args []string) (Reply, error) {
	if !s.isExposed() {
		return Reply{}, say.Errorf(
			"only ports that other machines can reach can be mapped: start the lab with --listen :7400",
			"只有其他机器能访问的端口才能映射：请在启动时加上 --listen :7400")
	}
	if !regexp.MustCompile(`^[A-Za-z0-9_.:-]+$`).MatchString(args[0]) {
		return Reply{}, badCommand(say.Errorf("%q is not a host name or an IP address", "%q 不是主机名或 IP 地址", args[0]))
	}
	mapped := map[int]int{}
	for _, pair := range args[1:] {
		from, to, _ := strings.Cut(pair, "=")
		own, err1 := strconv.ParseUint(from, 10, 16)
		outer, err2 := strconv.ParseUint(to, 10, 16)
		if err1 != nil || err2 != nil || own == 0 || outer == 0 {
			return Reply{}, badCommand(say.Errorf("%q is not a pair of ports like 7001=32771", "%q 不是一对端口；例如 7001=32771", pair))
		}
		mapped[int(own)] = int(outer)
	}
	s.mu.Lock()
	s.announcedHost, s.mappedPorts = args[0], mapped
	s.mu.Unlock()
	info := s.Info()
	return Reply{Info: &info}, nil
}
