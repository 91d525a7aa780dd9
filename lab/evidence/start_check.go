package evidence

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/internal/lineends"
	"redislab/lab/internal/runbook"
	"redislab/lab/say"
	"redislab/node/config/confline"
)

// ConfigFile is a configuration file on this machine. A server that fails to start with one often leaves no log: with
// `daemonize yes` and no logfile, even its last words are lost. [Host.CheckStart] says from the file what such a server
// would have said.
type ConfigFile struct {
	Path     string
	Modified time.Time
	Lines    []string

	read      state.ConfigFile
	wasCROnly bool
}

// ParseConfigFile returns nil for a template, and for the file of another program.
func ParseConfigFile(path string, modified time.Time, text string) *ConfigFile {
	text, wasCROnly := lineends.ToLF(text)
	read, ok := reading.ConfigFile(path, text)
	if !ok {
		return nil
	}
	lines := strings.Split(text, "\n")
	return &ConfigFile{Path: path, Modified: modified, Lines: lines, read: read, wasCROnly: wasCROnly}
}

// named returns the file for rules, whose sentences call it name.
func (f *ConfigFile) named(name string) state.ConfigFile {
	read := f.read
	read.Path, read.Modified, read.Name = f.Path, f.Modified, reading.StripControls(name)
	return read
}

// Value returns the first argument of a directive, or "". It doesn't hide a password.
func (f *ConfigFile) Value(name string) (value string) {
	for _, text := range f.Lines {
		words := confline.Parse(strings.TrimPrefix(text, "\ufeff")).Fields()
		if len(words) > 1 && words[0] == name {
			value = words[1]
		}
	}
	return value
}

// IsOfSentinel reports whether the file has sentinel lines.
func (f *ConfigFile) IsOfSentinel() bool { return f.read.IsSentinel }

// Port returns the port that the file sets, or the default.
func (f *ConfigFile) Port() string { return f.read.Port() }

// PortsInName returns the numbers in the name of the file and its folder that may be ports.
func (f *ConfigFile) PortsInName() []string { return f.named("").PortsInName() }

// Paths returns what the value of a directive may mean, since a relative path depends on where the server is started.
func (f *ConfigFile) Paths(name string, shellFolders []string) []string {
	return f.named("").Paths(name, shellFolders)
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
	return s.Config != nil && s.Config.named("").Reads(f.Path)
}

// CheckStart returns why no server can start with a file now, or false if it knows no reason. The finding calls the
// file name. It is latent, since nobody may have tried yet, and it is open, since the command line may override the
// file.
func (h Host) CheckStart(f *ConfigFile, name string) (Finding, bool) {
	refusal := reading.CROnlyError()
	if !f.wasCROnly {
		refusal.Line, refusal.Reason = h.Parse(f)
	}
	start := state.Start{File: f.named(name), IPs: h.IPs, Folders: h.Folders, IsFolder: h.IsFolder,
		Refusal: reading.Refusal(f.Path, f.Lines, refusal)}
	for _, s := range h.Servers {
		if s.Config != nil {
			start.Servers = append(start.Servers, state.LocalServer{
				Addr: s.Addr, Port: s.Port, Dir: reading.StripControls(s.Dir), NodesFile: s.NodesFile, File: s.Config.named(""),
			})
		}
	}
	return publishIfFound(rules.JudgeStart(&start))
}

func publishIfFound(f rules.Finding, isFound bool) (Finding, bool) {
	if !isFound {
		return Finding{}, false
	}
	return publishFinding(f), true
}

// MasterStartWarning returns the sentence that must follow any advice to start a node, such as that of
// [Host.CheckStart], while a replica with keys waits for its master.
func MasterStartWarning() Text { return Text(runbook.StartsMaster.Warning()) }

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
