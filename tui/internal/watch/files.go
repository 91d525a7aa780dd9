package watch

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/textfile"
	"redislab/lab/evidence"
	"redislab/lab/view"
	"redislab/tui/internal/saved/programs"
)

const (
	logInterval    = pollInterval / 2
	searchInterval = time.Second

	// The limits of the search for configuration files.
	maxDepth       = 3
	maxFolders     = 200
	maxEntries     = 500 // of a folder
	maxConfigBytes = 1 << 20
)

// usualFolders are where tutorials put configuration files by their full path.
var usualFolders = []string{
	"/etc/redis", "/etc/valkey", "/usr/local/redis", "/usr/local/etc", "/opt/homebrew/etc", "/opt/redis", "/data/redis",
}

// localNode is what the reader of files must know about one of the user's processes.
type localNode struct {
	node    *node // only the Watcher's goroutine may look into it
	process Process
	isUp    bool
	started time.Time
	server  evidence.RunningServer // without its File
	config  string
	logfile string // "" if it has none, or doesn't say
	version string
}

// localState is the Watcher's knowledge of this machine at one moment.
type localState struct {
	Scan
	nodes      []localNode
	findsNodes bool
}

func (w *Watcher) localState() localState {
	s := localState{Scan: w.machine.Scan, findsNodes: w.machine.findsNodes}
	for _, n := range w.nodes.all {
		if n.process.PID == 0 || n.sameAs != nil {
			continue
		}
		l := localNode{node: n, process: n.process, isUp: !n.refuses()}
		l.server = evidence.RunningServer{Addr: n.addr, Port: portOf(n.addr), Dir: n.process.Dir}
		if r := n.reply; r != nil {
			l.started = r.At.Add(-time.Duration(view.Number(r.Info, "uptime_in_seconds", 0)) * time.Second)
			l.config, l.logfile, l.version = n.configFile(), r.Settings["logfile"], versionIn(r.Info)
			if l.server.Dir = cmp.Or(r.Settings["dir"], l.server.Dir); n.self.ClusterMode {
				l.server.NodesFile = r.Settings["cluster-config-file"]
			}
		}
		s.nodes = append(s.nodes, l)
	}
	return s
}

// configFile returns the path of the file that a node which has answered was started with, or "".
func (n *node) configFile() string {
	if path := n.reply.Info["config_file"]; path != "" {
		return filepath.Clean(path)
	}
	return ""
}

// fileReader reads the logs and the configuration files. It has a goroutine of its own, since a folder may be slow.
type fileReader struct {
	configs    map[string]*configEntry
	logs       map[string]*logFile
	logOfNode  map[*node]logSource
	searchedAt time.Time
	startChecker
}

type configEntry struct {
	info os.FileInfo
	file *evidence.ConfigFile // nil if it is another program's

	isSample bool // nobody means to start it, unless a node has
}

type logSource struct {
	path string
	pid  int
}

func (w *Watcher) keepReadingFiles() {
	r := fileReader{startChecker: startChecker{checker: w.options.Checker, since: time.Now().Add(-recentTime)}}
	r.usedAt, r.ranAt = map[string]time.Time{}, map[string]time.Time{}
	states := make(chan localState, 1)
	every(w.ctx, logInterval, func() {
		w.post(func() { states <- w.localState() })
		select {
		case <-w.ctx.Done():
		case s := <-states:
			r.read(w, s, time.Now())
		}
	})
}

func (r *fileReader) read(w *Watcher, s localState, now time.Time) {
	isDue := now.Sub(r.searchedAt) > searchInterval
	if isDue {
		r.searchedAt = now
		r.readConfigs(s)
	}
	logs, hasGrown, sources := map[string]*logFile{}, map[string]bool{}, map[*node]logSource{}
	open := func(path string) *logFile {
		if logs[path] == nil {
			logs[path] = cmp.Or(r.logs[path], new(logFile))
			hasGrown[path] = logs[path].read(path, now)
		}
		return logs[path]
	}
	for _, l := range s.nodes {
		from := logSource{r.logPathOf(l), l.process.PID}
		if sources[l.node] = from; from.path == "" {
			continue
		}
		if f := open(from.path); hasGrown[from.path] || r.logOfNode[l.node] != from {
			all, fresh := f.linesOf(from.pid)
			w.post(func() {
				l.node.log, l.node.hasLog = all, true
				for _, line := range fresh {
					w.takeLogLine(l.node, line, now)
				}
			})
		}
	}
	for _, path := range r.otherLogs {
		open(path)
	}
	r.logs, r.logOfNode = logs, sources
	if isDue {
		configs := r.files(s)
		found := r.check(s, configs, logs, now)
		e := startEvidence{configs, r.startTimes(s)}
		w.post(func() {
			w.machine.configs = configs
			w.starts.take(found, e, &w.ledger, now)
		})
	}
}

func (r *fileReader) startTimes(s localState) map[string]time.Time {
	byPath := map[string]time.Time{}
	for _, l := range s.nodes {
		if l.isUp {
			byPath[l.config], byPath[r.logPathOf(l)] = l.started, l.started
		}
	}
	return byPath
}

// logPathOf asks a node's file where the node doesn't say it, as a sentinel doesn't.
func (r *fileReader) logPathOf(l localNode) string {
	name := l.logfile
	if e := r.configs[l.config]; name == "" && e != nil && e.file != nil && e.file.IsSentinel {
		name = e.file.Value("logfile")
	}
	if name == "" || !filepath.IsAbs(name) && l.server.Dir == "" {
		return l.process.Output
	}
	return inFolder(l.server.Dir, name)
}

func inFolder(folder, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(folder, path)
}

func (r *fileReader) files(s localState) (files []*evidence.ConfigFile) {
	for _, path := range slices.Sorted(maps.Keys(r.configs)) {
		e := r.configs[path]
		isUsed := slices.ContainsFunc(s.nodes, func(l localNode) bool { return l.config == path })
		if e.file != nil && (!e.isSample || isUsed) {
			files = append(files, e.file)
		}
	}
	return files
}

// readConfigs reads the files of the nodes, and those near them or near the user's shells. It reads a file again once that has changed.
func (r *fileReader) readConfigs(s localState) {
	var paths, folders, parents []string
	for _, l := range s.nodes {
		if l.config != "" {
			folder := filepath.Dir(l.config)
			paths, folders, parents = append(paths, l.config), append(folders, folder), append(parents, filepath.Dir(folder))
		} else if l.server.Dir != "" {
			folders = append(folders, l.server.Dir)
		}
	}
	configs := map[string]*configEntry{}
	for _, path := range slices.Concat(paths, findConfigs(slices.Concat(s.Folders, folders, usualFolders), maxDepth), findConfigs(parents, 1)) {
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() || configs[path] != nil {
			continue
		}
		if slices.ContainsFunc(paths, func(used string) bool { return configs[used] != nil && os.SameFile(configs[used].info, info) }) {
			continue // a link leads to a node's file
		}
		e := r.configs[path]
		if e == nil || !e.info.ModTime().Equal(info.ModTime()) || e.info.Size() != info.Size() {
			text, _ := textfile.ReadBytes(path, maxConfigBytes) // what we can't read is no file of Redis
			e = &configEntry{info, evidence.ParseConfigFile(path, info.ModTime(), string(text)),
				programs.IsSample(path, string(text))}
		}
		configs[path] = e
	}
	r.configs = configs
}

// findConfigs returns the .conf files in some folders and some levels below, the nearest first.
func findConfigs(folders []string, levels int) (paths []string) {
	isSeen := map[string]bool{"/": true, "/etc": true, "/usr": true}
	for range levels + 1 {
		var below []string
		for _, folder := range folders {
			if isSeen[folder] || len(isSeen) > maxFolders {
				continue
			}
			isSeen[folder] = true
			for _, e := range entriesOf(folder) {
				switch name := e.Name(); {
				case e.IsDir() && !strings.HasPrefix(name, ".") && !slices.Contains(skippedFolders, name):
					below = append(below, filepath.Join(folder, name))
				case strings.HasSuffix(name, ".conf") && !strings.HasPrefix(name, "."):
					paths = append(paths, filepath.Join(folder, name))
				}
			}
		}
		folders = below
	}
	return paths
}

// skippedFolders are large, hold files that are wrong on purpose, or make macOS ask for permission.
var skippedFolders = strings.Fields("node_modules deps tests testdata Library Desktop Documents Downloads Pictures Music Movies")

func entriesOf(folder string) []os.DirEntry {
	f, err := os.Open(folder)
	if err != nil {
		return nil
	}
	defer f.Close()
	entries, _ := f.ReadDir(maxEntries) // an empty folder gives an error too
	return entries
}
