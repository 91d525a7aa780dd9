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

	"redislab/lab/internal/lists"
	"redislab/node/version"
)

// creation is a run of redis-cli --cluster create.
type creation struct {
	by       *container
	addrs    []string
	replicas int
	password string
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
			names = slices.Concat(names, []string{c.instance, s.Name, s.ContainerName, s.Hostname, n.Ipv4Address, n.Ipv6Address}, n.Aliases)
		}
		for _, link := range from.service.Links {
			if service, alias, _ := strings.Cut(link, ":"); service == s.Name {
				names = append(names, service, alias)
			}
		}
	}
	return strings.Fields(strings.ToLower(strings.Join(names, " ")))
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
	c.hostIP = cmp.Or(c.hostIP, host)
	c.assume("%s is the Docker host's address.", "%s 是 Docker 主机的地址。", variableIn(c.hostIP))
	return c.hostIP == host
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
		return slices.Contains(to.namesFor(c), host) || to.instance == c.instance && loopback.MatchString(host) && !c.isOnHost()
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
		found[0].Addrs = lists.AppendNew(found[0].Addrs, addr)
		return found[0]
	case len(found) > 1:
		c.refuse("%s leads to several containers", "%s 指向多个容器", addr)
	case len(found) == 0 && c.isKnown(host):
		c.fail("from this container, %s leads to no server; use the server's service name and inner port, on a shared network",
			"从该容器访问 %s 找不到服务器；请在同一网络中使用服务器的服务名和容器内端口", strings.TrimPrefix(addr, ipPrefix))
	default:
		c.refuse("%s is not the name, fixed IP or published port of a server that it can reach",
			"%s 不是它能访问的任何服务器的名称、固定 IP 或发布端口", variableIn(addr))
	}
	return c
}

// follows reports whether c replicates or monitors o.
func (c *container) follows(o *container) bool {
	return c.Master == o.Name || slices.ContainsFunc(c.Watches, func(w Watch) bool { return w.Master == o.Name })
}

// dropFailed leaves out the processes that have failed. It refuses if the rest depend on one of them.
func (p *project) dropFailed() {
	all := p.containers
	p.containers = slices.DeleteFunc(slices.Clone(all), (*container).hasFailed)
	hasServer := slices.ContainsFunc(p.containers, func(o *container) bool { return !o.IsSentinel })
	for _, c := range all {
		if !c.hasFailed() {
			continue
		}
		c.flaw("%s. The twin runs without this process", "%s。孪生环境不含该进程", c.failure)
		if p.enter(c.service.Name); !hasServer || c.get("cluster-enabled") == "yes" || len(c.Watches) > 1 ||
			slices.ContainsFunc(p.containers, func(o *container) bool { return o.follows(c) || o == c.background }) {
			p.refuse("%s", "%s", c.failure)
		}
	}
}

// connect finds out who replicates, monitors and reaches whom.
func (p *project) connect() {
	for _, c := range p.containers {
		if p.enter(c.service.Name); c.hasFailed() {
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
				c.fail("the server replicates itself; give `replicaof` the master's service name", "服务器复制的是自身；请在 `replicaof` 中写主节点的服务名")
			}
		}
		if c.IsSentinel {
			c.watch()
		}
	}
	p.dropFailed()
	p.findCreation()
	p.createCluster()
	names := "resolve-only"
	for _, c := range p.containers {
		p.enter(c.service.Name)
		c.checkOwnState()
		c.checkListener()
		c.checkAnnounced()
		if c.get("sentinel announce-hostnames") == "yes" && p.usesNames || c.get("cluster-preferred-endpoint-type") == "hostname" {
			names, p.usesNames = "yes", true
		}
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
		c.fail("the sentinel can't start with resolve-hostnames or announce-hostnames; use Redis 6.2 or later",
			"配置了 resolve-hostnames 或 announce-hostnames，哨兵无法启动；请使用 Redis 6.2 或更高版本")
	}
	for _, words := range c.Directives {
		if words[0] != "sentinel" || !strings.EqualFold(words[1], "monitor") {
			continue
		}
		if len(words) != 6 || number(words[5]) < 1 {
			c.unsupported("sentinel monitor")
			return
		}
		if !c.accepts(words[3]) {
			c.fail("a sentinel of %s can't start with the host name %s; add `sentinel resolve-hostnames yes`",
				"%s 的哨兵不接受主机名 %s，无法启动；请加上 `sentinel resolve-hostnames yes`", c.Version, words[3])
		}
		c.Watches = append(c.Watches, Watch{words[2], c.resolve(words[3], words[4]).Name, number(words[5])})
	}
	if c.Watches == nil {
		c.refuse("the sentinel monitors no master", "该哨兵没有监控任何主节点")
	}
	for _, words := range c.Directives {
		if words[0] == "sentinel" && len(words) > 3 && !slices.ContainsFunc(c.Watches, func(w Watch) bool { return w.Name == words[2] }) {
			c.fail("the sentinel can't start, because `sentinel %s` names an unknown master; use the name in `sentinel monitor`",
				"`sentinel %s` 指定了未知的主节点，哨兵无法启动；请使用 `sentinel monitor` 中的名称", words[1])
		}
	}
}

// accepts reports whether a host is an IP, or a name that the sentinel c looks up.
func (c *container) accepts(host string) bool {
	switch {
	case !isName(host) || c.isBefore(version.Redis62):
	case c.get("sentinel resolve-hostnames") != "yes":
		return false
	default:
		c.usesNames = true
		c.assume("Look-ups stay fast. Docker drops a stopped container's name, and slow look-ups of it can prevent a failover.",
			"域名解析一直很快。Docker 会删除已停止容器的名称，解析变慢可能使哨兵无法故障转移。")
	}
	return true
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
	}
	p.containers = slices.DeleteFunc(p.containers, func(c *container) bool {
		if c.get("cluster-enabled") != "yes" || slices.Contains(members, &c.Process) {
			return false
		}
		if p.enter(c.service.Name); members == nil {
			p.refuse("no service runs `redis-cli --cluster create`, and the input's notes don't have just one such command for these nodes",
				"没有服务执行 `redis-cli --cluster create`，输入的说明文件中也没有唯一一条适用于这些节点的该命令")
		}
		p.assume("%s never joins the cluster and is left out.", "%s 不会加入集群，不予模拟。", c.Name)
		return true
	})
}

// checkOwnState finds what the process shares with another, though each needs its own.
func (c *container) checkOwnState() {
	files := c.stateFiles()
	for _, o := range c.containers[:slices.Index(c.containers, c)] {
		if id := c.get("sentinel myid"); id != "" && id == o.get("sentinel myid") {
			c.Unreached = lists.AppendNew(c.Unreached, o.Name)
			c.flaw("another sentinel has the same `sentinel myid`, so they ignore each other; remove that line",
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
					user.flaw("the containers overwrite each other's state in %s; give each its own volume",
						"这些容器会在 %s 中互相覆盖状态；请给每个容器单独的卷", file)
				}
			}
		}
	}
}

// discovers reports whether c learns the address of another process, as a sentinel or a cluster node.
func (c *container) discovers(o *container) bool {
	isChained := slices.ContainsFunc(c.containers, func(via *container) bool { // o shows up once via is promoted
		return via.Name == o.Master && slices.ContainsFunc(c.Watches, func(w Watch) bool { return w.Master == via.Master })
	})
	return c != o && (isChained || c.get("cluster-enabled") == "yes" && o.get("cluster-enabled") == "yes" ||
		slices.ContainsFunc(c.Watches, func(w Watch) bool {
			return w.Master == cmp.Or(o.Master, o.Name) || slices.ContainsFunc(o.Watches, func(v Watch) bool { return v.Master == w.Master })
		}))
}

// turnAway records why no other container can connect to c. A master or a cluster node is refused for that.
func (c *container) turnAway(en, zh string, args ...any) {
	if c.flaw(en, zh, args...); !c.IsSentinel && c.Master == "" || c.get("cluster-enabled") == "yes" {
		c.refuse(en, zh, args...)
	}
	for _, peer := range c.containers {
		if peer.follows(c) || peer.discovers(c) {
			peer.Unreached = lists.AppendNew(peer.Unreached, c.Name)
		}
	}
}

// checkListener finds out whether the process turns other containers away.
func (c *container) checkListener() {
	if c.isOnHost() && c.hostIP == "" {
		return
	}
	bind := strings.Fields(c.get("bind"))
	if len(bind) > 0 && !slices.ContainsFunc(bind, func(host string) bool {
		return oneOf(host, "0.0.0.0 *") || slices.Contains(c.namesFor(c), strings.TrimPrefix(host, ipPrefix)) ||
			c.isOnHost() && host == c.hostIP
	}) {
		if c.isOnHost() || slices.ContainsFunc(bind, func(host string) bool { return !loopback.MatchString(host) }) {
			c.unsupported("bind " + c.get("bind"))
		}
		c.turnAway("other containers can't reach it with `bind %s`; use `bind 0.0.0.0`",
			"配置了 `bind %s`，其他容器无法访问它；请改用 `bind 0.0.0.0`", c.get("bind"))
	}
	isProtected := c.get("protected-mode") == "yes" || c.get("protected-mode") == "" && !c.IsSentinel
	hasPassword := c.get("requirepass") != "" || c.get("user default") != "" && !strings.Contains(c.get("user default"), "nopass")
	if isProtected && !hasPassword && (len(bind) == 0 || !c.isBefore(version.Redis70)) {
		c.turnAway("protected mode turns other containers away; set a password or `protected-mode no`",
			"保护模式会拒绝其他容器；请设置密码或 `protected-mode no`")
	}
}

func (c *container) busPort() string {
	return cmp.Or(strings.TrimPrefix(c.get("cluster-port"), "0"), strconv.Itoa(number(c.port())+10000))
}

// checkAnnounced finds the sentinels or cluster nodes that don't reach the process at the address that they learn.
func (c *container) checkAnnounced() {
	host, port := c.get("replica-announce-ip|slave-announce-ip"), c.get("replica-announce-port|slave-announce-port")
	portOf := (*container).port
	isCluster := c.get("cluster-enabled") == "yes"
	if isCluster {
		host, port, portOf = c.get("cluster-announce-ip"), c.get("cluster-announce-bus-port"), (*container).busPort
	} else if c.IsSentinel {
		host, port = c.get("sentinel announce-ip"), c.get("sentinel announce-port")
	}
	if c.isOnHost() {
		c.seenAs = dockerHost
	} else if c.image.isBitnami && !isCluster && port != "" { // the image announces the container's IP with the port
		c.seenAs = ""
	}
	for _, peer := range c.containers {
		if peer.discovers(c) {
			c.checkRoute(peer, host, port, portOf)
			if isCluster {
				c.checkRoute(peer, host, c.get("cluster-announce-port"), (*container).port)
			}
		}
	}
}

// checkRoute follows a peer to the host and port that c announces, which are "" by default.
func (c *container) checkRoute(peer *container, host, port string, portOf func(*container) string) {
	isRejected := peer.IsSentinel && host != "" && !peer.accepts(host)
	host, port = cmp.Or(host, c.seenAs), cmp.Or(strings.TrimPrefix(port, "0"), portOf(c))
	found, isViaHost := peer.dial(host, port, portOf)
	isNear := peer.isOnHost() || slices.ContainsFunc(c.networks(), func(n string) bool { return slices.Contains(peer.networks(), n) })
	addr := variableIn(cmp.Or(strings.TrimPrefix(host, ipPrefix), c.Name) + ":" + port)
	switch {
	case isRejected:
		c.flaw("sentinels reject the host name that it announces; give them `sentinel resolve-hostnames yes`",
			"哨兵不接受它通告的主机名；请给哨兵加上 `sentinel resolve-hostnames yes`")
	case slices.Equal(found, []*container{c}) || host == "" && port == portOf(c) && isNear:
		return
	case !peer.IsSentinel || len(found) > 1 || host != "" && !isViaHost && !peer.isKnown(host):
		c.refuse("%s learns the address %s for it, and may not reach it there; check the announce settings, ports and networks",
			"%s 得知它的地址是 %s，却未必能由此访问它；请检查 announce 配置、端口和网络", peer.Name, addr)
	case peer.follows(c):
		c.flaw("once it is a replica, sentinels learn the wrong address %s for it; announce an IP and port that they can reach",
			"它成为从节点后，哨兵得知的地址 %s 是错的；请通告哨兵能访问的 IP 和端口", addr)
	default:
		c.flaw("sentinels learn the address %s for it, and can't reach it there; announce an IP and port that they can reach",
			"哨兵得知它的地址是 %s，却无法由此访问它；请通告哨兵能访问的 IP 和端口", addr)
	}
	if !peer.follows(c) { // a sentinel has its first master's address from its own file
		peer.Unreached = lists.AppendNew(peer.Unreached, c.Name)
	}
}
