package deploy

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/node/redis/version"
)

// ipPrefix marks the IP that Docker gives to the container whose name follows.
const ipPrefix = "ip-of."

// Commands that change nothing that matters, and commands that images may lack.
const (
	silentCommands = "true : umask ulimit sync clear tput sysctl addgroup adduser groupadd useradd usermod " +
		"update-ca-certificates"
	opaqueCommands = "date ls ps df free uname whoami which type stat ip ifconfig netstat ss pgrep pidof openssl redis-benchmark"
	notInDebian    = "ping nc nslookup dig host envsubst"
	notInAlpine    = "dig host envsubst"
)

var (
	harmlessQuery = regexp.MustCompile(`^(|ping|role|monitor|dbsize|--version|(info|get|set|config get)( .*)?|` +
		`cluster (info|nodes|slots|shards|myid)|sentinel (get-master|master|replicas|slaves|sentinels|ckquorum).*)$`)
	shebang = regexp.MustCompile(`^#! *(?:\S*/env +)?(\S+)(.*)`)

	// lookedUpIP finds the stand-ins for containers' IPs. They look like IPs, so that scripts can pick them out of a tool's output.
	lookedUpIP = regexp.MustCompile(`\b240\.1(\d\d)\.1(\d\d)(\.\d+)?`)
)

// ipOf returns the stand-in for the IP of a host.
func (p *project) ipOf(host string) string {
	if !isName(host) {
		return host
	}
	p.lookups = lists.AppendNew(p.lookups, host)
	i := slices.Index(p.lookups, host)
	return fmt.Sprintf("240.1%02d.1%02d.213", i/100, i%100)
}

// withHosts replaces each stand-in by ipPrefix and the host's name.
func (p *project) withHosts(text string) string {
	return lookedUpIP.ReplaceAllStringFunc(text, func(ip string) string {
		m := lookedUpIP.FindStringSubmatch(ip)
		switch i := number(m[1] + m[2]); {
		case i >= len(p.lookups):
			return ip
		case m[3] == ".213":
			return ipPrefix + p.lookups[i]
		}
		return outputOf("hostname") // an address that is computed from one
	})
}

func isFlag(arg string) bool { return len(arg) > 1 && arg[0] == '-' }

func operands(args []string) []string { return slices.DeleteFunc(slices.Clone(args), isFlag) }

func flagLetters(args []string) string {
	return strings.ReplaceAll(strings.Join(lists.Filter(args, isFlag), ""), "-", "")
}

// dispatch finds the model of a simple command, and follows it.
func (s shell) dispatch(argv []string) (string, outcome) {
	name, args := program(argv[0]), argv[1:]
	s.requireSet(argv[0])
	s.requireTool(name)
	if flag := unsupportedFlag(name, args); flag != "" {
		if onlyPrints(name, args) && s.findScript(argv[0]) == "" {
			return s.skipWithFlags(name, args)
		}
		s.unsupported(name + " " + flag)
	}
	switch file := s.findScript(argv[0]); {
	case strings.ContainsAny(argv[0], " \n=") || name == "":
		s.checked("", errors.ErrUnsupported)
	case file != "":
		return s.runFile(file, args)
	case oneOf(argv[0], "docker-entrypoint.sh "+officialScript):
		return s.call(s.officialEntrypoint(args))
	case s.image.isBitnami && bitnamiEntrypoint.MatchString(argv[0]):
		s.isSetUp = true
		return s.call(args)
	case s.image.isBitnami && s.isSetUp && bitnamiRun.MatchString(argv[0]) && !s.isUnsure:
		s.serveBitnami(args)
	case oneOf(name, "sh bash ash dash"):
		return s.interpreter(name, args)
	case oneOf(name, "redis-server redis-sentinel"):
		return s.server(name, args)
	case name == "redis-cli":
		return s.cli(args)
	case name == labNode && s.image.labName != "":
		return s.labProgram(args)
	case oneOf(name, "docker docker-compose") && s.isHost:
		return s.docker(name, args)
	case strings.HasSuffix(name, ".sh"):
		s.refuseScript(argv[0])
	default:
		for _, family := range []func(string, []string) (string, outcome, bool){s.wrapper, s.builtin, s.lookUpHost, s.fileCommand, s.printer, s.filter} {
			if out, status, ok := family(name, args); ok {
				return out, status
			}
		}
		if s.hasServer || strings.ContainsAny(name[:1], "-0123456789") || strings.Contains(name, ":") {
			s.checked("", errors.ErrUnsupported) // probably a piece of the command before, even of its password
		}
		s.unsupported(name)
	}
	return "", succeeded
}

// requireTool refuses a program that the image lacks. A loop that waits with it would never end.
func (s shell) requireTool(name string) {
	missing := notInDebian
	if s.image.isAlpine() {
		missing = notInAlpine
	}
	if name == "nc" && s.image.labName != "" {
		return
	}
	if s.image.product != "" && s.image.variant != "stack" && !s.hasPackages && oneOf(name, missing) {
		s.refuse("its command needs `%s`, which the image %s doesn't have; install it in a Dockerfile",
			"其命令需要 `%s`，而镜像 %s 中没有该程序；请在 Dockerfile 中安装", name, s.image.ref)
	}
}

// findScript returns the path of the user's file that a command's name means, or "".
func (s shell) findScript(name string) string {
	files := []string{s.abs(name)}
	if !strings.Contains(name, "/") {
		files = []string{"/usr/local/bin/" + name, "/usr/bin/" + name, "/bin/" + name}
	}
	return lists.First(files, s.exists)
}

// runFile follows a script that is started as a program.
func (s shell) runFile(file string, args []string) (string, outcome) {
	interpreter, flags := "sh", []string(nil)
	if m := shebang.FindStringSubmatch(s.readFile(file)); m != nil {
		interpreter, flags = path.Base(m[1]), strings.Fields(m[2])
	} else if !isScriptName(file) {
		interpreter = ""
	}
	if !oneOf(interpreter, "sh bash ash dash") {
		s.refuseScript(file)
	}
	return s.interpreter(interpreter, slices.Concat(flags, []string{file}, args))
}

// interpreter follows a new shell, which gets a command, a script or its standard input.
func (s shell) interpreter(name string, args []string) (string, outcome) {
	if name == "bash" && s.image.isAlpine() && !s.hasPackages && s.image.product == "redis" && s.isOlderThan(version.Redis80) {
		s.refuse("its command needs `%s`, which the image %s doesn't have; install it in a Dockerfile",
			"其命令需要 `%s`，而镜像 %s 中没有该程序；请在 Dockerfile 中安装", name, s.image.ref)
	}
	return s.subshell(func(s shell) (string, outcome) {
		s.scope, s.hasParent = s.newShell().scope, s.staysParent()
		s.scriptFile, s.zero, s.dialect = "", name, dash
		if name == "bash" {
			s.dialect = bash
		} else if name != "dash" && s.image.isAlpine() {
			s.dialect = ash
		}
		var text string
		args, isCommand := s.takeOptions(args)
		switch {
		case len(args) == 0:
			text = s.takeInput()
		case isCommand && len(args) > 1:
			text, s.zero, s.args = args[0], args[1], args[2:]
		case isCommand:
			text = args[0]
		default:
			text, s.scriptFile, s.zero, s.args = s.readScript(args[0]), s.sourceOf(args[0]), args[0], args[1:]
		}
		s.isExec, s.isCondition, s.isInLoop, s.mayReturn = false, false, false, false
		return s.follow(text)
	})
}

func (s shell) readScript(name string) string {
	if name, _, _ = strings.Cut(name, " "); !s.exists(name) { // the rest may be a command with a password
		s.refuseScript(name)
	}
	text := s.readFile(name)
	_, isRewritten := s.written[s.abs(name)] // as by dos2unix
	if slices.Contains(s.withCRLF, absolute(s.sourceOf(name))) && !isRewritten && !s.isHost {
		s.refuseFor(errCRLF)
	}
	return text
}

// server follows the start of a server or a sentinel.
func (s shell) server(name string, args []string) (string, outcome) {
	if len(args) == 1 && oneOf(args[0], "-v --version") {
		return outputOf(name), succeeded
	}
	if s.isHost {
		s.refuse("this script starts further servers outside the Compose file", "这个脚本会在 Compose 文件之外启动其他服务器")
		return "", unknown
	}
	if s.isUnsure {
		s.refuse("how it starts Redis depends on what it finds at run time", "它如何启动 Redis 取决于运行时的情况")
	}
	if name == "redis-sentinel" {
		args = append(args, "--sentinel")
	}
	if s.Refusal == nil && s.lastUnset != "" && slices.ContainsFunc(flagsWithoutValue(args), func(flag string) bool { return flag != "--sentinel" }) {
		s.refuseUnset(s.lastUnset)
	}
	s.serve(args)
	s.missesSignals = s.staysParent()
	return "", succeeded
}

// staysParent reports whether a shell remains process 1 while a command runs. It passes no SIGTERM on.
// Unlike bash and ash, Debian's dash doesn't let the last command of -c replace it.
func (s shell) staysParent() bool {
	return s.hasParent || !s.isExec && (s.scriptFile != "" || s.dialect == dash)
}

func flagsWithoutValue(args []string) (flags []string) {
	for i, arg := range args {
		if strings.HasPrefix(arg, "--") && !strings.Contains(arg, " ") && (i == len(args)-1 || strings.HasPrefix(args[i+1], "--")) {
			flags = append(flags, arg)
		}
	}
	return flags
}

// wrapper follows a command that runs another one.
func (s shell) wrapper(name string, args []string) (out string, status outcome, ok bool) {
	switch {
	case name == "exec" && len(args) > 0:
		s.isExec = true
		out, status = s.call(args)
		s.jump = outOfShell
	case oneOf(name, "gosu su-exec") && len(args) > 1:
		s.user = args[0]
		out, status = s.call(args[1:])
	case name == "timeout" && len(args) > 1 && !isFlag(args[0]):
		if out, status = s.call(args[1:]); s.hasServer && !s.isDetached {
			s.unsupported(name)
		}
	case name == "command" && slices.Contains(args, "-v"):
		return outputOf(name), unknown, true
	case oneOf(name, "tini dumb-init nohup command") || name == "sudo" && s.isHost:
		out, status = s.call(args[max(0, slices.IndexFunc(args, func(arg string) bool { return !isFlag(arg) })):])
	case name == "eval":
		s.requireSet(commandOutput.FindString(strings.Join(args, " ")))
		out, status = s.follow(strings.Join(args, " "))
	case oneOf(name, ". source") && len(args) == 1:
		s.requireDialect(leastDialect(name, ".", "source"), name)
		s.requireDialect(onlyIf(!strings.Contains(args[0], "/"), bash), ". NAME") // the others search only PATH
		s.scriptFile, s.mayReturn = s.sourceOf(args[0]), true
		if out, status = s.follow(s.readScript(args[0])); s.jump == outOfFunction {
			s.jump = noJump
		}
	case name == "trap":
		if len(args) > 1 && args[0] != "-" { // the handler must change nothing
			s.isUnsure = true
			s.subshell(func(s shell) (string, outcome) { return s.follow(args[0]) })
		}
	default:
		return "", unknown, false
	}
	return out, status, true
}

// builtin follows a command that acts on the shell itself, waits, or does nothing that matters.
func (s shell) builtin(name string, args []string) (out string, status outcome, ok bool) {
	line := strings.Join(args, " ")
	count := number(cmp.Or(line, "1"))
	switch {
	case name == "exit", name == "return" && s.mayReturn:
		if status = s.status; line != "" {
			status = judge(line == "0", line)
			s.hasExitCode = s.hasExitCode || !oneOf(line, "0 1")
		}
		s.leave(map[string]jump{"exit": outOfShell, "return": outOfFunction}[name])
	case oneOf(name, "break continue") && line == "" && s.mayBreak:
		s.leave(map[string]jump{"break": outOfLoop, "continue": toNextRound}[name])
	case name == "set" && len(args) > 0:
		if rest, _ := s.takeOptions(args); len(rest) > 0 || slices.Contains(args, "--") {
			s.args = rest
		}
	case name == "shift" && count >= 0 && count <= len(s.args) && s.isCounted(count):
		s.args = s.args[count:]
	case name == "unset":
		for _, name := range operands(args) {
			s.setVariable(name, "") // it may be read-only
			s.put(name, variable{})
		}
	case name == "read":
		status = s.readLine(args)
	case name == "cd" && len(args) == 1 && !s.isUnsure:
		s.requireFolder(s.abs(line))
		s.workdir = s.abs(line)
	case name == "[" && len(args) > 0 && args[len(args)-1] == "]":
		status = s.test(args[:len(args)-1])
	case name == "test":
		status = s.test(args)
	case name == "false":
		status = failed
	case name == "wait":
		s.checkRestart(s.isOnce)
		s.isDetached, s.isKeptAlive = s.get("daemonize") == "yes", s.background != nil && s.background.get("daemonize") != "yes"
	case name == "tail" && strings.ContainsAny(flagLetters(args), "fF"), name == "sleep" && line == "infinity":
		s.checkRestart(s.isOnce)
		s.isKeptAlive = s.hasServer
	case name == "sleep":
		s.assume("The waits in start commands don't delay a restart.", "启动命令中的等待不会推迟重启。")
	case oneOf(name, "apk apt apt-get install_packages"):
		s.hasPackages = true
	case oneOf(name, opaqueCommands):
		return outputOf(name), unknown, true
	case oneOf(name, silentCommands), name == "kill" && s.isUnsure:
	default:
		return "", unknown, false
	}
	return "", status, true
}

// checkRestart records a container that keeps running only after `--cluster create` has succeeded.
func (s shell) checkRestart(isOnce bool) {
	if isOnce && s.hasServer && slices.ContainsFunc(s.creations, func(create creation) bool { return create.by == s.container }) {
		s.flaw(noFix, "`--cluster create` fails once the cluster exists, which ends the container, so it can't restart; put `|| true` after that command",
			"集群建立后 `--cluster create` 会失败并使容器退出，容器因此无法重启；请在该命令后加上 `|| true`")
	}
}

// takeOptions applies the options of set or of a new shell. It returns the other arguments, and whether -c was given.
func (s shell) takeOptions(args []string) (rest []string, isCommand bool) {
	for len(args) > 0 && (isFlag(args[0]) || strings.HasPrefix(args[0], "+")) {
		flag, isOn := args[0], isFlag(args[0])
		args = args[1:]
		if flag == "--" {
			break
		}
		for _, option := range strings.Split(flag[1:], "") {
			if option == "o" && len(args) > 0 {
				option, args = args[0], args[1:]
			}
			switch option {
			case "c":
				isCommand = true
			case "e", "errexit":
				s.exitOnError = isOn
			case "a", "allexport":
				s.exportsAll = isOn
			case "u", "nounset":
				s.failsOnUnset = isOn
			case "pipefail":
				s.requireDialect(ash, "set -o pipefail")
				s.failsInPipe = isOn
			default:
				s.requireDialect(leastDialect(option, harmlessOptions), fmt.Sprintf("set -%.12s", option))
			}
		}
	}
	return args, isCommand
}

// lookUpHost follows a command that asks the network about a host, and prints what it does while that host runs.
func (s shell) lookUpHost(name string, args []string) (out string, status outcome, ok bool) {
	hosts := slices.DeleteFunc(operands(args), func(arg string) bool { return number(arg) >= 0 || oneOf(arg, "+short A hosts ahosts ahostsv4") })
	host := lists.First(hosts, func(string) bool { return true })
	switch {
	case name == "hostname" && oneOf(flagLetters(args), "i I") && len(s.networks()) == 1 && !s.isOnHost():
		return s.ipOf(s.Name) + "\n", succeeded, true
	case name == "hostname" && !strings.ContainsAny(flagLetters(args), "iI"):
		return s.env["HOSTNAME"] + "\n", succeeded, true
	case !oneOf(name, "hostname getent ping nslookup dig host nc"):
		return "", unknown, false
	case name == "nc" && !strings.Contains(flagLetters(args), "z"):
		return "", unknown, false
	case name == "getent" && len(args) == 2 && args[0] == "hosts":
		out = "%[2]s      %[1]s\n"
	case name == "getent" && len(args) == 2 && strings.HasPrefix(args[0], "ahosts"):
		out = "%[2]s      STREAM %[1]s\n%[2]s      DGRAM\n%[2]s      RAW\n"
	case name == "ping" && s.image.isAlpine():
		out = "PING %s (%s): 56 data bytes\n64 bytes from %[2]s: seq=0 ttl=64\n"
	case name == "ping":
		out = "PING %s (%s) 56(84) bytes of data.\n64 bytes from %[1]s (%[2]s): icmp_seq=1 ttl=64\n"
	case name == "nslookup":
		out = "Server:\t\t127.0.0.11\nAddress:\t127.0.0.11#53\n\nNon-authoritative answer:\nName:\t%s\nAddress: %s\n\n"
	case name == "dig" && slices.Contains(args, "+short"):
		out = "%[2]s\n"
	case name == "host":
		out = "%s has address %s\n"
	}
	if s.probes++; out == "" || len(hosts) != 1 {
		return outputOf(name), likely, true
	}
	return fmt.Sprintf(out, host, s.ipOf(host)), likely, true
}

// cli follows redis-cli, which may create a cluster or ask something.
func (s shell) cli(args []string) (string, outcome) {
	options := map[string]string{}
	var words []string
	for i := 0; i < len(args); i++ {
		if oneOf(args[i], "-h -p -a -u -t -n --pass --user --cert --key --cacert --cluster --cluster-replicas") && i+1 < len(args) {
			options[args[i]] = args[i+1]
			i++
		} else if !oneOf(args[i], "-c -e --cluster-yes --no-auth-warning --tls --insecure --raw --csv --verbose") {
			words = append(words, s.withHosts(args[i]))
		}
	}
	s.probes++
	input := *cmp.Or(s.stdin, new(""))
	query := strings.ToLower(strings.Join(words, " "))
	switch action := options["--cluster"]; {
	case action == "create":
		if !slices.Contains(args, "--cluster-yes") && strings.TrimSpace(input) != "yes" {
			s.assume("Somebody answers yes when %s asks whether to create the cluster.", "%s 询问是否创建集群时，有人回答 yes。", s.Name)
		}
		s.requireSet(commandOutput.FindString(strings.Join(args, " ")))
		password := cmp.Or(options["-a"], options["--pass"], s.env["REDISCLI_AUTH"], s.env["VALKEYCLI_AUTH"])
		s.creations = append(s.creations, creation{by: s.container, addrs: words, replicas: number(cmp.Or(options["--cluster-replicas"], "0")), password: password})
		if s.hasServer && !s.isOnce && !s.isUnsure { // it fails at a restart, when the nodes aren't empty
			s.checkRestart(s.exitOnError && !s.isCondition)
			return outputOf("redis-cli"), succeededOnce
		}
	case oneOf(action, "check info"):
	case action != "" || input != "" && query == "" || !harmlessQuery.MatchString(query):
		s.unsupported("redis-cli")
	case query == "ping":
		return "PONG\n", likely
	}
	return outputOf("redis-cli"), likely
}
