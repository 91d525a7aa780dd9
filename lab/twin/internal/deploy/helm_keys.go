package deploy

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"redislab/lab/say"
)

// harmlessValue finds the values that don't change how a failure ends, by the charts' values.yaml and templates. bearingValues and startValues come first.
var harmlessValue = keyPattern(`(?i:enabled|(?:POD\.)?(?:persistence\.|configmap\.)?(?:` + strings.Join([]string{
	// Names, monitoring and tests.
	`\w*labels|\w*annotations|(?:full)?name(?:space)?Override|kubeVersion|apiVersions|clusterDomain|revisionHistoryLimit`,
	`metrics|exporter|prometheusRule|configmapTest|serviceBindings`,
	// Privileges, secrets and images, which are the same for every pod.
	`\w*securityContext|rbac|serviceAccount|automount\w+|podSecurityPolicy|volumePermissions|sysctl\w*|shareProcessNamespace`,
	`(?:auth\.)?(?:existingSecret\w*|usePassword\w*)|authKey|password|auth\.(?:acl|sentinel)|tls|authClients|image|imagePullSecrets|global`,
	// Placement, whose result kubectl shows, and evictions, which aren't played.
	`\w*affinit\w+|nodeSelector|tolerations|\w*spreadConstraints|priorityClassName|schedulerName|pdb|podDisruptionBudget|m(?:inA|axUna)vailable`,
	// The clients' way in. The charts' network policies let their own pods reach each other.
	`service|masterService|haproxy|kubectl|networkPolicy|enableServiceLinks`,
	// Limits and waits. No failure makes a running server miss its probes.
	`resources\w*|(?:startup|liveness|readiness)Probe|minReadySeconds|get\w+Timeout|nameResolution\w+|split_?Brain_?Detection`,
	// Installing and scaling.
	`updateStrategy|podManagementPolicy|statefulset|updateJob|initJob|cluster\.update|init|restore|autoscaling`,
	// The kind of volume.
	`persistentVolume\w*|emptyDir|hostPath|extraVolumes`,
	`size\w*|storageClass\w*|accessModes|path|subPath\w*|selector|match\w+|medium|dataSource|existingClaim`,
}, "|") + `))`)

// bearingValue is a group of keys that the charts have and that aren't modelled.
type bearingValue struct {
	keys    *regexp.Regexp // its first group is the key to name
	bearsOn Failures
	why     say.Text
	matters func(r *release, key string) bool // nil: unless it is empty
}

// keyPattern finds keys and what is under them. POD stands for each section that configures containers.
func keyPattern(pattern string) *regexp.Regexp {
	pattern = strings.ReplaceAll(pattern, "POD", "(?:master|primary|replica|sentinel|redis|valkey)")
	return regexp.MustCompile(`^(` + pattern + `)(?:\.|$)`)
}

const restarts = Restart | RollingRestart

var (
	whyStart    = say.Textf("It changes what a container runs, or its configuration.", "它会改变容器运行的内容或其配置。")
	whyAddress  = say.Textf("It changes the addresses at which the nodes find each other.", "它会改变节点互相访问所用的地址。")
	whyNodePort = say.Textf("With NodePort, the nodes reach each other through services, which lead to a new pod only when it is ready.",
		"使用 NodePort 时，节点通过 Service 互相访问，而新 Pod 就绪之后 Service 才会指向它。")
	whyPods     = say.Textf("It changes which pods there are, or where they run.", "它会改变有哪些 Pod，或它们在哪里运行。")
	whyStop     = say.Textf("It changes what happens while a pod stops.", "它会改变 Pod 停止时发生的事。")
	whyRollout  = say.Textf("It changes when a rolling update replaces the next pod.", "它会改变滚动更新何时替换下一个 Pod。")
	whyData     = say.Textf("It changes which data a pod finds when it starts.", "它会改变 Pod 启动时能找到的数据。")
	whyProbe    = say.Textf("Kubernetes may kill a container that fails this probe.", "容器通不过这个探针时可能被 Kubernetes 杀掉。")
	whyOneProxy = say.Textf("If the only proxy dies, clients can't reach Redis. Set it to 3.", "唯一的代理宕机后，客户端就连不上 Redis。请把它设为 3。")
	whyProxy    = say.Textf("It changes whether and when the proxy leads clients to a new master.", "它会改变代理能否、何时把客户端引向新的主节点。")
)

var bearingValues = []bearingValue{
	{keyPattern(`POD\.(?:command|args|custom(?:Command|Args)|preExecCmds|envFrom|extraEnvVars(?:CM|Secret)|extraPodSpec|sidecars|defaultConfigOverride)|` +
		`extraContainers|existingConfigmap|diagnosticMode\.enabled|auth\.acl\.sentinel|sentinel\.automateClusterRecovery`), AnyFailure, whyStart, nil},
	{keyPattern(`POD\.extraEnvVars`), AnyFailure, whyStart, hasItem("name", `^(REDIS|VALKEY|ALLOW_EMPTY|BASH_ENV)`)},
	{keyPattern(`POD\.extraVolumeMounts`), AnyFailure, whyStart, hasItem("mountPath", `^/(data|bitnami|health|readonly|opt/bitnami/(scripts|\S*etc))`)},
	{keyPattern(`auth\.acl\.users`), AnyFailure, whyStart, hasItem("username", `^default$`)},
	{keyPattern(`extraDeploy`), AnyFailure, whyPods, hasActiveManifest},
	{keyPattern(`POD\.(?:host(?:Aliases|Network)|dnsConfig|external\w+\.enabled|bind|tlsPort|tlsReplication)|` +
		`useExternalDNS\.enabled|cluster\.externalAccess\.enabled`), AnyFailure, whyAddress, nil},
	{keyPattern(`POD\.dnsPolicy`), AnyFailure, whyAddress, isNot("ClusterFirst ClusterFirstWithHostNet")},
	{keyPattern(`sentinel\.service\.type`), restarts, whyNodePort, isNot("ClusterIP LoadBalancer")},
	{keyPattern(`sentinel\.service\.ports\.\w+|POD\.containerPort|(?:redis|cluster)\.busPort|redis\.port`),
		AnyFailure, whyAddress, isNot("6379 16379 26379")},
	{keyPattern(`replica\.autoscaling\.(?:\wpa\.)?enabled|cluster\.update\.addNodes`), AnyFailure, whyPods, nil},
	{keyPattern(`master\.count|primary\.replicaCount`), AnyFailure, whyPods, isNot("1")},
	{keyPattern(`cluster\.init`), AnyFailure, whyPods, isNot("true")},
	{keyPattern(`POD\.kind`), AnyFailure, whyPods, isNot("StatefulSet Deployment")},
	{keyPattern(`POD\.kind`), restarts, whyData, isNot("StatefulSet")},
	{keyPattern(`(?:POD\.)?(?:nodeSelector\.kubernetes\\\.io/hostname|affinity\.podAffinity|podAffinityPreset)`), Death | Restart, whyPods, hasNoPodList},
	{keyPattern(`POD\.initContainers|extraInitContainers|restore\.\w+\.source|restore\.existingSecret|POD\.lifecycle(?:Hooks)?\.postStart`),
		restarts, whyData, nil},
	{keyPattern(`(?:replica|sentinel)\.persistence\.existingClaim|POD\.persistence\.volumes`), restarts, whyData, nil},
	{keyPattern(`persistence\.path`), restarts, whyData, isNot("/bitnami /bitnami/redis /bitnami/redis/data /bitnami/valkey /bitnami/valkey/data")},
	{keyPattern(`hostPath\.path`), RollingRestart, whyData, nil},
	{keyPattern(`POD\.lifecycle(?:Hooks)?`), RollingRestart, whyStop, nil},
	{keyPattern(`sentinel\.\w+ShutdownWaitFailover`), RollingRestart, whyStop, isNot("true")},
	{keyPattern(`POD\.terminationGracePeriodSeconds`), RollingRestart, whyStop, isBelow(30)},
	{keyPattern(`(?:POD\.)?podAnnotations\.\S*(?:istio|linkerd)\\\.io/inject`), RollingRestart, whyStop, isNot("false disabled")},
	{keyPattern(`(?:POD\.)?(?:updateStrategy\.type|statefulset\.updateStrategy)`), RollingRestart, whyRollout, isNot("RollingUpdate")},
	{keyPattern(`POD\.updateStrategy\.rollingUpdate\.maxUnavailable`), RollingRestart, whyRollout, isNot("1")},
	{keyPattern(`POD\.updateStrategy\.rollingUpdate\.partition`), RollingRestart, whyRollout, isNot("0")},
	{keyPattern(`POD\.customReadinessProbe`), RollingRestart, whyRollout, nil},
	{keyPattern(`POD\.customStartupProbe`), restarts, whyProbe, nil},
	{keyPattern(`POD\.customLivenessProbe`), Death | restarts, whyProbe, nil},
	{keyPattern(`POD\.(?:liveness|startup)Probe\.failureThreshold`), restarts, whyProbe, isBelow(2)},
	{keyPattern(`haproxy\.(?:customConfig|extraConfig)`), AnyFailure, whyProxy, nil},
	{keyPattern(`haproxy\.replicas`), Death | Restart, whyOneProxy, isBelow(2)},
	{keyPattern(`haproxy\.check(?:Interval|Fall)`), Death | restarts, whyProxy, isNot("1s 1")},
}

// isNot is for a key that matters unless it is empty or has one of the given values.
func isNot(usual string) func(*release, string) bool {
	return func(r *release, key string) bool {
		value := r.values[key]
		return value != nil && value != "" && !oneOf(fmt.Sprint(value), usual)
	}
}

func isBelow(least int) func(*release, string) bool {
	return func(r *release, key string) bool {
		return r.values[key] != nil && number(asTyped(r.values[key])) < least
	}
}

// hasItem is for a list that matters if a field of one of its items matches a pattern, or is a template.
func hasItem(field, pattern string) func(*release, string) bool {
	compiled := regexp.MustCompile(pattern + `|^$|\{\{`)
	return func(r *release, key string) bool {
		return !isEmptyValue(r.values[key]) && slices.ContainsFunc(itemsOf(r.values[key]),
			func(item any) bool { return compiled.MatchString(at[string](item, field)) })
	}
}

var passiveKind = regexp.MustCompile(`kind: ?(\w*Secret|\w*Monitor|PrometheusRule|Service|Ingress\w*|\w*Route|Certificate|PersistentVolume\w*)\b`)

func hasActiveManifest(r *release, key string) bool {
	return slices.ContainsFunc(itemsOf(r.values[key]), func(item any) bool { return !passiveKind.MatchString(fmt.Sprint(item)) })
}

// hasNoPodList is for a key that may put the pods on one host.
func hasNoPodList(r *release, key string) bool {
	return len(r.pods) == 0 && len(r.Processes) > 1 && !isEmptyValue(r.values[key])
}

// checkOtherKeys names the keys that the chart's model hasn't read: those that bear on failures, and those that the chart lacks.
func (r *release) checkOtherKeys() {
	used := sortedKeys(r.used)
	old := oldValue[r.name]
	mayBeOld := old != nil && r.oldKeys == nil && r.mayBeOld()
	templates := sync.OnceValue(r.templates)
	var unknown []string
	for _, key := range sortedKeys(r.values) {
		if r.used[key] || r.isDisabled(key) {
			continue
		}
		isListed := r.checkBearing(bearingValues, key) || harmlessValue.MatchString(key)
		isEmpty := isEmptyValue(r.values[key])
		switch {
		case mayBeOld && old.MatchString(key) && (!isEmpty || r.values[key] == false):
			r.notModelled(key, AnyFailure, say.Textf("Only early versions of the chart have it. If yours is newer, remove it.",
				"只有早期版本的 chart 有这个键。如果你的版本较新，请删掉它。"))
		case isListed || optionalPart.MatchString(key) || isEmpty && r.values[key] != false:
		case slices.ContainsFunc(used, func(other string) bool { return strings.HasPrefix(key, other+".") || strings.HasPrefix(other, key+".") }):
			r.notModelled(key, AnyFailure, say.Textf("The chart expects another type of value there.", "chart 在这里需要另一种类型的值。"))
		case r.isVendored && usesKey(templates(), key):
			r.notModelled(key, AnyFailure, say.Textf("The chart in the input uses it, unlike the published one.", "输入里的 chart 用到了它，而发布的 chart 没有。"))
		default:
			unknown = append(unknown, r.userKey(key))
		}
	}
	r.reportUnknown(unknown)
}

// templates returns the text of the chart's templates in the input.
func (r *release) templates() string {
	var all strings.Builder
	if root, name, _ := r.find(filepath.Join(r.dir, "templates")); root != nil {
		_ = fs.WalkDir(root.FS(), filepath.ToSlash(name), func(file string, _ fs.DirEntry, _ error) error { // it never returns an error
			text, _ := r.read(filepath.Join(root.Name(), file))
			all.WriteString(text + "\n")
			return nil
		})
	}
	return all.String()
}

// usesKey reports whether templates refer to a key, or to a map around it as a whole.
func usesKey(templates, key string) bool {
	for i, char := range key {
		if char == '.' && strings.Contains(templates, ".Values."+key[:i]+" ") {
			return true
		}
	}
	return strings.Contains(templates, ".Values."+key)
}

func (r *release) reportUnknown(keys []string) {
	const maxNamed = 8
	switch {
	case len(keys) == 0:
		return
	case !r.isSure():
		r.refuse("these values look like those of the chart %s, but it has no key `%s`; if it is that chart, name it in a comment, such as # bitnami/redis",
			"这些 values 像是 chart %s 的，但它没有 `%s` 这个键；如果确实是该 chart，请在注释里写明，例如 # bitnami/redis", r.name, keys[0])
	case len(keys) > maxNamed:
		keys = append(keys[:maxNamed], "…")
	}
	r.assume("The chart %s doesn't have these keys, so Helm ignores them: %s.", "chart %s 没有这些键，Helm 会忽略它们：%s。", r.name, strings.Join(keys, ", "))
}

// checkBearing records a key if a table says that it matters, and reports whether the table has the key.
func (r *release) checkBearing(table []bearingValue, key string) (isListed bool) {
	for _, row := range table {
		m := row.keys.FindStringSubmatch(key)
		if m == nil {
			continue
		}
		isListed = true
		if row.matters == nil && !isEmptyValue(r.values[key]) || row.matters != nil && row.matters(r, key) {
			r.notModelled(m[1], row.bearsOn, row.why)
			break
		}
	}
	return isListed
}

// optionalPart finds the sections that are off by default, and for which bearingValues has the key `enabled`.
var optionalPart = keyPattern(`diagnosticMode|useExternalDNS|(?:POD|cluster)\.external(?:Access|Master|Primary)`)

// isDisabled reports whether a key is in a section that is turned off.
func (r *release) isDisabled(key string) bool {
	for i, char := range key {
		if char != '.' {
			continue
		}
		section, state := key[:i], r.values[key[:i]+".enabled"]
		if key != section+".enabled" && (state == false || state == nil && section == "haproxy") {
			return true
		}
	}
	return false
}

// notModelled records a key that bears on failures. Without sentinels or a cluster, no value brings a dead master's writes back.
func (r *release) notModelled(key string, bearsOn Failures, why say.Text) {
	key = strings.ReplaceAll(r.userKey(key), `\.`, ".")
	if slices.ContainsFunc(r.Unmodelled, func(u Unmodelled) bool { return u.Key == key && (u.BearsOn != OnlyStart || bearsOn == OnlyStart) }) {
		return
	}
	if !r.isCluster() && !r.hasSentinels() && why != whyPods {
		bearsOn &^= Death
	}
	r.Unmodelled = append(r.Unmodelled, Unmodelled{Key: key, Why: why, BearsOn: bearsOn})
}
