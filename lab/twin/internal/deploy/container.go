package deploy

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

// container is one instance of a service, and the server that it starts.
type container struct {
	*project
	Process
	service             types.ServiceConfig
	image               image
	entrypoint, command []string
	env                 types.Mapping
	workdir, user       string
	mounts              []mount
	written             map[string]writtenFile
	owned               []ownership
	folders, removed    []string // by its commands
	volumes             []string // that its Dockerfile declares
	sources             []string // the user's files that it has read
	probes              int      // how often its commands have asked the network
	messages            int      // how often they may have printed to the standard error
	uses                []fileUse
	doubts              []Unmodelled
	saves               saveLines
	confFile            string
	instance            string     // the container's name, which its processes share
	background          *container // the process that it started before this one
	failure             say.Text   // why the process is left out
	fixes               []Change   // for that
	exitedAt            say.Text   // where a script has exited
	hasServer           bool
	exitsAtStart        bool   // because of its failure
	hasExitCode         bool   // a command has failed with another status than 1
	lastSkipped         string // the name of a command; see shell.skip
	hasPackages         bool   // it has installed programs that the image lacks
	isHost              bool   // it stands for the user's own shell, or for `docker exec`
	isSetUp             bool   // by the entrypoint of Bitnami's image
	isBalanced          bool   // another process reaches it through a swarm's virtual IP
	missesSignals       bool   // the server is the child of a shell
	isDetached          bool   // the server runs in the background
	isKeptAlive         bool   // by another command than the server
	seenAs              string // the Docker host, if the container reaches the others through it
}

var (
	plainImage    = regexp.MustCompile(`^(alpine|busybox|debian|ubuntu|golang|python|node|php|ruby|rust|openjdk|eclipse-temurin|maven|nginx)(:|$)`)
	installsRedis = regexp.MustCompile(`\b(apk|apt|apt-get|wget|curl|git)\b[^&;\n]*(redis|valkey)|(redis|valkey)-sentinel\s`)
	serverWord    = regexp.MustCompile(`(?i)master|primary|slave|replica|node|shard|cluster|cache|server|db\b`)
	runsServer    = regexp.MustCompile(`(redis|valkey)-server\b|(redis|valkey|sentinel)[\w.-]*\.conf\b`)
)

// noFix stands for the fix of a flaw that only the user can make.
var noFix Change

// flaw records what is wrong with the service. The fix is on this process, unless it names others.
func (c *container) flaw(fix Change, en, zh string, args ...any) *Flaw {
	text := say.Textf(en, zh, args...)
	i := slices.IndexFunc(c.Flaws, func(f Flaw) bool { return f.Text == text })
	if i < 0 {
		i, c.Flaws, c.flawed = len(c.Flaws), append(c.Flaws, Flaw{Text: text}), append(c.flawed, nil)
	}
	c.flawed[i] = lists.AppendNew(c.flawed[i], c.service.Name)
	c.addFix(&c.Flaws[i], fix)
	return &c.Flaws[i]
}

func (c *container) addFix(flaw *Flaw, fix Change) {
	if fix.Kind == noFix.Kind {
		return
	}
	names := fix.On
	if fix.On = nil; names == nil {
		names = []string{c.Name}
	}
	i := slices.IndexFunc(flaw.Fix, func(o Change) bool { return o.Kind == fix.Kind && o.Directive == fix.Directive && o.Value == fix.Value })
	if i < 0 {
		i, flaw.Fix = len(flaw.Fix), append(flaw.Fix, fix)
	}
	for _, name := range names {
		flaw.Fix[i].On = lists.AppendNew(flaw.Fix[i].On, name)
	}
}

// fail is like failToJoin, for a process that Docker, its image or its version of Redis is known to refuse.
func (c *container) fail(fix Change, en, zh string, args ...any) {
	c.exitsAtStart = c.exitsAtStart || c.failure == say.Text{}
	c.failToJoin(fix, en, zh, args...)
}

// failToJoin records why the process certainly can't join the others. The first reason stays, with the fixes of all.
func (c *container) failToJoin(fix Change, en, zh string, args ...any) {
	c.failure, c.fixes = cmp.Or(c.failure, say.Textf(en, zh, args...)), append(c.fixes, fix)
}

func (c *container) hasFailed() bool { return !c.keepsFailed && c.failure != say.Text{} }

// start adds the processes of the nth container of a service.
func (p *project) start(s types.ServiceConfig, n int) {
	c := &container{project: p, service: s, image: parseImage(s.Image), env: types.Mapping{}, written: map[string]writtenFile{}}
	c.Name, c.Platform, c.workdir = s.Name, map[string]string{}, "/data"
	if s.GetScale() > 1 {
		c.Name = fmt.Sprintf("%s-%d", s.Name, n)
	}
	c.instance = c.Name
	c.spend(len(fmt.Sprint(p.declared("services", s.Name))))
	dockerfile := c.build()
	if s.Entrypoint != nil {
		c.entrypoint, c.command = s.Entrypoint, nil
	}
	if s.Command != nil {
		c.command = s.Command
	}
	if c.image.labName == labNode {
		c.user = cmp.Or(c.user, "redis")
	}
	c.workdir, c.user = cmp.Or(s.WorkingDir, c.workdir), cmp.Or(s.User, c.user)
	c.mountAll()
	argv := slices.Concat(c.entrypoint, c.command)
	if c.image.product == "" && !configuresRedis.MatchString(strings.Join(argv, " ")) && !c.hasRedisScript(argv) {
		c.checkBystander(dockerfile)
		return
	}
	if s.NetworkMode != "" && !oneOf(s.NetworkMode, "host bridge") {
		c.unsupported("network_mode")
	}
	c.requireSet(c.image.ref)
	c.requireEscapes("entrypoint", s.Entrypoint)
	c.requireEscapes("command", s.Command)
	c.readEnvironment()
	c.run(argv)
}

var letterEscape = regexp.MustCompile(`\\[a-z]`)

// requireEscapes refuses a key whose text has lost an escape such as \n when it was split into words.
func (c *container) requireEscapes(key string, words []string) {
	count := func(text string) int { return len(letterEscape.FindAllString(text, -1)) }
	if count(at[string](c.declared("services", c.service.Name), key)) > count(strings.Join(words, " ")) {
		c.refuse("can't tell what reaches the shell, because Compose takes a backslash out of `%s`; write it as a list",
			"Compose 会去掉 `%s` 中的反斜杠，无法判断 shell 收到的内容；请把它写成列表", key)
	}
}

// run follows the container's command.
func (c *container) run(argv []string) {
	switch {
	case c.entrypoint != nil:
	case c.image.isBitnami:
		if c.isSetUp = true; len(argv) == 0 {
			argv = []string{"/run.sh"}
		}
	case c.image.labName == labNode:
		argv = append([]string{labNode}, argv...)
	case c.image.variant == "stack" && len(argv) == 0:
		argv = c.stackCommand()
	case c.image.variant == "" && c.image.product != "":
		if len(argv) == 0 {
			argv = []string{c.image.product + "-server"}
		}
		argv = append([]string{officialScript}, argv...)
	}
	first := c.newShell()
	first.isExec = true
	_, status := first.call(argv)
	switch {
	case c.hasServer:
		c.register()
	case slices.ContainsFunc(c.creations, func(create creation) bool { return create.by == c }):
	case status == uncomputed:
		first.requireStatus(status)
	case status == failed:
		c.where = cmp.Or(c.exitedAt, c.where)
		c.refuse("its command fails here, before it starts Redis; check the variables and files that it needs",
			"其命令在启动 Redis 之前就在这里失败了；请检查它需要的变量和文件")
	default:
		c.assume("%s starts no server and is left out.", "%s 不启动服务器，不予模拟。", c.Name)
	}
	for _, name := range sortedKeys(c.written) {
		if !c.hasServer && c.sharedPath(name) != "" && strings.TrimSpace(c.written[name].text) != "" {
			c.unsupported("> " + name)
		}
	}
}

// register adds the container's processes to the project.
func (c *container) register() {
	if c.background != nil {
		c.background.register()
	}
	if c.IsSentinel && c.Host != "" { // so far, only a container with two processes has a Host
		c.Name += "-sentinel"
	}
	c.place()
	c.checkServer()
	c.checkKeys()
	c.containers, c.all = append(c.containers, c), append(c.all, c)
}

// hasRedisScript reports whether a command names a script of the user's that configures Redis.
func (c *container) hasRedisScript(argv []string) bool {
	return slices.ContainsFunc(strings.Fields(strings.Join(argv, " ")), func(word string) bool {
		m, source := c.mountOf(cmp.Or(c.newShell().findScript(word), c.abs(word)))
		if m.kind != bindMount && m.kind != copied || !isScriptName(word) {
			return false
		}
		return configuresRedis.MatchString(c.expanded(c.commandsIn(source)))
	})
}

// checkBystander refuses a service with another image, if it may run or configure Redis all the same.
func (c *container) checkBystander(dockerfile string) {
	if proxyName.MatchString(c.Name + " " + c.image.ref) {
		c.assume("The proxy %s is left out: clients find the master themselves.", "不模拟代理 %s：客户端自行找到主节点。", c.service.Name)
		return
	}
	command := strings.Join(slices.Concat(c.entrypoint, c.command), " ")
	for _, word := range strings.Fields(command) {
		m, source := c.mountOf(c.abs(word))
		if text, _ := c.read(source); m.kind == bindMount && configuresRedis.MatchString(c.expanded(text)) {
			if path.Ext(word) == ".conf" {
				c.refuseImage()
			}
			c.refuseScript(word)
		}
	}
	hasName := looksLikeServer(c.Name) && !toolName.MatchString(c.image.ref)
	if hasName && plainImage.MatchString(path.Base(c.image.ref)) {
		scripts := []string{command}
		for _, word := range strings.Fields(strings.ReplaceAll(dockerfile+" "+command, `"`, " ")) {
			_, source := c.mountOf(c.abs(word))
			if source == "" && c.service.Build != nil {
				source = filepath.Join(c.hostPath(c.service.Build.Context), word)
			}
			text, _ := c.read(source)
			scripts = append(scripts, c.expanded(text))
		}
		command = strings.Join(scripts, "\n")
		hasName = installsRedis.MatchString(command+"\n"+dockerfile) || configuresRedis.MatchString(command)
		c.assume("%s starts no server and is left out.", "%s 不启动服务器，不予模拟。", c.Name)
	}
	if c.hasServerImage() || hasName ||
		runsServer.MatchString(fmt.Sprint(command, c.mounts, dockerfile)) || c.service.Environment["REDIS_REPLICATION_MODE"] != nil {
		c.refuseImage()
	}
}

// hasServerImage reports whether an unknown image may be a server's. An application's image is often named after a project with Redis in its name.
func (c *container) hasServerImage() bool {
	name, _, _ := strings.Cut(path.Base(c.image.ref), ":")
	if !looksLikeServer(name) {
		return false
	}
	hasKnownImage := slices.ContainsFunc(sortedKeys(c.services), func(other string) bool { return parseImage(c.services[other].Image).product != "" })
	lastWord := name[strings.LastIndexAny(name, "-_.")+1:]
	if !hasKnownImage || serverName.MatchString(c.Name+" "+lastWord) || serverWord.MatchString(c.Name+" "+lastWord) ||
		strings.Contains(fmt.Sprint(c.service.Ports), "6379") {
		return true
	}
	c.assume("%s starts no server and is left out.", "%s 不启动服务器，不予模拟。", c.Name)
	return false
}

func (c *container) refuseImage() {
	c.requireSet(c.image.ref)
	if c.image.ref == "" && c.service.Build != nil {
		c.refuse("its Dockerfile is missing from the input, or names no base image", "其 Dockerfile 不在输入中，或没有指明基础镜像")
	}
	if c.image.ref == "" {
		c.refuse("it has no image; name the file that this one overrides before it", "它没有镜像，请在该文件之前指定被它覆盖的文件")
	}
	c.refuse("the image %q is not an official, Valkey or Bitnami image, so how it starts is unknown",
		"镜像 %q 不是官方、Valkey 或 Bitnami 镜像，无法得知它如何启动", c.image.ref)
}

func (c *container) refuseScript(name string) {
	if c.Refusal == nil && c.exists(name) {
		name = c.sourceOf(name)
		c.Files = append(c.Files, name)
	}
	c.refuse("the script %s decides how Redis runs, and it is missing from the input or can't be followed",
		"脚本 %s 决定 Redis 如何运行，但它不在输入中，或无法解读", name)
}

// sourceOf returns the user's file behind a path of the container, or else that path.
func (c *container) sourceOf(name string) string {
	if m, source := c.mountOf(c.abs(name)); m.kind == copied || m.kind == bindMount {
		return filepath.FromSlash(source)
	}
	return name
}

func (c *container) readEnvironment() {
	c.env["HOSTNAME"] = cmp.Or(c.service.Hostname, c.Name)
	for _, file := range c.service.EnvFiles {
		if bool(file.Required) || c.isFile(c.hostPath(file.Path)) {
			maps.Copy(c.env, c.readEnv(c.envFile(file.Path)))
		}
	}
	for name, value := range c.service.Environment {
		c.env[name], _ = c.substitute("${"+name+"}", c.variables.Resolve)
		if value != nil {
			c.env[name] = *value
		}
	}
}

func (c *container) stackCommand() []string {
	argv := []string{"redis-server"}
	if c.exists("/redis-stack.conf") {
		argv = append(argv, "/redis-stack.conf")
	}
	flags := "--dir " + cmp.Or(c.env["REDIS_DATA_DIR"], "/data") + " --protected-mode no --daemonize no " + c.env["REDIS_ARGS"]
	return append(argv, strings.Fields(flags)...)
}

// serve records that the container runs redis-server with these arguments.
func (c *container) serve(args []string) {
	if c.image.product == "" {
		c.refuseImage()
	}
	if c.hasServer {
		if c.background != nil || c.image.isBitnami || c.IsSentinel == slices.Contains(args, "--sentinel") {
			c.refuse("the container runs more than one Redis process", "该容器运行多个 Redis 进程")
		}
		first := *c
		first.Host, first.isKeptAlive = c.Name, true
		c.Process = Process{Name: c.Name, Host: c.Name, Platform: map[string]string{}}
		c.background, c.confFile, c.failure, c.fixes = &first, "", say.Text{}, nil
		c.saves, c.exitsAtStart = saveLines{}, false
		c.assume("A container with a server and a sentinel counts as a host. When its main process dies, that whole host fails.",
			"同时运行服务器和哨兵的容器算作一台主机。其主进程退出，就是整台主机故障。")
	}
	c.hasServer, c.Version, c.IsSentinel = true, c.release(), slices.Contains(args, "--sentinel")
	if !c.image.isBitnami && c.image.variant == "" {
		c.set("protected-mode", "no")
	}
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		c.confFile, args = c.abs(args[0]), args[1:]
		c.writeLabConf()
		c.load(c.confFile)
	}
	flags := &Process{Directives: append(c.labDirectives(), c.parseFlags(args)...)}
	c.apply(flags.Directives)
	if c.Platform["rejoin"] == "" && c.keepsConf() || c.get("cluster-enabled") == "yes" {
		c.Platform["rejoin"] = "file"
	}
	if c.Platform["rejoin"] == "" || flags.get("replicaof|slaveof") != "" {
		c.Platform["rejoin"] = "first"
	}
	if flags.get("sentinel monitor") != "" && c.Platform["rejoin"] == "file" {
		c.flagSecondMonitor()
	}
	c.isDetached = c.get("daemonize") == "yes"
}

func (c *container) flagSecondMonitor() {
	c.flaw(noFix, "each start adds `sentinel monitor` again, so the sentinel can't restart; write that line to its file only once",
		"每次启动都会再添加 `sentinel monitor`，哨兵因此无法重启；请只把这一行写入配置文件一次")
}

// include applies a file that an `include` line names.
func (c *container) include(name string) {
	c.saves.afterInclude = false
	c.load(name)
	c.saves.afterInclude = !c.isBefore(version.Redis70)
}

// load applies the directives of a file.
func (c *container) load(name string) {
	if len(c.Directives) > maxDirectives {
		c.refuse("its includes don't end within the limit of %d directives", "其 include 在 %d 个配置项的上限内没有结束", maxDirectives)
	}
	if c.step() {
		text := c.readConf(name)
		c.requireSet(commandOutput.FindString(commentLine.ReplaceAllString(text, "")))
		c.apply(c.parseConf(cmp.Or(c.sharedPath(c.abs(name)), name), text))
	}
}

// step reports whether reading may go on. It ends includes and loops that never would.
func (p *project) step() bool {
	if p.steps++; p.steps > maxSteps {
		p.refuse("its containers, commands or includes don't end within the limit of %d", "其容器、命令或 include 在 %d 个的上限内没有结束", maxSteps)
	}
	return p.Refusal == nil
}

func (c *container) apply(directives [][]string) {
	for _, words := range directives {
		switch {
		case words[0] == "include" && words[1] != "":
			c.include(words[1])
		case words[0] == "aclfile" && words[1] != "": // the lines of an ACL file are directives too
			c.load(words[1])
		default:
			c.Directives = append(c.Directives, c.saves.flatten(lists.Map(words, c.withHosts))...)
		}
	}
}

// dataFile returns the path of a file in the server's folder, which a directive names.
func (c *container) dataFile(directive, name string) string {
	dir := c.workdir
	for _, words := range c.Directives {
		switch words[0] {
		case "dir":
			dir = joinUnlessAbs(dir, words[1])
		case directive:
			name = words[1]
		}
	}
	return joinUnlessAbs(dir, name)
}

// checkServer finds out whether the server can run, and what becomes of its disk.
func (c *container) checkServer() {
	for _, words := range c.Directives {
		line := strings.Join(words, " ")
		c.requireSet(commandOutput.FindString(line))
		if m := unsetVariable.FindStringSubmatch(line); m != nil && hasPassword(words) {
			c.assume("%s is set to a password.", "%s 已设为某个密码。", m[1])
		} else {
			c.requireSet(hostArgument.ReplaceAllString(line, ""))
		}
		if words[0] == "sentinel" && !c.IsSentinel {
			c.fail(noFix, "a server can't start with a sentinel's directives; add --sentinel",
				"服务器带有哨兵的配置项，无法启动；请加上 --sentinel")
		}
	}
	if c.isDetached && !c.isKeptAlive {
		c.fail(setting("daemonize", "no"), "Redis goes to the background, so the container ends at once; keep it in the foreground with `daemonize no`",
			"Redis 转入后台，容器会立即退出；请用 `daemonize no` 让它留在前台")
	}
	file := c.dataFile("dbfilename", "dump.rdb")
	if c.IsSentinel {
		file = c.confFile
	}
	m, _ := c.mountOf(file)
	hasOwnVolume := slices.ContainsFunc(append(c.image.volumes(), c.volumes...), func(dir string) bool {
		return isUnder(file, dir)
	})
	switch {
	case c.hasFailed():
	case m.isReadOnly || c.service.ReadOnly && m.kind == "" && !hasOwnVolume:
		c.refuse("the data folder %s is read-only", "数据目录 %s 是只读的", path.Dir(file))
	case m.kind == tmpfsMount || c.isSwarm && c.sharedPath(file) == "":
		c.Platform["disk"] = "lost"
	case m.kind == bindMount || m.kind == volumeMount || hasOwnVolume:
		c.Platform["disk"] = "kept"
	default:
		c.Platform["disk"] = "emptydir"
	}
}

// stateFiles returns the shared paths of the files that the server writes and reads back.
func (c *container) stateFiles() (files []string) {
	add := func(isUsed bool, name string) {
		if isUsed && c.sharedPath(name) != "" {
			files = append(files, c.sharedPath(name))
		}
	}
	hasSentinels := slices.ContainsFunc(c.containers, func(o *container) bool { return o.IsSentinel }) // only they cause rewrites
	add(c.written[c.confFile].isRenewed || hasSentinels && c.Platform["rejoin"] == "file", c.confFile)
	add(c.get("cluster-enabled") == "yes", c.dataFile("cluster-config-file", "nodes.conf"))
	add(c.get("appendonly") == "yes", c.dataFile("appendfilename", "appendonly.aof"))
	add(c.get("appendonly") != "yes" && !c.IsSentinel, c.dataFile("dbfilename", "dump.rdb"))
	return files
}
