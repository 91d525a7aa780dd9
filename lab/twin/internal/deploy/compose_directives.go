package deploy

import (
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/node/redis/confline"
)

// The parts of a directive as it stands in a file, a script or a command.
const (
	gapPattern      = `[ \t\x1f]+`
	argumentPattern = `(?:\$?\$\([^)\n]*\)|"[^"\n\x1f]*"|'[^'\n\x1f]*'|[^\s\x1f"'\\;&|>-][^\s\x1f"'\\;&|>]*|-[^\s\x1f"'-][^\s\x1f"']*)`
)

var (
	argument    = regexp.MustCompile(argumentPattern)
	serverStart = regexp.MustCompile(`(?m)^[^#\n]*?\b(?:redis|valkey)-server\b(?:[ \t\x1f]+(?:"[^-"\s][^"\s]*"|[^-\s\x1f"'&;|\\>][^\s\x1f"'&;|]*))?`)
	echoEnd     = regexp.MustCompile(`^(["']) *>>? *([^\s;&"']+|"[^"\s]+")`)
	otherName   = map[string]string{"replicaof": "slaveof", "replica-": "slave-", "min-replicas": "min-slaves"}
)

// namesOf returns a directive's name and its older one, separated by |.
func namesOf(directive string) string {
	for _, name := range sortedKeys(otherName) {
		if strings.HasPrefix(directive, name) {
			return directive + "|" + strings.Replace(directive, name, otherName[name], 1)
		}
	}
	return directive
}

// argsOf returns the arguments of the last such directive, or nil.
func (p *Process) argsOf(directive string) []string {
	for _, words := range slices.Backward(p.Directives) {
		line := confline.Line{Words: words}
		if len(line.Args()) > 0 && slices.Contains(strings.Split(namesOf(directive), "|"), line.Name()) {
			return line.Args()
		}
	}
	return nil
}

// spot is where a directive stands in a text.
type spot struct {
	start, name, args, end int // start is that of what leads up to the name: indentation, a quote or --
}

// spotsOf returns the places outside comments that have the directive with up to n arguments, the last one first.
func spotsOf(text, directive string, n int) (spots []spot) {
	names := strings.ReplaceAll(regexp.QuoteMeta(namesOf(directive)), " ", gapPattern)
	re := regexp.MustCompile(`(?im)(^[ \t]*|["']|\\n|--|echo )(` + strings.ReplaceAll(names, `\|`, "|") + `)(` + gapPattern + argumentPattern + `)` +
		strings.Repeat(`(?:`+gapPattern+argumentPattern+`)?`, min(max(n-1, 0), maxDepth)))
	for _, m := range slices.Backward(re.FindAllStringSubmatchIndex(text, -1)) {
		if line := text[strings.LastIndex(text[:m[4]], "\n")+1:]; !strings.HasPrefix(strings.TrimSpace(line), "#") {
			spots = append(spots, spot{m[2], m[4], m[6], m[1]})
		}
	}
	return spots
}

// update is a new value for a directive of a container.
type update struct {
	directive string
	args      []string // all of them
	index     int      // of the only one that changes, or -1
	isSecret  bool     // that one is a password
}

func (u update) line() string { return u.directive + " " + strings.Join(u.args, " ") }

func (u update) value() string {
	if u.index >= 0 {
		return u.args[u.index]
	}
	return strings.Join(u.args, " ")
}

// shown returns the update as a step shows it.
func (u update) shown() update {
	u.args = lists.Map(u.args, variableIn)
	if u.isSecret {
		u.args[len(u.args)-1] = "PASSWORD"
	}
	return u
}

// updateOf returns the update that gives the container a directive of a Change, and whether there is one.
func (c *container) updateOf(directive, value string) (update, bool) {
	u := update{directive: directive, args: strings.Fields(value), index: -1, isSecret: hasPassword(append(strings.Fields(directive), ""))}
	monitor := slices.Clone(c.argsOf("sentinel monitor"))
	switch word, isSentinels := strings.CutPrefix(directive, "sentinel "); {
	case len(u.args) == 0:
		u.args = []string{`""`}
	case !isSentinels || oneOf(word, "resolve-hostnames announce-hostnames announce-ip announce-port sentinel-pass sentinel-user"):
	case len(monitor) != 4:
		return u, false
	case word == "quorum":
		monitor[3] = value
		u = update{directive: "sentinel monitor", args: monitor, index: 3}
	default:
		u.args, u.index = []string{monitor[0], value}, 1
	}
	return u, true
}

// set makes an update where the user has the directive, or else where the container takes further ones. others may not change.
func (d *draft) set(c *container, u update, others []*container) {
	old := c.argsOf(u.directive)
	if slices.Equal(old, u.args) {
		return
	}
	passages := slices.DeleteFunc(d.passages(c), func(p passage) bool {
		return p.service == "" && slices.ContainsFunc(others, func(o *container) bool {
			return o.IsSentinel == c.IsSentinel && (slices.Contains(o.sources, p.file) || p.key != "" && len(o.service.Configs) > 0)
		})
	})
	isFound := false
	for _, p := range passages {
		text := p.text
		for _, s := range spotsOf(text, u.directive, max(len(old), len(u.args))) {
			if old != nil || strings.Contains(text[s.name:s.end], u.value()) { // or another container that shares the file has added it
				text, isFound = text[:s.args]+u.replaceIn(text[s.args:s.end])+text[s.end:], true
			}
		}
		d.rewrite(p, text, "change `%s` to `%s`", "把 `%s` 改为 `%s`", u.directive, u.shown().line())
	}
	switch {
	case isFound:
	case c.image.isBitnami && c.isSetUp && d.setInBitnami(c, u):
	case c.IsSentinel && old == nil:
		d.isStuck = d.isStuck || !slices.ContainsFunc(passages, func(p passage) bool { return d.addAfterMonitor(p, u) })
	case c.IsSentinel:
		d.isStuck = true
	default:
		d.addFlag(c, u, passages)
	}
}

// replaceIn returns the text of a directive's arguments with the update made.
func (u update) replaceIn(args string) string {
	places := argument.FindAllStringIndex(args, -1)
	if u.index < 0 {
		return args[:1] + strings.Join(u.args, args[:1])
	}
	if u.index >= len(places) {
		return args
	}
	return args[:places[u.index][0]] + u.value() + args[places[u.index][1]:]
}

// addAfterMonitor adds a sentinel's directive in the same way as the passage has `sentinel monitor`, and reports whether it could.
func (d *draft) addAfterMonitor(p passage, u update) bool {
	for _, s := range spotsOf(p.text, "sentinel monitor", 4) {
		lead, rest := p.text[s.start:s.name], p.text[s.end:]
		var added string
		switch echo := echoEnd.FindStringSubmatch(rest); {
		case lead == "--":
			gap := p.text[s.args : s.args+1]
			added = gap + "--" + strings.ReplaceAll(u.line(), " ", gap)
		case strings.TrimSpace(lead) == "":
			added = "\n" + lead + u.line()
		case lead == `\n` || strings.HasPrefix(rest, `\n`):
			added = `\n` + u.line()
		case echo != nil && strings.HasSuffix(p.text[:s.start], "echo "):
			s.end, added = s.end+len(echo[0]), " && echo "+echo[1]+u.line()+echo[1]+" >> "+echo[2]
		case oneOf(lead, `" '`) && strings.HasPrefix(rest, lead) && strings.Contains(p.text[:s.start], "printf"):
			added = lead + " " + lead + u.line()
		default:
			continue
		}
		d.rewrite(p, p.text[:s.end]+added+p.text[s.end:], "add the line `%s` after `sentinel monitor`", "在 `sentinel monitor` 之后加上一行 `%s`",
			u.shown().line())
		return true
	}
	return false
}

// addFlag gives a server a directive as a flag.
func (d *draft) addFlag(c *container, u update, passages []passage) {
	flag, shown := "--"+u.line(), "--"+u.shown().line()
	for _, p := range passages {
		if m := serverStart.FindStringIndex(p.text); m != nil && (p.service != "" || isScriptName(p.file)) {
			end := m[1]
			added := " " + flag
			if item := p.text[strings.LastIndex(p.text[:end], wordGap)+1:]; !strings.Contains(strings.Split(item, wordGap)[0], " ") && p.isList {
				added = strings.ReplaceAll(added, " ", wordGap)
			}
			d.rewrite(p, p.text[:end]+added+p.text[end:], "add `%s` to the server's arguments", "给服务器的参数加上 `%s`", shown)
			return
		}
	}
	if c.image.variant == "stack" && c.command == nil {
		d.addFlags(c, "REDIS_ARGS", flag, shown)
		return
	}
	d.appendToCommand(c, flag, shown, c.image.product+"-server")
}

// appendToCommand appends a flag to the container's command. program is what the image runs by default.
func (d *draft) appendToCommand(c *container, flag, shown, program string) {
	if p := lists.First(d.passages(c), func(p passage) bool { return p.key == "command" }); p.save != nil {
		if flag = " " + flag; p.isList {
			flag = strings.ReplaceAll(flag, " ", wordGap)
		}
		d.rewrite(p, strings.TrimSpace(p.text)+flag, "add `%s` at the end", "于末尾加上 `%s`", shown)
		return
	}
	command := c.command // from the Dockerfile
	if len(command) == 3 && command[1] == "-c" {
		command = strings.Fields(command[2])
	} else if command == nil && c.entrypoint == nil {
		command = []string{program}
	}
	file, service := d.entry("services", c.service.Name, "command")
	start := strings.Join(append(slices.Clone(command), ""), " ")
	service["command"] = escapeVariables(start) + flag
	d.isStuck = d.isStuck || passwordFlag.MatchString(start) || strings.ContainsAny(start, "$&;")
	d.tell(file, c.service.Name, "set `command: %s`", "设置 `command: %s`", start+shown)
}

var passwordFlag = regexp.MustCompile(`pass|auth|--user`)

// setInBitnami makes an update through a variable of the image, or a flag for a server. It reports whether it could.
func (d *draft) setInBitnami(c *container, u update) bool {
	name := c.bitnamiVariableFor(u)
	switch {
	case name != "":
		d.setVariable(c, name, u.value(), u.shown().value())
	case c.IsSentinel:
		return false
	case c.readsExtraFlags() == succeeded:
		d.addFlags(c, c.bitnamiVariable("EXTRA_FLAGS"), "--"+u.line(), "--"+u.shown().line())
	default:
		d.appendToCommand(c, "--"+u.line(), "--"+u.shown().line(), "/opt/bitnami/scripts/"+c.image.product+"-cluster/run.sh")
	}
	return true
}

// bitnamiVariableFor returns the variable from which the image writes the value of an update, or "".
func (c *container) bitnamiVariableFor(u update) string {
	template := bitnamiServer
	switch {
	case c.IsSentinel:
		template = bitnamiSentinel + "\n" + bitnamiHostnames
	case c.argsOf("replicaof") != nil:
		template += "\n" + bitnamiReplica + "\n" + bitnamiAnnounce
	case c.env[c.bitnamiVariable("REPLICATION_MODE")] != "" || c.image.variant == "cluster":
		template += "\nmasterauth $PASSWORD\n" + bitnamiAnnounce
	}
	for _, line := range slices.Backward(slices.Collect(confline.All(template))) {
		if line.Name() == u.directive && u.index < len(line.Args()) {
			name, _, _ := strings.Cut(line.Args()[max(u.index, 0)], "=")
			return c.bitnamiVariable(name[1:])
		}
	}
	return ""
}

// remove takes a directive from the container.
func (d *draft) remove(c *container, directive string) {
	old := c.argsOf(directive)
	if old == nil {
		return
	}
	for _, p := range d.passages(c) {
		text := p.text
		for _, s := range spotsOf(text, directive, len(old)) {
			if text[s.start:s.name] == "--" {
				s.name = max(s.start-1, 0)
			}
			text = text[:s.name] + text[s.end:]
		}
		d.rewrite(p, text, "remove `%s`", "删除 `%s`", directive)
	}
	if name := c.bitnamiVariableFor(update{directive: directive, index: len(old) - 1}); c.image.isBitnami && c.env[name] != "" {
		file, service := d.entry("services", c.service.Name, "environment")
		child(service, "environment")[name] = ""
		d.tell(file, c.service.Name, "remove the variable %s", "删除变量 %s", name)
	}
}
