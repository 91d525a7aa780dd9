package evidence

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lineends"
	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/node/redis/confline"
)

// ConfigFile is a configuration file on this machine. A server that fails to start with one often leaves no log: with
// `daemonize yes` and no logfile, even its last words are lost. [Host.CheckStart] says from the file what such a server
// would have said.
type ConfigFile struct {
	state.ConfigFile
	Lines []string

	wasCROnly bool
}

// ParseConfigFile returns nil for a template, and for the file of another program.
func ParseConfigFile(path string, modified time.Time, text string) *ConfigFile {
	text, wasCROnly := lineends.ToLF(text)
	read, ok := reading.ConfigFile(path, text)
	if !ok {
		return nil
	}
	read.Modified = modified
	return &ConfigFile{ConfigFile: read, Lines: strings.Split(text, "\n"), wasCROnly: wasCROnly}
}

// Named returns the file without its text and passwords, for rules whose sentences call it name. It returns the zero
// value if f is nil.
func (f *ConfigFile) Named(name string) state.ConfigFile {
	if f == nil {
		return state.ConfigFile{}
	}
	read := f.ConfigFile
	read.Name = reading.StripControls(name)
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

// Host is what the start of a server depends on.
type Host struct {
	IPs      []netip.Addr
	Folders  []string // in which the user's shells are
	Servers  []RunningServer
	IsFolder func(path string) bool
	Parse    func(*ConfigFile) (line int, reason string) // the first line that the server refuses, or 0
}

// RunningServer is a process on a Host.
type RunningServer = state.LocalServer

// CheckStart returns why no server can start with a file now, or false if it knows no reason. The finding calls the
// file name. It is latent, since nobody may have tried yet, and it is open, since the command line may override the
// file.
func (h Host) CheckStart(f *ConfigFile, name string) (Finding, bool) {
	refusal := reading.CROnlyError()
	if !f.wasCROnly {
		refusal.Line, refusal.Reason = h.Parse(f)
	}
	start := state.Start{File: f.Named(name), IPs: h.IPs, Folders: h.Folders, IsFolder: h.IsFolder,
		Refusal: reading.Refusal(f.Path, f.Lines, refusal)}
	for _, s := range h.Servers {
		if s.File.Path != "" {
			s.Dir = reading.StripControls(s.Dir)
			start.Servers = append(start.Servers, s)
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
	if f.IsSentinel {
		fix = textf("A sentinel's file needs `redis-sentinel` or `--sentinel`: plain `redis-server` exits at once. "+
			"So does a sentinel that can't write it.",
			"哨兵的配置要用 `redis-sentinel` 或 `--sentinel` 启动，直接用 `redis-server` 会立即退出。配置文件不可写时，哨兵也会退出。")
	}
	return Finding{
		Kind: kinds.UnusedFile, Tense: Latent, IsOpen: true, Lesson: "replication/start-all",
		Text: textf("None of your nodes runs with %s yet.", "你的节点中还没有使用 %s 运行的。", listed), Fix: fix,
	}
}
