package deploy

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

// The directives that Bitnami's images write. $NAME stands for REDIS_NAME or VALKEY_NAME, and $NAME=VALUE has a default.
// A line with an empty variable is left out.
const (
	bitnamiServer = `port $PORT_NUMBER=6379
		appendonly $AOF_ENABLED=yes
		requirepass $PASSWORD
		io-threads $IO_THREADS
		aclfile $ACLFILE`
	bitnamiReplica = `replicaof $MASTER_HOST=? $MASTER_PORT_NUMBER=6379
		masterauth $MASTER_PASSWORD`
	bitnamiAnnounce = `replica-announce-ip $REPLICA_IP
		replica-announce-port $MASTER_PORT_NUMBER=6379
		replica-announce-port $REPLICA_PORT`
	bitnamiCluster = `cluster-enabled yes
		cluster-announce-port $CLUSTER_ANNOUNCE_PORT
		cluster-announce-bus-port $CLUSTER_ANNOUNCE_BUS_PORT
		cluster-announce-hostname $CLUSTER_ANNOUNCE_HOSTNAME
		cluster-preferred-endpoint-type $CLUSTER_PREFERRED_ENDPOINT_TYPE`
	bitnamiSentinel = `port $SENTINEL_PORT_NUMBER=26379
		requirepass $SENTINEL_PASSWORD
		sentinel monitor $MASTER_SET $MASTER_HOST $MASTER_PORT_NUMBER=6379 $SENTINEL_QUORUM=2
		sentinel down-after-milliseconds $MASTER_SET $SENTINEL_DOWN_AFTER_MILLISECONDS=60000
		sentinel failover-timeout $MASTER_SET $SENTINEL_FAILOVER_TIMEOUT=180000
		sentinel master-reboot-down-after-period $MASTER_SET $SENTINEL_MASTER_REBOOT_DOWN_AFTER_PERIOD
		sentinel auth-pass $MASTER_SET $MASTER_PASSWORD
		sentinel auth-user $MASTER_SET $MASTER_USER
		sentinel announce-ip $SENTINEL_ANNOUNCE_IP
		sentinel announce-port $SENTINEL_ANNOUNCE_PORT`
	bitnamiHostnames = `sentinel resolve-hostnames $SENTINEL_RESOLVE_HOSTNAMES=yes
		sentinel announce-hostnames $SENTINEL_ANNOUNCE_HOSTNAMES=no`

	// bitnamiOthers are the variables that code reads, or that have no effect on failures.
	bitnamiOthers = `REPLICATION_MODE EXTRA_FLAGS DISABLE_COMMANDS RDB_POLICY RDB_POLICY_DISABLED NODES CLUSTER_CREATOR CLUSTER_REPLICAS
		CLUSTER_DYNAMIC_IPS CLUSTER_ANNOUNCE_IP CLUSTER_SLEEP_BEFORE_DNS_LOOKUP CLUSTER_DNS_LOOKUP_RETRIES CLUSTER_DNS_LOOKUP_SLEEP
		PORT DNS_RETRIES IO_THREADS_DO_READS DATABASE SENTINEL_HOST SENTINEL_MASTER_NAME`
)

var (
	bitnamiRun        = regexp.MustCompile(`^(/opt/bitnami/scripts/[\w-]+)?/run\.sh$`)
	bitnamiEntrypoint = regexp.MustCompile(`^(/opt/bitnami/scripts/[\w-]+)?/entrypoint\.sh$`)
	bitnamiRelease    = regexp.MustCompile(`^\d+\.\d+\.(\d+)(.*-r\d+$)?`)
	// bitnamiRefused finds the rest of the variables that the images act on.
	bitnamiRefused = regexp.MustCompile(`TLS_ENABLED$|_DIR$|(CONF|OVERRIDES)_FILE$|^ALLOW_REMOTE`)
)

func isYes(value string) bool { return oneOf(strings.ToLower(value), "yes true 1") }

// bitnami is a container of one of Bitnami's images.
type bitnami struct {
	*container
	vars map[string]string // under their names for Redis, without the prefix
}

// serveBitnami records the server that the image's scripts configure and start.
func (c *container) serveBitnami(args []string) {
	b := bitnami{c, map[string]string{}}
	b.readVariables()
	c.Version, c.Platform["rejoin"] = c.versionOf(c.image), "file"
	if c.image.variant == "sentinel" {
		b.sentinel()
		args = append(args, "--sentinel")
	} else {
		b.server()
	}
	for _, m := range c.mounts {
		if isUnder(m.target, "/opt/bitnami") && !strings.Contains(m.target, "/mounted-etc") && bitnamiOwn.MatchString(m.target) {
			c.unsupported(m.target)
		}
	}
	if c.isSwarm && c.sharedPath(c.confFile) == "" {
		c.Platform["rejoin"] = "first"
	}
	flags := strings.Fields(b.vars["EXTRA_FLAGS"])
	switch variable, reads := c.bitnamiVariable("EXTRA_FLAGS"), c.readsExtraFlags(); {
	case len(flags) == 0:
	case reads == unknown:
		c.unmodelled(variable, AnyFailure, say.Textf("Only later builds of %s read it.", "%s 只有较晚的构建才会读取它。", c.image.ref))
	case reads == failed:
		c.assume("The image %s ignores %s, so its flags have no effect.", "镜像 %s 会忽略 %s，其中的参数不起作用。", c.image.ref, variable)
		flags = nil
	}
	c.serve(slices.Concat([]string{"--daemonize", "no"}, flags, args))
}

// bitnamiVariable returns the full name that a variable has in the container's image.
func (c *container) bitnamiVariable(name string) string {
	return strings.ToUpper(c.image.product + "_" + strings.Replace(name, "MASTER", masterWord(c.image.product), 1))
}

// readsExtraFlags tells whether Bitnami's image passes EXTRA_FLAGS on. The cluster images began to in a rebuild of Redis 7.4.2 and
// of Valkey 8.1.1, and a tag without a revision stands for its last build.
func (c *container) readsExtraFlags() outcome {
	if c.image.variant != "cluster" {
		return certainly(c.image.variant == "")
	}
	_, release, _ := strings.Cut(c.Version, " ")
	have, since := append(lists.Map(strings.Split(release, "."), number), math.MaxInt), []int{7, 4, 2}
	if c.image.product == "valkey" {
		since = []int{8, 1, 1}
	}
	m := bitnamiRelease.FindStringSubmatch(c.image.tag)
	if m != nil {
		have[len(have)-1] = number(m[1])
	}
	if slices.Equal(have, since) && m[2] != "" {
		return unknown
	}
	return certainly(slices.Compare(have, since) >= 0)
}

var bitnamiOwn = regexp.MustCompile(`/(etc|scripts|bin)\b`)

func (b bitnami) readVariables() {
	templates := strings.Join([]string{bitnamiServer, bitnamiReplica, bitnamiAnnounce, bitnamiCluster, bitnamiSentinel,
		bitnamiHostnames}, " ")
	known := strings.NewReplacer("$", "", "=", " ").Replace(templates) + " " + bitnamiOthers
	for _, variable := range sortedKeys(b.env) {
		name, ok := strings.CutPrefix(variable, strings.ToUpper(b.image.product)+"_")
		value := b.env[variable]
		if b.image.product == "valkey" {
			if ok && strings.Contains(name, "MASTER") { // only early images know these names
				b.unsupported(variable)
			}
			name = strings.Replace(name, "PRIMARY", "MASTER", 1)
		}
		switch {
		case !ok || value == "":
		case oneOf(name, known):
			b.vars[name] = strings.TrimSpace(value) // the scripts write it without quotes
			if oneOf(name, bitnamiOthers) && !oneOf(name, "EXTRA_FLAGS CLUSTER_ANNOUNCE_IP NODES") {
				b.requireSet(value)
			}
		case oneOf(strings.TrimSuffix(name, "_FILE"), known):
			b.vars[strings.TrimSuffix(name, "_FILE")] = strings.TrimSpace(b.readFile(value))
		case strings.HasSuffix(name, "TLS_ENABLED") && oneOf(value, "no false"), name == "ALLOW_REMOTE_CONNECTIONS" && isYes(value):
		case bitnamiRefused.MatchString(name):
			b.unsupported(variable)
		default:
			b.assume("Bitnami's image ignores the variable %s.", "Bitnami 镜像会忽略变量 %s。", variable)
		}
	}
	if port := b.vars["PORT"]; port != "" && port != "6379" && b.vars["PORT_NUMBER"] == "" { // only early images know it
		b.unsupported("REDIS_PORT")
	}
}

func (b bitnami) render(template string) {
	for line := range confline.All(template) {
		words := line.Words
		for i, word := range words {
			if name, fallback, _ := strings.Cut(word, "="); name[0] == '$' {
				words[i] = cmp.Or(b.vars[name[1:]], fallback)
			}
		}
		if !slices.Contains(words, "") {
			b.apply([][]string{words})
		}
	}
}

func (b bitnami) sentinel() {
	home := "/bitnami/" + b.image.product + "-sentinel"
	b.confFile, b.IsSentinel = home+"/conf/sentinel.conf", true
	if mounted := "/opt" + home + "/mounted-etc/sentinel.conf"; b.exists(mounted) { // images differ in whether they use it
		b.unsupported(mounted)
	}
	if !b.keepsConf() {
		b.Platform["rejoin"] = "first"
	}
	if b.exists(b.confFile) {
		b.load(b.confFile)
		return
	}
	b.vars["MASTER_SET"] = cmp.Or(b.vars["MASTER_SET"], "my"+masterWord(b.image.product))
	b.vars["MASTER_HOST"] = cmp.Or(b.vars["MASTER_HOST"], b.image.product)
	if !b.isBefore(version.Redis62) {
		b.render(bitnamiHostnames)
	}
	b.render(bitnamiSentinel)
}

func masterWord(product string) string {
	return map[string]string{"redis": "master", "valkey": "primary"}[product]
}

func (b bitnami) server() {
	mounted, mode := "/opt/bitnami/"+b.image.product+"/mounted-etc/", b.vars["REPLICATION_MODE"]
	isOpen, isReplica := isYes(b.env["ALLOW_EMPTY_PASSWORD"]), oneOf(mode, "slave replica")
	b.requireSet(b.env["ALLOW_EMPTY_PASSWORD"])
	if !isOpen && (b.vars["PASSWORD"] == "" || isReplica && b.vars["MASTER_PASSWORD"] == "") {
		b.fail(b.passwordFix(), "the image doesn't start without its passwords; set them, or ALLOW_EMPTY_PASSWORD=yes",
			"缺少密码，镜像不会启动；请设置密码或 ALLOW_EMPTY_PASSWORD=yes")
	}
	if file := mounted + b.image.product + ".conf"; b.exists(file) { // replaces what the variables would set
		if b.image.variant == "cluster" {
			b.unsupported(file)
		}
		b.workdir, b.Platform["rejoin"] = "/", "first"
		b.load(file)
		return
	}
	b.render("protected-mode no\ndir /bitnami/" + b.image.product + "/data\n" + bitnamiServer)
	if b.image.variant != "cluster" || isYes(b.vars["RDB_POLICY_DISABLED"]) {
		b.set("save", "")
	}
	if policy := strings.Fields(strings.ReplaceAll(b.vars["RDB_POLICY"], "#", " ")); len(policy) > 0 {
		b.set("save", policy...)
	}
	for _, command := range splitList(b.vars["DISABLE_COMMANDS"]) {
		b.set("rename-command", command, "")
	}
	switch {
	case b.image.variant == "cluster":
		b.cluster(isOpen)
	case isReplica && b.vars["SENTINEL_HOST"] != "":
		b.unsupported("REDIS_SENTINEL_HOST")
	case isReplica:
		b.render(bitnamiReplica + "\n" + bitnamiAnnounce)
		b.Platform["rejoin"] = "first"
	case mode == masterWord(b.image.product):
		b.render("masterauth $PASSWORD\n" + bitnamiAnnounce)
	case mode != "":
		b.unsupported("REPLICATION_MODE")
	}
	if b.exists(mounted + "overrides.conf") {
		b.include(mounted + "overrides.conf")
	}
}

// passwordFix returns the change that lets the image start: the master's password if there is one.
func (b bitnami) passwordFix() Change {
	if b.vars["PASSWORD"]+b.vars["MASTER_PASSWORD"] != "" {
		return Change{Kind: MatchPasswords}
	}
	return flawFix(allowEmptyPassword)
}

func (b bitnami) cluster(isOpen bool) {
	b.render(bitnamiCluster)
	if !isOpen {
		b.render("masterauth $PASSWORD")
	}
	if !isYes(cmp.Or(b.vars["CLUSTER_DYNAMIC_IPS"], "yes")) {
		b.render("cluster-announce-ip $CLUSTER_ANNOUNCE_IP=?")
	}
	nodes := splitList(b.vars["NODES"])
	if len(nodes) == 0 {
		b.refuse("the image doesn't start without REDIS_NODES", "没有 REDIS_NODES，镜像不会启动")
	}
	for i, node := range nodes {
		if !strings.Contains(node, ":") {
			nodes[i] += ":" + b.port()
		}
	}
	if isYes(b.vars["CLUSTER_CREATOR"]) {
		b.creations = append(b.creations, creation{by: b.container, addrs: nodes,
			replicas: number(cmp.Or(b.vars["CLUSTER_REPLICAS"], "1")), password: b.vars["PASSWORD"]})
	}
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(",; \n", r) })
}
