package fleet

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/files"
	"redislab/node/redis/confline"
	"redislab/node/resp"
)

// saveThroughFiles makes each running node save its data, and returns the nodes with their files.
func saveThroughFiles(ctx context.Context, nodes []*Node, purpose Purpose) (SavedNodes, error) {
	all, budget := SavedNodes{}, newSizeBudget(purpose)
	for _, n := range nodes {
		if err := n.saveSnapshot(ctx, purpose); err != nil {
			return nil, n.CopyError(err)
		}
		saved, err := n.readFiles(budget)
		if err != nil {
			return nil, err
		}
		if purpose == ForCheckpoint {
			saved.ReplicaOf, err = n.unsavedReplicaOf(ctx)
		}
		if err != nil {
			return nil, n.CopyError(err)
		}
		all[n.ID()] = saved
	}
	return all, nil
}

// readFiles returns the node with its files as they are.
func (n *Node) readFiles(budget *sizeBudget) (SavedNode, error) {
	n.fleet.SyncFiles()
	budget.beginNode()
	n.process.Lock()
	defer n.process.Unlock()
	saved, _ := n.saveStatus()
	if err := saved.readFolder(n, budget); err != nil {
		return saved, n.CopyError(err)
	}
	return saved, nil
}

// unsavedReplicaOf returns the arguments of REPLICAOF for the node's present role, or nil if its files have that role.
func (n *Node) unsavedReplicaOf(ctx context.Context) ([]string, error) {
	if n.spec.Sentinel || n.spec.Cluster || n.State() != view.StateUp {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	conn := n.AdminConn()
	defer conn.Close()
	replies, err := conn.Do(ctx, []string{"CONFIG", "GET", "slaveof"})
	if err != nil {
		return nil, err
	}
	pair := replies[0].Strings()
	if len(pair) != 2 { // CONFIG was renamed
		return nil, nil
	}
	const none = "no one"
	present, inFile := cmp.Or(pair[1], none), none
	for line := range confline.All(n.readConfig()) {
		if line.Name() == "replicaof" || line.Name() == "slaveof" {
			inFile = strings.Join(line.Args(), " ")
		}
	}
	if present == inFile || !replicaOfPattern.MatchString(present) {
		return nil, nil
	}
	return strings.Fields(present), nil
}

// saveSnapshot sends SAVE to a node that runs and has data. For a checkpoint, it fails if the files would be stale.
func (n *Node) saveSnapshot(ctx context.Context, purpose Purpose) error {
	state := n.State()
	switch {
	case n.spec.Sentinel:
		return nil
	case state == view.StatePaused && purpose == ForCheckpoint:
		return say.Errorf("it is frozen and can't save its data: resume it first", "它已冻结，无法保存数据：请先 resume")
	case state != view.StateUp:
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	logins := n.knownLogins
	if purpose == ForCheckpoint { // the node would start without a password that its file lacks
		logins = n.loginsInFile
	}
	conn := n.FirstLoginConn().OrLogInWith(logins)
	defer conn.Close()
	if err := n.saveWhenIdle(ctx, conn); err != nil {
		return say.Errorf("SAVE failed: %w", "SAVE 失败：%w", err)
	}
	if purpose == ForExport {
		return nil
	}
	return n.checkRestartFindsData(ctx, conn)
}

// saveWhenIdle repeats SAVE for as long as the node is loading or saving.
func (n *Node) saveWhenIdle(ctx context.Context, conn *adminconn.Conn) (err error) {
	waitErr := n.fleet.Life.WaitUntilMet(ctx, say.Textf("the node is busy", "节点正忙"), func() []say.Text {
		var replies []resp.Value
		replies, err = conn.Do(ctx, []string{"SAVE"})
		if err != nil {
			return nil
		}
		err = replies[0].Err()
		if goredis.ErrorKind(err) == "LOADING" || strings.Contains(replies[0].Text, "already in progress") {
			return []say.Text{say.Textf("%s", "%s", err)}
		}
		return nil
	})
	return cmp.Or(waitErr, err)
}

// checkRestartFindsData fails if the node's configuration file names other data files than the node writes.
func (n *Node) checkRestartFindsData(ctx context.Context, conn *adminconn.Conn) error {
	file := n.StartSettings(nil)
	dir := file["dir"]
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(n.dir, dir)
	}
	wanted := []backend.Directive{
		{Name: "dbfilename", Value: cmp.Or(file["dbfilename"], "dump.rdb")},
		{Name: "dir", Value: filepath.Base(dir)}, // the server may know the folder by another path
	}
	if strings.EqualFold(file["appendonly"], "yes") {
		wanted = append(wanted, backend.Directive{Name: "appendonly", Value: "yes"})
	}
	for _, want := range wanted {
		replies, err := conn.Do(ctx, []string{"CONFIG", "GET", want.Name})
		if err != nil {
			return err
		}
		pair := replies[0].Strings() // empty if CONFIG was renamed
		if len(pair) == 2 && filepath.Base(pair[1]) != want.Value {
			return say.Errorf("its configuration file has another %s, so a restart would lose data: run CONFIG REWRITE",
				"配置文件中的 %s 与当前值不同，重启会丢失数据：请执行 CONFIG REWRITE", want.Name)
		}
	}
	return nil
}

// readFolder adds the node's files, except for its log and temporary files.
func (s *SavedNode) readFolder(n *Node, budget *sizeBudget) error {
	log := n.LogFile()
	_, err := os.Stat(log)
	s.HasLog = err == nil
	s.DiskFiles = map[string][]byte{}
	return fs.WalkDir(os.DirFS(n.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		path := filepath.Join(n.dir, name)
		switch {
		case err != nil, name == ".", path == log:
		case entry.IsDir():
			s.Folders = append(s.Folders, name)
		case entry.Type().IsRegular() && !strings.HasPrefix(entry.Name(), "temp-"):
			err = s.readFile(name, path, budget)
		}
		if errors.Is(err, fs.ErrNotExist) { // a file may disappear at any time
			return nil
		}
		return err
	})
}

func (s *SavedNode) readFile(name, path string, budget *sizeBudget) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if err := budget.addFile(info.Size()); err != nil {
		return err
	}
	data, err := os.ReadFile(path)
	if err == nil {
		s.DiskFiles[name] = data
	}
	return err
}

// writeFolder gives a node the saved files, and an empty log if it had one. oldDir is the folder of the saved lab.
func (s SavedNode) writeFolder(n *Node, oldDir string) error {
	if config, ok := s.DiskFiles[nodeconf.FileName(n.spec)]; ok {
		s.DiskFiles = maps.Clone(s.DiskFiles)
		s.DiskFiles[nodeconf.FileName(n.spec)] = []byte(withOwnBindAddress(string(config), n.Lease.Place()))
	}
	if err := s.WriteFiles(n.dir, oldDir, n.fleet.dir); err != nil || !s.HasLog {
		return err
	}
	log, err := os.OpenFile(n.LogFile(), os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return log.Close()
}

// WriteFiles writes the saved files to a folder. Configuration files then name newDir as the lab's folder, not oldDir.
func (s SavedNode) WriteFiles(folder, oldDir, newDir string) error {
	for _, name := range s.Folders {
		if err := os.MkdirAll(filepath.Join(folder, name), 0o755); err != nil {
			return err
		}
	}
	for name, data := range s.DiskFiles {
		path := filepath.Join(folder, name)
		if filepath.Ext(name) == filepath.Ext(nodeconf.ConfigName) {
			data = []byte(replaceDir(string(data), oldDir, newDir))
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		opts := files.ReplaceOptions{Perm: copyMode(name), NoSync: true}
		if err := files.Replace(path, bytes.NewReader(data), opts); err != nil {
			return err
		}
	}
	return nil
}

// copyMode returns the mode for the copy of a node's file. Any file but its data may hold a password or a TLS key.
func copyMode(name string) fs.FileMode {
	switch filepath.Ext(name) {
	case ".rdb", ".aof", ".manifest":
		return 0o644
	}
	return files.Private
}

// innerBindPattern matches a line that binds a process to its loopback address behind the lab's proxy.
var innerBindPattern = regexp.MustCompile(`(?m)^(bind(?:-source-addr)? +"?)(127\.0\.[1-9]\d*\.\d+)`)

// withOwnBindAddress returns a saved configuration with the inner address that the node has in this lab. Processes get
// these addresses in their order, so a removed node shifts them.
func withOwnBindAddress(config string, place backend.Place) string {
	for _, d := range place.Directives {
		if own := innerBindPattern.FindStringSubmatch(d.Name + " " + d.Value); own != nil {
			return innerBindPattern.ReplaceAllString(config, "${1}"+own[2])
		}
	}
	return config
}

// replaceDir returns a configuration that names newDir where it named oldDir, with or without quotes.
func replaceDir(config, oldDir, newDir string) string {
	opened := func(dir string) string { return strings.TrimSuffix(resp.Quote(dir), `"`) }
	return strings.NewReplacer(opened(oldDir), opened(newDir), oldDir, newDir).Replace(config)
}

// SaveConfigs returns what [Node.SavedConfig] returns, by ID.
func (fl *Fleet) SaveConfigs() map[string]string {
	configs := map[string]string{}
	for _, n := range fl.Nodes() {
		configs[n.ID()] = n.SavedConfig()
	}
	return configs
}

// RestoreConfigs is the reverse of SaveConfigs. oldDir is the folder of the saved lab.
func (fl *Fleet) RestoreConfigs(configs map[string]string, oldDir string) {
	for _, n := range fl.Nodes() {
		config := strings.ReplaceAll(configs[n.ID()], oldDir, fl.dir)
		n.savedConfig.Store(new(withOwnBindAddress(config, n.Lease.Place())))
	}
}
