package deploy

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/lists"
)

// addServices adds services that run a command on the master's networks, with the official image of its version.
func (d *draft) addServices(master *container, prefix string, count int, command, password string) {
	image := master.image.ref
	if product, release, _ := strings.Cut(strings.ToLower(master.Version), " "); master.image.isBitnami || master.image.variant != "" {
		image = strings.Replace(product, "valkey", "valkey/valkey", 1) + ":" + release
	}
	keys := fmt.Sprintf("`image: %s`, `restart: always`", image)
	service := object{"image": image, "restart": "always", "command": strings.ReplaceAll(command, "PASSWORD", password)}
	if networks := master.networks(); !slices.Equal(networks, []string{"default"}) {
		service["networks"], keys = anyList(networks), keys+fmt.Sprintf(", `networks: [%s]`", strings.Join(networks, ", "))
	}
	d.isStuck = d.isStuck || master.service.NetworkMode != "" || d.isSwarm || d.isJoined
	var names []string
	for i := 1; len(names) < count; i++ {
		name := prefix + "-" + strconv.Itoa(i)
		if _, isTaken := d.services[name]; !isTaken && !slices.ContainsFunc(d.all, func(c *container) bool { return c.isCalled(name, c) }) {
			names, child(d.docs[d.Source], "services")[name] = append(names, name), service
		}
	}
	d.tell(d.Source, "", "add %s to `services`, with %s and `command: %s`", "在 `services` 中加上 %s，设置 %s 和 `command: %s`",
		strings.Join(names, ", "), keys, command)
}

func (d *draft) addSentinels(count int) {
	const downAfter, failoverTimeout = "5000", "10000"
	master, old := d.master(), d.sentinels()
	if master == nil || len(old) >= count {
		return
	}
	d.useFixedIPs()
	name, like := "mymaster", cmp.Or(lists.First(old, func(*container) bool { return true }), &container{})
	if monitor := like.argsOf("sentinel monitor"); monitor != nil {
		name = monitor[0]
	}
	lines := []string{fmt.Sprintf("sentinel monitor %s %s %s %d", name, d.fixedIP(master), master.port(), count/2+1)}
	for _, pair := range [][2]string{{"sentinel down-after-milliseconds", downAfter}, {"sentinel failover-timeout", failoverTimeout}} {
		if args := like.argsOf(pair[0]); len(args) == 2 {
			pair[1] = args[1]
		}
		lines = append(lines, pair[0]+" "+name+" "+pair[1])
	}
	password := d.passwordOf(master)
	if password != "" {
		lines = append(lines, "sentinel auth-pass "+name+" PASSWORD")
	}
	if own := d.passwordOf(old...); own != "" { // sentinels use their own password for each other
		lines, d.isStuck = append(lines, "requirepass PASSWORD"), d.isStuck || own != password
	}
	command := fmt.Sprintf(`sh -c '[ -f s.conf ] || printf "%s\n" > s.conf; exec %s-sentinel s.conf'`, strings.Join(lines, `\n`), master.image.product)
	d.addServices(master, "sentinel", count-len(old), command, strings.ReplaceAll(password, "%", "%%"))
}

func (d *draft) addReplicas(count int) {
	if len(d.creations) > 0 {
		d.addClusterReplicas(d.creations[0])
		return
	}
	master := d.master()
	if master == nil || len(d.servers()) > count {
		return
	}
	host := master.service.Name
	if network, _ := d.network(); master.service.Networks[network] != nil {
		host = cmp.Or(master.service.Networks[network].Ipv4Address, host)
	}
	keyword := "replicaof"
	if master.isBefore(500) {
		keyword = "slaveof"
	}
	command := fmt.Sprintf("%s-server --%s %s %s", master.image.product, keyword, host, master.port())
	if master.get("appendonly") == "yes" {
		command += " --appendonly yes"
	}
	password := d.passwordOf(master)
	if password != "" {
		command += " --requirepass PASSWORD --masterauth PASSWORD"
	}
	d.addServices(master, "replica", count+1-len(d.servers()), command, password)
}

// addClusterReplicas gives each master of a cluster without replicas a copy of its service, and has the cluster created with those.
func (d *draft) addClusterReplicas(create creation) {
	d.isStuck = create.replicas > 0 || create.pairsInTurn || d.isSwarm || d.isJoined
	var added []string
	for _, addr := range create.addrs {
		host, port, _ := net.SplitHostPort(addr)
		found, isViaHost := create.by.dial(host, port, (*container).port)
		if len(found) != 1 || isViaHost || found[0].get("cluster-announce-ip|cluster-announce-hostname") != "" || found[0].service.GetScale() > 1 {
			d.isStuck = true
			return
		}
		added = append(added, net.JoinHostPort(d.copyService(found[0], !isName(host)), port))
	}
	if create.by.image.variant == "cluster" {
		nodes := strings.Join(slices.Concat(create.addrs, added), " ")
		for _, c := range lists.Filter(d.all, func(c *container) bool { return c.image.variant == "cluster" }) {
			d.setVariable(c, c.bitnamiVariable("NODES"), nodes, nodes)
		}
		d.setVariable(create.by, create.by.bitnamiVariable("CLUSTER_REPLICAS"), "1", "1")
	} else {
		d.extendCreation(create, added)
	}
	d.tell(d.Source, "", "this takes a new cluster; give a running one each new node with `redis-cli --cluster add-node NEW OLD --cluster-slave`",
		"这些改动用于新建集群；对运行中的集群，请用 `redis-cli --cluster add-node NEW OLD --cluster-slave` 加入每个新节点")
}

// copyService adds a service like a node's, without what only one container can have. It returns its name, or its fixed IP.
func (d *draft) copyService(c *container, needsIP bool) string {
	name, service := c.service.Name+"-replica", maps.Clone(d.declared("services", c.service.Name))
	for _, key := range []string{"ports", "container_name", "hostname", "name"} {
		delete(service, key)
	}
	service["volumes"] = slices.DeleteFunc(slices.Clone(at[[]any](service, "volumes")), func(volume any) bool {
		return isUnder(c.stateDir(), at[string](volume, "target"))
	})
	if service["networks"] = anyList(c.networks()); c.image.variant == "cluster" {
		delete(child(service, "environment"), c.bitnamiVariable("CLUSTER_CREATOR"))
	}
	child(d.docs[d.Source], "services")[name] = escapeAll(service)
	d.isStuck = d.isStuck || d.declared("services", name) != nil
	d.tell(d.Source, c.service.Name, "copy the service as NAME-replica, without its ports, names, fixed IP and data volume",
		"把该服务复制为 NAME-replica，去掉其端口、名称、固定 IP 和数据卷")
	if !needsIP {
		return name
	}
	replica := &container{}
	replica.service.Name = name
	return d.fixedIP(replica)
}

// escapeAll returns a value of the model as a Compose file has to spell it.
func escapeAll(value any) any {
	switch value := value.(type) {
	case string:
		return escapeVariables(value)
	case []any:
		return lists.Map(value, escapeAll)
	case object:
		escaped := object{}
		for key, item := range value {
			escaped[key] = escapeAll(item)
		}
		return escaped
	}
	return value
}

// extendCreation adds replicas' addresses to the command that creates the cluster.
func (d *draft) extendCreation(create creation, added []string) {
	passages := d.passages(create.by)
	if create.note != "" {
		passages = []passage{d.passageIn(create.note)}
	}
	last := create.addrs[len(create.addrs)-1]
	for _, p := range passages {
		start := strings.Index(p.text, "--cluster")
		before, after, ok := strings.Cut(p.text[max(start, 0):], last)
		if start < 0 || !ok {
			continue
		}
		gap := before[len(before)-1:]
		words := strings.Join(append(slices.Clone(added), "--cluster-replicas", "1"), gap)
		text := p.text[:start] + noReplicas.ReplaceAllString(before, "") + last + gap + words + noReplicas.ReplaceAllString(after, "")
		d.rewrite(p, text, "give `--cluster create` the further addresses `%s` and `--cluster-replicas 1`",
			"给 `--cluster create` 再加上地址 `%s` 和 `--cluster-replicas 1`", strings.Join(added, " "))
		return
	}
	d.isStuck = true
}

var noReplicas = regexp.MustCompile(`[ \x1f]--cluster-replicas[ \x1f]+0`)
