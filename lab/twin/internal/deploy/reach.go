package deploy

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"

	"redislab/lab/base/lists"
	"redislab/node/redis/version"
)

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

// turnAway records why no other container can connect to c. Nothing works if that is a master or a cluster node.
func (c *container) turnAway(fix Change, en, zh string, args ...any) {
	c.flaw(fix, en, zh, args...)
	c.isBroken = c.isBroken || !c.IsSentinel && c.Master == "" || c.get("cluster-enabled") == "yes"
	for _, peer := range c.containers {
		if peer.follows(c) || peer.discovers(c) {
			peer.Unreached = lists.AppendNew(peer.Unreached, c.Name)
		}
	}
}

// checkListener finds out whether the process turns other containers away.
func (c *container) checkListener() {
	if c.isOnHost() && c.hostIP+c.hostVariable == "" {
		return
	}
	bind := strings.Fields(c.get("bind"))
	if len(bind) > 0 && !slices.ContainsFunc(bind, func(host string) bool {
		return oneOf(host, "0.0.0.0 *") || slices.Contains(c.namesFor(c), strings.TrimPrefix(host, ipPrefix)) ||
			c.isOnHost() && (host == c.hostIP || host == c.hostVariable)
	}) {
		if c.isOnHost() || slices.ContainsFunc(bind, func(host string) bool { return !loopback.MatchString(host) }) {
			c.unsupported("bind " + c.get("bind"))
		}
		c.turnAway(setting("bind", "0.0.0.0"), "other containers can't reach it with `bind %s`; use `bind 0.0.0.0`",
			"配置了 `bind %s`，其他容器无法访问它；请改用 `bind 0.0.0.0`", c.get("bind"))
	}
	isProtected := c.get("protected-mode") == "yes" || c.get("protected-mode") == "" && !c.IsSentinel
	hasPassword := c.get("requirepass") != "" || c.get("user default") != "" && !strings.Contains(c.get("user default"), "nopass")
	if isProtected && !hasPassword && (len(bind) == 0 || !c.isBefore(version.Redis70)) {
		c.turnAway(setting("protected-mode", "no"), "protected mode turns other containers away; set a password or `protected-mode no`",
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

// withoutAnnounced adds the fix by which the process announces its container's own address.
func (c *container) withoutAnnounced(flaw *Flaw) {
	if c.seenAs != "" {
		return
	}
	if c.image.isBitnami && c.isSetUp && !c.IsSentinel { // which would announce its master's port
		c.addFix(flaw, setting("replica-announce-port", c.port()))
	}
	for _, directive := range []string{"replica-announce-ip", "replica-announce-port", "sentinel announce-ip", "sentinel announce-port"} {
		if args := c.argsOf(directive); args != nil && args[0] != c.port() && (!c.isSetUp || directive != "replica-announce-port") {
			c.addFix(flaw, Change{Kind: RemoveDirective, Directive: directive})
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
		fix := resolveNames()
		fix.On = []string{peer.Name}
		c.flaw(fix, "sentinels reject the host name that it announces; give them `sentinel resolve-hostnames yes`",
			"哨兵不接受它通告的主机名；请给哨兵加上 `sentinel resolve-hostnames yes`")
	case slices.Equal(found, []*container{c}) || host == "" && port == portOf(c) && isNear:
		return
	case !peer.IsSentinel || len(found) > 1 || host != "" && !isViaHost && !peer.isKnown(host):
		c.refuse("%s learns the address %s for it, and may not reach it there; check the announce settings, ports and networks",
			"%s 得知它的地址是 %s，却未必能由此访问它；请检查 announce 配置、端口和网络", peer.Name, addr)
	case peer.follows(c):
		c.withoutAnnounced(c.flaw(noFix, "once it is a replica, sentinels learn the wrong address %s for it; announce an IP and port that they can reach",
			"它成为从节点后，哨兵得知的地址 %s 是错的；请通告哨兵能访问的 IP 和端口", addr))
	default:
		c.withoutAnnounced(c.flaw(noFix, "sentinels learn the address %s for it, and can't reach it there; announce an IP and port that they can reach",
			"哨兵得知它的地址是 %s，却无法由此访问它；请通告哨兵能访问的 IP 和端口", addr))
	}
	if !peer.follows(c) { // a sentinel has its first master's address from its own file
		peer.Unreached = lists.AppendNew(peer.Unreached, c.Name)
	}
}

// checkGivenAddresses follows a server to the addresses that sentinels will give it for its master: the one that they
// monitor, and after a failover those that the replicas announce. At the start it may use another route.
func (c *container) checkGivenAddresses() {
	for _, sentinel := range c.containers {
		monitor := sentinel.argsOf("sentinel monitor")
		if c.IsSentinel || !sentinel.discovers(c) || len(monitor) < 3 || len(sentinel.Watches) != 1 {
			continue
		}
		for _, o := range c.containers {
			host, port := o.get("replica-announce-ip|slave-announce-ip"), o.get("replica-announce-port|slave-announce-port")
			if sentinel.follows(o) && o != c {
				c.checkGivenAddress("sentinel monitor", o, monitor[1], monitor[2])
			}
			if !o.IsSentinel && o != c && host != "" && sentinel.discovers(o) {
				c.checkGivenAddress("replica-announce-ip", o, host, cmp.Or(strings.TrimPrefix(port, "0"), o.port()))
			}
		}
	}
}

// checkGivenAddress takes the verdict from all failures unless the twin models what happens once c replicates a master
// at an address. directive is where that address comes from.
func (c *container) checkGivenAddress(directive string, master *container, host, port string) {
	found, isViaHost := c.dial(host, port, (*container).port)
	addr := variableIn(strings.TrimPrefix(host, ipPrefix) + ":" + port)
	isHiddenByNAT := isViaHost && !master.isOnHost() && !c.isOnHost() && c.seenAs == ""
	switch {
	case !slices.Contains(found, master):
		c.unmodelled(directive, AnyFailure, say.Textf(
			"Sentinels will point %s at %s, and the files don't show that it reaches %s there.",
			"哨兵会让 %s 复制 %s，而从这些文件看不出它能由此连上 %s。", c.Name, addr, master.Name))
	case isHiddenByNAT && c.get("replica-announce-ip|slave-announce-ip") == "":
		c.unmodelled(directive, AnyFailure, say.Textf(
			"Sentinels will point %s at the published port %s. The master then lists it under the Docker host's address. "+
				"If that leads to the master, the sentinels demote the master without any failure. "+
				"Use addresses of the containers' network, or give each server `replica-announce-ip` and `replica-announce-port`.",
			"哨兵会让 %s 复制发布的端口 %s，之后主节点会用 Docker 主机的地址列出它。如果这个地址指向主节点自己，即使没有故障，哨兵也会把主节点降级。"+
				"请使用容器网络内的地址，或为每台服务器设置 `replica-announce-ip` 和 `replica-announce-port`。", c.Name, addr))
	}
}
