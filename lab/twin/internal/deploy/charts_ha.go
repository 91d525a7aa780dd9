package deploy

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"redislab/lab/say"
)

// redisHA reads DandyDeveloper's redis-ha.
func (r *release) redisHA() {
	// Each pod announces the IP of a service of its own, which never changes.
	platform := map[string]string{"rejoin": "sentinels", "unready-dns": "yes", "ips": "own"}
	if r.flag("sentinel.resolveHostnames", false) != r.flag("sentinel.announceHostnames", false) { // with both, a name stands for that IP
		r.notModelled("sentinel.announceHostnames", AnyFailure, whyAddress)
	}
	if r.flag("haproxy.enabled", false) {
		r.assume("The proxy %s is left out: clients find the master themselves.", "不模拟代理 %s：客户端自行找到主节点。", "HAProxy")
	}
	r.assume("The chart's split-brain-fix container is left out.", "不模拟 chart 的 split-brain-fix 容器。")
	password, pods := r.password(r.flag("auth", false), "redisPassword"), r.statefulSet("-server", r.count("replicas", 3))
	im := r.image("image", "")
	server, sentinel := r.haServer(im, password), r.template("sentinel", im, "persistentVolume", "ping")
	server.Platform["prestop"], sentinel.Platform["prestop"] = "request", r.sentinelHook(im)
	if r.flag("persistentVolume.enabled", true) {
		r.ignore("hostPath")
	} else if r.isSet("hostPath.path") {
		platform["disk"] = "kept"
	}
	r.run(server, pods, platform)
	for i, p := range r.Processes {
		if strings.Contains(r.text("ro_replicas", ""), fmt.Sprint(i)) { // the chart's script searches the text too
			p.set("replica-priority", "0")
		}
	}
	r.configureHASentinel(sentinel, password)
	r.run(sentinel, pods, platform)
}

func (r *release) haServer(im image, password string) *Process {
	readiness := "synced"
	if r.isBefore(4, 28, 1) { // its probe only sent PING
		readiness = "ping"
	}
	p := r.template("redis", im, "persistentVolume", readiness)
	if r.isBefore(4, 12, 2) && (!r.isVendored || !strings.Contains(r.templates(), "readinessProbe")) {
		p.Platform["readiness"] = "none"
	}
	port := cmp.Or(r.count("redis.port", 6379), 6379) // 0 leaves only tlsPort
	if r.customConfig(p, "redis", port, password) {
		return p
	}
	p.listen(port, password)
	r.disableCommands(p, "redis")
	defaults := map[string]string{"min-replicas-to-write": "1", "min-replicas-max-lag": "5", "maxmemory": "0",
		"maxmemory-policy": "volatile-lru", "save": "900 1", "repl-diskless-sync": "yes"}
	for _, name := range r.configNames("redis.config", defaults) {
		key := "redis.config." + name
		r.checkRendered(key, true)
		for _, value := range r.list(key, defaults[name]) {
			if value == "" && name != "save" {
				text := say.Textf("Helm renders `%s` without a value, so Redis can't start.", "Helm 渲染出的 `%s` 没有值，Redis 因此无法启动。", r.userKey(key))
				r.flaw(text, repair{{key: key, value: `""`}}, true)
			}
			r.configure(p, key, r.parseConf(key, name+" "+cmp.Or(value, `""`)))
		}
	}
	return p
}

func (r *release) configureHASentinel(p *Process, password string) {
	port, ownPassword := cmp.Or(r.count("sentinel.port", 26379), 26379), r.password(r.flag("sentinel.auth", false), "sentinel.password")
	if r.isSet("sentinel.customConfig") {
		r.monitor(p, "")
		r.customConfig(p, "sentinel", port, password)
		return
	}
	p.listen(port, ownPassword)
	r.monitor(p, password)
	defaults := map[string]string{"down-after-milliseconds": "10000", "failover-timeout": "180000", "parallel-syncs": "5"}
	for _, name := range r.configNames("sentinel.config", defaults) {
		key := "sentinel.config." + name
		value := r.text(key, defaults[name])
		_, isNumber := r.values[key].(float64)
		r.checkRendered(key, name == "maxclients" || !isNumber)
		if name == "maxclients" {
			r.configure(p, key, r.parseConf(key, name+" "+value))
			continue
		}
		if isNumber {
			value = fmt.Sprint(r.sentinelNumber(key, 0))
		}
		r.configure(p, key, r.parseConf(key, strings.Join([]string{"sentinel", name, r.masterName(), value}, " ")))
	}
}

// customConfig gives p the file that takes the place of the chart's own for a section, and reports whether there is one.
func (r *release) customConfig(p *Process, section string, port int, password string) bool {
	key := section + ".customConfig"
	if !r.isSet(key) {
		return false
	}
	r.ignore(section + ".config")
	r.list(section + ".disableCommands")
	p.listen(port, "")
	text := strings.ReplaceAll(r.text(key, ""), "replace-default-auth", cmp.Or(password, "replace-default-auth"))
	r.configure(p, key, r.parseConf(key, text))
	return true
}

// configNames returns the directives in one of the chart's maps, with the defaults that Helm keeps, in the order of the rendered file.
func (r *release) configNames(section string, defaults map[string]string) []string {
	names := map[string]bool{}
	for name := range defaults {
		if !r.isVendored && !r.isRemoved(section+"."+name) {
			names[name] = true
		}
	}
	for key, value := range r.values {
		if name, ok := strings.CutPrefix(key, section+"."); ok && value != nil {
			names[name] = true
		}
	}
	return sortedKeys(names)
}

var sleepCommand = regexp.MustCompile(`^(?:(?:/bin/)?(?:ba)?sh -c )?(?:/bin/)?sleep (\d+)s?$`)

// sentinelHook returns the lab's prestop for the sentinel. The server's is always request: without the hook, or if it can't reach its
// sentinel, the pod just stops, and the init container of the new pod waits for a failover.
func (r *release) sentinelHook(im image) string {
	const command, usual = ".lifecycle.preStop.exec.command", "/bin/sh /readonly-config/trigger-failover-if-master.sh"
	const failoverTime = 10 // seconds
	hasHook := !r.isRemoved("redis"+command) && (!r.isBefore(4, 15) || r.values["redis"+command] != nil)
	if r.text("redis"+command, usual) != usual && hasHook {
		r.notModelled("redis.lifecycle", RollingRestart, whyStop)
	}
	seconds := r.count("sentinel.lifecycle.preStop.sleep.seconds", 0)
	if m := sleepCommand.FindStringSubmatch(r.text("sentinel"+command, "")); m != nil {
		seconds = number(m[1])
	}
	// The hook's script has [[, which the sh of a Debian image doesn't know.
	isAlpine := r.values["image.tag"] == nil || strings.Contains(im.tag, "alpine")
	if seconds >= failoverTime && hasHook && isAlpine {
		return "wait"
	}
	if seconds < failoverTime && r.isSet("sentinel.lifecycle.preStop") {
		r.notModelled("sentinel.lifecycle", RollingRestart, whyStop)
	}
	return "none"
}
