package deploy

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// chart is what the input says about a chart that some values are for.
type chart struct {
	name       string // begins with "…/" if its publisher is none of the known ones
	version    string // "" if unknown
	prefix     string // of its keys in the user's values, such as "redis."; "" unless it is a subchart
	defaults   object // from its own values.yaml and its parents', as far as they are known
	files      []string
	parent     string // a parent that the input lacks, but whose values are known
	dir        string // its folder, if the input has it
	isGuessed  bool   // from the keys alone
	isVendored bool   // defaults has its whole values.yaml
	isBypassed bool   // its keys are at the top of its parent's values, where it doesn't get them
	isOrphan   bool   // it has a parent whose values are unknown
}

// maxDependencies limits those of a chart and all its subcharts, since a link can make a chart its own.
const maxDependencies = 500

const knownCharts = "redis valkey redis-cluster valkey-cluster redis-ha"

var (
	// knownPublisher also finds the former stable repository, from which these charts came, and redis-ha's first maintainer.
	knownPublisher = regexp.MustCompile(`(?i)bitnami|dandy|ssalaues|kubernetes-charts\.storage|charts\.helm\.sh/stable`)
	chartMention   = regexp.MustCompile(`(?:bitnami\w*|dandy\w*)/((?:redis|valkey)(?:-cluster|-ha)?)(?:[^\w-]|$)`)
	chartVersion   = regexp.MustCompile(`^[v^~= ]*(\d+)(?:\.(\d+))?(?:\.(\d+))?`)
	argoMention    = regexp.MustCompile(`argo\w*/argo-cd|argoproj/argo-helm`)
	argoName       = regexp.MustCompile(`(^|[./])argo-?cd\.?$`)
)

// isBefore reports whether the chart is known to be older than a version. A range such as 17.x stands for its newest version.
func (c chart) isBefore(release ...int) bool {
	m := chartVersion.FindStringSubmatch(c.version)
	if m == nil {
		return false
	}
	parts := m[1:]
	switch c.version[0] { // a range allows later releases
	case '^':
		parts = parts[:1]
	case '~':
		parts = parts[:2]
	}
	known := lists.Map(lists.Filter(parts, func(part string) bool { return part != "" }), number)
	n := min(len(known), len(release))
	return slices.Compare(known[:n], release[:n]) < 0
}

// publishedChart returns a chart, with a mark in its name if its source is none of the known publishers.
func publishedChart(name string, version, source any) chart {
	c := chart{name: "…/" + name}
	if knownPublisher.MatchString(fmt.Sprint(source)) {
		c.name = path.Base(name)
	}
	if text := fmt.Sprint(version); chartVersion.MatchString(text) {
		c.version = text
	}
	return c
}

// readManifest takes the values of a Flux HelmRelease or an Argo Application, and returns its Redis charts.
func (v *valuesSource) readManifest(doc object, isNamed bool) []chart {
	var name string
	var c chart
	var elsewhere object
	if doc["kind"] == "HelmRelease" {
		name = cmp.Or(at[string](doc, "spec.chart.spec.chart"), at[string](doc, "spec.chartRef.name"))
		c = publishedChart(name, at[any](doc, "spec.chart.spec.version"), at[any](doc, "spec.chart"))
		v.tree, v.path = at[object](doc, "spec.values"), []string{"spec", "values"}
		elsewhere = object{"valuesFrom": at[any](doc, "spec.valuesFrom"), "postRenderers": at[any](doc, "spec.postRenderers"),
			"valuesFiles": at[any](doc, "spec.chart.spec.valuesFiles")}
	} else {
		source := at[object](doc, "spec.source")
		helm := at[object](source, "helm")
		name = at[string](source, "chart")
		c = publishedChart(name, source["targetRevision"], source["repoURL"])
		docs, err := helmDocuments(at[string](helm, "values"))
		v.tree, v.path = at[object](helm, "valuesObject"), []string{"spec", "source", "helm", "valuesObject"}
		if v.tree == nil && len(docs) > 0 {
			v.tree = docs[0]
		}
		elsewhere = object{"valueFiles": helm["valueFiles"], "parameters": helm["parameters"], "helm.values": err != nil}
	}
	for _, key := range sortedKeys(elsewhere) {
		if !isEmptyValue(elsewhere[key]) {
			v.unread = append(v.unread, key)
		}
	}
	switch {
	case looksLikeServer(name):
		return []chart{c}
	case argoName.MatchString(name):
		return v.argoCharts("", nil)
	case name != "" && isNamed:
		return v.guessSubcharts("")
	}
	return nil
}

// findCharts returns the Redis charts that values are for. A helm command or a Chart.yaml beside them decides; otherwise their keys do.
func (s *survey) findCharts(v *valuesSource, isValues bool) []chart {
	if len(v.commands) > 0 {
		return []chart{v.applyCommand(v.commands[0])}
	}
	for _, file := range v.files {
		own := s.readChartFolder(filepath.Dir(file))
		if own.meta == nil || !isValues {
			continue
		}
		isForOther := mentionsRedis.MatchString(filepath.Base(file)) && !looksLikeServer(at[string](own.meta, "name")) &&
			guessChart(v.tree, v.hints) != "" // the values of a Redis that is installed beside the chart
		if !isForOther {
			return s.chartsIn(own, v, "", object{})
		}
	}
	name := guessChart(v.tree, v.hints)
	if name == "" && isValues {
		if charts := v.guessSubcharts(""); len(charts) > 0 || v.isArgo("") {
			return charts
		}
		name = mentionedChart(v.tree, v.hints)
	}
	if name == "" {
		return nil
	}
	return []chart{{name: name, isGuessed: !knownPublisher.MatchString(v.hints)}}
}

// mentionedChart returns the chart that a comment or an image names, "?" for another chart that runs Redis, or "".
func mentionedChart(tree object, hints string) string {
	isParent := slices.ContainsFunc(strings.Fields(knownCharts), func(key string) bool { return at[any](tree, key+".enabled") != nil })
	if m := chartMention.FindStringSubmatch(hints); m != nil && !isParent {
		return m[1]
	}
	images := fmt.Sprint(at[string](tree, "image"), at[string](tree, "image.repository"), at[string](tree, "redis.image"),
		at[string](tree, "redis.image.repository"))
	if looksLikeServer(images) {
		return "?"
	}
	return ""
}

// chartFolder is a chart in the input. Its meta is nil if the folder has no Chart.yaml.
type chartFolder struct {
	dir          string
	meta, values object
	dependencies []any
}

func (s *survey) readChartFolder(dir string) chartFolder {
	first := func(name string, load func(string) ([]object, error)) object {
		text, _ := s.read(filepath.Join(dir, name))
		docs, _ := load(text)
		return append(docs, nil)[0]
	}
	f := chartFolder{dir: dir, meta: first("Chart.yaml", documents)}
	if f.meta != nil {
		f.values = first("values.yaml", helmDocuments)
		f.dependencies = slices.Concat(at[[]any](f.meta, "dependencies"), at[[]any](first("requirements.yaml", documents), "dependencies"))
	}
	return f
}

// chartsIn returns the Redis charts among a chart of the input and its dependencies. fromParents has its parents' values for it.
func (s *survey) chartsIn(f chartFolder, v *valuesSource, prefix string, fromParents object) (charts []chart) {
	defaults := mergeValues(mergeValues(object{}, f.values), fromParents)
	values := mergeValues(mergeValues(object{}, defaults), v.valuesOf(prefix))
	isWrapper := false
	for _, dependency := range f.dependencies {
		name := at[string](dependency, "name")
		key := cmp.Or(at[string](dependency, "alias"), name)
		isWrapper = isWrapper || looksLikeServer(name)
		if v.dependencies++; v.dependencies > maxDependencies {
			return []chart{{name: "?"}}
		}
		if !isEnabled(dependency, values) {
			continue
		}
		inner, sub := at[object](defaults, key), s.readChartFolder(filepath.Join(f.dir, "charts", name))
		var found []chart
		switch {
		case sub.meta != nil:
			found = s.chartsIn(sub, v, prefix+key+".", inner)
		case looksLikeServer(name):
			c := publishedChart(name, at[any](dependency, "version"), dependency)
			c.prefix, c.defaults = prefix+key+".", inner
			found = []chart{c}
		default:
			found = v.subchartsOfUnread(name, prefix+key+".", inner)
		}
		if len(found) == 1 && values[key] == nil && guessChart(values, name) == name {
			found[0].isBypassed = true
		}
		charts = append(charts, found...)
	}
	if name := at[string](f.meta, "name"); looksLikeServer(name) && !isWrapper {
		c := publishedChart(name, f.meta["version"], []any{f.meta["sources"], f.meta["home"], f.meta["maintainers"]})
		c.prefix, c.defaults, c.dir, c.isVendored = prefix, defaults, f.dir, f.values != nil
		charts = append(charts, c)
	}
	for i := range charts {
		charts[i].files = append(charts[i].files, filepath.Join(f.dir, "Chart.yaml"), filepath.Join(f.dir, "values.yaml"))
	}
	return charts
}

// isEnabled reports whether Helm installs a dependency: the first of its conditions that has a value decides, or else its tags do.
func isEnabled(dependency any, values object) bool {
	for condition := range strings.SplitSeq(at[string](dependency, "condition"), ",") {
		if is, ok := at[any](values, strings.TrimSpace(condition)).(bool); ok {
			return is
		}
	}
	var tags []any
	for _, tag := range at[[]any](dependency, "tags") {
		tags = append(tags, at[object](values, "tags")[fmt.Sprint(tag)])
	}
	return slices.Contains(tags, any(true)) || !slices.Contains(tags, any(false))
}

// subchartsOfUnread returns the Redis charts of a dependency that the input lacks. fromParents has its parents' values for it.
func (v *valuesSource) subchartsOfUnread(name, prefix string, fromParents object) []chart {
	if argoName.MatchString(name) {
		return v.argoCharts(prefix, fromParents)
	}
	merged := valuesSource{tree: object{}, hints: v.hints}
	setValue(merged.tree, strings.TrimSuffix(prefix, "."), mergeValues(mergeValues(object{}, fromParents), v.valuesOf(prefix)))
	charts := merged.guessSubcharts(prefix)
	for i, c := range charts {
		key := strings.Trim(strings.TrimPrefix(c.prefix, prefix), ".")
		charts[i].defaults = mergeValues(mergeValues(object{}, c.defaults), at[object](fromParents, key))
	}
	return charts
}

// isArgo reports whether the values under a prefix are for Argo CD's chart.
func (v *valuesSource) isArgo(prefix string) bool {
	values := v.valuesOf(prefix)
	hasOwnKey := values["repoServer"] != nil || values["applicationSet"] != nil
	return values["redis-ha"] != nil && (hasOwnKey || argoName.MatchString(prefix) || argoMention.MatchString(v.hints))
}

// argoCharts returns the redis-ha of Argo CD's chart, if it is enabled. The defaults are from that chart's values.yaml, versions 3 to 10.
func (v *valuesSource) argoCharts(prefix string, fromParents object) []chart {
	defaults := object{"enabled": false, "auth": true}
	for key, value := range (object{"persistentVolume.enabled": false, "redis.config.save": `""`, "redis.masterGroupName": "argocd",
		"haproxy.enabled": true}) {
		setValue(defaults, key, value)
	}
	mergeValues(defaults, at[object](fromParents, "redis-ha"))
	if cmp.Or(v.valuesOf(prefix + "redis-ha.")["enabled"], defaults["enabled"]) != true {
		return nil
	}
	return []chart{{name: "redis-ha", prefix: prefix + "redis-ha.", defaults: defaults, parent: "argo-cd"}}
}

// guessSubcharts returns the Redis charts whose keys are under a prefix, or one level further down, for a parent that the input lacks.
func (v *valuesSource) guessSubcharts(prefix string) (charts []chart) {
	if v.isArgo(prefix) {
		return v.argoCharts(prefix, nil)
	}
	values := v.valuesOf(prefix)
	for _, key := range sortedKeys(values) {
		inner, _ := values[key].(object)
		name := ""
		switch {
		case len(inner) == 0 || inner["enabled"] == false:
		case oneOf(key, "redis valkey"):
			name = guessChart(inner, key)
		case oneOf(key, knownCharts):
			name = key
		case prefix == "":
			charts = append(charts, v.guessSubcharts(key+".")...)
		}
		if name != "" {
			charts = append(charts, chart{name: name, prefix: prefix + key + ".", isGuessed: !knownPublisher.MatchString(v.hints), isOrphan: true})
		}
	}
	return charts
}

// bitnamiMarks are keys of Bitnami's redis and valkey that other publishers' Redis charts don't have.
const bitnamiMarks = `replica.replicaCount replica.persistence master.persistence primary.persistence master.count master.resources
	master.configuration master.extraFlags master.disableCommands commonConfiguration sentinel.masterSet sentinel.primarySet
	global.redis.password global.valkey.password cluster.slaveCount`

// guessChart returns the chart that has the keys of a tree, or "".
func guessChart(tree object, hints string) string {
	has := func(keys string) bool {
		return slices.ContainsFunc(strings.Fields(keys), func(key string) bool { return at[any](tree, key) != nil })
	}
	product, isRedis := "redis", mentionsRedis.MatchString(hints)
	mention := chartMention.FindStringSubmatch(hints)
	if mention != nil {
		product = strings.Split(mention[1], "-")[0]
	} else if strings.Contains(hints, "valkey") || has("primary sentinel.primarySet") {
		product = "valkey"
	}
	hasSubchart := has("redis.enabled redis.architecture redis-ha valkey.enabled valkey.architecture")
	switch {
	case has("hardAntiAffinity redis.masterGroupName sentinel.config.down-after-milliseconds redis.config.min-replicas-to-write"),
		has("replicas") && !hasSubchart && (has("sentinel.quorum") || has("haproxy.enabled") && isRedis || strings.Contains(hints, "redis-ha")):
		return "redis-ha"
	case at[float64](tree, "cluster.nodes") > 0 && (isRedis || has("cluster.replicas")):
		return product + "-cluster"
	case hasSubchart, mention != nil && mention[1] != product && !has("architecture master replica"):
		return ""
	case has("replica.replicaCount"), has("architecture") && has("master"), isRedis && has("architecture sentinel.enabled "+bitnamiMarks):
		return product
	}
	return ""
}

// isSure reports whether the chart is beyond doubt, so that a key which it lacks is a mistake and not a sign of another chart.
func (r *release) isSure() bool {
	marks := 0
	for _, key := range strings.Fields(bitnamiMarks + " architecture cluster.nodes cluster.replicas") {
		if r.isSet(key) {
			marks++
		}
	}
	return !r.isGuessed || marks > 1 || r.values["hardAntiAffinity"] != nil || r.isSet("redis.masterGroupName") || r.prefix != "" && r.name == "redis-ha"
}

// checkParent says what the parent chart may have set. Only the keys that the user's values lack are in doubt.
func (r *release) checkParent() {
	if r.parent != "" {
		r.assume("The parent chart is %s, whose defaults turn off its subchart's volume and snapshots.", "父 chart 是 %s，其默认值关闭了子 chart 的卷和快照。", r.parent)
	}
	if r.isBypassed {
		why := say.Textf("The subchart gets only the values under this key, and there are none. Move its values there.",
			"子 chart 只会得到这个键下的 values，而那里没有任何值。请把它的 values 移到这个键下。")
		r.Unmodelled = append(r.Unmodelled, Unmodelled{Key: strings.TrimSuffix(r.prefix, "."), Why: why, BearsOn: AnyFailure})
	}
	if !r.isOrphan {
		return
	}
	deciding := map[string]Failures{"architecture": AnyFailure, "sentinel.enabled": AnyFailure, "replica.replicaCount": AnyFailure,
		"commonConfiguration": restarts, masterWord(r.product) + ".persistence.enabled": restarts, "replica.persistence.enabled": restarts}
	switch {
	case r.name == "redis-ha":
		deciding = map[string]Failures{"replicas": AnyFailure, "persistentVolume.enabled": restarts, "redis.config.save": restarts}
	case r.isCluster():
		deciding = map[string]Failures{"cluster.nodes": AnyFailure, "cluster.replicas": AnyFailure, "persistence.enabled": restarts}
	case r.values["architecture"] == "standalone":
		delete(deciding, "sentinel.enabled")
	case r.hasSentinels():
		delete(deciding, "architecture")
	}
	why := say.Textf("The parent chart may set it for its subchart. Add the parent's Chart.yaml and values.yaml, "+
		"or pass the output of `helm get values --all`.",
		"父 chart 可能为子 chart 设置了它。请加上父 chart 的 Chart.yaml 和 values.yaml，或传入 `helm get values --all` 的输出。")
	for _, key := range sortedKeys(deciding) {
		if _, isGiven := r.values[key]; r.used[key] && !isGiven {
			r.Unmodelled = append(r.Unmodelled, Unmodelled{Key: r.userKey(key), Why: why, BearsOn: deciding[key]})
		}
	}
	r.assume("The input lacks the parent chart. Its defaults for the subchart `%s` are unknown, and taken to be none.",
		"输入里没有父 chart。它给子 chart `%s` 的默认值无法得知，按没有处理。", strings.TrimSuffix(r.prefix, "."))
}
