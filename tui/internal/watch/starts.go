package watch

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/version"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch/judging"
)

// recentTime is how long before the Watcher's start a file or a failed start may be. People open it once they are stuck.
const recentTime = 10 * time.Minute

// starts is why nodes have exited at once, or would. Such a process lives for milliseconds, so only files can tell.
type starts struct{ found []failedStart }

type failedStart struct {
	Problem
	startKey
	isDismissed bool
}

type startKey struct {
	path string
	at   time.Time // when the file was changed, or the log said so
}

// startEvidence is what can end a failed start.
type startEvidence struct {
	configs   []*evidence.ConfigFile
	startedAt map[string]time.Time // of the nodes that are up, by the paths of their configuration files and logs
}

func (e startEvidence) whyEnded(f failedStart) Reason {
	isEdited := func(c *evidence.ConfigFile) bool { return c.Path == f.path && c.Modified.After(f.at) }
	switch {
	case slices.ContainsFunc(e.configs, isEdited):
		return FileChanged
	case e.startedAt[f.path].After(f.at):
		return Refuted
	}
	return Outdated
}

// take replaces the failed starts. Each is identified by its kind and its file, as that was when it failed.
func (s *starts) take(found []failedStart, e startEvidence, l *ledger, now time.Time) {
	for i := range found {
		f := &found[i]
		known := slices.IndexFunc(s.found, func(o failedStart) bool { return o.Kind == f.Kind && o.startKey == f.startKey })
		if known < 0 {
			f.ID = l.newID()
			continue
		}
		f.ID, f.isDismissed = s.found[known].ID, s.found[known].isDismissed
		s.found = slices.Delete(s.found, known, known+1)
	}
	for _, f := range s.found {
		l.end(f.ID, e.whyEnded(f), now)
	}
	s.found = found
}

func (s *starts) dismiss(l *ledger, now time.Time) {
	for i, f := range s.found {
		s.found[i].isDismissed = true
		l.end(f.ID, Dismissed, now)
	}
}

func (s *starts) shown() (problems []Problem) {
	for _, f := range s.found {
		if !f.isDismissed {
			problems = append(problems, f.Problem)
		}
	}
	return problems
}

// startChecker finds failed starts. It remembers what is slow to find out.
type startChecker struct {
	checker   backend.ConfigChecker
	since     time.Time
	otherLogs []string // that the recent configuration files name

	usedAt   map[string]time.Time // when a file's port last had a node
	ranAt    map[string]time.Time // when a node was last known that had started with a file as it is
	refusals map[parseKey][]view.ConfigError
	verdicts map[startKey][]Problem
}

type parseKey struct {
	file    *evidence.ConfigFile
	version string
}

// check looks at the recent configuration files, and at the last start in each log.
func (c *startChecker) check(s localState, configs []*evidence.ConfigFile, logs map[string]*logFile, now time.Time) (found []failedStart) {
	if !s.findsNodes {
		return nil
	}
	refusals := map[parseKey][]view.ConfigError{}
	host := hostOf(s, configs)
	host.Parse = func(f *evidence.ConfigFile) (line int, reason string) {
		key := parseKey{file: f}
		if i := slices.IndexFunc(s.nodes, func(l localNode) bool { return l.isUp && l.version != "" }); i >= 0 {
			key.version = s.nodes[i].version
		}
		refused, isKnown := c.refusals[key]
		if !isKnown {
			refused = c.parse(key)
		}
		refusals[key] = refused
		first := cmp.Or(refused...)
		return first.Line, first.Reason
	}
	c.otherLogs = nil
	var lastEdit time.Time
	var unused []*evidence.ConfigFile
	isExplained := map[string]bool{} // by the path of a log
	for _, f := range configs {
		usesFile := func(s evidence.RunningServer) bool { return s.File.Reads(f.Path) }
		isRunning := slices.ContainsFunc(host.Servers, usesFile)
		if isRunning {
			c.usedAt[f.Path] = now.Add(2 * searchInterval) // a sentinel may rewrite it as it ends
		}
		hasRead := func(l localNode) bool { return l.config == f.Path && f.Modified.Sub(l.started) < time.Second }
		if slices.ContainsFunc(s.nodes, hasRead) {
			c.ranAt[f.Path] = now
		}
		if f.Modified.Before(c.since) {
			continue
		}
		// A sentinel rewrites its file.
		if f.Modified.After(lastEdit) && f.Modified.Before(now) && !(isRunning && f.IsSentinel) {
			lastEdit = f.Modified
		}
		own := logPathsOf(f, s.Folders)
		c.otherLogs = append(c.otherLogs, own...)
		hasRun := c.ranAt[f.Path].After(f.Modified) // so it can start, whatever we would guess
		if hasRun || isRunning || now.Sub(f.Modified) < time.Second {
			continue
		}
		if finding, fails := host.CheckStart(f, shortPath(f.Path, configs)); fails {
			guess := failedStart{Problem: problemOf(finding), startKey: startKey{f.Path, f.Modified}}
			for _, path := range own {
				key, _, _ := lastFailedStart(path, cmp.Or(logs[path], new(logFile)), s.Servers)
				isExplained[path] = true
				guess.IsQuestion = guess.IsQuestion && !key.at.After(f.Modified) // its log shows that it was tried
			}
			found = append(found, guess)
		} else if c.isUnused(f, s, configs, now) {
			unused = append(unused, f)
		}
	}
	c.refusals = refusals
	found = append(c.checkLogs(s, logs, isExplained, lastEdit, now), found...)
	if len(unused) > 0 && len(found) == 0 {
		found = append(found, unusedProblem(unused, configs))
	}
	return found
}

// isUnused reports whether a file is still waiting for its node. The file that others were copied from isn't.
func (c *startChecker) isUnused(f *evidence.ConfigFile, s localState, configs []*evidence.ConfigFile, now time.Time) bool {
	hasHadNode := slices.ContainsFunc(s.nodes, func(l localNode) bool { return l.server.Port == f.Port() || l.config == f.Path })
	if hasHadNode || !c.usedAt[f.Path].Before(f.Modified) {
		c.usedAt[f.Path] = now // its node may be dismissed later
		return false
	}
	mayBeCopy := func(o *evidence.ConfigFile) bool { return !o.Modified.Before(f.Modified) && o.Port() != f.Port() }
	isOriginal := strings.HasSuffix(f.Port(), "6379") && len(f.PortsInName()) == 0 && slices.ContainsFunc(configs, mayBeCopy)
	age := now.Sub(f.Modified)
	return !isOriginal && age > judging.SettleTime && age < recentTime
}

// unusedProblem is for files that would start a node, as far as anybody can tell without trying.
func unusedProblem(unused, all []*evidence.ConfigFile) failedStart {
	names := make([]string, len(unused))
	for i, f := range unused {
		names[i] = shortPath(f.Path, all)
	}
	last := unused[len(unused)-1]
	return failedStart{Problem: problemOf(last.AskIfStarted(names)), startKey: startKey{last.Path, last.Modified}}
}

// checkLogs judges the last start in each log, unless a file explains it or has been edited since.
func (c *startChecker) checkLogs(s localState, logs map[string]*logFile, isExplained map[string]bool, lastEdit, now time.Time) (found []failedStart) {
	verdicts := map[startKey][]Problem{}
	for _, path := range slices.Sorted(maps.Keys(logs)) {
		key, pid, lines := lastFailedStart(path, logs[path], s.Servers)
		isRetried := slices.ContainsFunc(s.nodes, func(l localNode) bool {
			return l.started.Sub(key.at) > judging.SettleTime
		})
		if key.at.Before(c.since) || key.at.Before(lastEdit) || now.Sub(key.at) < time.Second || isExplained[path] || isRetried {
			continue // somebody is already correcting it, or it may still be starting
		}
		if _, isKnown := c.verdicts[key]; isKnown {
			verdicts[key] = c.verdicts[key]
		} else {
			log := collect.Log{Name: fmt.Sprint("pid-", pid), Lines: lines}
			in := evidence.Input{Today: now, IsPractice: true}
			verdicts[key] = applyRules(collect.Result{At: now, Logs: []collect.Log{log}}, &in)
		}
		if all := verdicts[key]; len(all) > 0 {
			found = append(found, failedStart{Problem: withLogName(all[0], shortPath(path, nil)), startKey: key})
		}
	}
	c.verdicts = verdicts
	return found
}

func hostOf(s localState, configs []*evidence.ConfigFile) evidence.Host {
	host := evidence.Host{IPs: s.IPs, Folders: s.Folders, IsFolder: func(path string) bool {
		_, err := os.Stat(path)
		return !os.IsNotExist(err)
	}}
	for _, l := range s.nodes {
		if i := slices.IndexFunc(configs, func(f *evidence.ConfigFile) bool { return f.Path == l.config }); i >= 0 {
			l.server.File = configs[i].ConfigFile
		}
		if l.isUp {
			host.Servers = append(host.Servers, l.server)
		}
	}
	return host
}

// parse returns what a version refuses in a file. If the version is unknown, a file is good if any version takes it.
func (c *startChecker) parse(key parseKey) (refused []view.ConfigError) {
	versions := version.Spoken()
	if v, ok := version.Of(key.version); ok && slices.Contains(versions, v) {
		versions = []version.Version{v}
	}
	for i := 0; i < len(versions) && c.checker != nil; i++ {
		own := c.checker.CheckConfig(versions[i], key.file.IsSentinel, key.file.Lines)
		if i == 0 || len(own) < len(refused) {
			refused = own
		}
		if len(refused) == 0 {
			break
		}
	}
	return refused
}

// versionIn returns a server's version as version.Of reads it.
func versionIn(info map[string]string) string {
	if v := info["valkey_version"]; v != "" {
		return "valkey_version:" + v
	}
	return "redis_version:" + info["redis_version"]
}

// logPathsOf returns the existing files that a file's logfile may mean.
func logPathsOf(f *evidence.ConfigFile, shellFolders []string) (paths []string) {
	for _, path := range f.Paths("logfile", shellFolders) {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			paths = append(paths, path)
		}
	}
	return paths
}

// lastFailedStart returns the process that started last and its lines, if it never got to serve. Otherwise it returns zero values.
func lastFailedStart(path string, f *logFile, running []Process) (_ startKey, pid int, lines []string) {
	started := f.startedPIDs()
	if len(started) == 0 {
		return startKey{}, 0, nil
	}
	pid = started[len(started)-1]
	lines, _ = f.linesOf(pid)
	hasServed := slices.ContainsFunc(lines, func(line string) bool {
		return strings.Contains(line, "eady to accept connections") || strings.Contains(line, "Sentinel ID is")
	})
	if hasServed || slices.ContainsFunc(running, func(p Process) bool { return p.PID == pid }) {
		return startKey{}, 0, nil
	}
	first := slices.IndexFunc(f.lines, func(l logLine) bool { return l.pid == pid })
	return startKey{path, f.lines[first].readAt}, pid, lines
}

// withLogName tells a failed start. If the log's own line names the port or the file, that says more than the finding.
func withLogName(p Problem, name string) Problem {
	if (p.Kind == kinds.CantListen || p.Kind == kinds.NoAccess) && len(p.Quotes) > 0 {
		p.Text = say.Textf("`%s`", "`%s`", p.Quotes[0])
	}
	p.Text.En = "A node exited at once, says " + name + ": " + p.Text.En
	p.Text.Zh = name + " 显示有节点刚启动就退出了：" + p.Text.Zh
	return p
}

// shortPath returns a file's name with its folder's, and as many more as tell it from the others. Tutorials call every file redis.conf.
func shortPath(path string, others []*evidence.ConfigFile) string {
	short, folder := filepath.Base(path), filepath.Dir(path)
	isAmbiguous := func(o *evidence.ConfigFile) bool {
		return o.Path != path && strings.HasSuffix(o.Path, string(filepath.Separator)+short)
	}
	for isFirst := true; folder != filepath.Dir(folder) && (isFirst || slices.ContainsFunc(others, isAmbiguous)); isFirst = false {
		short, folder = filepath.Join(filepath.Base(folder), short), filepath.Dir(folder)
	}
	return widget.StripControls(short)
}
