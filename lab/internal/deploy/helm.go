package deploy

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/internal/lists"
)

// release is an installation of a chart while it is read.
type release struct {
	*reading
	chart   string
	values  object          // by dotted path
	used    map[string]bool // paths that were looked at
	pods    []Pod
	product string
	isNamed bool // the input names the chart, which is otherwise guessed from the keys
}

const knownCharts = "redis valkey redis-cluster valkey-cluster redis-ha"

var (
	knownPublisher = regexp.MustCompile(`(?i)bitnami|dandy`)
	chartMention   = regexp.MustCompile(`(?:bitnami\w*|dandy\w*)/((?:redis|valkey)(?:-cluster|-ha)?)(?:[^\w-]|$)`)
	// harmlessValue finds the values that have no effect on failures, or that an assumption covers.
	harmlessValue = regexp.MustCompile(`(?i)^(enabled|global|metrics|exporter|haproxy|rbac|volumePermissions|sysctl\w*|kubectl|updateJob|` +
		`prometheusRule|serviceBindings|configmapTest|init|splitBrainDetection|clusterDomain|kubeVersion|nameResolution\w+|emptyDir|` +
		`(full)?name(space)?Override|apiVersions|networkPolicy|podSecurityPolicy|hostPath|restore\.timeout|` +
		`tls\.\w+File|cluster\.update\.current\w+)(\.|$)|` +
		`(^|\.)(\w*labels|\w*annotations|resources\w*|\w*securityContext|\w*affinit\w+|nodeSelector|tolerations|topologySpread\w+|` +
		`service|serviceAccount|automount\w+|pdb|podDisruptionBudget|priorityClassName|schedulerName|updateStrategy|podManagementPolicy|` +
		`revisionHistoryLimit|minReadySeconds|enableServiceLinks|terminationGracePeriodSeconds|(startup|liveness|readiness)Probe|image|` +
		`imagePullSecrets|persistentVolume\w*|existingSecret\w*|authKey|usePasswordFile\w*|` +
		`get\w+Timeout|\w+ShutdownWaitFailover|extraVolumes)(\.|$)|` +
		`persistence\.(size\w*|storageClass\w*|accessModes|path|subPath\w*|selector|match\w+)`)
	// chartValue finds the other keys that the charts have, and those of Flux and Argo that bring in more values.
	chartValue = regexp.MustCompile(`^(extraDeploy|diagnosticMode|tls|auth\.acl|existingConfigmap|useExternalDNS|ro_replicas|restore|` +
		`extra(Init)?Containers|cluster\.(externalAccess|update)|valuesFrom|postRenderers|valueFiles|parameters|helm|` +
		`(master|primary|replica|sentinel|redis|valkey)\.(command|args|preExecCmds|(extra|custom|external|host|dns|tls|lifecycle)\w*|` +
		`shareProcessNamespace|sidecars|initContainers|autoscaling|automateClusterRecovery|replicaSyncCheck|masterService|envFrom|` +
		`defaultConfigOverride|authClients|bind|\w+Hostnames|persistence\.(existingClaim|dataSource)))(\.|$)`)
	// oldValue finds, by chart, the keys of early major versions. newValue finds those that replaced them.
	oldValue = map[string]*regexp.Regexp{
		"redis": regexp.MustCompile(`^(usePassword|password|configmap|redisPort|cluster\.(enabled|slaveCount)|slave\..*|` +
			`persistence\.(enabled|existingClaim)|master\.configmap|sentinel\.(usePassword|staticID|configmap))$`),
		"redis-cluster": regexp.MustCompile(`^(useAOFPersistence|configmap|extraFlags|extraEnvVars\w*|command|args)$`),
	}
	newValue = regexp.MustCompile(`^(architecture$|auth\.|replica\.)`)
)

func isValuesName(file string) bool { return strings.Contains(filepath.Base(file), "values") }

func flatten(into object, prefix string, tree object) object {
	for key, value := range tree {
		if inner, ok := value.(object); ok {
			flatten(into, prefix+key+".", inner)
		} else {
			into[prefix+key] = value
		}
	}
	return into
}

// readCharts returns the releases in the YAML files. Named files are merged as by helm -f.
func (s *survey) readCharts() (found []*reading) {
	named := slices.DeleteFunc(slices.Clone(s.yamlFiles), func(file string) bool { return !slices.Contains(s.named, file) })
	groups := lists.Map(s.yamlFiles, func(file string) []string { return []string{file} })
	if len(named) > 0 {
		groups = [][]string{named}
	}
	installations := map[string][]installation{}
	if len(groups) > 0 {
		installations = s.installations()
	}
	for _, files := range groups {
		commands := installations[files[0]]
		chartFile, _ := s.read(filepath.Join(filepath.Dir(files[0]), "Chart.yaml"))
		values, hints := object{}, ""
		add := func(chart string, values object) {
			r := &release{reading: s.newReading(files...), chart: chart, values: values, used: map[string]bool{}, pods: s.pods}
			r.isNamed = len(commands) > 0 || knownPublisher.MatchString(hints+chartFile)
			r.install()
			for _, command := range commands {
				r.checkCommand(command)
			}
			found = append(found, r.reading)
		}
		isValues := len(named)+len(commands) > 0 || isValuesName(files[0])
		for _, file := range files {
			text, _ := s.read(file)
			hints += filepath.Base(file) + "\n" + text
			docs, err := documents(text)
			if err != nil && isValues && (mentionsRedis.MatchString(hints) || len(files) > 1) {
				r := s.newReading(file)
				if !errors.Is(err, errNotYAML) {
					r.refuseFor(err)
				}
				r.refuse("this is an unrendered template, or not valid YAML", "这是未渲染的模板，或不是有效的 YAML")
				found = append(found, r)
			}
			for _, doc := range docs {
				if doc["apiVersion"] == nil {
					flatten(values, "", doc)
				} else if chart, inner := embeddedRelease(doc); looksLikeServer(chart) {
					add(chart, inner)
				}
			}
		}
		if len(commands) > 0 && len(values) > 0 {
			add(commands[0].chart, values)
		} else {
			findCharts(chartFile, values, hints, isValues, add)
		}
	}
	return found
}

// publishedChart returns the name of a chart, with a mark if its source is none of the known publishers.
func publishedChart(name string, source any) string {
	if knownPublisher.MatchString(fmt.Sprint(source)) {
		return path.Base(name)
	}
	return "…/" + name
}

// embeddedRelease returns the chart and the values of a Flux HelmRelease or an Argo Application.
func embeddedRelease(doc object) (chart string, values object) {
	if doc["kind"] == "HelmRelease" {
		values = flatten(object{}, "", at[object](doc, "spec.values"))
		values["valuesFrom"], values["postRenderers"] = at[any](doc, "spec.valuesFrom"), at[any](doc, "spec.postRenderers")
		name := cmp.Or(at[string](doc, "spec.chart.spec.chart"), at[string](doc, "spec.chartRef.name"))
		return publishedChart(name, at[any](doc, "spec.chart")), values
	}
	source, values := at[object](doc, "spec.source"), object{}
	helm := at[object](source, "helm")
	docs, err := documents(at[string](helm, "values"))
	if inner := at[object](helm, "valuesObject"); inner != nil {
		docs = []object{inner}
	}
	for _, inner := range docs {
		flatten(values, "", inner)
	}
	values["valueFiles"], values["parameters"], values["helm.values"] = helm["valueFiles"], helm["parameters"], err != nil
	return publishedChart(at[string](source, "chart"), source["repoURL"]), values
}

// findCharts calls add for each Redis chart that values are for. A Chart.yaml beside them decides; otherwise their keys do.
func findCharts(chartFile string, values object, hints string, isValues bool, add func(string, object)) {
	addNested := func(key string, chartOf func(object) string) {
		inner := object{}
		for name, value := range values {
			if rest, ok := strings.CutPrefix(name, key+"."); ok {
				inner[rest] = value
			}
		}
		if chart := chartOf(inner); chart != "" && inner["enabled"] != false {
			add(chart, inner)
		}
	}
	if docs, _ := documents(chartFile); len(docs) > 0 && isValues {
		name := at[string](docs[0], "name")
		for _, dependency := range at[[]any](docs[0], "dependencies") {
			if chart := at[string](dependency, "name"); looksLikeServer(chart) {
				name = ""
				addNested(cmp.Or(at[string](dependency, "alias"), chart), func(object) string { return publishedChart(chart, dependency) })
			}
		}
		if looksLikeServer(name) {
			add(publishedChart(name, []any{docs[0]["sources"], docs[0]["home"], docs[0]["maintainers"]}), values)
		}
		return
	}
	if chart := guessChart(values, hints); chart != "" {
		add(chart, values)
		return
	}
	if !isValues {
		return
	}
	isNested := false
	for _, key := range strings.Fields(knownCharts) {
		addNested(key, func(inner object) string {
			isNested = isNested || len(inner) > 0
			if len(inner) > 0 && strings.Contains(key, "-") {
				return key
			}
			return guessChart(inner, key)
		})
	}
	if m := chartMention.FindStringSubmatch(hints); m != nil && !isNested && len(values) > 0 {
		add(m[1], values)
	} else if looksLikeServer(fmt.Sprint(values["image"], values["image.repository"], values["redis.image"],
		values["redis.image.repository"])) {
		add("?", values)
	}
}

// guessChart returns the chart that has the keys of values, or "".
func guessChart(values object, hints string) string {
	has := func(keys string) bool {
		return slices.ContainsFunc(strings.Fields(keys), func(key string) bool { return values[key] != nil })
	}
	product, isRedis := "redis", mentionsRedis.MatchString(hints)
	keys := " " + strings.Join(slices.Collect(maps.Keys(values)), " ")
	if m := chartMention.FindStringSubmatch(hints); m != nil {
		product = strings.Split(m[1], "-")[0]
	} else if strings.Contains(hints, "valkey") || strings.Contains(keys, " primary.") || has("sentinel.primarySet") {
		product = "valkey"
	}
	switch {
	case has("hardAntiAffinity redis.masterGroupName sentinel.config.down-after-milliseconds redis.config.min-replicas-to-write"),
		has("replicas") && (has("sentinel.quorum") || has("haproxy.enabled") && isRedis || strings.Contains(hints, "redis-ha")):
		return "redis-ha"
	case number(fmt.Sprint(values["cluster.nodes"])) > 0 && (isRedis || has("cluster.replicas")):
		return product + "-cluster"
	case has("replica.replicaCount"), has("architecture") && strings.Contains(keys, " master."),
		isRedis && has("architecture sentinel.enabled cluster.slaveCount master.persistence.enabled master.persistence.size"):
		return product
	}
	return ""
}

func (r *release) install() {
	r.IsHelm, r.product = true, strings.Split(r.chart, "-")[0]
	switch r.chart {
	case "redis", "valkey":
		r.renameOldKeys()
		r.bitnamiReplication()
	case "redis-cluster", "valkey-cluster":
		r.bitnamiCluster()
	case "redis-ha":
		r.redisHA()
	default:
		r.refuse("its chart (%s) is neither one of Bitnami's nor DandyDeveloper's redis-ha",
			"其 chart（%s）既不是 Bitnami 的，也不是 DandyDeveloper 的 redis-ha", r.chart)
	}
	r.checkOtherKeys()
	r.assume("These are all the values of the chart %s. Its defaults are those of a current version.", "这些是全部的 values，用于 chart %s 的当前版本。", r.chart)
	r.assume("No container reaches its memory limit.", "没有容器达到内存上限。")
}

// renameOldKeys reads the values of Bitnami's redis before version 14. With sentinels, those charts had other start scripts.
func (r *release) renameOldKeys() {
	keys := sortedKeys(r.values)
	if r.chart != "redis" || r.values["sentinel.enabled"] == true || r.values["cluster.enabled"] == nil || slices.ContainsFunc(keys, newValue.MatchString) {
		return
	}
	renamed := object{"replica.replicaCount": 2, "image.tag": "6.0"}
	names := map[string]string{"cluster.slaveCount": "replica.replicaCount", "usePassword": "auth.enabled", "password": "auth.password",
		"configmap": "commonConfiguration", "master.configmap": "master.configuration", "slave.configmap": "replica.configuration",
		"redisPort": "master.containerPorts.redis", "slave.port": "replica.containerPorts.redis"}
	for _, key := range keys {
		renamed[cmp.Or(names[key], strings.Replace(key, "slave.", "replica.", 1))] = r.values[key]
	}
	renamed["architecture"] = map[bool]string{true: "standalone", false: "replication"}[r.values["cluster.enabled"] == false]
	maps.DeleteFunc(renamed, func(key string, value any) bool { return key == "cluster.enabled" || value == "/run.sh" }) // the default command
	r.values = renamed
	r.assume("The keys are those of the chart before version 14, and are read as it would. A current chart ignores them.",
		"这些键属于 14 版之前的 chart，按当时的含义读取；当前的 chart 会忽略它们。")
}

// checkOtherKeys refuses the unread keys that matter, and lists those that Helm ignores.
func (r *release) checkOtherKeys() {
	keys, used := sortedKeys(r.values), sortedKeys(r.used)
	isNew := r.chart == "redis" && slices.ContainsFunc(keys, newValue.MatchString)
	// Unknown keys may mean that a guessed chart is the wrong one.
	isSure := r.isNamed || r.values["hardAntiAffinity"] != nil || r.values["architecture"] != nil && r.values["replica.replicaCount"] != nil
	var ignored []string
	for _, key := range keys {
		isOld := !isNew && oldValue[r.chart] != nil && oldValue[r.chart].MatchString(key)
		isReal := chartValue.MatchString(key) || slices.ContainsFunc(used, func(other string) bool { // a map for a scalar, or the reverse
			return strings.HasPrefix(key, other+".") || strings.HasPrefix(other, key+".")
		})
		switch {
		case r.used[key], !isOld && (harmlessValue.MatchString(key) || r.isOff(key) && (isReal || r.values[key] != false)):
		case isOld || isReal || !isSure:
			r.refuse("can't tell what `%s` does in the chart %s", "无法判断 `%s` 在 chart %s 中的作用", key, r.chart)
		default:
			ignored = append(ignored, key)
		}
	}
	if ignored != nil {
		r.assume("The chart %s doesn't have these keys, so Helm ignores them: %s.", "chart %s 没有这些键，Helm 会忽略它们：%s。",
			r.chart, strings.Join(ignored, ", "))
	}
}

// isOff reports whether a value is empty, or in a section that is not enabled.
func (r *release) isOff(key string) bool {
	for i := range key {
		if key[i] == '.' && r.values[key[:i]+".enabled"] == false {
			return true
		}
	}
	text := strings.TrimSpace(fmt.Sprint(r.values[key]))
	return text == "" || oneOf(text, "<nil> false []")
}

// text returns a value, or the chart's default. Null removes the default, as in Helm.
func (r *release) text(key, fallback string) string { return strings.Join(r.list(key, fallback), " ") }

func (r *release) list(key string, fallback ...string) (texts []string) {
	r.used[key] = true
	value, ok := r.values[key]
	if !ok {
		return fallback
	}
	items, isList := value.([]any)
	if !isList && value != nil {
		items = []any{value}
	}
	return lists.Map(items, func(item any) string { return fmt.Sprint(item) })
}

func (r *release) flag(key string, fallback bool) bool {
	text := r.text(key, fmt.Sprint(fallback))
	if _, isText := r.values[key].(string); isText && !isYes(text) { // Helm takes "false" for true
		r.unsupported(key)
	}
	return isYes(text)
}

func (r *release) count(key string, fallback int) int {
	n := number(r.text(key, fmt.Sprint(fallback)))
	if n < 0 {
		r.unsupported(key)
	}
	return n
}

// require refuses any value but the chart's default.
func (r *release) require(key, fallback string) {
	if r.text(key, fallback) != fallback {
		r.unsupported(key)
	}
}

// ignore accepts the values of a section that the chart doesn't use in this architecture.
func (r *release) ignore(section string) {
	for key := range r.values {
		r.used[key] = r.used[key] || strings.HasPrefix(key, section+".")
	}
}
