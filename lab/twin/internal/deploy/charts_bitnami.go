package deploy

import (
	"fmt"
	"maps"
	"slices"

	"redislab/lab/say"
)

// defaultCommon is the default of commonConfiguration.
const defaultCommon = "appendonly yes\nsave \"\""

// bitnamiReplication reads Bitnami's redis and valkey.
func (r *release) bitnamiReplication() {
	master, hasSentinel := masterWord(r.product), r.flag("sentinel.enabled", false)
	password := r.password(r.flag("auth.enabled", true), "global."+r.product+".password", "auth.password")
	platform := map[string]string{"rejoin": "first", "names": "yes"}
	if !r.flag("useHostnames", true) && hasSentinel {
		delete(platform, "names")
	}
	architecture := r.text("architecture", "replication")
	if architecture != "replication" && (architecture != "standalone" || hasSentinel) {
		text := say.Textf("Helm refuses these values: `%s` must be `replication`, or `standalone` without sentinels.",
			"Helm 会拒绝这些 values：`%s` 必须是 `replication`，不用哨兵时也可以是 `standalone`。", r.userKey("architecture"))
		r.flaw(text, repair{{key: "architecture", value: "replication"}}, true)
	}
	if hasSentinel {
		r.ignore(master)
		r.bitnamiSentinels(password, platform)
		return
	}
	r.ignore("sentinel")
	r.run(r.bitnamiServer(master, password), r.statefulSet("-"+master, 1), platform)
	if architecture == "standalone" || r.count("replica.replicaCount", 3) == 0 {
		r.ignore("replica")
		return
	}
	r.run(r.bitnamiServer("replica", password), r.statefulSet("-replicas", r.count("replica.replicaCount", 3)), platform)
	r.assume("Replicas keep running without their master, though the chart's liveness probe restarts them.",
		"主节点停止后从节点继续运行，尽管 chart 的存活探针会重启它们。")
}

func (r *release) bitnamiServer(section, password string) *Process {
	readiness := "ping"
	if r.hasSentinels() && r.flag("sentinel.replicaSyncCheck", false) {
		readiness = "synced"
	}
	p := r.template(section, r.image("image", ""), section+".persistence", readiness)
	p.listen(r.count(section+".containerPorts."+r.product, 6379), password)
	r.disableCommands(p, section)
	files := [][2]string{{"commonConfiguration", defaultCommon}, {section + ".configuration", ""}}
	if r.hasSentinels() { // that start script includes the common file last
		slices.Reverse(files)
	}
	for _, file := range files {
		r.configure(p, file[0], r.conf(file[0], file[1]))
	}
	flags := section + ".extraFlags"
	r.checkRendered(flags, true)
	r.configure(p, flags, p.flagsAfterInclude(r.parseFlags(r.list(flags))))
	return p
}

func (r *release) bitnamiSentinels(password string, platform map[string]string) {
	maps.Copy(platform, map[string]string{"rejoin": "sentinels", "prestop": "failover", "unready-dns": "yes"})
	if r.name == "redis" && r.isBefore(17, 5) {
		r.Unmodelled = append(r.Unmodelled, Unmodelled{Key: "version " + r.version, BearsOn: RollingRestart,
			Why: say.Textf("The preStop hook of so old a chart may not pause writes.", "这么旧的 chart，其 preStop 钩子可能不会暂停写入。")})
	}
	pods := r.statefulSet("-node", r.count("replica.replicaCount", 3))
	r.run(r.bitnamiServer("replica", password), pods, platform)

	p := r.template("sentinel", r.image("sentinel.image", "sentinel"), "sentinel.persistence", "ping")
	port := r.count("sentinel.containerPorts.sentinel", 26379)
	if r.flag("auth.sentinel", true) {
		p.listen(port, password)
	} else {
		p.listen(port, "")
	}
	p.set("sentinel resolve-hostnames", "yes")
	p.set("sentinel announce-hostnames", "yes")
	r.monitor(p, password)
	option := func(name, key string, fallback int) {
		r.checkRendered(key, false)
		p.set("sentinel "+name, r.masterName(), fmt.Sprint(r.sentinelNumber(key, fallback)))
	}
	option("down-after-milliseconds", "sentinel.downAfterMilliseconds", 60000)
	option("failover-timeout", "sentinel.failoverTimeout", 180000)
	option("parallel-syncs", "sentinel.parallelSyncs", 1)
	r.used["sentinel.automateClusterRecovery"] = r.count("sentinel.downAfterMilliseconds", 60000) > 2000 // the chart ignores it then
	r.configure(p, "sentinel.configuration", r.conf("sentinel.configuration", ""))
	r.run(p, pods, platform)
	r.checkMasterService()
}

// sentinelNumber returns what Sentinel makes of a rendered number: it stops at the first character that is not a digit.
func (r *release) sentinelNumber(key string, fallback int) int {
	n := r.count(key, fallback)
	if _, isFloat := r.values[key].(float64); isFloat && n > maxPlainNumber {
		return number(fmt.Sprint(n)[:1])
	}
	return n
}

// checkMasterService is for the service that follows the master. Its container labels pods, and so needs rights.
func (r *release) checkMasterService() {
	if r.values["sentinel.masterService.enabled"] != true && r.values["sentinel.service.createMaster"] != true &&
		r.values["sentinel.service.createPrimary"] != true {
		return
	}
	r.assume("The master's own service is left out: clients ask the sentinels.", "不模拟主节点专用的 Service：客户端向哨兵查询主节点。")
	var fix repair
	for _, key := range []string{"rbac.create", "replica.automountServiceAccountToken", "serviceAccount.create"} {
		if !r.flag(key, key == "serviceAccount.create") {
			fix = append(fix, valueChange{key: key, value: true})
		}
	}
	if fix != nil && !r.isBefore(20, 0) {
		r.flaw(say.Textf("Helm refuses these values: the master's own service needs the right to label pods.",
			"Helm 会拒绝这些 values：主节点专用的 Service 需要给 Pod 打标签的权限。"), fix, true)
	}
}

// bitnamiCluster reads Bitnami's redis-cluster and valkey-cluster.
func (r *release) bitnamiCluster() {
	p := r.template(r.product, r.image("image", "cluster"), "persistence", "ping") // the probe asks for the cluster's state only until it first passes
	p.Directives = r.parseConf(r.name, "cluster-enabled yes\nsave 900 1 300 10 60 10000\nrepl-diskless-sync no")
	password := r.password(r.flag("usePassword", true), "global."+r.product+".password", "password")
	port := r.count(r.product+".containerPorts."+r.product, 6379)
	p.set("port", fmt.Sprint(port))
	r.configure(p, r.product+".configmap", r.conf(r.product+".configmap", ""))
	p.set("appendonly", r.clusterAOF())
	p.listen(port, password)
	r.count(r.product+".containerPorts.bus", 16379)
	nodes, replicas := r.count("cluster.nodes", 6), r.count("cluster.replicas", 1)
	r.run(p, r.statefulSet("", nodes), map[string]string{"rejoin": "file", "unready-dns": "yes"})
	if least := 3 * (replicas + 1); nodes < least {
		text := say.Textf("The cluster is never created: it needs three masters, and these values give %d.", "集群不会被创建：它需要三个主节点，而这些 values 只给出 %d 个。",
			nodes/(replicas+1))
		r.flaw(text, repair{{key: "cluster.nodes", value: least}}, true)
		return
	}
	r.formCluster(r.Processes, replicas)
	r.assume("The image's start script, which updates the IPs in nodes.conf, is left out.",
		"不模拟镜像中更新 nodes.conf 内 IP 的启动脚本。")
}

// clusterAOF returns the cluster chart's appendonly. Up to at least 11.4.1, the chart passes `true` on as it is.
func (r *release) clusterAOF() string {
	key := r.product + ".useAOFPersistence"
	_, isUnquoted := r.values[key].(bool)
	switch {
	case isUnquoted && r.name == "redis-cluster" && r.isBefore(11, 4, 2):
		r.checkRendered(key, true)
	case isUnquoted:
		r.notModelled(key, OnlyStart, say.Textf(
			"Some versions of the chart start only if this value is \"yes\" or \"no\", in quotes.",
			"某些版本的 chart 只有在该值是带引号的 \"yes\" 或 \"no\" 时才能启动。"))
	}
	return asTyped(oneOf(r.text(key, "yes"), "yes true"))
}
