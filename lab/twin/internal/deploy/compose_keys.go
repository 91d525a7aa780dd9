package deploy

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// The keys of a service, as the Compose specification describes them. Any other key of a Redis service is reported as not modelled.
const (
	modelledKeys = `image build command entrypoint environment env_file volumes tmpfs configs secrets networks network_mode links extra_hosts
		ports hostname container_name restart deploy scale profiles extends working_dir user read_only mem_limit name`

	// checkedKeys matter only with some values, which checkKeys knows.
	checkedKeys = "healthcheck sysctls cap_add cap_drop stop_signal stop_grace_period " +
		"depends_on pull_policy platform logging log_driver cpuset security_opt" // for the start

	harmlessKeys = "labels label_file annotations expose domainname " + // metadata
		"log_opt attach tty stdin_open " + // where the output goes
		"develop " + // for `docker compose watch`
		"cpus cpu_shares cpu_count cpu_percent cpu_period cpu_quota " + // speed
		"mem_reservation memswap_limit mem_swappiness shm_size oom_score_adj oom_kill_disable ulimits pids_limit " + // limits that a small load doesn't reach
		"privileged group_add init " + // Redis needs no privileges, and init passes signals on
		"dns dns_search dns_opt external_links" // names outside the project; failures are played with fast and slow look-ups
)

var (
	// containerSysctl finds the kernel parameters that belong to a namespace. Docker starts no container with another one.
	containerSysctl = regexp.MustCompile(`^(net\.|fs\.mqueue\.|kernel\.(msg|sem|shm|domainname))`)
	retrySysctl     = regexp.MustCompile(`^net\.ipv4\.tcp_\w*retries`)
)

const dockerGracePeriod = 10 * time.Second

// unmodelled records that something of the container may change how some failures end.
func (c *container) unmodelled(key string, bearsOn Failures, why say.Text) {
	c.doubts = append(c.doubts, Unmodelled{Key: key, Why: why, BearsOn: bearsOn})
}

func (c *container) unmodelledKey(key string, bearsOn Failures, en, zh string) {
	c.unmodelled("services."+c.service.Name+"."+key, bearsOn, say.Textf(en, zh))
}

// reportUnmodelled adds the doubts about the container to the deployment. Those about its restarts are about its own only.
func (c *container) reportUnmodelled() {
	for _, u := range c.doubts {
		i := slices.IndexFunc(c.Unmodelled, func(o Unmodelled) bool { return o.Key == u.Key })
		if i < 0 {
			i, c.Unmodelled = len(c.Unmodelled), append(c.Unmodelled, u)
		}
		if u.BearsOn != AnyFailure {
			c.Unmodelled[i].On = lists.AppendNew(c.Unmodelled[i].On, c.Name)
		}
	}
}

// setAside takes the keys that compose-go needn't understand out of a service, and keeps those that checkKeys needs.
func (p *project) setAside(name string, service object) {
	for key, value := range service {
		switch {
		case oneOf(key, modelledKeys):
			continue
		case key == "net":
			service["network_mode"] = value
		case !oneOf(key, harmlessKeys) && !strings.HasPrefix(key, "x-"):
			if p.otherKeys[name] == nil {
				p.otherKeys[name] = object{}
			}
			p.otherKeys[name][key] = value
		}
		delete(service, key)
	}
	if base := at[string](service, "extends") + at[string](service, "extends.service"); base != "" {
		p.bases[name] = base
	}
}

// keys returns those of the service's own and inherited keys that setAside has kept.
func (c *container) keys() object {
	keys := object{}
	for name, depth := c.service.Name, 0; name != "" && depth <= maxDepth; name, depth = c.bases[name], depth+1 {
		inherited := object{}
		maps.Copy(inherited, c.otherKeys[name])
		maps.Copy(inherited, keys)
		keys = inherited
	}
	return keys
}

// checkKeys reports the keys of a Redis service that bear on its start or on a failure, and aren't modelled.
func (c *container) checkKeys() {
	keys := c.keys()
	for _, key := range sortedKeys(keys) {
		switch {
		case key == "volumes_from": // it may bring the configuration
			c.unsupported(key)
		case key == "pre_stop":
			c.unmodelledKey(key, RollingRestart, "The hook runs whenever Compose stops the container.", "每当 Compose 停止容器时都会运行这个钩子。")
		case !oneOf(key, checkedKeys):
			c.unmodelledKey(key, AnyFailure, "", "")
		}
	}
	c.checkStart(keys)
	c.checkStop(keys)
	c.checkSysctls(keys["sysctls"])
	c.checkCapabilities(fmt.Sprint(keys["cap_drop"]), fmt.Sprint(keys["cap_add"]))
	isChecked := keys["healthcheck"] != nil && !at[bool](keys, "healthcheck.disable")
	if isChecked && c.isSwarm {
		c.unmodelledKey("healthcheck", Restart|RollingRestart,
			"A swarm keeps a new container out of its DNS until the check passes, and replaces it if the check fails.",
			"检查通过之前，Swarm 不会把新容器加入 DNS；检查失败时还会替换它。")
	} else if isChecked && c.hasAutoheal() {
		c.unmodelledKey("healthcheck", Isolation|Restart|RollingRestart, "The autoheal service restarts a container whose check fails.",
			"autoheal 服务会重启检查失败的容器。")
	}
	for _, name := range c.networks() {
		if options := at[object](c.declared("networks", name), "driver_opts"); fmt.Sprint(options["com.docker.network.bridge.enable_icc"]) == "false" {
			c.unmodelled("networks."+name+".driver_opts", AnyFailure, say.Textf("Containers can't reach each other there.", "容器在该网络中无法互相访问。"))
		}
	}
}

func (p *project) hasAutoheal() bool {
	return slices.ContainsFunc(sortedKeys(p.services), func(name string) bool { return strings.Contains(p.services[name].Image, "autoheal") })
}

// checkStop reports what keeps a server from saving its data when Docker stops it.
func (c *container) checkStop(keys object) {
	if signal := keys["stop_signal"]; signal != nil && !oneOf(strings.TrimPrefix(fmt.Sprint(signal), "SIG"), "TERM INT 15 2") {
		c.unmodelledKey("stop_signal", RollingRestart, "Redis shuts down cleanly only on SIGTERM and SIGINT.", "Redis 只在收到 SIGTERM 或 SIGINT 时才正常关闭。")
	}
	if period, err := time.ParseDuration(at[string](keys, "stop_grace_period")); err == nil && period < dockerGracePeriod && !c.IsSentinel {
		c.unmodelledKey("stop_grace_period", RollingRestart, "Docker may kill Redis while it waits for its replicas or saves its data.",
			"Redis 等待从节点或保存数据时，可能被 Docker 强制终止。")
	}
	if c.missesSignals && !c.IsSentinel && !c.isDetached && c.get("appendonly") != "yes" {
		key := "entrypoint"
		if c.entrypoint == nil {
			key = "command"
		}
		c.unmodelledKey(key, RollingRestart,
			"A shell starts Redis without `exec`, so Redis gets no SIGTERM and is killed before it saves.",
			"shell 启动 Redis 时没有用 `exec`，Redis 收不到 SIGTERM，来不及保存就被强制终止。")
	}
}

func (c *container) checkSysctls(sysctls any) {
	names := sortedKeys(at[object](object{"": sysctls}, ""))
	for _, item := range at[[]any](object{"": sysctls}, "") {
		name, _, _ := strings.Cut(fmt.Sprint(item), "=")
		names = append(names, strings.TrimSpace(name))
	}
	for _, name := range names {
		switch {
		case !containerSysctl.MatchString(name) || c.isOnHost() && strings.HasPrefix(name, "net."):
			c.fail(flawFix(dropSysctls), "Docker can't start a container with %s in `sysctls`; set it on the host instead",
				"`sysctls` 中有 %s，Docker 无法启动容器；请改在主机上设置", name)
		case retrySysctl.MatchString(name):
			c.unmodelledKey("sysctls", Death|Isolation, "It changes when a connection to a silent peer ends.", "它会改变与无响应对端的连接何时断开。")
		}
	}
}

// checkCapabilities reports dropped capabilities that the official entrypoint needs to become the user redis.
func (c *container) checkCapabilities(dropped, added string) {
	for _, name := range []string{"SETUID", "SETGID"} {
		isDropped := strings.Contains(strings.ToUpper(dropped), "ALL") || strings.Contains(strings.ToUpper(dropped), name)
		if isDropped && !strings.Contains(strings.ToUpper(added), name) && c.service.User == "" && !c.image.isBitnami {
			c.unmodelledKey("cap_drop", AnyFailure, "Without SETUID and SETGID, the image may not start or save; set `user: redis`.",
				"没有 SETUID 和 SETGID，镜像可能无法启动或保存数据；请设置 `user: redis`。")
		}
	}
}
