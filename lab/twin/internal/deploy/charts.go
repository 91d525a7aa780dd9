package deploy

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// generatedPassword stands for a password that a chart makes up or takes from a secret.
const generatedPassword = "password-from-a-secret"

// statefulSet returns the pods of a StatefulSet whose name ends in suffix, from kubectl's list if it has them.
func (r *release) statefulSet(suffix string, n int) (pods []Pod) {
	if n > maxProcesses {
		r.unsupported(fmt.Sprint("replicas: ", n))
		return nil
	}
	name := cmp.Or(r.text("nameOverride", ""), r.name)
	prefix := ".*(?:" + regexp.QuoteMeta(name) + "|" + r.product + ").*"
	if full := r.text("fullnameOverride", ""); full != "" {
		name, prefix = full, regexp.QuoteMeta(full)
	}
	pattern, err := regexp.Compile("^(" + prefix + ")" + suffix + `-\d+$`)
	listed := slices.DeleteFunc(slices.Clone(r.pods), func(p Pod) bool { return err != nil || !pattern.MatchString(p.Name) })
	if len(listed) > 0 {
		name = pattern.FindStringSubmatch(listed[0].Name)[1]
	}
	for i := range n {
		pod := Pod{Name: fmt.Sprintf("%s%s-%d", name, suffix, i)}
		j := slices.IndexFunc(listed, func(p Pod) bool { return p.Name == pod.Name && p.Host != "" })
		switch {
		case len(r.pods) == 0:
			r.assume("Pods fail one at a time. Add the output of `kubectl get pods -o wide` and `get nodes --show-labels` to place them.",
				"各 Pod 单独故障。加上 `kubectl get pods -o wide` 和 `kubectl get nodes --show-labels` 的输出即可确定其位置。")
		case len(r.overlay) > 0 && (j < 0 || r.isSpread() && slices.ContainsFunc(pods, func(p Pod) bool { return p.Host == listed[j].Host })):
			// A change has added or moved the pod, which gets a host of its own.
		case j < 0 || len(listed) != n && len(r.overlay) == 0:
			r.refuse("the values give %d pods such as %s, but kubectl's list doesn't show exactly those on nodes",
				"values 给出 %d 个形如 %s 的 Pod，与 kubectl 列表中已调度的 Pod 不符", n, pod.Name)
		default:
			pod = listed[j]
		}
		pods = append(pods, pod)
	}
	return pods
}

// image returns the image under a key. One with the expected name in another registry is taken for a copy.
func (r *release) image(key, variant string) image {
	base := strings.TrimSuffix(r.product+"-"+variant, "-")
	usual := "bitnami/" + base
	if r.name == "redis-ha" {
		usual = "redis"
	}
	registry := r.text(key+".registry", "")
	repository, tag := cmp.Or(r.text(key+".repository", usual), usual), cmp.Or(r.text(key+".tag", ""), "latest")
	im := parseImage(strings.TrimPrefix(registry+"/"+repository, "/") + ":" + tag)
	switch {
	case im.product == "" && path.Base(repository) == base:
		r.assume("The image %s is a copy of %s.", "镜像 %s 是 %s 的副本。", repository, usual)
	case im.product == "" || im.isBitnami == (r.name == "redis-ha") || im.isBitnami && im.variant != variant || r.values[key] != nil:
		r.notModelled(key+".repository", AnyFailure, say.Textf("The chart's scripts are made for the image %s.", "chart 的脚本是为镜像 %s 写的。", usual))
	default:
		return im
	}
	return parseImage(usual + ":" + tag)
}

// template returns a process with what all pods of a section have in common.
func (r *release) template(section string, im image, volume, readiness string) *Process {
	p := &Process{Version: r.versionOf(im), IsRestarted: true, IsSentinel: section == "sentinel"}
	p.Platform = map[string]string{"orchestrator": "kubernetes", "disk": "emptydir", "readiness": "none"}
	if r.flag(volume+".enabled", volume != "sentinel.persistence") {
		p.Platform["disk"] = "kept"
	}
	if !r.flag(section+".readinessProbe.enabled", true) {
		return p
	}
	delay := section + ".readinessProbe.initialDelaySeconds"
	if readiness == "ping" && !r.isCluster() && r.count(delay, 20) >= 10 {
		readiness = "synced"
		if !p.IsSentinel {
			r.assume("A new pod is in sync before its first readiness probe, which only sends PING. With much data it isn't: try --set readiness=ping.",
				"新 Pod 在第一次就绪探测（只发送 PING）之前已完成同步。数据量大时并非如此：可试试 --set readiness=ping。")
		}
	}
	p.Platform["readiness"] = readiness
	return p
}

// configure adds the directives of a key to p, except those that would change what the chart connects.
func (r *release) configure(p *Process, key string, directives [][]string) {
	for _, words := range directives {
		switch name := words[0]; {
		case name == "port" && words[1] == p.port(), name == "bind" && oneOf(words[1], "0.0.0.0 *"):
		case oneOf(name, "include aclfile"):
			r.notModelled(key, AnyFailure, say.Textf("Its `%s` names a file that the input lacks.", "其中的 `%s` 指向输入里没有的文件。", name))
		case oneOf(name, "replicaof slaveof port tls-port bind"), strings.Contains(name, "-announce-"),
			name == "cluster-enabled" && (words[1] == "yes") != r.isCluster(),
			name == "sentinel" && oneOf(words[1], "monitor announce-ip announce-port"):
			r.notModelled(key, AnyFailure, say.Textf("Its `%s` changes how the chart connects the nodes.", "其中的 `%s` 会改变 chart 连接节点的方式。", name))
		case name == "dir" && !p.IsSentinel && !strings.HasPrefix(words[1], "/data") && !strings.HasPrefix(words[1], "/bitnami/"):
			r.notModelled(key, restarts, say.Textf("Its `dir` may be outside the volume.", "其中的 `dir` 可能不在卷上。"))
		default:
			p.Directives = append(p.Directives, words)
		}
	}
}

var passwordName = regexp.MustCompile(`(?i)(pass|auth)$`)

// checkRendered records a flaw if a template prints the value of a key, or an item of it, otherwise than it was typed.
func (r *release) checkRendered(key string, isFatal bool) {
	items, before := slices.Clone(itemsOf(r.values[key])), key
	var wrong any
	for i, item := range items {
		if asTyped(item) != fmt.Sprint(item) && !passwordName.MatchString(before) { // any password will do, and none may be shown
			wrong, items[i] = cmp.Or(wrong, item), asTyped(item)
		}
		before = fmt.Sprint(item)
	}
	if wrong == nil {
		return
	}
	fix := valueChange{key: key, value: asTyped(wrong)}
	if _, isList := r.values[key].([]any); isList {
		fix.value = items
		fix.how = say.Textf("write `%s` in `%s`", "在 `%[2]s` 中写成 `%[1]s`", inYAML(asTyped(wrong)), r.userKey(key))
	}
	text := say.Textf("Helm renders the unquoted value in `%s` as `%v`, so Redis can't start.", "Helm 把 `%s` 中没加引号的值渲染成 `%v`，Redis 因此无法启动。",
		r.userKey(key), wrong)
	if !isFatal {
		text = say.Textf("Helm renders the number in `%s` as `%v`, and Sentinel reads only the first digit.", "Helm 把 `%s` 中的数字渲染成 `%v`，而哨兵只读取第一位。",
			r.userKey(key), wrong)
	}
	if !isFatal && r.name != "redis-ha" { // the chart's schema forbids a text
		fix.value = maxPlainNumber
	}
	r.flaw(text, repair{fix}, isFatal)
}

// maxPlainNumber is the largest number that a template prints without an exponent.
const maxPlainNumber = 999_999

func (r *release) conf(key, fallback string) [][]string {
	return r.parseConf(key, r.text(key, fallback))
}

func (r *release) disableCommands(p *Process, section string) {
	for _, command := range r.list(section+".disableCommands", "FLUSHDB", "FLUSHALL") {
		p.set("rename-command", command, "")
	}
}

// password returns the first password under the keys, or "" if none is needed.
func (r *release) password(isNeeded bool, keys ...string) (password string) {
	for _, key := range keys {
		password = cmp.Or(password, r.text(key, ""))
	}
	if !isNeeded {
		return ""
	}
	return cmp.Or(password, generatedPassword)
}

func (p *Process) listen(port int, password string) {
	p.set("port", fmt.Sprint(port))
	p.set("protected-mode", "no")
	if password != "" {
		p.set("requirepass", password)
	}
	if password != "" && !p.IsSentinel {
		p.set("masterauth", password)
	}
}

// run adds a copy of template to each pod. Outside a cluster, servers replicate the release's first process.
func (r *release) run(template *Process, pods []Pod, platform map[string]string) {
	maps.Copy(template.Platform, platform)
	for _, pod := range pods {
		p := *template
		p.Name, p.Pod, p.Host, p.Zone = pod.Name, pod.Name, pod.Host, pod.Zone
		p.Directives, p.Platform, p.Watches = slices.Clone(p.Directives), maps.Clone(p.Platform), slices.Clone(p.Watches)
		for _, host := range strings.Fields(pod.Name + " " + pod.IP) {
			p.Addrs = append(p.Addrs, net.JoinHostPort(host, p.port()))
		}
		if p.IsSentinel {
			p.Name += "-sentinel"
		} else if len(r.Processes) > 0 && p.get("cluster-enabled") != "yes" {
			p.Master = r.Processes[0].Name
			p.set("replicaof", p.Master, r.Processes[0].port())
		}
		r.Processes = append(r.Processes, &p)
	}
}

// monitor makes the sentinel p watch the release's first process.
func (r *release) monitor(p *Process, password string) {
	if len(r.Processes) == 0 {
		r.flaw(say.Textf("The release has no pods.", "这个 release 没有任何 Pod。"), repair{{key: r.podsKey(), value: 3}}, true)
		return
	}
	name, master, quorum := r.masterName(), r.Processes[0], r.count("sentinel.quorum", 2)
	p.Watches = []Watch{{name, master.Name, quorum}}
	p.set("sentinel monitor", name, master.Name, master.port(), fmt.Sprint(quorum))
	if password != "" {
		p.set("sentinel auth-pass", name, password)
	}
}

// masterName returns the name under which the sentinels monitor the master.
func (r *release) masterName() string {
	if r.name == "redis-ha" {
		return r.text("redis.masterGroupName", "mymaster")
	}
	master := masterWord(r.product)
	return r.text("sentinel."+master+"Set", "my"+master)
}
