package deploy

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

var (
	whyHost = say.Textf("Containers start only if your Docker host has what is named there.", "只有 Docker 主机上有其中指定的东西，容器才能启动。")

	// otherTarget finds the options with which redis-cli leaves the default port, and what makes a check pass anyway.
	otherTarget = regexp.MustCompile(`[\s\[](-p|-u|-s)\b|\$|\|\| *(true|exit 0)`)
)

// checkStart reports what the container needs for its start, and the files can't show.
func (c *container) checkStart(keys object) {
	needs := func(key string) { c.unmodelled("services."+c.service.Name+"."+key, OnlyStart, whyHost) }
	if driver := at[string](keys, "logging.driver") + at[string](keys, "log_driver"); driver != "" && !oneOf(driver, "json-file local none") {
		needs("logging")
	}
	if keys["pull_policy"] == "never" {
		needs("pull_policy")
	}
	for _, key := range []string{"platform", "cpuset"} {
		if keys[key] != nil {
			needs(key)
		}
	}
	isProfile := func(option any) bool {
		return !strings.Contains(fmt.Sprint(option), "no-new-privileges") && !strings.Contains(fmt.Sprint(option), "unconfined")
	}
	if slices.ContainsFunc(itemsOf(keys["security_opt"]), isProfile) {
		needs("security_opt")
	}
	for _, name := range c.networks() {
		if c.declared("networks", name)["external"] == true && name != "host" && !c.isJoined {
			c.unmodelled("networks."+name+".external", OnlyStart, whyHost)
		}
	}
	for _, v := range c.service.Volumes {
		if c.declared("volumes", v.Source)["external"] == true {
			c.unmodelled("volumes."+v.Source+".external", OnlyStart, whyHost)
		}
	}
	if c.image.isWithdrawn() {
		c.unmodelled("image", OnlyStart, whyWithdrawn(say.Textf("In each image's name, change `bitnami/` to `bitnamilegacy/`",
			"请把每个镜像名中的 `bitnami/` 改为 `bitnamilegacy/`")))
	}
	m, _ := c.mountOf(c.dataFile("dbfilename", "dump.rdb"))
	if c.image.isBitnami && !c.IsSentinel && m.kind == bindMount && c.user == "" {
		c.unmodelled("volumes", OnlyStart, say.Textf("On Linux, Bitnami's image starts only if user 1001 may write to the mounted data folder.",
			"在 Linux 上，只有用户 1001 能写入挂载的数据目录，Bitnami 的镜像才能启动。"))
	}
}

// checkHostIP reports an IP in the files that was taken for the Docker host's.
func (p *project) checkHostIP() {
	if p.hostIP != "" {
		p.Unmodelled = append(p.Unmodelled, Unmodelled{Key: "IP", BearsOn: OnlyStart, Why: say.Textf(
			"The nodes find each other only if %s is your Docker host's address.", "只有 %s 是你的 Docker 主机的地址，节点才能互相找到。", p.hostIP)})
	}
}

// checkDependencies reports a Redis service that Compose waits for, and that may never count as healthy.
func (c *container) checkDependencies() {
	dependencies := at[object](c.keys(), "depends_on")
	for _, o := range c.all {
		if at[string](dependencies[o.service.Name], "condition") != "service_healthy" || c.isSwarm || o.service.Build != nil {
			continue
		}
		check := o.keys()["healthcheck"]
		test := fmt.Sprint(at[any](check, "test"))
		switch {
		case check == nil || at[bool](check, "disable"):
			c.unmodelledKey("depends_on", AnyFailure, "Compose doesn't start a service that waits for the health of one without a `healthcheck`.",
				"被等待的服务没有 `healthcheck` 时，Compose 不会启动等待它的服务。")
		case strings.Contains(test, "-cli") && !otherTarget.MatchString(test) && o.port() != "6379" && o.Host == "" && !o.isOnHost():
			c.unmodelledKey("depends_on", AnyFailure, "It waits for a `healthcheck` that asks port 6379, where nothing listens. Add `-p` to that check.",
				"它等待的 `healthcheck` 访问的是 6379 端口，而那里没有进程监听。请给该检查加上 `-p`。")
		}
	}
}
