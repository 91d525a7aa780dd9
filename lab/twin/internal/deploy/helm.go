package deploy

import (
	"cmp"
	"errors"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// release is an installation of a Redis chart while it is read.
type release struct {
	*reading
	chart
	source  *valuesSource
	values  object          // by dotted path, without the chart's prefix
	used    map[string]bool // paths that were looked at
	ignored map[string]bool // paths that the chart doesn't use with these values
	pods    []Pod
	product string
	oldKeys map[string]string // by today's key, if the values are for Bitnami's redis before version 14
	repairs map[string]repair // by the Value of a flaw's Change
	broken  []int             // the Flaws that keep all processes from starting
}

// valuesSource is what one helm command, HelmRelease or Application gives its chart.
type valuesSource struct {
	tree  object
	files []string // in the order of helm -f
	hints string   // the names and texts of the files

	// A change goes to this map in this document of this file.
	file string
	doc  int
	path []string

	commands     []installation
	unread       []string // keys and flags that bring in values from elsewhere
	dependencies int      // that were looked at
}

func isValuesName(file string) bool { return strings.Contains(filepath.Base(file), "values") }

// readCharts returns the releases in the YAML files. Named files are merged as by helm -f.
func (s *survey) readCharts() (found []*reading) {
	named := lists.Filter(s.yamlFiles, func(file string) bool { return slices.Contains(s.named, file) })
	groups := [][]string{named}
	if len(named) == 0 {
		ownFiles := lists.Filter(s.yamlFiles, func(file string) bool { return !s.isInsideChart(file) })
		groups = lists.Map(ownFiles, func(file string) []string { return []string{file} })
	}
	if len(groups) == 0 {
		return nil
	}
	installations := s.installations()
	for _, files := range groups {
		for _, r := range s.readValues(files, installations[files[0]], len(named) > 0) {
			same := lists.First(found, r.isSameAs)
			if same == nil {
				found = append(found, r)
			} else {
				same.Files = append(same.Files, r.Source)
				same.Unmodelled = append(same.Unmodelled, lists.Filter(r.Unmodelled, func(u Unmodelled) bool {
					return !slices.ContainsFunc(same.Unmodelled, func(o Unmodelled) bool { return o.Key == u.Key })
				})...)
				same.assume("%s gives the same deployment.", "%s 给出的部署与此相同。", r.Source)
			}
		}
	}
	return withoutBases(found)
}

// withoutBases leaves out a chart's own values.yaml if a file beside it overrides those values.
func withoutBases(found []*reading) []*reading {
	return lists.Filter(found, func(base *reading) bool {
		overlay := lists.First(found, func(r *reading) bool {
			return filepath.Base(base.Source) == "values.yaml" && filepath.Dir(r.Source) == filepath.Dir(base.Source) &&
				r.Source != base.Source && slices.Contains(r.Files, base.Source)
		})
		if overlay != nil {
			overlay.assume("The chart is installed with `-f %s`. Name %s to leave that out.", "安装 chart 时使用了 `-f %s`。如不使用，请指定 %s。",
				overlay.Source, base.Source)
		}
		return overlay == nil
	})
}

// isSameAs reports whether two files, such as a chart's for two environments, differ in nothing that bears on a failure.
func (r *reading) isSameAs(other *reading) bool {
	return r.Source != other.Source && r.Refusal == nil && other.Refusal == nil && r.Flaws == nil && other.Flaws == nil &&
		reflect.DeepEqual(r.Processes, other.Processes) &&
		reflect.DeepEqual(lists.Filter(r.Unmodelled, bearsOnFailures), lists.Filter(other.Unmodelled, bearsOnFailures))
}

func bearsOnFailures(u Unmodelled) bool { return u.BearsOn != OnlyStart }

// isInsideChart reports whether a file has the test values of a chart in the input, or the defaults of one of its subcharts.
func (s *survey) isInsideChart(file string) bool {
	dir := filepath.Dir(file)
	if filepath.Base(dir) != "ci" {
		dir = filepath.Dir(dir)
	}
	_, hasChart := s.read(filepath.Join(filepath.Dir(dir), "Chart.yaml"))
	return hasChart && oneOf(filepath.Base(dir), "ci charts")
}

// readValues returns the releases in files that are merged.
func (s *survey) readValues(files []string, commands []installation, isNamed bool) (found []*reading) {
	isValues := isNamed || len(commands) > 0 || isValuesName(files[0])
	source := &valuesSource{tree: object{}, files: files, commands: commands}
	for _, file := range files {
		text, _ := s.read(file)
		source.hints += filepath.Base(file) + "\n" + text
		docs, err := helmDocuments(text)
		if err != nil && isValues && (mentionsRedis.MatchString(source.hints) || len(files) > 1) {
			r := s.newReading(file)
			if !errors.Is(err, errNotYAML) {
				r.refuseFor(err)
			}
			r.refuse("this is an unrendered template, or not valid YAML", "这是未渲染的模板，或不是有效的 YAML")
			found = append(found, r)
		}
		for i, doc := range docs {
			if doc["apiVersion"] == nil {
				mergeValues(source.tree, doc)
				source.file, source.doc = file, i
				continue
			}
			inner := &valuesSource{files: []string{file}, hints: text, file: file, doc: i}
			found = append(found, s.installAll(inner, inner.readManifest(doc, isNamed))...)
		}
	}
	if source.file == "" {
		return found
	}
	return append(found, s.installAll(source, s.findCharts(source, isValues))...)
}

func (s *survey) installAll(source *valuesSource, charts []chart) []*reading {
	return lists.Map(charts, func(c chart) *reading {
		r := &release{reading: s.newReading(source.files...), chart: c, source: source, pods: s.pods}
		r.used, r.ignored, r.repairs = map[string]bool{}, map[string]bool{}, map[string]repair{}
		r.values = flatten(object{}, "", mergeValues(mergeValues(object{}, c.defaults), source.valuesOf(c.prefix)))
		r.Files = append(r.Files, c.files...)
		r.install()
		return r.reading
	})
}

// valuesOf returns the values under a prefix such as "redis.".
func (v *valuesSource) valuesOf(prefix string) object {
	if prefix == "" {
		return v.tree
	}
	return at[object](v.tree, strings.TrimSuffix(prefix, "."))
}

func (r *release) install() {
	r.IsHelm, r.product, r.editor = true, strings.Split(r.name, "-")[0], r.edit
	if len(r.overlay) > 0 && r.values["architecture"] != nil && r.name == "redis" && r.isBefore(14, 0) {
		r.version = "" // see upgrade
	}
	switch {
	case r.name == "redis" || r.name == "valkey":
		r.renameOldKeys()
		r.bitnamiReplication()
	case r.isCluster():
		r.bitnamiCluster()
	case r.name == "redis-ha" && !r.isBefore(3, 0):
		r.redisHA()
	default:
		r.refuse("its chart (%s) is neither one of Bitnami's nor DandyDeveloper's redis-ha",
			"其 chart（%s）既不是 Bitnami 的，也不是 DandyDeveloper 的 redis-ha", strings.TrimSpace(r.name+" "+r.version))
		return
	}
	r.checkOtherKeys()
	r.checkStart()
	r.checkParent()
	for _, command := range r.source.commands {
		r.checkCommand(command)
	}
	for _, key := range r.source.unread {
		why := say.Textf("It brings in more values. Pass the output of `helm get values` instead.", "它会引入更多 values。请改为传入 `helm get values` 的输出。")
		r.Unmodelled = append(r.Unmodelled, Unmodelled{Key: key, Why: why, BearsOn: AnyFailure})
	}
	if r.isVendored {
		r.assume("The input has the chart %s, and its templates are those of its publisher.", "输入里有 chart %s，其模板与发布者的相同。", r.name)
	} else {
		r.assume("These are all the values of the chart %s. Its defaults are those of a current version.", "这些是全部的 values，用于 chart %s 的当前版本。", r.name)
	}
	r.assume("No container reaches its memory limit.", "没有容器达到内存上限。")
	r.dropBroken()
}

func (r *release) isCluster() bool { return r.name == "redis-cluster" || r.name == "valkey-cluster" }

func (r *release) hasSentinels() bool {
	return r.name == "redis-ha" || !r.isCluster() && oneOf(r.text("sentinel.enabled", ""), "true yes")
}

var (
	// oldValue finds, by chart, the keys of early major versions that bear on failures. newValue finds those that replaced them.
	oldValue = map[string]*regexp.Regexp{
		"redis": regexp.MustCompile(`^(configmap|redisPort|cluster\.(enabled|slaveCount)|slave\..*|` +
			`persistence\.(enabled|existingClaim)|master\.configmap|sentinel\.(staticID|configmap))$`),
		"redis-cluster": regexp.MustCompile(`^(useAOFPersistence|configmap|extraFlags|extraEnvVars\w*|extraInitContainers|sidecars|command|args)$`),
	}
	newValue = regexp.MustCompile(`^(architecture$|auth\.|replica\.|commonConfiguration$)`)
)

// mayBeOld reports whether the chart may be one from before Bitnami renamed most keys.
func (r *release) mayBeOld() bool {
	if r.version == "" {
		return !slices.ContainsFunc(sortedKeys(r.values), newValue.MatchString)
	}
	return r.name == "redis" && r.isBefore(14, 0) || r.name == "redis-cluster" && r.isBefore(3, 0)
}

// renameOldKeys reads the values of Bitnami's redis before version 14. With sentinels, those charts had other pods and start scripts.
func (r *release) renameOldKeys() {
	isOld := r.version != "" || r.values["cluster.enabled"] != nil || r.values["cluster.slaveCount"] != nil
	if r.name != "redis" || !isOld || !r.mayBeOld() {
		return
	}
	if r.hasSentinels() {
		r.refuse("before version 14, the chart redis ran its sentinels in ways that aren't modelled", "14 版之前的 chart redis 运行哨兵的方式没有被模拟")
	}
	renamed := object{"replica.replicaCount": 2, "image.tag": "6.0", "architecture": "replication"}
	names := map[string]string{"cluster.slaveCount": "replica.replicaCount", "usePassword": "auth.enabled", "password": "auth.password",
		"configmap": "commonConfiguration", "master.configmap": "master.configuration", "slave.configmap": "replica.configuration",
		"redisPort": "master.containerPorts.redis", "slave.port": "replica.containerPorts.redis",
		"persistence.existingClaim": "master.persistence.existingClaim", "slave.persistence.enabled": "replica.persistence.enabled"}
	for key, value := range r.values {
		if !newValue.MatchString(key) && key != "cluster.enabled" && strings.Trim(asTyped(value), "[]") != "/run.sh" { // the default command
			names[key] = cmp.Or(names[key], strings.Replace(key, "slave.", "replica.", 1))
			renamed[names[key]] = value
		}
	}
	if r.values["cluster.enabled"] == false {
		renamed["architecture"] = "standalone"
	}
	r.values, r.oldKeys = renamed, map[string]string{}
	for old, today := range names {
		r.oldKeys[today] = old
	}
	r.assume("The keys are those of the chart before version 14, and are read as it would. A current chart ignores them.",
		"这些键属于 14 版之前的 chart，按当时的含义读取；当前的 chart 会忽略它们。")
}

// userKey returns a key of the chart as the user's files spell it.
func (r *release) userKey(key string) string { return r.prefix + cmp.Or(r.oldKeys[key], key) }
