package deploy

import (
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"redislab/lab/base/lists"
)

// The values of a Change of the kind FixFlaw.
const (
	copyConf           = "copy-configuration"
	useDNSRR           = "dnsrr"
	dropSysctls        = "drop-sysctls"
	allowEmptyPassword = "allow-empty-password"
)

func flawFix(value string) Change { return Change{Kind: FixFlaw, Value: value} }

func setting(directive, value string) Change {
	return Change{Kind: SetDirective, Directive: directive, Value: value}
}

// change is the editor of a Compose project.
func (p *project) change(change Change) (edit, bool) {
	d := p.newDraft()
	isTarget := func(c *container) bool { return slices.Contains(change.On, c.Name) }
	targets, others := lists.Filter(p.all, isTarget), slices.DeleteFunc(slices.Clone(p.all), isTarget)
	switch change.Kind {
	case MatchPasswords:
		d.matchPasswords()
	case UseFixedIPs:
		d.useFixedIPs()
	case AddSentinels:
		d.addSentinels(change.Count)
	case AddReplicas:
		d.addReplicas(change.Count)
	case SpreadOverHosts:
		d.spread()
	default:
		for _, c := range onePerService(targets) {
			d.changeOne(c, change, others)
		}
	}
	return d.finish()
}

// onePerService leaves out the further instances of a scaled service, which its first one stands for.
func onePerService(containers []*container) []*container {
	return slices.CompactFunc(slices.Clone(containers), func(a, b *container) bool {
		return a.service.Name == b.service.Name && a.IsSentinel == b.IsSentinel
	})
}

func (d *draft) changeOne(c *container, change Change, others []*container) {
	switch {
	case change.Kind == SetDirective:
		u, ok := c.updateOf(change.Directive, change.Value)
		if d.isStuck = d.isStuck || !ok; ok {
			d.set(c, u, others)
		}
	case change.Kind == RemoveDirective:
		d.remove(c, change.Directive)
	case change.Kind == KeepData:
		d.keepData(c)
	case change.Value == copyConf:
		d.copyConf(c)
	case change.Value == allowEmptyPassword:
		d.setVariable(c, "ALLOW_EMPTY_PASSWORD", "yes", "yes")
	case change.Value == dropSysctls:
		file, service := d.entry("services", c.service.Name, "sysctls")
		delete(service, "sysctls")
		d.tell(file, c.service.Name, "remove `sysctls`", "删除 `sysctls`")
	case change.Value == useDNSRR:
		file, service := d.entry("services", c.service.Name, "deploy")
		child(service, "deploy")["endpoint_mode"] = "dnsrr"
		d.tell(file, c.service.Name, "add `endpoint_mode: dnsrr` to `deploy`", "在 `deploy` 中加上 `endpoint_mode: dnsrr`")
		if len(c.service.Ports) > 0 {
			d.tell(file, c.service.Name, "publish `ports` with `mode: host`, as dnsrr requires", "按 dnsrr 的要求，用 `mode: host` 发布 `ports`")
		}
	}
}

func (d *draft) servers() []*container {
	return lists.Filter(d.all, func(c *container) bool { return !c.IsSentinel })
}

func (d *draft) sentinels() []*container {
	return lists.Filter(d.all, func(c *container) bool { return c.IsSentinel })
}

// master returns the only master outside a cluster. If there is none, it returns nil and the draft is stuck.
func (d *draft) master() *container {
	masters := lists.Filter(d.servers(), func(c *container) bool { return c.argsOf("replicaof") == nil })
	if len(masters) != 1 || masters[0].get("cluster-enabled") == "yes" {
		d.isStuck = true
		return nil
	}
	return masters[0]
}

// passwordOf returns the password of the first of some servers that has one. The draft is stuck if it would need quotes.
func (d *draft) passwordOf(servers ...*container) string {
	for _, c := range servers {
		if password := strings.Join(c.argsOf("requirepass"), " "); password != "" {
			d.isStuck = d.isStuck || strings.ContainsAny(password, " \t\n\"'`$\\;&|<>()") || password[0] == '#'
			return password
		}
	}
	return ""
}

func (d *draft) matchPasswords() {
	masters := lists.Filter(d.servers(), func(c *container) bool { return c.argsOf("replicaof") == nil })
	password := d.passwordOf(slices.Concat(masters, d.servers())...)
	if password == "" {
		return
	}
	for _, c := range onePerService(d.all) {
		directives := []string{"requirepass", "masterauth"}
		if c.IsSentinel {
			directives = []string{"sentinel auth-pass"}
		}
		for _, directive := range directives {
			if u, ok := c.updateOf(directive, password); ok {
				d.set(c, u, nil)
			}
		}
	}
}

// stateDir returns the folder of what the process keeps through restarts.
func (c *container) stateDir() string {
	if c.IsSentinel {
		return path.Dir(c.confFile)
	}
	return path.Dir(c.dataFile("dbfilename", "dump.rdb"))
}

// keepData gives a process a volume of its own.
func (d *draft) keepData(c *container) {
	dir := c.stateDir()
	m, _ := c.mountOf(dir)
	isShared := c.sharedPath(dir) != "" && slices.ContainsFunc(d.all, func(o *container) bool {
		return o != c && o.sharedPath(o.stateDir()) == c.sharedPath(dir)
	})
	if !isShared && (c.IsSentinel || c.sharedPath(dir) != "") {
		return
	}
	if isShared && m.kind == volumeMount {
		dir = m.target
	}
	d.isStuck = d.isStuck || isUnder(c.confFile, dir) && m.kind == bindMount
	name := c.service.Name + "-data"
	for d.declared("volumes", name) != nil || m.source == name {
		name += "-own"
	}
	spec := name + ":" + dir
	if c.service.GetScale() > 1 { // a volume without a name is each container's own
		spec = dir
	}
	for _, key := range []string{"tmpfs", "volumes"} {
		_, service := d.entry("services", c.service.Name, key)
		list := slices.DeleteFunc(slices.Clone(at[[]any](service, key)), func(item any) bool {
			return slices.Contains(strings.Split(fmt.Sprint(item), ":"), dir) || at[string](item, "target") == dir
		})
		if key == "volumes" {
			list = append(list, spec)
		}
		service[key] = list
	}
	file, _ := d.entry("volumes", name, "")
	d.emptiesVolume = d.emptiesVolume || !c.IsSentinel
	if m.target == dir {
		d.tell(file, c.service.Name, "remove the mount at %s", "删除 %s 上的挂载", dir)
	}
	if spec == dir {
		d.tell(file, c.service.Name, "add `%s` to `volumes`, without a name", "在 `volumes` 中加上不带名称的 `%s`", dir)
		return
	}
	d.tell(file, c.service.Name, "add `%s:%s` to `volumes`, and `%[1]s:` to the file's own `volumes`",
		"在 `volumes` 中加上 `%s:%s`，并在文件顶层的 `volumes` 中加上 `%[1]s:`", name, dir)
}

// copyConf has a process start from its own copy of its file, which lasts through restarts.
func (d *draft) copyConf(c *container) {
	argv := slices.Concat(c.entrypoint, c.command)
	if len(argv) < 2 || !oneOf(program(argv[0]), "redis-server redis-sentinel") || c.abs(argv[1]) != c.confFile ||
		passwordFlag.MatchString(strings.Join(argv[2:], " ")) || c.service.ReadOnly || c.image.isBitnami {
		d.isStuck = true
		return
	}
	own := "/tmp/" + path.Base(c.confFile)
	if c.exists(own) || c.sharedPath(own) != "" {
		own = "/var/tmp/" + path.Base(c.confFile)
	}
	argv[1] = own
	command := fmt.Sprintf(`sh -c "[ -f %[1]s ] || cat %[2]s > %[1]s; exec %[3]s"`, own, c.confFile, strings.Join(argv, " "))
	key := "command"
	if c.entrypoint != nil {
		key = "entrypoint"
		_, service := d.entry("services", c.service.Name, "command")
		delete(service, "command")
	}
	file, service := d.entry("services", c.service.Name, key)
	service[key] = escapeVariables(command)
	d.tell(file, c.service.Name, "set `%s: %s`", "设置 `%s: %s`", key, command)
}

// network returns the network that all processes share, if it can have fixed IPs.
func (d *draft) network() (name string, ok bool) {
	for _, name := range d.all[0].networks() {
		isShared := !slices.ContainsFunc(d.all, func(c *container) bool { return !slices.Contains(c.networks(), name) })
		if isShared && !oneOf(name, "host bridge") && !d.isSwarm && !d.isJoined {
			return name, true
		}
	}
	return "", false
}

// fixedIP returns the IP of a server on the shared network, and gives it one if it has none.
func (d *draft) fixedIP(c *container) string {
	network, ok := d.network()
	if !ok || c.service.GetScale() > 1 {
		d.isStuck = true
		return ""
	}
	if n := c.service.Networks[network]; n != nil && n.Ipv4Address != "" {
		return n.Ipv4Address
	}
	file, service := d.entry("services", c.service.Name, "networks")
	own := child(child(service, "networks"), network)
	if own["ipv4_address"] == nil {
		own["ipv4_address"] = d.freeIP(d.subnet(network))
		d.tell(file, c.service.Name, "set `networks: {%s: {ipv4_address: %s}}`", "设置 `networks: {%s: {ipv4_address: %s}}`", network, own["ipv4_address"])
	}
	return fmt.Sprint(own["ipv4_address"])
}

// subnet returns the subnet of a network, and gives it one if it has none.
func (d *draft) subnet(network string) netip.Prefix {
	for _, pool := range at[[]any](d.declared("networks", network), "ipam.config") {
		if subnet, err := netip.ParsePrefix(at[string](pool, "subnet")); err == nil && subnet.Addr().Is4() {
			return subnet.Masked()
		}
	}
	subnet := netip.MustParsePrefix("172.30.0.0/24")
	if declared := d.declared("networks", network); declared["external"] == true {
		d.tell(d.Source, "", "the network %s is external: create it with `docker network create --subnet %s %s`, or take IPs from the subnet that it has",
			"网络 %s 是外部网络：请用 `docker network create --subnet %s %s` 创建它，或改用它现有子网中的 IP",
			network, subnet, cmp.Or(at[string](declared, "name"), network))
		return subnet
	}
	file, entry := d.entry("networks", network, "ipam")
	child(entry, "ipam")["config"] = []any{object{"subnet": subnet.String()}}
	d.tell(file, "", "set the file's own `networks: {%s: {ipam: {config: [{subnet: %s}]}}}`",
		"在文件顶层设置 `networks: {%s: {ipam: {config: [{subnet: %s}]}}}`", network, subnet)
	return subnet
}

// freeIP returns an unused IP that is far from the first ones, which Docker gives to other containers.
func (d *draft) freeIP(subnet netip.Prefix) string {
	const gap = 100
	ip := subnet.Addr()
	for i := 0; i <= gap || d.isFixedIP(ip.String()) || slices.Contains(d.newIPs, ip.String()); i++ {
		ip = ip.Next()
	}
	d.isStuck, d.newIPs = d.isStuck || !subnet.Contains(ip), append(d.newIPs, ip.String())
	return ip.String()
}

// useFixedIPs puts IPs in place of the names in the files. Sentinels find the replicas by themselves, so only masters need fixed ones.
func (d *draft) useFixedIPs() {
	for _, c := range onePerService(d.all) {
		directive, index := "replicaof", 0
		if c.IsSentinel {
			directive, index = "sentinel monitor", 1
		}
		d.isStuck = d.isStuck || len(c.Watches) > 1
		if args := slices.Clone(c.argsOf(directive)); len(args) > index+1 && isName(args[index]) {
			found, isViaHost := c.dial(args[index], args[index+1], (*container).port)
			if len(found) != 1 || isViaHost {
				d.isStuck = true
				return
			}
			args[index] = d.fixedIP(found[0])
			d.set(c, update{directive: directive, args: args, index: index}, nil)
		}
		for _, announce := range []string{"replica-announce-ip", "sentinel announce-ip"} {
			if args := c.argsOf(announce); args != nil && isName(args[0]) && c.isCalled(args[0], c) {
				d.remove(c, announce)
			}
		}
		if c.get("sentinel announce-hostnames") == "yes" {
			d.set(c, update{directive: "sentinel announce-hostnames", args: []string{"no"}, index: -1}, nil)
		}
	}
}

// spread moves a swarm's services that share a host with one of their kind to further hosts.
func (d *draft) spread() {
	d.isStuck = !d.isSwarm
	for i, c := range d.all {
		if c.Host == "" || !slices.ContainsFunc(d.all[:i], func(o *container) bool { return o.Host == c.Host && o.IsSentinel == c.IsSentinel }) {
			continue
		}
		host := "host-of-" + c.service.Name
		file, service := d.entry("services", c.service.Name, "deploy")
		child(child(service, "deploy"), "placement")["constraints"] = []any{"node.hostname == " + host}
		d.isStuck = d.isStuck || c.service.GetScale() > 1
		d.tell(file, c.service.Name, "name a host of its own in `deploy.placement.constraints`", "在 `deploy.placement.constraints` 中为每个服务指定不同的主机")
	}
}
