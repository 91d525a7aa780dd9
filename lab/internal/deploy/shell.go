package deploy

import (
	"cmp"
	"errors"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"redislab/lab/internal/lists"
	"redislab/lab/textfile"
)

// shell works out what an inline command would do at a container's first start. It runs nothing.
type shell struct {
	*container
	stdin     string
	isDash    bool // whose echo has no -e, and always expands escapes
	isOnce    bool // the commands don't run again at a restart
	isUnsure  bool // the commands may not run, or run many times
	hasExited *bool
}

// outcome is the exit status of a command.
type outcome int

const (
	succeeded outcome = iota
	unknown
	failedOnce // a test for a file, which may go the other way at a restart
	succeededOnce
)

// ipPrefix marks the IP that Docker gives to the container whose name follows.
const ipPrefix = "ip-of."

var (
	unknownOutput = placeholder("output")
	firstColumn   = regexp.MustCompile(`^(awk (NR==1 ?)?\{ *print \$1;? *(exit *)?\}|cut -d +-f ?1|head -(n ?)?1)$`)
	harmlessQuery = regexp.MustCompile(`^(|ping|role|monitor|info.*|cluster (info|nodes|slots)|sentinel (get-master|master).*)$`)
	literalRegexp = regexp.MustCompile(`^(\\?\$)?[\w{}<>%@ :-]+$`)
)

// Get and Each implement expand.Environ. Every user has a home, so that ~NAME isn't looked up on this machine.
func (s shell) Get(name string) expand.Variable {
	value, ok := s.env[name]
	if user, isHome := strings.CutPrefix(name, "HOME "); isHome {
		value, ok = "~"+user, true
	}
	if !s.spend(len(value)) || !ok {
		return expand.Variable{}
	}
	return expand.Variable{Set: true, Kind: expand.String, Str: value}
}

func (shell) Each(func(string, expand.Variable) bool) {}

func (s shell) config() *expand.Config {
	return &expand.Config{Env: s, NoUnset: true,
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return unknownOutput, nil },
		CmdSubst: func(w io.Writer, sub *syntax.CmdSubst) error {
			out, _ := s.list(sub.Stmts)
			_, err := io.WriteString(w, out)
			return err
		}}
}

// checked returns the result of an expansion, and refuses one that failed.
func (s shell) checked(text string, err error) string {
	if unset, ok := err.(expand.UnsetParameterError); ok {
		s.refuse("its command uses $%s, which the container doesn't have", "其命令用到 $%s，而容器中没有该变量", unset.Node.Param.Value)
	}
	if len(text) > textfile.MaxSize {
		s.refuse("its shell command yields a text beyond the limit of %d MB", "其 shell 命令产生的文本超过了 %d MB 的上限", textfile.MaxSize>>20)
		return ""
	}
	if err != nil && strings.Contains(err.Error(), "would exceed") { // the library's own limits are higher, and its errors have no types
		s.refuseFor(errExpanded)
	}
	if err != nil {
		s.refuse("its shell command is invalid or too complex to follow; check its quotes and line breaks",
			"其 shell 命令无效或过于复杂，请检查引号和换行")
		return ""
	}
	return text
}

func (s shell) fields(words ...*syntax.Word) []string {
	var fields []string
	for field, err := range expand.FieldsSeq(s.config(), words...) {
		if s.checked("", err); err != nil || !s.spend(len(field)) {
			return nil
		}
		fields = append(fields, field)
	}
	return fields
}

func (s shell) list(stmts []*syntax.Stmt) (out string, status outcome) {
	for _, stmt := range stmts {
		text, last := s.statement(stmt)
		out, status = s.checked(out+s.expanded(text), nil), last
	}
	return out, status
}

func (s shell) statement(stmt *syntax.Stmt) (string, outcome) {
	if s.hasServer && !s.isDetached {
		s.refuse("its command has more to do after the server ends, or instead of it", "其命令在服务器结束之后还有内容，或另有分支")
	}
	if !s.step() || *s.hasExited {
		return "", succeeded
	}
	var output *syntax.Redirect
	for _, r := range stmt.Redirs {
		switch {
		case r.Hdoc != nil && (r.Word.Lit() == "" || r.Word.Lit()[0] == '\\'):
			s.stdin = r.Hdoc.Lit()
		case r.Hdoc != nil:
			s.stdin = s.expanded(s.checked(expand.Document(s.config(), r.Hdoc)))
		case r.Op == syntax.RdrIn:
			s.stdin = s.readFile(strings.Join(s.fields(r.Word), " "))
		case r.Op == syntax.DplOut || r.Word.Lit() == "/dev/null" || r.N != nil && r.N.Value == "2":
		case r.Op == syntax.RdrOut || r.Op == syntax.AppOut:
			output = r
		default:
			s.checked("", errors.ErrUnsupported)
		}
	}
	out, status := s.compound(stmt.Cmd)
	if output != nil {
		s.write(strings.Join(s.fields(output.Word), " "), out, output.Op == syntax.AppOut)
		out = ""
	}
	s.isDetached = s.isDetached || stmt.Background && s.hasServer
	if stmt.Negated {
		status = [...]outcome{succeeded: unknown, unknown: unknown, failedOnce: succeededOnce, succeededOnce: failedOnce}[status]
	}
	return out, status
}

// branch follows statements that run only after success, or only after failure.
func (s shell) branch(status outcome, onSuccess bool, stmts ...*syntax.Stmt) (string, outcome) {
	if status != unknown && onSuccess == (status == failedOnce) {
		s.isUnsure = true // another start may take this way, so it must change nothing
		s.list(stmts)
		return "", status
	}
	s.isUnsure, s.isOnce = s.isUnsure || status == unknown, s.isOnce || status >= failedOnce
	out, last := s.list(stmts)
	if status == unknown {
		return unknownOutput, unknown
	}
	return out, last
}

func (s shell) compound(command syntax.Command) (out string, status outcome) {
	switch c := command.(type) {
	case nil:
	case *syntax.CallExpr:
		argv := s.fields(c.Args...)
		s.assign(c.Assigns)
		return s.call(argv)
	case *syntax.DeclClause:
		s.assign(c.Args)
	case *syntax.Block:
		return s.list(c.Stmts)
	case *syntax.BinaryCmd:
		out, status = s.statement(c.X)
		if c.Op == syntax.Pipe {
			s.stdin = out
			return s.statement(c.Y)
		}
		more, last := s.branch(status, c.Op == syntax.AndStmt, c.Y)
		return out + more, last
	case *syntax.IfClause:
		_, condition := s.list(c.Cond)
		out, _ = s.branch(condition, true, c.Then...)
		if c.Else != nil {
			more, _ := s.branch(condition, false, &syntax.Stmt{Cmd: c.Else})
			out += more
		}
	case *syntax.WhileClause:
		out, _ = s.branch(unknown, true, slices.Concat(c.Cond, c.Do)...)
	case *syntax.ForClause:
		loop, ok := c.Loop.(*syntax.WordIter)
		if !ok {
			return s.branch(unknown, true, c.Do...)
		}
		for _, item := range s.fields(loop.Items...) {
			if s.Refusal != nil {
				break
			}
			s.env[loop.Name.Value] = item
			more, _ := s.list(c.Do)
			out = s.checked(out+more, nil)
		}
	case *syntax.TestClause:
		return "", unknown
	default:
		s.checked("", errors.ErrUnsupported)
	}
	return out, succeeded
}

func (s shell) assign(assigns []*syntax.Assign) {
	for _, a := range assigns {
		if a.Naked {
			continue
		}
		name, value := a.Name.Value, s.expanded(s.checked(expand.Literal(s.config(), a.Value)))
		if s.Refusal == nil && strings.Contains(s.reread(strings.Join(slices.Concat(s.entrypoint, s.command), " ")), placeholder(name)) {
			s.refuse("Compose replaces $%s before the shell sets it; write $$ instead of $",
				"Compose 会在 shell 赋值之前替换 $%s，请把 $ 写成 $$", name)
		}
		if a.Append || a.Array != nil || s.isUnsure && !strings.HasPrefix(value, ipPrefix) {
			value = unknownOutput
		}
		s.env[name] = value
	}
}

func (s shell) write(name, text string, isAppended bool) {
	name = s.abs(name)
	file := writtenFile{text, !s.isOnce}
	if m, _ := s.mountOf(name); m.isReadOnly || s.isUnsure {
		s.unsupported("> " + name)
	}
	if isAppended {
		file.isRenewed = s.written[name].isRenewed
		if !file.isRenewed && !s.isOnce && strings.Contains(text, "sentinel monitor") {
			s.flagSecondMonitor()
		}
		file.isRenewed = file.isRenewed || !s.isOnce && configuresRedis.MatchString(s.expanded(text))
		if s.exists(name) {
			file.text = s.checked(s.readFile(name)+text, nil)
		}
	}
	s.written[name] = file
}

// call follows a simple command.
func (s shell) call(argv []string) (string, outcome) {
	if len(argv) == 0 {
		return "", succeeded
	}
	name, args := program(argv[0]), argv[1:]
	m, _ := s.mountOf(argv[0])
	switch {
	case strings.ContainsAny(argv[0], " \n="):
		s.checked("", errors.ErrUnsupported)
	case m.kind != "":
		s.refuseScript(argv[0])
	case name == "exec":
		return s.call(args)
	case oneOf(argv[0], "docker-entrypoint.sh /usr/local/bin/docker-entrypoint.sh"):
		return s.call(s.officialEntrypoint(args))
	case oneOf(name, "sh bash ash"):
		return s.script(name, args)
	case name == "redis-server" && !s.isUnsure:
		s.serve(args)
	case name == "redis-sentinel" && !s.isUnsure:
		s.serve(append(args, "--sentinel"))
	case s.image.isBitnami && s.entrypoint == nil && bitnamiRun.MatchString(argv[0]) && !s.isUnsure:
		s.serveBitnami(args)
	case name == "redis-cli":
		s.cli(args)
		return unknownOutput, succeeded
	case name == "exit" && s.hasExited != nil:
		*s.hasExited = !s.isUnsure
	case name == "wait":
		s.isDetached, s.isKeptAlive = s.get("daemonize") == "yes", s.background != nil && s.background.get("daemonize") != "yes"
	case name == "tail" || name == "sleep" && slices.Contains(args, "infinity"):
		s.isKeptAlive = s.hasServer
		return unknownOutput, succeeded
	case oneOf(name, "[ test"):
		return "", s.test(args)
	case name == "sleep":
		s.assume("The waits in start commands don't delay a restart.", "启动命令中的等待不会推迟重启。")
	case oneOf(name, "mkdir set true :"), oneOf(name, "break continue") && s.isUnsure:
	case oneOf(name, "ping nc nslookup date ls seq apk apt-get redis-benchmark"):
		return unknownOutput, succeeded
	case name == "rm" && len(args) == 2 && strings.HasPrefix(args[1], "/var/lib/apt/"), name == "rm" && len(args) == 2 && strings.HasPrefix(args[1], "/var/cache/"):
	case name == "grep":
		return unknownOutput, unknown
	case strings.HasSuffix(name, ".sh"):
		s.refuseScript(argv[0])
	default:
		return s.utility(name, args), succeeded
	}
	return "", succeeded
}

func (s shell) script(name string, args []string) (string, outcome) {
	text := s.stdin
	if i := slices.IndexFunc(args, func(arg string) bool { return !strings.HasPrefix(arg, "-") }); i >= 0 {
		text = args[i]
		if !strings.Contains(strings.Join(args[:i], ""), "c") {
			first, _, _ := strings.Cut(text, " ")
			s.refuseScript(first)
		}
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(s.expanded(text)), "")
	if err == nil && depthOf(file) > maxDepth || err != nil && strings.Contains(err.Error(), "nesting is deeper") {
		s.refuseFor(errDepth)
	}
	if err != nil {
		return s.checked("", err), unknown
	}
	s.stdin, s.isDash, s.hasExited = "", name == "sh" && !strings.Contains(s.image.tag, "alpine"), new(false)
	return s.list(file.Stmts)
}

// depthOf returns how deeply a script's substitutions and blocks are nested. A long chain of commands is not deep.
func depthOf(file *syntax.File) (deepest int) {
	depths := []int{0}
	syntax.Walk(file, func(n syntax.Node) bool {
		depth := depths[len(depths)-1]
		switch n.(type) {
		case nil:
			depths = depths[:len(depths)-1]
			return true
		case *syntax.ParamExp, *syntax.CmdSubst, *syntax.ArithmExp, *syntax.ParenArithm, *syntax.Block, *syntax.Subshell,
			*syntax.IfClause, *syntax.ForClause, *syntax.WhileClause:
			depth++
		}
		depths, deepest = append(depths, depth), max(deepest, depth)
		return true
	})
	return deepest
}

func (s shell) test(args []string) outcome {
	isNegated := slices.Contains(args, "!")
	args = slices.DeleteFunc(args, func(arg string) bool { return oneOf(arg, "! ]") })
	switch {
	case len(args) != 2 || !oneOf(args[0], "-f -e -s") || s.exists(args[1]):
		return unknown
	case isNegated:
		return succeededOnce
	}
	return failedOnce
}

// utility follows a command that prints text or changes files, and returns its output.
func (s shell) utility(name string, args []string) (out string) {
	line := strings.Join(args, " ")
	operands := slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "-") })
	switch {
	case name == "echo" && !strings.HasPrefix(line, "-n"):
		if rest, ok := strings.CutPrefix(line, "-e "); ok && !s.isDash {
			line = rest
		} else if !s.isDash {
			return line + "\n"
		}
		return s.utility("printf", []string{`%b\n`, line})
	case name == "printf" && len(args) > 0:
		var parts []string
		for rest := args[1:]; ; {
			text, used, err := expand.Format(s.config(), args[0], rest)
			parts, rest = append(parts, s.expanded(s.checked(text, err))), rest[used:]
			if used == 0 || len(rest) == 0 || !s.spend(len(args[0])) || s.Refusal != nil {
				return strings.Join(parts, "")
			}
		}
	case name == "yes":
		return line
	case name == "cat" && len(args) == 0:
		return s.stdin
	case name == "cat":
		return s.checked(strings.Join(lists.Map(args, s.readFile), ""), nil)
	case name == "cp" && len(operands) == 2:
		if isFolder(operands[1]) {
			operands[1] += "/" + path.Base(operands[0])
		}
		s.isOnce = s.isOnce || args[0] == "-n"
		if args[0] != "-n" || !s.exists(operands[1]) {
			s.write(operands[1], s.readFile(operands[0]), false)
		}
	case name == "tee" && len(operands) == 1:
		s.write(operands[0], s.stdin, slices.Contains(args, "-a"))
		return s.stdin
	case name == "touch" && len(args) == 1:
		s.write(line, "", true)
	case oneOf(name, "chown chmod") && len(operands) > 1:
		for _, file := range operands[1:] {
			s.owned = append(s.owned, s.abs(strings.TrimSuffix(file, "*")))
		}
	case name == "sed" && len(operands) > 1:
		return s.sed(operands[:len(operands)-1], operands[len(operands)-1], args)
	case name == "hostname" && oneOf(line, "-i -I"):
		return ipPrefix + s.Name
	case name == "hostname" && line == "":
		return s.env["HOSTNAME"]
	case name == "getent" && len(args) == 2:
		return ipPrefix + args[1] + " " + args[1]
	case firstColumn.MatchString(name+" "+line) && strings.HasPrefix(s.stdin, ipPrefix):
		return strings.Fields(s.stdin)[0]
	case s.hasServer || strings.ContainsAny(name[:1], "-0123456789") || strings.Contains(name, ":"):
		s.checked("", errors.ErrUnsupported) // probably a piece of the command before, even of its password
	default:
		s.unsupported(name)
	}
	return out
}

// sed follows substitutions of plain words.
func (s shell) sed(scripts []string, file string, args []string) string {
	text := s.readFile(file)
	hasOtherFlag := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") && !oneOf(arg, "-i -e") })
	for _, script := range scripts {
		parts := strings.Split(script, (script + "//")[1:2])
		if hasOtherFlag || len(parts) != 4 || !oneOf(parts[0]+parts[3], "s sg") || !literalRegexp.MatchString(parts[1]) ||
			strings.ContainsAny(parts[2], `&\`) {
			s.unsupported("sed")
			return ""
		}
		old := strings.TrimPrefix(parts[1], `\`)
		if text = s.reread(text); !s.spend(strings.Count(text, old) * len(parts[2])) {
			return ""
		}
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			lines[i] = strings.Replace(line, old, parts[2], map[string]int{"": 1, "g": -1}[parts[3]])
		}
		text = s.checked(strings.Join(lines, "\n"), nil)
	}
	if !slices.Contains(args, "-i") {
		return text
	}
	s.isOnce = !s.written[s.abs(file)].isRenewed
	s.write(file, text, false)
	return ""
}

// cli follows redis-cli, which may create a cluster or ask something.
func (s shell) cli(args []string) {
	options := map[string]string{}
	var words []string
	for i := 0; i < len(args); i++ {
		if oneOf(args[i], "-h -p -a -u -t --pass --user --cert --key --cacert --cluster --cluster-replicas") && i+1 < len(args) {
			options[args[i]] = args[i+1]
			i++
		} else if !oneOf(args[i], "-c --cluster-yes --no-auth-warning --tls --insecure --raw --verbose") {
			words = append(words, args[i])
		}
	}
	switch action := options["--cluster"]; {
	case action == "create":
		if !slices.Contains(args, "--cluster-yes") && strings.TrimSpace(s.stdin) != "yes" {
			s.assume("Somebody answers yes when %s asks whether to create the cluster.", "%s 询问是否创建集群时，有人回答 yes。", s.Name)
		}
		password := cmp.Or(options["-a"], options["--pass"], s.env["REDISCLI_AUTH"], s.env["VALKEYCLI_AUTH"])
		s.creations = append(s.creations, creation{s.container, words, number(cmp.Or(options["--cluster-replicas"], "0")), password})
	case oneOf(action, "check info"):
	case action != "" || s.stdin != "" || !harmlessQuery.MatchString(strings.ToLower(strings.Join(words, " "))):
		s.unsupported("redis-cli")
	}
}
