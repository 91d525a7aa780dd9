package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"redislab/lab/internal/bytesize"
	"redislab/lab/internal/carry"
	"redislab/lab/view"
)

// driftRules are about settings that a failover or a restart would change: a replica differs from its master, or a file from its server.
var driftRules = []rule{{
	kind: "users-differ", tense: Latent,
	test: inHeir(func(s, master serverReply) (match, bool) {
		own, theirs := s.node.fileDirectives(), master.node.fileDirectives()
		d, _ := master.node.fileSetting("user")
		return saying(s.node, master.node).quoting(d.Quote, s.infoQuotes["role"]), len(own) > 0 && !s.node.hasSetting("include") &&
			!hasDirective(own, "aclfile") && carry.LacksUsers(own, theirs)
	}),
	words: Text{"By their files, %s lacks an ACL user of its master %s, or gives it other rights or passwords. A failover may lock clients out.",
		"按配置文件，%s 缺少它的主节点 %s 上的某个 ACL 用户，或权限、密码不同。故障转移后客户端可能无法使用。"},
	advice: advice{lesson: "replication/passwords", text: Text{"Compare `ACL LIST` on all servers, and create each user on each: users aren't replicated.",
		"请比较所有服务器的 `ACL LIST`，并在每台上创建每个用户：用户不会被复制。"}},
}, {
	kind: "replica-differs", tense: Latent,
	test: inHeir(lowerLimit),
	words: Text{"%s has a lower %s than its master %s. Once promoted, it may refuse your clients.",
		"%s 的 %s 比它的主节点 %s 的低，被提升后可能拒绝你的客户端。"},
	advice: sameSettingsAdvice,
}, {
	kind: "replica-differs", tense: Latent,
	test: inHeir(func(s, master serverReply) (match, bool) {
		own, theirs := s.node.fileDirectives(), master.node.fileDirectives()
		lacksModule := master.info["module"] != "" && s.info["os"] != "" && s.info["module"] == "" && s.node.Version == master.node.Version
		d, _ := s.node.fileSetting("rename-command")
		return saying(s.node, master.node).quoting(master.infoQuotes["module"], d.Quote), lacksModule || len(theirs) > 0 && carry.LacksAny(theirs, own, "rename-command")
	}),
	words:  Text{"%s lacks commands that its master %s has, through rename-command or a missing module.", "%s 缺少它的主节点 %s 上有的命令，原因是 rename-command 或缺少模块。"},
	advice: sameSettingsAdvice, unless: found("renamed-command"),
}, {
	kind: "replica-differs", tense: Latent, effect: risksData, unless: found("no-persistence"),
	test: inHeir(func(s, master serverReply) (match, bool) {
		return saying(s.node, master.node).quoting(s.quotes("save aof_enabled")...), s.keepsNothing() && master.get("aof_enabled") == 1
	}),
	words: Text{"%s has no persistence, unlike its master %s. Once promoted, it would come back empty from a restart, and erase its replicas.",
		"%s 没有开启持久化，而它的主节点 %s 开启了。它被提升后一旦重启，就会空着启动，并清空从节点的数据。"},
	advice: sameSettingsAdvice,
}, {
	kind: "writable-replica", tense: Latent, effect: risksData,
	test: inHeir(func(s, _ serverReply) (match, bool) {
		return saying(s.node).quoting(s.infoQuotes["slave_read_only"]), s.info["slave_read_only"] == "0" && s.info["cluster_enabled"] != "1"
	}),
	words: Text{"The replica %s accepts writes. A client that has missed a failover gets no error there, and a resync erases what it wrote.",
		"从节点 %s 接受写入。没有跟上故障转移的客户端在那里不会收到错误，而全量同步会抹掉它写入的数据。"},
	advice: advice{lesson: "replication/read-only", text: Text{"Set replica-read-only to yes on every server, unless your application needs to write there.",
		"除非应用确实需要写入从节点，否则请在每台服务器上把 replica-read-only 设为 yes。"}},
}, {
	kind: "small-buffer", tense: Latent, unless: found(kindBufferLimit),
	test: inState(smallReplicaBuffer),
	words: Text{"%s lets only %s pile up for a replica. Under writes, a full resync from it may never finish.",
		"%s 只允许为从节点积压 %s。有写入时，从它全量同步可能永远无法完成。"},
	advice: bufferLimitAdvice, explains: explainedByLink,
}, {
	kind: "file-differs", tense: Latent, effect: risksData,
	test: inEach(fileDrift),
	words: Text{"%s runs with `%s %s`, but its file has `%[2]s %[4]s`. Unless its command line overrides that, a restart changes it, which can lose data.",
		"%s 正以 `%s %s` 运行，而它的配置文件里是 `%[2]s %[4]s`。除非命令行覆盖了这一项，否则重启会改变它，可能丢失数据。"},
	advice: advice{lesson: "single/append-only", text: Text{"Make the file agree with the running server before any restart, and the template too if the file is generated.",
		"重启之前，请让配置文件与运行中的服务器一致。如果文件是生成的，模板也要修改。"}},
}, {
	kind: kindBadConfig, tense: Latent, unless: found(kindBadConfig),
	test: refusedLines(true), words: Text{"%s", "%s"},
	advice: advice{text: Text{"Correct the file before the next restart, and the template too if the file is generated.",
		"请在下次重启之前改正该文件。如果文件是生成的，模板也要修改。"}},
}, {
	kind: kindBadConfig, standing: question, tense: Latent,
	test: refusedLines(false), words: Text{"%s", "%s"}, advice: spellingAdvice,
}, {
	kind: kindBadConfig, standing: question, tense: Latent,
	test: inEach(func(_ *state, n *Node) (match, bool) {
		own := n.fileDirectives()
		i := slices.IndexFunc(own, func(d carry.Directive) bool { return d.Name != "" && d.Args == nil && !carry.IsKnown(d.Name) })
		if i < 0 || n.now().reply == nil || slices.ContainsFunc(n.sources, func(s *source) bool { return s.isWholeConfig }) {
			return match{}, false
		}
		return saying(n, own[i].Name).quoting(n.now().reply.infoQuotes["config_file"]), true
	}),
	words: Text{"The file of %s has the unknown directive %s. If its server doesn't know that either, it can't restart.",
		"%s 的配置里有未知的指令 %s。如果它的服务器也不认识，就无法重启。"},
	advice: spellingAdvice,
}, {
	kind: "shared-files", tense: Latent, effect: risksData,
	test:   inState(sharedDataFiles),
	words:  Text{"%s and %s have the same dir and %s, so each may overwrite the other's data.", "%s 和 %s 的 dir 与 %s 相同，可能互相覆盖数据。"},
	advice: advice{text: Text{"Give each server on a host its own `dir`.", "请为同一台主机上的每台服务器设置各自的 `dir`。"}},
}}

var spellingAdvice = advice{text: Text{"Check the spelling against the manual of the server's version.", "请对照服务器所用版本的手册检查拼写。"}}

var sameSettingsAdvice = advice{text: Text{"Give all servers of a shard the same settings, in their files and while they run: roles change.",
	"角色会变，请让同一分片的所有服务器在配置文件里和运行时都使用相同的设置。"}}

// inHeir is a test that compares a replica which may be promoted with its master. The first replica of a master speaks for the others.
type inHeir func(replica, master serverReply) (match, bool)

func (f inHeir) matches(st *state, _ *rule) (all []match) {
	for _, master := range st.replies() {
		for _, n := range st.replicasOf(master.node) {
			if !st.isHeir(n) {
				continue
			}
			if m, ok := f(n.reply(), master); ok {
				all = append(all, m.about(n))
				break
			}
		}
	}
	return all
}

// fileDirectives returns what the node's configuration files have, with stand-ins for secrets.
func (n *Node) fileDirectives() (all []carry.Directive) {
	for _, s := range n.sources {
		if s.kind == configSource {
			all = append(all, s.directives...)
		}
	}
	return all
}

func hasDirective(all []carry.Directive, name string) bool {
	return slices.ContainsFunc(all, func(d carry.Directive) bool { return d.Name == name })
}

// size returns a setting that is a number or a size, or 0 if it is unknown.
func (s serverReply) size(name string) int64 {
	size, _ := bytesize.Parse(s.value(name))
	return size
}

func lowerLimit(s, master serverReply) (match, bool) {
	for _, name := range []string{"maxclients", "maxmemory-clients", "proto-max-bulk-len", "client-query-buffer-limit"} {
		needed := master.size(name)
		if name == "maxclients" {
			needed = min(needed, 2*master.get("connected_clients"))
		}
		if limit := s.size(name); limit > 0 && limit < needed {
			return saying(s.node, name, master.node).quoting(s.quotes(name)...).quoting(master.quotes(name)...), true
		}
	}
	return match{}, false
}

// smallReplicaBuffer finds the first server with replication whose hard limit for replicas is a thirtieth of the default.
func smallReplicaBuffer(st *state) []match {
	const small = 8 << 20
	for _, s := range st.replies() {
		var limit Setting
		for _, d := range s.node.Settings {
			if d.Name == "client-output-buffer-limit" && len(d.Args) == 4 && (d.Args[0] == "slave" || d.Args[0] == "replica") {
				limit = d
			}
		}
		if len(limit.Args) == 0 || len(s.node.replicas) == 0 && !st.isHeir(s.node) {
			continue
		}
		if size, _ := bytesize.Parse(limit.Args[1]); size > 0 && size < small {
			return []match{saying(s.node, bytesize.Format(size)).about(s.node).quoting(limit.Quote)}
		}
	}
	return nil
}

// fileDrift finds a line in a server's file by which a restart would lose its data, its role or its address.
func fileDrift(st *state, n *Node) (match, bool) {
	s := n.reply()
	if s.source == nil || n.isSentinel || s.info["config_file"] == "" || n.hasSetting("include") {
		return match{}, false
	}
	drift := func(d Setting, running string, q Quote) (match, bool) {
		return saying(n, d.Name, running, strings.Join(d.Args, " ")).about(n).quoting(q, d.Quote), true
	}
	appendOnly := map[string]string{"0": "no", "1": "yes"}[s.info["aof_enabled"]]
	if d, ok := n.fileSetting("appendonly"); ok && appendOnly != "" && !strings.EqualFold(d.Args[0], appendOnly) {
		return drift(d, appendOnly, s.infoQuotes["aof_enabled"])
	}
	for _, name := range []string{"dir", "dbfilename", "appenddirname", "appendfilename"} {
		d, isInFile := n.fileSetting(name)
		running, isKnown := s.setting(name)
		isComparable := isInFile && isKnown && (name != "dir" || path.IsAbs(d.Args[0]) && path.Base(d.Args[0]) != path.Base(running.Args[0])) // links
		if isComparable && d.Args[0] != running.Args[0] {
			return drift(d, running.Args[0], running.Quote)
		}
	}
	if d, ok := n.fileSetting("maxmemory"); ok {
		limit, _ := bytesize.Parse(d.Args[0])
		isLower := s.info["maxmemory"] == "0" || limit < s.get("maxmemory")
		if limit > 0 && isLower && limit < s.countedMemory() {
			return drift(d, s.info["maxmemory"], s.infoQuotes["used_memory"])
		}
	}
	d, _ := n.fileSetting("slaveof")
	if newer, ok := n.fileSetting("replicaof"); ok {
		d = newer
	}
	if d.Name != "" && n.Role == view.Master && !st.isCluster {
		return drift(d, "no one", s.infoQuotes["role"])
	}
	return match{}, false
}

// sharedDataFiles finds two processes of one host that write the same file. Containers have the same process ID, and their own folders.
func sharedDataFiles(st *state) (all []match) {
	first := map[[4]string]serverReply{}
	for _, s := range st.replies() {
		name, file := "dbfilename", ""
		if s.get("aof_enabled") == 1 { // the files in that folder begin with appendfilename
			name, file = "appenddirname", s.value("appendfilename")
		}
		key := [4]string{s.node.Host, s.value("dir"), s.value(name), file}
		if !path.IsAbs(key[1]) || key[0] == "" || key[2] == "" || s.keepsNothing() {
			continue
		}
		o := cmp.Or(first[key], s)
		areOnOneHost := st.isPractice || min(o.get("process_id"), s.get("process_id")) >= minHostPID
		if first[key] = o; o.info["process_id"] != s.info["process_id"] && areOnOneHost {
			all = append(all, saying(o.node, s.node, name).about(s.node).quoting(o.quotes("dir "+name)...).quoting(s.quotes("dir "+name)...))
		}
	}
	return all
}
