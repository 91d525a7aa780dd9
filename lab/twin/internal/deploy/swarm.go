package deploy

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

var (
	stackCommand = regexp.MustCompile(`docker +stack +(deploy|up)\b.*`)
	composeUp    = regexp.MustCompile(`docker[ -]+compose\b.* up\b`)
)

// isStack reports whether the services are meant for `docker stack deploy`, which builds no images.
func (p *project) isStack() bool {
	hasSwarmKeys := false
	for _, s := range p.services {
		deploy := cmp.Or(s.Deploy, &types.DeployConfig{})
		if len(deploy.Placement.Constraints) > 0 {
			return true
		}
		for name := range s.Networks {
			if at[string](p.declared("networks", name), "driver") == "overlay" {
				return true
			}
		}
		hasSwarmKeys = hasSwarmKeys || deploy.EndpointMode != "" || deploy.Mode == "global" || deploy.Placement.MaxReplicas > 0 ||
			len(deploy.Placement.Preferences) > 0
	}
	for _, s := range p.services {
		if s.Image == "" {
			return false
		}
	}
	return hasSwarmKeys || slices.ContainsFunc(p.files, func(file string) bool {
		stacks := strings.Join(stackCommand.FindAllString(p.commandsIn(file), -1), " ")
		if !strings.Contains(stacks, filepath.Base(p.Source)) {
			return false
		}
		text, _ := p.input.read(file)
		if isDocument(file) && composeUp.MatchString(text) {
			p.assume("%s also shows `docker stack deploy`. To check that, put the command into a script.",
				"%s 还给出了 `docker stack deploy`。如要检查这种方式，请把该命令写进脚本。", file)
			return false
		}
		return true
	})
}

// isVirtual reports whether a host name leads to the container through its service's virtual IP.
func (c *container) isVirtual(host string) bool {
	host = strings.TrimPrefix(host, ipPrefix)
	isOwn := strings.HasPrefix(host, "tasks.") || host == c.instance && c.instance != c.service.Name
	return c.isSwarm && isName(host) && !isOwn && !c.isOnHost() && cmp.Or(c.service.Deploy, &types.DeployConfig{}).EndpointMode != "dnsrr"
}

// checkSwarm finds what a swarm's load balancer and its new containers do to the process.
func (c *container) checkSwarm() {
	if !c.isSwarm {
		return
	}
	deploy := cmp.Or(c.service.Deploy, &types.DeployConfig{})
	if policy := deploy.RestartPolicy; policy != nil && policy.Delay != nil {
		c.assume("A container restarts as quickly as each failure says, whatever `restart_policy.delay` is.",
			"容器按各个故障给出的时间重启，不考虑 `restart_policy.delay`。")
	}
	if deploy.UpdateConfig != nil && deploy.UpdateConfig.Order == "start-first" {
		c.unmodelledKey("deploy.update_config.order", RollingRestart, "The old and the new container run at the same time.", "新旧容器会同时运行。")
	}
	if c.isOnHost() {
		return
	}
	isWatched := slices.ContainsFunc(c.containers, func(o *container) bool { return o.IsSentinel && o.discovers(c) })
	switch {
	case c.isBalanced && c.get("cluster-enabled") == "yes":
		c.unmodelledKey("deploy.endpoint_mode", AnyFailure, "Nodes that meet through a virtual IP learn the load balancer's address; use `dnsrr`.",
			"通过虚拟 IP 相遇的节点得知的是负载均衡器的地址；请改用 `dnsrr`。")
	case c.isBalanced && isWatched:
		c.checkBalancedMaster()
	case !c.IsSentinel && (isWatched || c.get("cluster-enabled") == "yes"):
		c.unmodelledKey("deploy", Restart|RollingRestart, "A swarm gives the new container another IP, and the others remember the old one.",
			"Swarm 会给新容器另一个 IP，而其他节点记住的是旧 IP。")
	}
}

// checkBalancedMaster finds the replicas that the master lists under the address of the swarm's load balancer.
func (c *container) checkBalancedMaster() {
	c.unmodelledKey("deploy.endpoint_mode", Restart|RollingRestart,
		"Sentinels come to know the server under its virtual IP and under its own, and may make it its own replica; use `dnsrr`.",
		"哨兵会同时通过虚拟 IP 和容器 IP 认识该服务器，可能让它复制自己；请改用 `dnsrr`。")
	fix := flawFix(useDNSRR)
	fix.On = []string{c.Name}
	for _, replica := range c.containers {
		host, _, _ := strings.Cut(replica.get("replicaof|slaveof"), " ")
		if replica.Master != c.Name || !c.isVirtual(host) || replica.image.isBitnami || replica.get("replica-announce-ip|slave-announce-ip") != "" {
			continue // Bitnami's image announces the container's IP
		}
		replica.flaw(fix, "it reaches %[1]s through a virtual IP, so sentinels learn the load balancer's address for it and can't promote it; "+
			"give %[1]s `endpoint_mode: dnsrr` under `deploy`",
			"它通过虚拟 IP 连接 %[1]s，哨兵得知的是负载均衡器的地址，因而无法提升它；请在 %[1]s 的 `deploy` 下加上 `endpoint_mode: dnsrr`", c.service.Name)
		for _, peer := range c.containers {
			if peer.discovers(replica) {
				peer.Unreached = append(peer.Unreached, replica.Name)
			}
		}
	}
}
