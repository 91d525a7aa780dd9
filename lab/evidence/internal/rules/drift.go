package rules

import (
	"cmp"
	"path"
	"slices"

	"redislab/lab/base/bytesize"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// driftRules are about settings that a failover or a restart would change: a replica differs from its master, or a file
// from its server.
var driftRules = []rule{{
	kind: kinds.UsersDiffer, tense: Latent,
	test: inHeir(func(s, master state.Reply) (match, bool) {
		own, theirs := s.Node.FileDirectives(), master.Node.FileDirectives()
		d, _ := master.Node.FileSetting("user")
		return saying(s.Node, master.Node).quoting(d.Quote, s.InfoQuotes["role"]),
			len(own) > 0 && !s.Node.HasSetting("include") &&
				!hasDirective(own, "aclfile") && carry.LacksUsers(own, theirs)
	}),
	words: say.Text{
		En: "By their files, %s lacks an ACL user of its master %s, or gives it other rights or passwords. " +
			"A failover may lock clients out.",
		Zh: "按配置文件，%s 缺少它的主节点 %s 上的某个 ACL 用户，或权限、密码不同。故障转移后客户端可能无法使用。",
	},
	advice: advice{lesson: "replication/passwords", text: say.Text{
		En: "Compare `ACL LIST` on all servers, and create each user on each: users aren't replicated.",
		Zh: "请比较所有服务器的 `ACL LIST`，并在每台上创建每个用户：用户不会被复制。",
	}},
}, {
	kind: kinds.ReplicaDiffers, tense: Latent,
	test: inHeir(lowerLimit),
	words: say.Text{
		En: "%s has a lower %s than its master %s. Once promoted, it may refuse your clients.",
		Zh: "%s 的 %s 比它的主节点 %s 的低，被提升后可能拒绝你的客户端。",
	},
	advice: sameSettingsAdvice,
}, {
	kind: kinds.ReplicaDiffers, tense: Latent,
	test: inHeir(func(s, master state.Reply) (match, bool) {
		own, theirs := s.Node.FileDirectives(), master.Node.FileDirectives()
		isWhole := s.Info["os"] != "" && s.Info["cluster_enabled"] != "" // modules stand between these two
		lacksModule := master.Info["module"] != "" && isWhole && s.Info["module"] == "" &&
			s.Node.Version == master.Node.Version
		d, _ := s.Node.FileSetting("rename-command")
		return saying(s.Node, master.Node).quoting(master.InfoQuotes["module"], d.Quote),
			lacksModule || len(theirs) > 0 && carry.LacksAny(theirs, own, "rename-command")
	}),
	words: say.Text{
		En: "%s lacks commands that its master %s has, through rename-command or a missing module.",
		Zh: "%s 缺少它的主节点 %s 上有的命令，原因是 rename-command 或缺少模块。",
	},
	advice: sameSettingsAdvice, unless: found(kinds.RenamedCommand),
}, {
	kind: kinds.ReplicaDiffers, tense: Latent, effect: RisksData, unless: found(kinds.NoPersistence),
	test: inHeir(func(s, master state.Reply) (match, bool) {
		return saying(s.Node, master.Node).quoting(s.Quotes("save aof_enabled")...),
			keepsNothing(s) && master.Get("aof_enabled") == 1
	}),
	words: say.Text{
		En: "%s has no persistence, unlike its master %s. Once promoted, it would come back empty from a restart, " +
			"and erase its replicas.",
		Zh: "%s 没有开启持久化，而它的主节点 %s 开启了。它被提升后一旦重启，就会空着启动，并清空从节点的数据。",
	},
	advice: sameSettingsAdvice,
}, {
	kind: kinds.WritableReplica, tense: Latent, effect: RisksData,
	test: inState(writableReplicas),
	words: say.Text{
		En: "The replica %s accepts writes. A client that has missed a failover gets no error there, " +
			"and a resync erases what it wrote.",
		Zh: "从节点 %s 接受写入。没有跟上故障转移的客户端在那里不会收到错误，而全量复制会清除它写入的数据。",
	},
	advice: advice{lesson: "replication/read-only", text: say.Text{
		En: "Set replica-read-only to yes on every server, unless your application needs to write there.",
		Zh: "除非应用确实需要写入从节点，否则请在每台服务器上把 replica-read-only 设为 yes。",
	}},
}, {
	kind: kinds.SmallBuffer, tense: Latent, unless: found(kinds.BufferLimit),
	test: inState(smallReplicaBuffer),
	words: say.Text{
		En: "%s lets only %s pile up for a replica. Under writes, a full resync from it may never finish.",
		Zh: "%s 只允许为从节点积压 %s。有写入时，从它全量复制可能永远无法完成。",
	},
	advice: bufferLimitAdvice, explains: explainedByLink,
}, {
	kind: kinds.FileDiffers, tense: Latent, effect: RisksData,
	test: certainChange, words: restartChangeWords, advice: restartChangeAdvice,
}, {
	kind: kinds.FileDiffers, standing: question, tense: Latent, unless: found(kinds.FileDiffers),
	test: possibleChange, words: restartChangeWords, advice: restartChangeAdvice,
}, {
	kind: kinds.FileDiffers, standing: question, tense: Latent,
	test: inEach(unsavedUsers),
	words: say.Text{
		En: "Commands have changed the users of %s, and none has saved them. Unless its files have the same change, " +
			"a restart undoes it.",
		Zh: "%s 的用户被命令修改过，但从未保存。除非文件里也做了同样的修改，否则重启后会还原。",
	},
	advice: restartChangeAdvice,
}, {
	kind: kinds.FileDiffers, standing: question, tense: Latent,
	test: inEach(staleSentinelFile),
	words: say.Text{
		En: "%s monitors %s at %s, but its file doesn't. If it restarts with that file, it watches the wrong node, or none.",
		Zh: "%s 监控的 %s 位于 %s，但它的文件里不是这样。如果用这个文件重启，它会监控错误的节点，或者不再监控。",
	},
	advice: restartChangeAdvice,
}, {
	kind: kinds.BadConfig, tense: Latent, unless: found(kinds.BadConfig),
	test: refusedLines(true), words: say.Text{En: "%s", Zh: "%s"},
	advice: advice{text: say.Text{
		En: "Correct the file before the next restart, and the template too if the file is generated.",
		Zh: "请在下次重启之前改正该文件。如果文件是生成的，模板也要修改。",
	}},
}, {
	kind: kinds.BadConfig, standing: question, tense: Latent,
	test: refusedLines(false), words: say.Text{En: "%s", Zh: "%s"}, advice: spellingAdvice,
}, {
	kind: kinds.BadConfig, standing: question, tense: Latent,
	test: inEach(func(_ *state.State, n *state.Node) (match, bool) {
		own := n.FileDirectives()
		i := slices.IndexFunc(own, func(d carry.Directive) bool {
			return d.Name != "" && d.Args == nil && !carry.IsKnown(d.Name)
		})
		if i < 0 || n.Now().Reply == nil ||
			slices.ContainsFunc(n.Sources, func(s *state.Source) bool { return s.IsWholeConfig }) {
			return match{}, false
		}
		return saying(n, own[i].Name).quoting(n.Now().Reply.InfoQuotes["config_file"]), true
	}),
	words: say.Text{
		En: "The file of %s has the unknown directive %s. If its server doesn't know that either, it can't restart.",
		Zh: "%s 的配置里有未知的指令 %s。如果它的服务器也不认识，就无法重启。",
	},
	advice: spellingAdvice,
}, {
	kind: kinds.SharedFiles, tense: Latent, effect: RisksData,
	test: inState(sharedDataFiles),
	words: say.Text{
		En: "%s and %s have the same dir and %s, so each may overwrite the other's data.",
		Zh: "%s 和 %s 的 dir 与 %s 相同，可能互相覆盖数据。",
	},
	advice: advice{text: say.Text{En: "Give each server on a host its own `dir`.", Zh: "请为同一台主机上的每台服务器设置各自的 `dir`。"}},
}}

var restartChangeWords = say.Text{
	En: "%s runs with `%s %s`, but its file %s. Unless its command line overrides that, " +
		"a restart changes it, which can lose data or stop clients.",
	Zh: "%s 正以 `%s %s` 运行，而它的配置文件里%s。除非命令行覆盖了这一项，否则重启会改变它，可能丢失数据或影响客户端。",
}

var restartChangeAdvice = advice{lesson: "single/append-only", text: say.Text{
	En: "Make the file agree with the running server before any restart, and the template too if the file is generated.",
	Zh: "重启之前，请让配置文件与运行中的服务器一致。如果文件是生成的，模板也要修改。",
}}

var spellingAdvice = advice{text: say.Text{
	En: "Check the spelling against the manual of the server's version.",
	Zh: "请对照服务器所用版本的手册检查拼写。",
}}

var lineEndsAdvice = advice{text: say.Text{
	En: "Check the server's own copy with `file redis.conf`, and convert it with `tr '\\r' '\\n'`.",
	Zh: "请用 `file redis.conf` 检查服务器上的文件，并用 `tr '\\r' '\\n'` 转换它。",
}}

var sameSettingsAdvice = advice{text: say.Text{
	En: "Give all servers of a shard the same settings, in their files and while they run: roles change.",
	Zh: "角色会变，请让同一分片的所有服务器在配置文件里和运行时都使用相同的设置。",
}}

// inHeir is a test that compares a replica which may be promoted with its master. The first replica of a master speaks
// for the others.
type inHeir func(replica, master state.Reply) (match, bool)

func (f inHeir) matches(st *state.State, _ *rule) (all []match) {
	for _, master := range st.Replies() {
		for _, n := range st.ReplicasOf(master.Node) {
			if !isHeir(st, n) {
				continue
			}
			if m, ok := f(n.Reply(), master); ok {
				all = append(all, m.about(n))
				break
			}
		}
	}
	return all
}

// writableReplicas finds those that may be promoted. In practice, where people write to any node by hand, it also finds
// the others.
func writableReplicas(st *state.State) (all []match) {
	isWritable := func(s, _ state.Reply) (match, bool) {
		return saying(s.Node).quoting(s.InfoQuotes["slave_read_only"]),
			s.Info["slave_read_only"] == "0" && s.Info["cluster_enabled"] != "1"
	}
	if !st.IsPractice {
		return inHeir(isWritable).matches(st, nil)
	}
	for _, s := range st.Replies() {
		if m, ok := isWritable(s, state.Reply{}); ok {
			all = append(all, m.about(s.Node))
		}
	}
	return all
}

func hasDirective(all []carry.Directive, name string) bool {
	return slices.ContainsFunc(all, func(d carry.Directive) bool { return d.Name == name })
}

// sizeOf returns a setting that is a number or a size, or 0 if it is unknown.
func sizeOf(s state.Reply, name string) int64 {
	size, _ := bytesize.Parse(s.Value(name))
	return size
}

func lowerLimit(s, master state.Reply) (match, bool) {
	for _, name := range []string{"maxclients", "maxmemory-clients", "proto-max-bulk-len", "client-query-buffer-limit"} {
		needed := sizeOf(master, name)
		if name == "maxclients" {
			needed = min(needed, 2*master.Get("connected_clients"))
		}
		if limit := sizeOf(s, name); limit > 0 && limit < needed {
			return saying(s.Node, name, master.Node).quoting(s.Quotes(name)...).quoting(master.Quotes(name)...), true
		}
	}
	return match{}, false
}

// smallReplicaBuffer finds the first server with replication whose hard limit for replicas is a thirtieth of the
// default.
func smallReplicaBuffer(st *state.State) []match {
	const small = 8 << 20
	for _, s := range st.Replies() {
		var limit state.Setting
		for _, d := range s.Node.Settings {
			if d.Name == "client-output-buffer-limit" && len(d.Args) == 4 && (d.Args[0] == "slave" || d.Args[0] == "replica") {
				limit = d
			}
		}
		if len(limit.Args) == 0 || len(s.Node.Replicas) == 0 && !isHeir(st, s.Node) {
			continue
		}
		if size, _ := bytesize.Parse(limit.Args[1]); size > 0 && size < small {
			return []match{saying(s.Node, bytesize.Format(size)).about(s.Node).quoting(limit.Quote)}
		}
	}
	return nil
}

// sharedDataFiles finds two processes of one host that write the same file. Containers have the same process ID, and
// their own folders.
func sharedDataFiles(st *state.State) (all []match) {
	first := map[[4]string]state.Reply{}
	for _, s := range st.Replies() {
		name, file := "dbfilename", ""
		if s.Get("aof_enabled") == 1 { // the files in that folder begin with appendfilename
			name, file = "appenddirname", s.Value("appendfilename")
		}
		key := [4]string{s.Node.Host, s.Value("dir"), s.Value(name), file}
		if !path.IsAbs(key[1]) || key[0] == "" || key[2] == "" || keepsNothing(s) {
			continue
		}
		o := cmp.Or(first[key], s)
		areOnOneHost := st.IsPractice || min(o.Get("process_id"), s.Get("process_id")) >= state.MinHostPID
		if first[key] = o; o.Info["process_id"] != s.Info["process_id"] && areOnOneHost {
			all = append(all, saying(o.Node, s.Node, name).about(s.Node).quoting(o.Quotes("dir "+name)...).
				quoting(s.Quotes("dir "+name)...))
		}
	}
	return all
}

// refusedLines returns a test that finds the lines which the real server is certain to refuse, or the others.
func refusedLines(areCertain bool) inState {
	return func(st *state.State) (all []match) {
		for _, bad := range st.Refused {
			if bad.IsCertain == areCertain {
				m := saying(bad.Text).about(bad.Node).quoting(bad.Quote)
				if bad.IsOfLineEnds {
					m.advice = &lineEndsAdvice
				}
				all = append(all, m)
			}
		}
		return all
	}
}
