package deploy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/node/redis/confline"
)

// valueChange gives a key of the chart a new value.
type valueChange struct {
	key   string
	value any
	how   say.Text // takes the place of "set KEY to VALUE", for a value that is long or may have a password
}

// repair is the fix of a flaw.
type repair []valueChange

// flaw records something that is wrong in the values. If it is fatal, no pod gets ready.
func (r *release) flaw(text say.Text, fix repair, isFatal bool) {
	if slices.ContainsFunc(r.Flaws, func(f Flaw) bool { return strings.HasPrefix(f.Text.En, text.En) }) {
		return
	}
	if isFatal {
		r.broken = append(r.broken, len(r.Flaws))
	}
	id := r.userKey(fix[0].key)
	r.repairs[id] = fix
	text = say.Textf("%s %s", "%s%s", text, r.step(fix))
	r.Flaws = append(r.Flaws, Flaw{Text: text, Fix: []Change{{Kind: FixFlaw, Value: id}}})
}

// dropBroken leaves out all processes if a flaw keeps the chart from being installed, or its first pod from getting ready.
func (r *release) dropBroken() {
	for _, i := range r.broken {
		r.Flaws[i].CannotStart = lists.Map(r.Processes, func(p *Process) string { return p.Name })
	}
	if len(r.broken) > 0 && !r.keepsFailed {
		r.Processes = nil
	}
}

// edit is the editor of a release.
func (r *release) edit(c Change) (edit, bool) {
	var changes []valueChange
	var first, remarks []say.Text
	switch c.Kind {
	case SetDirective, RemoveDirective:
		changes = r.changeDirective(c)
	case AddReplicas:
		changes, remarks = r.addReplicas(c.Count)
	case AddSentinels:
		first, changes = r.upgrade()
		more, notes := r.addSentinels(c.Count)
		changes, remarks = append(changes, more...), notes
	case KeepData:
		first, changes = []say.Text{NewVolumeWarning}, r.keepData(c.On)
	case SpreadOverHosts:
		changes = r.spread()
	case FixFlaw:
		changes = r.repairs[c.Value]
	}
	changes = lists.Filter(changes, func(a valueChange) bool { return a.how.En != "" || fmt.Sprint(r.values[a.key]) != fmt.Sprint(a.value) })
	if len(changes) == 0 {
		return edit{}, false
	}
	files, ok := r.write(changes)
	return edit{steps: slices.Concat(first, []say.Text{r.step(changes)}, remarks), files: files}, ok
}

// step returns the sentences that tell the user to make changes.
func (r *release) step(changes []valueChange) say.Text {
	var files []string
	byFile := map[string][]say.Text{}
	for _, a := range changes {
		file, _ := r.placeOf(a.key)
		how := cmp.Or(a.how, say.Textf("set `%s` to `%s`", "把 `%s` 设为 `%s`", r.userKey(a.key), inYAML(a.value)))
		files, byFile[file] = lists.AppendNew(files, file), lists.AppendNew(byFile[file], how)
	}
	return say.Join(lists.Map(files, func(file string) say.Text {
		return say.Textf("In %s, %s.", "在 %s 里%s。", file, joinClauses(byFile[file]))
	}), " ", "")
}

func joinClauses(clauses []say.Text) say.Text {
	last := len(clauses) - 1
	if last == 0 {
		return clauses[0]
	}
	return say.Textf("%s, and %s", "%s，并%s", say.Join(clauses[:last], ", ", "，"), clauses[last])
}

// inYAML returns a value as the user has to type it.
func inYAML(value any) string {
	text, isText := value.(string)
	docs, _ := helmDocuments("a: " + text)
	switch {
	case !isText || len(docs) == 1 && docs[0]["a"] == text:
		return strings.Replace(fmt.Sprint(value), "<nil>", "null", 1)
	case strings.Contains(text, `"`):
		return "'" + text + "'"
	}
	return `"` + text + `"`
}

// placeOf returns the file that has the last word on a key. If that is a helm command's, it also returns the value that the command sets.
func (r *release) placeOf(key string) (file, setting string) {
	for _, command := range r.source.commands {
		for _, s := range command.settings() {
			if s[0] == r.userKey(key) {
				return command.file, s[0] + "=" + s[1]
			}
		}
	}
	return r.source.file, ""
}

// write returns the new texts of the files. It reports false if a change doesn't fit there.
func (r *release) write(changes []valueChange) (files map[string]string, ok bool) {
	v := r.source
	text, _ := r.read(v.file)
	docs, _ := helmDocuments(text)
	tree := subtree(docs[v.doc], v.path...)
	if len(v.path) > 0 { // an Application may have had its values as a text
		mergeValues(tree, v.tree)
	}
	files = map[string]string{}
	for _, a := range changes {
		file, setting := r.placeOf(a.key)
		if r.oldKeys != nil && r.oldKeys[a.key] == "" && !strings.HasPrefix(a.key, "master.") || setting != "" && a.how.En != "" {
			return nil, false
		}
		if setting == "" {
			setValue(tree, r.userKey(a.key), a.value)
			continue
		}
		command, _ := r.read(file)
		files[file] = strings.ReplaceAll(cmp.Or(files[file], command), setting, fmt.Sprint(r.userKey(a.key), "=", a.value))
	}
	// The comments may be what names the chart.
	parts := []string{strings.Join(commentLine.FindAllString(text, -1), "\n") + "\n"}
	for _, doc := range docs {
		data, err := yaml.Marshal(doc)
		if err != nil {
			return nil, false
		}
		parts = append(parts, string(data))
	}
	files[v.file] = strings.Join(parts, "---\n")
	return files, true
}

func (r *release) servers() []*Process {
	return lists.Filter(r.Processes, func(p *Process) bool { return !p.IsSentinel })
}

// podsKey returns the key for the number of pods that each have a server and a sentinel.
func (r *release) podsKey() string {
	if r.name == "redis-ha" {
		return "replicas"
	}
	return "replica.replicaCount"
}

// replicated returns what makes a standalone release of Bitnami's one with replicas.
func (r *release) replicated() []valueChange {
	if r.values["architecture"] != "standalone" {
		return nil
	}
	return []valueChange{{key: "architecture", value: "replication"}}
}

func (r *release) addReplicas(count int) ([]valueChange, []say.Text) {
	masters := len(lists.Filter(r.servers(), func(p *Process) bool { return p.Master == "" }))
	switch {
	case len(r.servers()) >= masters*(count+1):
		return nil, nil
	case r.isCluster():
		remark := say.Textf("To add the nodes to a running cluster, also set `%s` for that upgrade.", "要把节点加入运行中的集群，那次升级时还要设置 `%s`。",
			r.userKey("cluster.update.addNodes"))
		return []valueChange{{key: "cluster.nodes", value: masters * (count + 1)}, {key: "cluster.replicas", value: count}}, []say.Text{remark}
	case r.hasSentinels():
		return []valueChange{{key: r.podsKey(), value: count + 1}}, nil
	}
	return append(r.replicated(), valueChange{key: "replica.replicaCount", value: count}), nil
}

// upgrade returns what moves the values of Bitnami's redis before version 14 to a current chart, whose keys r uses from then on.
func (r *release) upgrade() (steps []say.Text, changes []valueChange) {
	if r.oldKeys == nil {
		return nil, nil
	}
	for _, key := range sortedKeys(r.oldKeys) {
		isNeeded := r.used[key] && r.values[key] != nil && !strings.HasPrefix(key, "master.") && key != "replica.replicaCount"
		old, today := r.oldKeys[key], key
		if !isNeeded || old == today {
			continue
		}
		if strings.Replace(old, "slave.", "replica.", 1) == today {
			old, today = "slave", "replica"
		}
		how := say.Textf("rename `%s` to `%s`", "把 `%s` 改名为 `%s`", r.prefix+old, r.prefix+today)
		changes = append(changes, valueChange{key, r.values[key], how})
	}
	r.oldKeys = nil
	r.values["architecture"] = "standalone" // so that the new key is written
	return []say.Text{say.Textf("Upgrade to a current version of the chart.", "把 chart 升级到当前版本。")}, changes
}

func (r *release) addSentinels(count int) (changes []valueChange, remarks []say.Text) {
	if r.isCluster() || r.hasSentinels() && len(r.servers()) >= count {
		return nil, nil
	}
	if !r.hasSentinels() {
		master := masterWord(r.product)
		changes = append(r.replicated(), valueChange{key: "sentinel.enabled", value: true})
		count = max(count, r.count("replica.replicaCount", count))
		remarks = append(remarks, say.Textf("The chart then makes new pods and volumes from the values under `%s`, and ignores those under `%s`. "+
			"Move your data, and let clients ask the sentinels for the master.",
			"之后 chart 会按 `%s` 下的值新建 Pod 和卷，并忽略 `%s` 下的值。请迁移数据，并让客户端向哨兵查询主节点。", r.userKey("replica"), r.userKey(master)))
	}
	changes = append(changes, valueChange{key: r.podsKey(), value: count})
	if majority := count/2 + 1; r.count("sentinel.quorum", 2) != majority {
		changes = append(changes, valueChange{key: "sentinel.quorum", value: majority})
	}
	return changes, remarks
}

// sectionsOf returns the sections of the values that configure the named servers, or all servers.
func (r *release) sectionsOf(names []string) (sections []string) {
	for _, p := range r.servers() {
		switch {
		case len(names) > 0 && !slices.Contains(names, p.Name):
		case r.isCluster() || r.name == "redis-ha":
			sections = lists.AppendNew(sections, r.product)
		case p.Master == "" && !r.hasSentinels():
			sections = lists.AppendNew(sections, masterWord(r.product))
		default:
			sections = lists.AppendNew(sections, "replica")
		}
	}
	return sections
}

func (r *release) keepData(names []string) (changes []valueChange) {
	for _, section := range r.sectionsOf(names) {
		key := section + ".persistence.enabled"
		if r.name == "redis-ha" {
			key = "persistentVolume.enabled"
		} else if r.isCluster() {
			key = "persistence.enabled"
		}
		if !r.flag(key, true) {
			changes = append(changes, valueChange{key: key, value: true})
		}
	}
	return changes
}

// spread returns what forbids two pods on one host. Bitnami's preset can't keep a master from its replicas, which are another StatefulSet.
func (r *release) spread() []valueChange {
	sections := r.sectionsOf(nil)
	switch {
	case len(sections) != 1 || r.isSpread() || r.isSet("affinity") && r.name == "redis-ha" || r.isSet(sections[0]+".affinity"):
		return nil
	case r.name == "redis-ha":
		return []valueChange{{key: "hardAntiAffinity", value: true}}
	}
	return []valueChange{{key: sections[0] + ".podAntiAffinityPreset", value: "hard"}}
}

func (r *release) isSpread() bool {
	return r.values["hardAntiAffinity"] == true || r.values["replica.podAntiAffinityPreset"] == "hard" ||
		r.values[r.product+".podAntiAffinityPreset"] == "hard"
}

// changeDirective returns what sets or removes a directive, in the value that has the last word on it.
func (r *release) changeDirective(c Change) (changes []valueChange) {
	option, isSentinel := strings.CutPrefix(c.Directive, "sentinel ")
	isOnSentinel := slices.ContainsFunc(r.Processes, func(p *Process) bool { return p.IsSentinel && slices.Contains(c.On, p.Name) })
	if isSentinel || isOnSentinel {
		return r.changeSentinel(c, option)
	}
	if c.Kind == SetDirective && !slices.ContainsFunc(r.servers(), func(p *Process) bool { return p.get(c.Directive) != c.Value }) {
		return nil
	}
	switch {
	case r.name == "redis-ha" && r.isSet("redis.customConfig"):
		return r.changeLine("redis.customConfig", "", c)
	case r.name == "redis-ha":
		return r.changeEntry("redis.config."+c.Directive, c)
	case r.isCluster() && c.Directive == "appendonly" && c.Kind == SetDirective:
		return []valueChange{{key: r.product + ".useAOFPersistence", value: c.Value}}
	case r.isCluster():
		return r.changeLine(r.product+".configmap", "", c)
	}
	sections := r.sectionsOf(c.On)
	for _, section := range sections {
		for _, a := range r.changeBitnami(section, len(sections) == len(r.sectionsOf(nil)), c) {
			if !slices.ContainsFunc(changes, func(other valueChange) bool { return other.key == a.key }) {
				changes = append(changes, a)
			}
		}
	}
	return changes
}

// changeBitnami changes a directive for one section of Bitnami's redis or valkey.
func (r *release) changeBitnami(section string, isForAll bool, c Change) []valueChange {
	has := func(directives [][]string) bool {
		return slices.ContainsFunc(directives, func(words []string) bool { return words[0] == c.Directive })
	}
	own, flags := section+".configuration", section+".extraFlags"
	isInOwn, isInCommon := has(r.conf(own, "")), has(r.conf("commonConfiguration", defaultCommon))
	switch {
	case has(r.parseFlags(r.list(flags))):
		return r.changeFlag(flags, c)
	case isInCommon && (r.hasSentinels() || c.Kind == RemoveDirective && !isInOwn), !isInOwn && isForAll && r.isSet("commonConfiguration"):
		return r.changeLine("commonConfiguration", defaultCommon, c)
	}
	return r.changeLine(own, "", c)
}

func (r *release) changeSentinel(c Change, option string) []valueChange {
	key := map[string]string{"quorum": "sentinel.quorum", "down-after-milliseconds": "sentinel.downAfterMilliseconds",
		"failover-timeout": "sentinel.failoverTimeout", "parallel-syncs": "sentinel.parallelSyncs"}[option]
	text := "sentinel.configuration"
	if r.name == "redis-ha" {
		text = "sentinel.customConfig"
	}
	isInText := strings.Contains(r.text(text, ""), c.Directive) || r.name == "redis-ha" && r.isSet(text)
	switch {
	case !r.hasSentinels() || c.Kind == SetDirective && key == "":
		return nil
	case isInText && option != "quorum":
		c.Value = r.masterName() + " " + c.Value
		return r.changeLine(text, "", c)
	case r.name == "redis-ha" && option != "quorum":
		key = "sentinel.config." + option
	}
	if c.Kind == RemoveDirective {
		return r.changeEntry(key, c)
	}
	return []valueChange{{key: key, value: number(c.Value)}}
}

// changeEntry changes a directive in one of redis-ha's maps.
func (r *release) changeEntry(key string, c Change) []valueChange {
	if c.Kind == SetDirective {
		return []valueChange{{key: key, value: c.Value}}
	}
	if r.values[key] == nil {
		return nil
	}
	return []valueChange{{key: key, how: say.Textf("remove `%s`", "删除 `%s`", r.userKey(key))}}
}

// changeLine changes a directive in a value that is the text of a configuration file.
func (r *release) changeLine(key, fallback string, c Change) []valueChange {
	old := strings.Split(strings.TrimSpace(r.text(key, fallback)), "\n")
	lines := lists.Filter(old, func(line string) bool { return !confline.Parse(line).HasPrefix(c.Directive) })
	line, name := c.Directive+" "+c.Value, r.userKey(key)
	_, isGiven := r.values[key]
	var how say.Text
	switch {
	case c.Kind == RemoveDirective && len(lines) == len(old):
		return nil
	case c.Kind == RemoveDirective:
		line, how = "", say.Textf("remove the line `%s` from `%s`", "从 `%[2]s` 中删除 `%[1]s` 这一行", c.Directive, name)
	case !isGiven && fallback != "":
		how = say.Textf("set `%s` to the lines `%s`", "把 `%s` 设为这几行：`%s`", name, strings.Join(append(lines, line), "`, `"))
	case len(lines) < len(old):
		how = say.Textf("replace `%s` in `%s` with the line `%s`", "把 `%[2]s` 中的 `%[1]s` 换成 `%[3]s` 这一行", c.Directive, name, line)
	default:
		how = say.Textf("add the line `%s` to `%s`", "在 `%[2]s` 中加入 `%[1]s` 这一行", line, name)
	}
	return []valueChange{{key, strings.Join(append(lines, line), "\n"), how}}
}

// changeFlag changes a directive in a list of the server's arguments.
func (r *release) changeFlag(key string, c Change) []valueChange {
	var flags []any
	isOld := false
	for _, item := range itemsOf(r.values[key]) {
		if flag, isName := strings.CutPrefix(fmt.Sprint(item), "--"); isName {
			isOld = strings.HasPrefix(strings.ToLower(flag)+" ", c.Directive+" ")
		}
		if !isOld {
			flags = append(flags, item)
		}
	}
	if c.Kind == RemoveDirective {
		return []valueChange{{key, flags, say.Textf("remove `--%s` from `%s`", "从 `%[2]s` 中删除 `--%[1]s`", c.Directive, r.userKey(key))}}
	}
	flag := "--" + c.Directive + " " + c.Value
	how := say.Textf("replace `--%s` and its value in `%s` with `%s`", "把 `%[2]s` 中的 `--%[1]s` 及其值换成 `%[3]s`", c.Directive, r.userKey(key), flag)
	return []valueChange{{key, append(flags, flag), how}}
}
