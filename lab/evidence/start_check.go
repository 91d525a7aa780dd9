package evidence

import (
	"cmp"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/reading"
	"redislab/lab/internal/kinds"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/runbook"
	"redislab/lab/say"
	"redislab/node/resp"
)

// ConfigFile is a configuration file on this machine. A server that fails to start with one often leaves no log: with
// `daemonize yes` and no logfile, even its last words are lost. [Host.CheckStart] says from the file what such a server
// would have said.
type ConfigFile struct {
	Path     string
	Modified time.Time
	Lines    []string

	directives map[string]Setting // the last of each name
	portLines  int
	includes   []string
}

var (
	telltaleDirectives = strings.Fields("cluster-enabled sentinel replicaof slaveof masterauth requirepass " +
		"appendonly dbfilename")
	commonDirectives = strings.Fields("port bind daemonize dir logfile pidfile")
	productPattern   = regexp.MustCompile(`(?i)redis|valkey|sentinel`)
	portInName       = regexp.MustCompile(`\d{4,}`)
)

// ParseConfigFile returns nil for a template, and for the file of another program.
func ParseConfigFile(path string, modified time.Time, text string) *ConfigFile {
	if strings.Contains(text, "\nvars currentEpoch ") { // a nodes.conf, which changes often
		return nil
	}
	f := &ConfigFile{Path: path, Modified: modified, Lines: strings.Split(text, "\n"), directives: map[string]Setting{}}
	for i, line := range f.Lines {
		words, _ := resp.SplitArgs(strings.TrimPrefix(line, byteOrderMark)) // the server's parser reports a bad line
		if len(words) < 2 || strings.HasPrefix(words[0], "#") || words[1] == "=" {
			continue
		}
		if strings.Contains(line, "${") || strings.Contains(line, "{{") {
			return nil
		}
		name := strings.ToLower(words[0])
		if name == "port" {
			f.portLines++
		}
		if name == "include" {
			f.includes = append(f.includes, words[1])
		}
		f.directives[name] = Setting{name, words[1:], Quote{path, i + 1, reading.Quotable(strings.TrimSpace(line))}}
	}
	count := func(names []string) int {
		return len(lists.Filter(names, func(name string) bool { return f.Value(name) != "" }))
	}
	if common := count(commonDirectives); count(telltaleDirectives) > 0 || common > 2 ||
		common > 0 && productPattern.MatchString(path) ||
		f.Value("port") != "" && strings.Contains(filepath.Base(path), f.Value("port")) {
		return f
	}
	return nil
}

// Value returns the first argument of a directive, or "".
func (f *ConfigFile) Value(name string) string { return cmp.Or(f.directives[name].Args...) }

// IsOfSentinel reports whether the file has sentinel lines.
func (f *ConfigFile) IsOfSentinel() bool { return f.Value("sentinel") != "" }

// Port returns the port that the file sets, or the default.
func (f *ConfigFile) Port() string {
	if f.IsOfSentinel() {
		return cmp.Or(f.Value("port"), "26379")
	}
	return cmp.Or(f.Value("port"), "6379")
}

// Host is what the start of a server depends on.
type Host struct {
	IPs      []netip.Addr
	Folders  []string // in which the user's shells are
	Servers  []RunningServer
	IsFolder func(path string) bool
	Parse    func(*ConfigFile) (line int, reason string) // the first line that the server refuses, or 0
}

// RunningServer is a process on a Host. What is unknown is empty.
type RunningServer struct {
	Addr, Port string
	Config     *ConfigFile
	Dir        string
	NodesFile  string // its cluster-config-file, if it is in cluster mode
}

// Uses reports whether the server was started with a file, or with one that includes it.
func (s RunningServer) Uses(f *ConfigFile) bool {
	if s.Config == nil {
		return false
	}
	isIncluded := func(pattern string) bool {
		if !filepath.IsAbs(pattern) { // it is relative to a folder that the server may have left
			pattern = filepath.Join(filepath.Dir(f.Path), filepath.Base(pattern))
		}
		matches, _ := filepath.Match(filepath.Clean(pattern), f.Path) // a bad pattern matches nothing
		return matches
	}
	return s.Config.Path == f.Path || slices.ContainsFunc(s.Config.includes, isIncluded)
}

// advice is the Fix and the Lesson of a finding.
type advice struct {
	lesson string
	text   Text
}

// startRules are in the order in which a server meets these faults. Each test returns the line to blame, and the
// reason.
var startRules = []struct {
	kind   kinds.Kind
	test   func(Host, *ConfigFile) (Quote, Text)
	advice advice
}{
	{kinds.BadConfig, Host.refusedLine, advice{lesson: "replication/start-all",
		text: Text{"Correct that line, and start the node again.", "请改正这一行，再启动节点。"}}},
	{kinds.NoAccess, Host.missingFolder, advice{lesson: "single/own-files",
		text: Text{"Create the folder with `mkdir -p`, or correct that line. Then start the node again.",
			"请用 `mkdir -p` 创建该文件夹，或改正这一行，再启动节点。"}}},
	{kinds.CantListen, Host.foreignBind, advice{lesson: "single/bind",
		text: Text{"Write 127.0.0.1 or your own IP address there, and start the node again.",
			"请改成 127.0.0.1 或你自己的 IP，再启动节点。"}}},
	{kinds.CantListen, Host.takenPort, advice{lesson: "replication/start-all",
		text: Text{"Give each node its own `port`, and start this one again.", "请给每个节点设置不同的 `port`，再启动这个节点。"}}},
	{kinds.BadNodesFile, Host.takenNodesFile, advice{lesson: "cluster/nodes-file",
		text: Text{"Give each node its own `cluster-config-file` or `dir`, and start the node again.",
			"请给每个节点设置不同的 `cluster-config-file` 或 `dir`，再启动节点。"}}},
}

// CheckStart returns why no server can start with a file now, or false if it knows no reason. The finding calls the
// file name. It is latent, since nobody may have tried yet, and it is open, since the command line may override the
// file.
func (h Host) CheckStart(f *ConfigFile, name string) (Finding, bool) {
	for _, r := range startRules {
		if q, reason := r.test(h, f); reason.En != "" {
			evidence := lists.Filter([]Quote{q}, func(q Quote) bool { return q.Line > 0 })
			text := textf("No node can start with %s: %s.", "无法用 %s 启动节点：%s。", reading.StripControls(name), reason)
			return Finding{Kind: string(r.kind), Tense: Latent, Text: text, Evidence: evidence, Fix: r.advice.text,
				Lesson: r.advice.lesson, IsOpen: true}, true
		}
	}
	return Finding{}, false
}

// MasterStartWarning returns the sentence that must follow any advice to start a node, such as that of
// [Host.CheckStart], while a replica with keys waits for its master.
func MasterStartWarning() Text { return Text(runbook.StartsMaster.Warning()) }

var (
	commentedMasterAdvice = advice{lesson: "replication/start-all",
		text: Text{"If it should be a replica, remove the # and restart it.", "如果它应当是从节点，请去掉 # 后重启。"}}
	masterauthAdvice = advice{lesson: "replication/passwords", text: Text{
		"Put `masterauth` in every server's file, the master's too, and restart.",
		"请在每台服务器（包括主节点）的配置里写上 `masterauth`，然后重启。"}}
)

// AskIfStarted returns the question about files that have no node, although they would start one as far as anybody can
// tell without trying. f is the last of them, and names has what the sentence calls each.
func (f *ConfigFile) AskIfStarted(names []string) Finding {
	const maxNamed = 3
	if len(names) > maxNamed {
		names = append(slices.Clone(names[:maxNamed]), "…")
	}
	listed := say.Text{En: strings.Join(names, ", "), Zh: strings.Join(names, "、")}
	fix := textf("If you did start one, it exited at once. Start it with `--daemonize no --logfile \"\"` to see why.",
		"如果你已经启动过，说明它立即退出了。加上 `--daemonize no --logfile \"\"` 再启动，就能看到原因。")
	if f.IsOfSentinel() {
		fix = textf("A sentinel's file needs `redis-sentinel` or `--sentinel`: plain `redis-server` exits at once. "+
			"So does a sentinel that can't write it.",
			"哨兵的配置要用 `redis-sentinel` 或 `--sentinel` 启动，直接用 `redis-server` 会立即退出。配置文件不可写时，哨兵也会退出。")
	}
	return Finding{
		Kind: UnusedFile, Tense: Latent, IsOpen: true, Lesson: "replication/start-all",
		Text: textf("None of your nodes runs with %s yet.", "你的节点中还没有使用 %s 运行的。", listed), Fix: fix,
	}
}

var commentedMasterPattern = regexp.MustCompile(`(?i)^\s*#\s*(replicaof|slaveof) +[\w.:-]+ +\d+\s*$`)

// CheckMaster returns why a node that runs with the file is a master, if the file shows that it was meant to be a
// replica.
func (f *ConfigFile) CheckMaster(name string) (Finding, bool) {
	i := slices.IndexFunc(f.Lines, commentedMasterPattern.MatchString)
	if i < 0 || f.Value("replicaof")+f.Value("slaveof") != "" {
		return Finding{}, false
	}
	line := strings.TrimSpace(f.Lines[i])
	return Finding{Kind: string(kinds.CommentedMaster), Tense: Latent, Lesson: commentedMasterAdvice.lesson,
		Text: textf("Line %d of %s is a comment, so that node has no master: `%s`.",
			"%[2]s 的第 %[1]d 行是注释，因此该节点没有主节点：`%[3]s`。",
			i+1, reading.StripControls(name), reading.Quotable(line)),
		Fix: commentedMasterAdvice.text}, true
}

// CheckReturn returns why a master that runs with the file couldn't follow its successor after a failover.
func (f *ConfigFile) CheckReturn(name string) (Finding, bool) {
	if f.Value("requirepass") == "" || f.Value("masterauth")+f.Value("primaryauth")+f.Value("include") != "" {
		return Finding{}, false
	}
	return Finding{Kind: string(kinds.NoPassword), Tense: Latent, Lesson: masterauthAdvice.lesson,
		Text: textf("%s has `requirepass` but no `masterauth`. After a failover, "+
			"that node can't log in to a new master with a password.",
			"%s 有 `requirepass` 却没有 `masterauth`。故障转移之后，该节点无法登录有密码的新主节点。", reading.StripControls(name)),
		Fix: masterauthAdvice.text}, true
}

func (h Host) refusedLine(f *ConfigFile) (Quote, Text) {
	line, refusal := h.Parse(f)
	if line < 1 || line > len(f.Lines) {
		return Quote{}, Text{}
	}
	q := Quote{f.Path, line, reading.Quotable(strings.TrimSpace(f.Lines[line-1]))}
	if !strings.Contains(q.Text, Hidden) && mayHoldPassword.MatchString(q.Text) { // a misspelt directive
		q.Text = firstWordPattern.FindString(q.Text) + " " + Hidden
	}
	reason := textf("%s", "%s", strings.TrimRight(reading.Quotable(refusal), "."))
	switch {
	case strings.HasPrefix(f.Lines[line-1], byteOrderMark):
		return q, textf(
			"it begins with a byte order mark (BOM), which Redis takes for a part of line 1: save it as plain UTF-8",
			"它以字节顺序标记（BOM）开头，Redis 会把该标记当成第 1 行的一部分：请另存为不带 BOM 的 UTF-8")
	case strings.Contains(q.Text, " #"):
		reason = textf("a comment needs a line of its own", "注释必须单独成行")
	}
	return q, textf("line %d, `%s`, is refused (%s)", "第 %d 行 `%s` 被拒绝（%s）", line, q.Text, reason)
}

const byteOrderMark = "\ufeff"

var (
	mayHoldPassword  = regexp.MustCompile(`(?i)pas|aut|auh|req|^user`)
	firstWordPattern = regexp.MustCompile(`^[A-Za-z-]*`)
)

// Paths returns what the value of a directive may mean. A relative path depends on dir, and on where the server is
// started: probably in a shell's folder, in the file's, or above that.
func (f *ConfigFile) Paths(name string, shellFolders []string) (paths []string) {
	own := filepath.Dir(f.Path)
	for _, path := range append([]string{own, filepath.Dir(own)}, shellFolders...) {
		for _, step := range slices.Compact([]string{"dir", name}) {
			if value := f.Value(step); filepath.IsAbs(value) {
				path = filepath.Clean(value)
			} else {
				path = filepath.Join(path, value)
			}
		}
		paths = lists.AppendNew(paths, path)
	}
	return paths
}

func (h Host) missingFolder(f *ConfigFile) (Quote, Text) {
	for _, name := range []string{"dir", "logfile", "cluster-config-file"} {
		folderOf := filepath.Dir
		if name == "dir" {
			folderOf = filepath.Clean
		}
		value, q := f.Value(name), f.directives[name].Quote
		switch {
		case value == "" || name == "cluster-config-file" && f.Value("cluster-enabled") != "yes":
		case slices.ContainsFunc(f.Paths(name, h.Folders), func(path string) bool { return h.IsFolder(folderOf(path)) }):
		case strings.ContainsAny(value, "“”‘’"):
			return q, textf("its `%s` has typographic quotes, which become a part of the path", "`%s` 用了弯引号，它们会被当成路径的一部分", name)
		default:
			return q, textf("the folder %s in its `%s` doesn't exist",
				"`%[2]s` 指定的文件夹 %[1]s 不存在", reading.StripControls(folderOf(value)), name)
		}
	}
	return Quote{}, Text{}
}

func (h Host) foreignBind(f *ConfigFile) (Quote, Text) {
	for _, word := range f.directives["bind"].Args {
		if ip, err := netip.ParseAddr(word); err == nil && ip.Is4() && !ip.IsLoopback() && !ip.IsUnspecified() &&
			!slices.Contains(h.IPs, ip) {
			return f.directives["bind"].Quote,
				textf("%s in its `bind` is not an address of this machine", "`bind` 里的 %s 不是本机的地址", ip)
		}
	}
	return Quote{}, Text{}
}

// othersThan returns the servers that run with another known file. It returns none if f is in use, or may take the
// value of a directive from elsewhere.
func (h Host) othersThan(f *ConfigFile, directive string) []RunningServer {
	mayBeIncluded := f.directives["include"].Quote.Line > f.directives[directive].Quote.Line // the last line counts
	if mayBeIncluded || slices.ContainsFunc(h.Servers, func(s RunningServer) bool { return s.Uses(f) }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(h.Servers), func(s RunningServer) bool { return s.Config == nil })
}

// PortsInName returns the numbers in the name of the file and its folder that may be ports.
func (f *ConfigFile) PortsInName() []string {
	return portInName.FindAllString(filepath.Base(filepath.Dir(f.Path))+" "+filepath.Base(f.Path), -1)
}

// takenPort leaves out the file that others were copied from: it is older, has no other port in its name, and names no
// master.
func (h Host) takenPort(f *ConfigFile) (Quote, Text) {
	ports := f.PortsInName()
	for _, s := range h.othersThan(f, "port") {
		isCopy := f.Modified.After(s.Config.Modified) || len(ports) > 0 && !slices.Contains(ports, f.Port()) ||
			f.Value("replicaof")+f.Value("slaveof") != ""
		switch {
		case !isCopy || s.Port != f.Port() ||
			s.Config.Value("bind") != f.Value("bind") && f.Value("bind") != "" && s.Config.Value("bind") != "":
		case f.Value("port") == "":
			return Quote{}, textf("it has no `port` line, and the node at %s already has the default port",
				"它没有 `port` 行，而默认端口已被 %s 占用", s.Addr)
		case f.portLines > 1:
			q := f.directives["port"].Quote
			return q, textf("the last `port` line counts, line %d, and the node at %s already has that port",
				"生效的是最后一个 `port` 行（第 %d 行），而该端口已被 %s 占用", q.Line, s.Addr)
		default:
			return f.directives["port"].Quote, textf("the node at %s already has its port", "它的端口已被 %s 占用", s.Addr)
		}
	}
	return Quote{}, Text{}
}

// takenNodesFile expects a file with a relative `dir` to be started as a neighbour was, unless that was started in its
// own folder.
func (h Host) takenNodesFile(f *ConfigFile) (Quote, Text) {
	name, dir := cmp.Or(f.Value("cluster-config-file"), "nodes.conf"), f.Value("dir")
	others := h.othersThan(f, "cluster-config-file")
	if f.Value("include") != "" { // it may set any of the three directives
		return Quote{}, Text{}
	}
	if f.Value("cluster-enabled") != "yes" ||
		slices.ContainsFunc(others, func(s RunningServer) bool { return s.Port == f.Port() }) {
		return Quote{}, Text{}
	}
	for _, s := range others {
		own, theirs := filepath.Dir(f.Path), filepath.Dir(s.Config.Path)
		isStartedAlike := own == theirs ||
			filepath.Dir(own) == filepath.Dir(theirs) && !strings.HasPrefix(s.Dir+"/", theirs+"/")
		hasSameDir := filepath.Clean(dir) == s.Dir ||
			filepath.Clean(dir) == filepath.Clean(s.Config.Value("dir")) && isStartedAlike
		if s.NodesFile == name && (filepath.IsAbs(name) || hasSameDir) {
			return f.directives["cluster-config-file"].Quote,
				textf("the node at %s already uses %s in %s", "%s 已在使用 %[3]s 里的 %[2]s",
					s.Addr, reading.StripControls(filepath.Base(name)), reading.StripControls(cmp.Or(absoluteDir(name), s.Dir)))
		}
	}
	return Quote{}, Text{}
}

// absoluteDir returns the folder of an absolute path, or "".
func absoluteDir(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Dir(path)
	}
	return ""
}
