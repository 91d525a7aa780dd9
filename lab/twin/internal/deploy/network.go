package deploy

import (
	"cmp"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"redislab/lab/base/lists"
	"redislab/node/redis/version"
)

// creation is a run of redis-cli --cluster create.
type creation struct {
	by       *container
	addrs    []string
	replicas int
	password string

	pairsInTurn bool // the command is redislab-node --create-cluster

	note      string // the file that has the command, if no container runs it
	layout    string // see layoutOf
	isGeneral bool   // the note gives only the number of replicas
}

const dockerHost = "host.docker.internal"

var (
	hostArgument = regexp.MustCompile(`^(replicaof|slaveof|sentinel monitor \S+|.*announce-(ip|hostname)) \S+`)
	hostVariable = regexp.MustCompile(`(?i)^unset-(\w*ip(_?addr\w*)?|((docker|external|public|local)_)?host)-variable$`)
	loopback     = regexp.MustCompile(`^-?(localhost|127\.[\d.]+|::1)$`)
	// assignedIP finds the IPs that Docker gives to containers by default. The first one of a network is the host's.
	assignedIP = regexp.MustCompile(`^172\.(1[7-9]|2\d|3[01])\.0\.([2-9]|\d\d+)$`)
)

func isName(host string) bool {
	return net.ParseIP(host) == nil && !strings.HasPrefix(host, ipPrefix) && !unsetVariable.MatchString(host)
}

func (c *container) isOnHost() bool {
	_, ok := c.service.Networks["host"]
	return ok || c.service.NetworkMode == "host"
}

func (c *container) networks() []string {
	if len(c.service.Networks) == 0 {
		return []string{cmp.Or(c.service.NetworkMode, "default")}
	}
	return sortedKeys(c.service.Networks)
}

// namesFor returns the names and fixed IPs under which another container reaches c directly.
func (c *container) namesFor(from *container) (names []string) {
	s := c.service
	for _, network := range c.networks() {
		if !slices.Contains(from.networks(), network) || c.isOnHost() {
			continue
		}
		if n := cmp.Or(s.Networks[network], &types.ServiceNetworkConfig{}); network != "bridge" { // which has no DNS
			names = slices.Concat(names, []string{c.instance, s.Name, s.ContainerName, s.Hostname}, n.Aliases)
			if c.isSwarm { // which ignores fixed IPs
				names = append(names, "tasks."+s.Name)
			} else {
				names = append(names, n.Ipv4Address, n.Ipv6Address)
			}
		}
		for _, link := range from.service.Links {
			if service, alias, _ := strings.Cut(link, ":"); service == s.Name {
				names = append(names, service, alias)
			}
		}
	}
	return strings.Fields(strings.ToLower(strings.Join(names, " ")))
}

// isCalled reports whether another container reaches c under a name. That may be one that Docker makes from the project's name.
func (c *container) isCalled(host string, from *container) bool {
	host, names := strings.ToLower(host), c.namesFor(from)
	if slices.Contains(names, host) || len(names) == 0 || c.service.ContainerName != "" {
		return slices.Contains(names, host)
	}
	service, n := strings.ToLower(c.service.Name), cmp.Or(strings.TrimPrefix(c.instance, c.service.Name), "-1")[1:]
	suffixes := []string{"-" + service + "-" + n, "_" + service + "_" + n}
	if c.isSwarm {
		suffixes = []string{"_" + service}
	}
	for _, suffix := range suffixes {
		project, ok := strings.CutSuffix(host, suffix)
		if ok && project == cmp.Or(c.variables["COMPOSE_PROJECT_NAME"], c.projectName, project) && !c.hasLongerName(host, service) {
			c.assume("The project's name is %s.", "项目名称是 %s。", strings.TrimPrefix(project, "tasks."))
			return true
		}
	}
	return false
}

// hasLongerName reports whether a host's name has the name of another service in it, which is longer than this one.
func (p *project) hasLongerName(host, service string) bool {
	return slices.ContainsFunc(sortedKeys(p.services), func(name string) bool {
		name = strings.ToLower(name)
		return len(name) > len(service) && strings.Contains(name, service) && strings.Contains(host, name) ||
			strings.EqualFold(p.services[name].ContainerName, host)
	})
}

// isDockerHost reports whether an address that no container has may be the Docker host's.
func (c *container) isDockerHost(host string) bool {
	if oneOf(host, dockerHost+" host-gateway") || loopback.MatchString(host) {
		return c.isOnHost() || !loopback.MatchString(host)
	}
	ip, err := netip.ParseAddr(host)
	for _, network := range at[object](c.model, "networks") {
		for _, pool := range at[[]any](network, "ipam.config") {
			if subnet, _ := netip.ParsePrefix(at[string](pool, "subnet")); subnet.Contains(ip) {
				return ip == subnet.Masked().Addr().Next()
			}
		}
	}
	if err != nil && !hostVariable.MatchString(host) || assignedIP.MatchString(host) && !c.isOnHost() {
		return false
	}
	taken := &c.hostIP
	if err != nil {
		taken = &c.hostVariable
	}
	*taken = cmp.Or(*taken, host)
	c.assume("%s is the Docker host's address.", "%s 是 Docker 主机的地址。", variableIn(*taken))
	return *taken == host
}

// variableIn shows the placeholders in an address as variables.
func variableIn(addr string) string {
	return unsetVariable.ReplaceAllStringFunc(addr, func(s string) string {
		return strings.ToUpper(unsetVariable.ReplaceAllString(s, "$$$1"))
	})
}

// dial returns the containers that c reaches at an address, and whether it goes through the Docker host. Each listens on portOf.
func (c *container) dial(host, port string, portOf func(*container) string) (found []*container, isViaHost bool) {
	host = strings.ToLower(strings.TrimPrefix(host, ipPrefix))
	if ips := c.service.ExtraHosts[host]; len(ips) > 0 {
		host = strings.ToLower(ips[0])
	}
	hasName := func(to *container) bool {
		return to.isCalled(host, c) || to.instance == c.instance && loopback.MatchString(host) && !c.isOnHost()
	}
	isViaHost = !slices.ContainsFunc(c.containers, hasName) && c.isDockerHost(host)
	for _, to := range c.containers {
		isPublished := !to.isOnHost() && slices.ContainsFunc(to.service.Ports, func(p types.ServicePortConfig) bool {
			return p.Published == port && strconv.Itoa(int(p.Target)) == portOf(to) &&
				(!loopback.MatchString(p.HostIP) || loopback.MatchString(host))
		})
		if isViaHost && isPublished || port == portOf(to) && (hasName(to) || isViaHost && to.isOnHost()) {
			found = append(found, to)
		}
	}
	return found, isViaHost
}

// isKnown reports whether the files say all that c can find at a host: it is c's own container, or another Redis container.
func (c *container) isKnown(host string) bool {
	host = strings.ToLower(strings.TrimPrefix(host, ipPrefix))
	isClosed := !slices.ContainsFunc(c.networks(), func(name string) bool {
		return c.declared("networks", name)["external"] != nil || c.declared("networks", name)["name"] != nil
	})
	return !c.isOnHost() && c.service.ExtraHosts[host] == nil && slices.ContainsFunc(c.containers, func(to *container) bool {
		return loopback.MatchString(host) || slices.Contains(to.namesFor(c), host) || isClosed && slices.Contains(to.namesFor(to), host)
	})
}

func (p *project) isFixedIP(host string) bool {
	for _, s := range p.services {
		for _, n := range s.Networks {
			if n != nil && n.Ipv4Address == host {
				return true
			}
		}
	}
	return false
}

// resolve returns the one server at an address. Otherwise c fails or is refused, and resolve returns c.
func (c *container) resolve(host, port string) *container {
	found, isViaHost := c.dial(host, port, (*container).port)
	addr := net.JoinHostPort(host, port)
	switch {
	case len(found) == 1 && c.IsSentinel && loopback.MatchString(host) && !c.isOnHost() && len(c.containers) > 2:
		c.unsupported("sentinel monitor … " + host) // it tells the other sentinels an address that means something else to them
	case len(found) == 1 && !found[0].IsSentinel:
		if isViaHost && !found[0].isOnHost() && !c.IsSentinel { // a sentinel announces the local address of its socket
			c.seenAs = dockerHost
		}
		found[0].isBalanced = found[0].isBalanced || !isViaHost && found[0].isVirtual(host)
		found[0].Addrs = lists.AppendNew(found[0].Addrs, addr)
		return found[0]
	case len(found) > 1:
		c.refuse("%s leads to several containers", "%s 指向多个容器", addr)
	case len(found) == 0 && c.isSwarm && c.isFixedIP(host):
		c.failToJoin(noFix,
			"a swarm ignores `ipv4_address`, so %s leads to no server; "+
				"use the service's name, and `endpoint_mode: dnsrr`",
			"Swarm 会忽略 `ipv4_address`，因此 %s 找不到服务器；请改用服务名，并设置 `endpoint_mode: dnsrr`", addr)
	case len(found) == 0 && slices.Contains(c.service.ExtraHosts[host], "host-gateway") && c.services[host].Image != "":
		c.failToJoin(noFix,
			"`extra_hosts` sends %s to the Docker host, where no server publishes the port %s; remove that entry",
			"`extra_hosts` 把 %s 指向了 Docker 主机，但没有服务器在那里发布端口 %s；请删除这一项", host, port)
	case len(found) == 0 && c.isKnown(host):
		c.failToJoin(noFix,
			"from this container, %s leads to no server; "+
				"use the server's service name and inner port, on a shared network",
			"从该容器访问 %s 找不到服务器；请在同一网络中使用服务器的服务名和容器内端口", strings.TrimPrefix(addr, ipPrefix))
	default:
		c.unknownHost = host
		c.refuse("%s is not the name, fixed IP or published port of a server that it can reach",
			"%s 不是它能访问的任何服务器的名称、固定 IP 或发布端口", variableIn(addr))
	}
	return c
}

// follows reports whether c replicates or monitors o.
func (c *container) follows(o *container) bool {
	return c.Master == o.Name || slices.ContainsFunc(c.Watches, func(w Watch) bool { return w.Master == o.Name })
}

// dropFailed leaves out the processes that have failed. Nothing runs if the rest depend on one of them.
func (p *project) dropFailed() {
	p.containers = slices.DeleteFunc(slices.Clone(p.all), (*container).hasFailed)
	failed := lists.Filter(p.all, (*container).hasFailed)
	p.isBroken = failed != nil && !slices.ContainsFunc(p.containers, func(o *container) bool { return !o.IsSentinel }) ||
		slices.ContainsFunc(failed, func(c *container) bool {
			return c.get("cluster-enabled") == "yes" || slices.ContainsFunc(p.containers, func(o *container) bool { return o.follows(c) || o == c.background })
		})
	for _, c := range failed {
		en, zh := "%s. The twin runs without this process", "%s。孪生环境不含该进程"
		if p.isBroken {
			en, zh = "%s", "%s"
		}
		flaw := c.flaw(noFix, en, zh, c.failure)
		if c.exitsAtStart {
			flaw.CannotStart = append(flaw.CannotStart, c.Name)
		} else {
			flaw.CannotJoin = append(flaw.CannotJoin, c.Name)
		}
		for _, fix := range c.fixes {
			c.addFix(flaw, fix)
		}
		if p.enter(c.service.Name); len(c.Watches) > 1 {
			p.refuse("%s", "%s", c.failure)
		}
	}
}

// connect finds out who replicates, monitors and reaches whom.
func (p *project) connect() {
	for _, c := range p.containers {
		if p.enter(c.service.Name); c.hasFailed() {
			if monitor := c.argsOf("sentinel monitor"); len(monitor) > 1 && c.rejects(monitor[1]) { // it would be the next reason
				c.fixes = append(c.fixes, resolveNames())
			}
			continue
		}
		for _, name := range c.namesFor(c) {
			if found, _ := c.dial(name, c.port(), (*container).port); len(found) == 1 {
				c.Addrs = lists.AppendNew(c.Addrs, net.JoinHostPort(name, c.port()))
			}
		}
		if host, port, _ := strings.Cut(c.get("replicaof|slaveof"), " "); host != "" && host != "no" {
			c.Master, p.usesNames = c.resolve(host, port).Name, p.usesNames || isName(host)
			if c.IsSentinel || c.get("cluster-enabled") == "yes" {
				c.unsupported("replicaof")
			} else if c.Master == c.Name {
				c.failToJoin(noFix, "the server replicates itself; give `replicaof` the master's service name",
					"服务器复制的是自身；请在 `replicaof` 中写主节点的服务名")
			}
		}
		if c.IsSentinel {
			c.watch()
		}
	}
	if p.dropFailed(); p.isBroken {
		for _, c := range p.all {
			c.reportUnmodelled()
		}
		return
	}
	p.findCreation()
	p.createCluster()
	p.checkProcesses()
}

// checkProcesses finds the flaws of the processes that start, and adds those processes to the deployment.
func (p *project) checkProcesses() {
	names := "resolve-only"
	for _, c := range p.containers {
		p.enter(c.service.Name)
		c.checkOwnState()
		c.checkWatched()
		c.checkListener()
		if !p.isBroken {
			c.checkAnnounced()
			c.checkGivenAddresses()
		}
		c.checkSwarm()
		c.checkDependencies()
		c.reportUnmodelled()
		if c.get("sentinel announce-hostnames") == "yes" && p.usesNames || c.get("cluster-preferred-endpoint-type") == "hostname" {
			names, p.usesNames = "yes", true
		}
	}
	if p.isBroken && !p.keepsFailed {
		return
	}
	for _, c := range p.containers {
		p.Processes = append(p.Processes, &c.Process)
		monitored := strings.Fields(c.get("sentinel monitor") + " - -")[1]
		announced := c.get("replica-announce-ip|slave-announce-ip|cluster-announce-hostname")
		switch {
		case !p.usesNames:
		case c.IsSentinel && (c.isBefore(version.Redis62) || !isName(monitored) && names != "yes"):
			c.Platform["ips"] = "own"
		case !c.IsSentinel && (announced == "" || !isName(announced)):
			c.Platform["names"] = "resolve-only"
		default:
			c.Platform["names"] = names
		}
	}
}

func (c *container) watch() {
	if c.isBefore(version.Redis62) && c.get("sentinel resolve-hostnames|sentinel announce-hostnames") != "" {
		c.fail(noFix, "the sentinel can't start with resolve-hostnames or announce-hostnames; use Redis 6.2 or later",
			"配置了 resolve-hostnames 或 announce-hostnames，哨兵无法启动；请使用 Redis 6.2 或更高版本")
	}
	for _, words := range c.Directives {
		if words[0] != "sentinel" || !strings.EqualFold(words[1], "monitor") {
			continue
		}
		if len(words) != 6 || number(words[5]) < 1 {
			c.requireSet(strings.Join(words, " "))
			c.fail(noFix, "the sentinel can't start, because `sentinel monitor` needs a name, a host, a port and a quorum; look for an empty variable",
				"`sentinel monitor` 需要名称、主机、端口和 quorum，哨兵因此无法启动；请检查是否有变量为空")
			return
		}
		if !c.accepts(words[3]) {
			c.fail(resolveNames(), "a sentinel of %s can't start with the host name %s; add `sentinel resolve-hostnames yes`",
				"%s 的哨兵不接受主机名 %s，无法启动；请加上 `sentinel resolve-hostnames yes`", c.Version, words[3])
		}
		c.Watches = append(c.Watches, Watch{words[2], c.resolve(words[3], words[4]).Name, number(words[5])})
	}
	if c.Watches == nil {
		c.refuse("the sentinel monitors no master", "该哨兵没有监控任何主节点")
	}
	for _, words := range c.Directives {
		if words[0] == "sentinel" && len(words) > 3 && !slices.ContainsFunc(c.Watches, func(w Watch) bool { return w.Name == words[2] }) {
			c.fail(noFix, "the sentinel can't start, because `sentinel %s` names an unknown master; use the name in `sentinel monitor`",
				"`sentinel %s` 指定了未知的主节点，哨兵无法启动；请使用 `sentinel monitor` 中的名称", words[1])
		}
	}
}

func resolveNames() Change { return setting("sentinel resolve-hostnames", "yes") }

// rejects reports whether a host is a name that the sentinel c doesn't look up.
func (c *container) rejects(host string) bool {
	return isName(host) && !c.isBefore(version.Redis62) && c.get("sentinel resolve-hostnames") != "yes"
}

// accepts is the opposite of rejects, and records that the sentinel looks up a name.
func (c *container) accepts(host string) bool {
	c.usesNames = c.usesNames || isName(host) && !c.isBefore(version.Redis62) && !c.rejects(host)
	return !c.rejects(host)
}

func (p *project) createCluster() {
	var members []*Process
	for i, create := range p.creations {
		p.enter(create.by.service.Name)
		if i > 0 {
			if first := p.creations[0]; !slices.Equal(create.addrs, first.addrs) || create.replicas != first.replicas {
				p.refuse("it creates a second cluster", "它创建了第二个集群")
			}
			continue
		}
		for _, addr := range create.addrs {
			host, port, err := net.SplitHostPort(addr)
			if err != nil || number(port) < 0 {
				p.requireSet(addr)
				p.unsupported("--cluster create")
			}
			c := create.by.resolve(host, port)
			if c.hasFailed() {
				p.refuse("%s", "%s", c.failure)
			}
			if members == nil && isName(host) && create.by.image.variant != "cluster" && c.isBefore(version.Redis70) {
				p.refuse("before Redis 7.0, `--cluster create` may reject host names; use fixed IPs",
					"Redis 7.0 之前，`--cluster create` 可能不接受主机名；请使用固定 IP")
			}
			password := c.get("requirepass")
			if c.get("cluster-enabled") != "yes" || slices.Contains(members, &c.Process) ||
				password != "" && !strings.EqualFold(password, create.password) {
				p.refuse("%s can't join: it is named twice, lacks cluster-enabled or has another password",
					"%s 无法加入集群：它被重复指定、缺少 cluster-enabled 或密码不同", c.Name)
			}
			c.seenAs, members = create.by.seenAs, append(members, &c.Process)
		}
		if create.by.seenAs != "" && create.replicas > 0 {
			p.assume("redis-cli pairs nodes on one IP at random, so replicas may have other masters.",
				"redis-cli 会随机配对同一 IP 上的节点，从节点的主节点可能不同。")
		}
		p.formCluster(members, create.replicas)
		if create.pairsInTurn && p.Refusal == nil {
			pairInTurn(members, create.replicas)
		}
	}
	p.containers = slices.DeleteFunc(p.containers, func(c *container) bool {
		if c.get("cluster-enabled") != "yes" || slices.Contains(members, &c.Process) {
			return false
		}
		if p.enter(c.service.Name); members == nil {
			p.refuse("no service runs `redis-cli --cluster create`, and it needs at least three nodes",
				"没有服务执行 `redis-cli --cluster create`，而且该命令至少需要三个节点")
		}
		p.assume("%s never joins the cluster and is left out.", "%s 不会加入集群，不予模拟。", c.Name)
		return true
	})
}

// checkWatched finds a sentinel that starts with a replica as its master, as after somebody has committed a rewritten file.
func (c *container) checkWatched() {
	for _, o := range c.containers {
		if c.IsSentinel && c.follows(o) && o.Master != "" {
			c.flaw(noFix, "`sentinel monitor` names %s, which starts as a replica of %s, so clients are sent to a replica; monitor %[2]s",
				"`sentinel monitor` 指向的 %s 启动时是 %s 的从节点，客户端会被引向从节点；请改为监控 %[2]s", o.Name, o.Master)
		}
	}
}

// checkOwnState finds what the process shares with another, though each needs its own.
func (c *container) checkOwnState() {
	files := c.stateFiles()
	for _, o := range c.containers[:slices.Index(c.containers, c)] {
		if id := c.get("sentinel myid"); id != "" && id == o.get("sentinel myid") {
			c.Unreached = lists.AppendNew(c.Unreached, o.Name)
			c.flaw(Change{Kind: RemoveDirective, Directive: "sentinel myid", On: []string{o.Name, c.Name}},
				"another sentinel has the same `sentinel myid`, so they ignore each other; remove that line",
				"另一个哨兵的 `sentinel myid` 与它相同，两者会互相忽略；请删除这一行")
		}
		if o == c.background && c.port() != o.port() {
			continue
		}
		hasSamePort := o == c.background || c.isOnHost() && o.isOnHost() && c.port() == o.port()
		for _, port := range c.service.Ports {
			hasSamePort = hasSamePort || !c.isOnHost() && number(port.Published) > 0 && slices.ContainsFunc(o.service.Ports,
				func(p types.ServicePortConfig) bool { return p.Published == port.Published && p.HostIP == port.HostIP })
		}
		if c.Name == o.Name || !c.isSwarm && (hasSamePort || c.service.ContainerName != "" &&
			c.service.ContainerName == o.service.ContainerName) {
			c.refuse("it has the same name or host port as %s", "它与 %s 的名称或主机端口相同", o.Name)
		}
		for _, file := range files {
			switch {
			case c.isSwarm && c.Host != o.Host || !slices.Contains(o.stateFiles(), file):
			case file == c.sharedPath(c.dataFile("cluster-config-file", "nodes.conf")):
				c.refuse("%s and %s can't both lock %s, so the cluster can't form", "%s 和 %s 无法同时锁定 %s，集群无法建立", o.Name, c.Name, file)
			default:
				for _, user := range []*container{o, c} {
					user.flaw(user.ownStateFix(file), "the containers overwrite each other's state in %s; give each its own volume",
						"这些容器会在 %s 中互相覆盖状态；请给每个容器单独的卷", file)
				}
			}
		}
	}
}

// ownStateFix returns the change after which the process no longer shares a file.
func (c *container) ownStateFix(file string) Change {
	if m, _ := c.mountOf(c.confFile); file == c.sharedPath(c.confFile) && m.kind == bindMount {
		return flawFix(copyConf)
	}
	return Change{Kind: KeepData}
}
