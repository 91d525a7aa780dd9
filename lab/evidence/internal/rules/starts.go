package rules

import (
	"cmp"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// startRules say why no server can start with a file, in the order in which a server meets these faults.
var startRules = []rule{
	startRule(kinds.BadConfig, refusedLine, "replication/start-all",
		"Correct that line, and start the node again.", "请改正这一行，再启动节点。"),
	startRule(kinds.NoAccess, missingFolder, "single/own-files",
		"Create the folder with `mkdir -p`, or correct that line. Then start the node again.",
		"请用 `mkdir -p` 创建该文件夹，或改正这一行，再启动节点。"),
	startRule(kinds.CantListen, foreignBind, "single/bind",
		"Write 127.0.0.1 or your own IP address there, and start the node again.",
		"请改成 127.0.0.1 或你自己的 IP，再启动节点。"),
	startRule(kinds.CantListen, takenPort, "replication/start-all",
		"Give each node its own `port`, and start this one again.", "请给每个节点设置不同的 `port`，再启动这个节点。"),
	startRule(kinds.BadNodesFile, takenNodesFile, "cluster/nodes-file",
		"Give each node its own `cluster-config-file` or `dir`, and start the node again.",
		"请给每个节点设置不同的 `cluster-config-file` 或 `dir`，再启动节点。"),
}

// startRule returns a latent question: nobody may have tried yet, and the command line may override the file.
func startRule(kind kinds.Kind, t inStart, lesson, adviceEn, adviceZh string) rule {
	return rule{
		kind: kind, standing: question, tense: Latent, topic: ofFiles, test: t,
		words:  say.Text{En: "No node can start with %s: %s.", Zh: "无法用 %s 启动节点：%s。"},
		advice: advice{risk: runbook.StartsMaster, lesson: lesson, text: say.Text{En: adviceEn, Zh: adviceZh}},
	}
}

// inStart is a test that returns the line to blame, and the reason. Without a reason, it has found nothing.
type inStart func(*state.Start, state.ConfigFile) (state.Quote, say.Text)

func (t inStart) matches(st *state.State, _ *rule) []match {
	if st.Start == nil {
		return nil
	}
	q, reason := t(st.Start, st.Start.File)
	if reason.En == "" {
		return nil
	}
	return []match{saying(st.Start.File.Name, reason).quoting(q)}
}

// JudgeStart returns the first reason why a start would fail, or false if it knows none.
func JudgeStart(start *state.Start) (Finding, bool) {
	st := new(state.State)
	st.Start = start
	for i := range startRules {
		r := &startRules[i]
		matches := r.test.matches(st, r)
		if len(matches) > 0 {
			return findingOf(st, r, matches[0], false, nil), true
		}
	}
	return Finding{}, false
}

func refusedLine(start *state.Start, _ state.ConfigFile) (state.Quote, say.Text) {
	r := start.Refusal
	reason := say.Text{En: r.Reason, Zh: r.Reason}
	switch {
	case r.Number == 0:
		return state.Quote{}, say.Text{}
	case r.HasBOM:
		return r.Quote, say.Textf(
			"it begins with a byte order mark (BOM), which Redis takes for a part of line 1: save it as plain UTF-8",
			"它以字节顺序标记（BOM）开头，Redis 会把该标记当成第 1 行的一部分：请另存为不带 BOM 的 UTF-8")
	case r.HasComment:
		reason = say.Textf("a comment needs a line of its own", "注释必须单独成行")
	}
	return r.Quote, say.Textf("line %d, `%s`, is refused (%s)", "第 %d 行 `%s` 被拒绝（%s）", r.Number, r.Shown, reason)
}

func missingFolder(start *state.Start, f state.ConfigFile) (state.Quote, say.Text) {
	for _, name := range []string{"dir", "logfile", "cluster-config-file"} {
		folderOf := filepath.Dir
		if name == "dir" {
			folderOf = filepath.Clean
		}
		exists := func(path string) bool { return start.IsFolder(folderOf(path)) }
		value, q := f.Value(name), f.Setting(name).Quote
		switch {
		case value == "" || name == "cluster-config-file" && f.Value("cluster-enabled") != "yes":
		case slices.ContainsFunc(f.Paths(name, start.Folders), exists):
		case strings.ContainsAny(value, "“”‘’"):
			return q, say.Textf("its `%s` has typographic quotes, which become a part of the path",
				"`%s` 用了弯引号，它们会被当成路径的一部分", name)
		default:
			return q, say.Textf("the folder %s in its `%s` doesn't exist",
				"`%[2]s` 指定的文件夹 %[1]s 不存在", folderOf(value), name)
		}
	}
	return state.Quote{}, say.Text{}
}

func foreignBind(start *state.Start, f state.ConfigFile) (state.Quote, say.Text) {
	for _, word := range f.Setting("bind").Args {
		ip, _ := netip.ParseAddr(word) // a name isn't IPv4 either
		isSpecific := ip.Is4() && !ip.IsLoopback() && !ip.IsUnspecified()
		if isSpecific && !slices.Contains(start.IPs, ip) {
			return f.Setting("bind").Quote,
				say.Textf("%s in its `bind` is not an address of this machine", "`bind` 里的 %s 不是本机的地址", ip)
		}
	}
	return state.Quote{}, say.Text{}
}

// otherServers returns the servers that run with another known file. It returns none if the file is in use, or may
// take the value of a directive from elsewhere.
func otherServers(start *state.Start, directive string) []state.LocalServer {
	f := start.File
	mayBeIncluded := f.Setting("include").Quote.Line > f.Setting(directive).Quote.Line // the last line counts
	isInUse := slices.ContainsFunc(start.Servers, func(s state.LocalServer) bool { return s.File.Reads(f.Path) })
	if mayBeIncluded || isInUse {
		return nil
	}
	return start.Servers
}

// takenPort leaves out the file that others were copied from: it is older, has no other port in its name, and names no
// master.
func takenPort(start *state.Start, f state.ConfigFile) (state.Quote, say.Text) {
	ports := f.PortsInName()
	for _, s := range otherServers(start, "port") {
		isCopy := f.Modified.After(s.File.Modified) || len(ports) > 0 && !slices.Contains(ports, f.Port()) ||
			f.Value("replicaof", "slaveof") != ""
		bindsElsewhere := s.File.Value("bind") != f.Value("bind") && f.Value("bind") != "" && s.File.Value("bind") != ""
		switch {
		case !isCopy || s.Port != f.Port() || bindsElsewhere:
		case f.Value("port") == "":
			return state.Quote{}, say.Textf("it has no `port` line, and the node at %s already has the default port",
				"它没有 `port` 行，而默认端口已被 %s 占用", s.Addr)
		case len(f.All("port")) > 1:
			q := f.Setting("port").Quote
			return q, say.Textf("the last `port` line counts, line %d, and the node at %s already has that port",
				"生效的是最后一个 `port` 行（第 %d 行），而该端口已被 %s 占用", q.Line, s.Addr)
		default:
			return f.Setting("port").Quote, say.Textf("the node at %s already has its port", "它的端口已被 %s 占用", s.Addr)
		}
	}
	return state.Quote{}, say.Text{}
}

// takenNodesFile expects a file with a relative `dir` to be started as a neighbour was, unless that was started in its
// own folder.
func takenNodesFile(start *state.Start, f state.ConfigFile) (state.Quote, say.Text) {
	name, dir := cmp.Or(f.Value("cluster-config-file"), "nodes.conf"), f.Value("dir")
	others := otherServers(start, "cluster-config-file")
	if f.Value("include") != "" { // it may set any of the three directives
		return state.Quote{}, say.Text{}
	}
	if f.Value("cluster-enabled") != "yes" ||
		slices.ContainsFunc(others, func(s state.LocalServer) bool { return s.Port == f.Port() }) {
		return state.Quote{}, say.Text{}
	}
	for _, s := range others {
		own, theirs := filepath.Dir(f.Path), filepath.Dir(s.File.Path)
		isStartedAlike := own == theirs ||
			filepath.Dir(own) == filepath.Dir(theirs) && !strings.HasPrefix(s.Dir+"/", theirs+"/")
		hasSameDir := filepath.Clean(dir) == s.Dir ||
			filepath.Clean(dir) == filepath.Clean(s.File.Value("dir")) && isStartedAlike
		if s.NodesFile == name && (filepath.IsAbs(name) || hasSameDir) {
			if filepath.IsAbs(name) {
				s.Dir = filepath.Dir(name)
			}
			return f.Setting("cluster-config-file").Quote,
				say.Textf("the node at %s already uses %s in %s", "%s 已在使用 %[3]s 里的 %[2]s",
					s.Addr, filepath.Base(name), s.Dir)
		}
	}
	return state.Quote{}, say.Text{}
}
