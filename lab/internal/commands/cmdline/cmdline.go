// Package cmdline parses the command lines that people paste from a terminal or a tutorial: quotes, braces, and
// the filters after a pipe. It is not a shell, and runs nothing.
//
//	calls, err := cmdline.Parse("$ ./redis-cli -p 7001 cluster nodes | grep myself  # its ID")
package cmdline

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Call is one run of a program. An echo or printf on its own becomes a cat without files.
type Call struct {
	Program  string // without its directory
	Args     []string
	Input    string // from an echo or printf before it
	Filters  []Grep
	Redirect string // ">", ">>" or ""
	File     string // after Redirect
}

// Programs lists the programs that a line may start with.
func Programs() []string {
	return []string{
		"redis-cli", "redis-server", "redis-sentinel", "redis-check-aof", "redis-check-rdb",
		"cat", "ls", "echo", "printf", "netstat",
	}
}

const maxLoopRuns = 100

var (
	promptPattern = regexp.MustCompile(`^\s*(?:(?:[\w.-]+@[\w.-]+: ?[^\s$#]*|\[[\w.-]+@[^\]]*\])[$#]\s*|[$#%]\s+)?`)
	startPattern  = regexp.MustCompile(`^(\S*/\S+|redis-\S+|cat|ls|printf|for|sudo|cd|cp|mv|rm|mkdir|vim?|nano|ps|netstat|ss|sed|less|head|pkill|killall|systemctl|grep|tail|(ba)?sh)(\s|$)`)
	loopPattern   = regexp.MustCompile(`^for\s+(\w+)\s+in\s+([\w{}.\s-]+);\s*do\s+(.*?)[;&]\s*done\s*(#.*)?$`)
	partPattern   = regexp.MustCompile(dollarQuoted + `|'[^']*'|"(?:\\.|[^"\\$\x60])*"|\\.|[^\s\pZ'"\\|&;<>()$\x60]+`)
	tokenPattern  = regexp.MustCompile(`#.*|(?:` + partPattern.String() + `)+|>>|&&|\|\||[^\s\pZ]`)
	plainPattern  = regexp.MustCompile(`^[\w./:,=@{}+-]+$`)
)

// CutPrompt returns a line without the shell's prompt at its start, and reports whether it had one.
func CutPrompt(line string) (rest string, found bool) {
	line += " " // a bare "$" is a prompt too
	prompt := promptPattern.FindString(line)
	return strings.TrimSpace(line[len(prompt):]), strings.TrimSpace(prompt) != ""
}

// Is reports whether a line is meant for a shell. An echo without a pipe or a file is Redis's ECHO.
func Is(line string) bool {
	prompt := promptPattern.FindString(line)
	if line = line[len(prompt):]; strings.HasPrefix(line, "echo ") {
		return slices.ContainsFunc(tokenPattern.FindAllString(line, -1), func(t string) bool { return t == "|" || t[0] == '>' })
	}
	return startPattern.MatchString(line) || strings.Contains(prompt, "$")
}

// Parse returns the calls of a line: one, or one for each round of a for loop.
func Parse(line string) (calls []Call, err error) { return parse(line, new(rangeExpander)) }

func parse(line string, ranges *rangeExpander) (calls []Call, err error) {
	line = strings.TrimSpace(promptPattern.ReplaceAllString(line, ""))
	loop := loopPattern.FindStringSubmatch(line)
	if loop == nil && strings.HasPrefix(line, "for ") {
		return nil, say.Errorf("write a loop as: for i in {1..3}; do COMMAND; done", "循环请写成：for i in {1..3}; do 命令; done")
	}
	if loop == nil {
		c, err := parseCall(line, ranges)
		return []Call{c}, err
	}
	values, err := ranges.expand(strings.Fields(loop[2]))
	if err != nil {
		return nil, err
	}
	ranges.words = 0 // the loop has a limit of its own
	if len(values) > maxLoopRuns {
		return nil, say.Errorf("a loop can run at most %d times here", "这里的循环最多执行 %d 次", maxLoopRuns)
	}
	variable := regexp.MustCompile(`\$(\{` + loop[1] + `\}|` + loop[1] + `\b)`)
	for _, value := range values {
		c, err := parseCall(variable.ReplaceAllString(loop[3], value), ranges)
		if err != nil {
			return nil, err
		}
		calls = append(calls, c)
	}
	return calls, nil
}

func errNotAShell(what string) error {
	if advice := adviceFor(path.Base(what)); !advice.Incomplete() {
		return say.Errorf("this is not a shell, so %q doesn't work here. %s", "这里不是 shell，不支持 %q。%s", what, advice)
	}
	return say.Errorf("this is not a shell, so %q doesn't work here. Type one of %s; "+
		"you can add | grep WORD, | head or | tail. To edit a configuration, open its node",
		"这里不是 shell，不支持 %q。可以输入 %s，后面可加 | grep WORD、| head 或 | tail。要编辑配置，请打开对应的节点",
		what, strings.Join(Programs(), ", "))
}

// adviceFor returns what replaces a program that tutorials use, or an empty text.
func adviceFor(program string) say.Text {
	switch program {
	case "cd", "mkdir", "cp", "mv":
		return say.Textf("Each node has its folder already, and the programs need no copying. Type: ls", "每个节点已有自己的文件夹，程序也不用复制。请输入：ls")
	case "vi", "vim", "nano":
		return say.Textf("To edit a node's file, press /o to open the node, and then e. Or type: echo LINE >> FILE",
			"要编辑节点的配置文件，请按 /o 打开节点，然后按 e。也可以输入：echo 配置行 >> 文件")
	case "ps", "ss":
		return say.Textf("To see which nodes run, type: netstat -tlnp", "要查看哪些节点在运行，请输入：netstat -tlnp")
	case "pkill", "killall":
		return say.Textf("Name the node instead: @lab kill NODE", "请改用节点名：@lab kill NODE")
	case "redis-trib.rb":
		return say.Textf("Since Redis 5, redis-cli does its work. Type: redis-cli --cluster help", "从 Redis 5 起，它的功能已并入 redis-cli。请输入：redis-cli --cluster help")
	case "start-all.sh":
		return say.Textf("Use a loop: for i in {1..3}; do redis-server node-$i/redis.conf; done", "请改用循环：for i in {1..3}; do redis-server node-$i/redis.conf; done")
	}
	return say.Text{}
}

func parseCall(line string, ranges *rangeExpander) (c Call, err error) {
	tokens := slices.DeleteFunc(tokenPattern.FindAllString(line, -1), func(t string) bool { return t[0] == '#' })
	if n := len(tokens); n > 1 && tokens[n-1] == "&" {
		tokens = tokens[:n-1]
	}
	if n := len(tokens); n > 2 && tokens[n-2][0] == '>' {
		ranges.noteLeftBraces(tokens[n-1], tokens[n-1])
		c.Redirect, c.File, tokens = tokens[n-2], unquote(tokens[n-1]), tokens[:n-2]
	}
	if tokens, err = ranges.expand(tokens); err != nil {
		return c, err
	}
	stages, err := splitPipeline(tokens)
	if err != nil {
		return c, err
	}
	if first := stages[0]; first[0] == "echo" || first[0] == "printf" {
		if c.Input, err = printed(first); err != nil {
			return c, err
		}
		if stages = stages[1:]; len(stages) == 0 {
			c.Program = "cat"
			return c, nil
		}
	}
	c.Program, c.Args = path.Base(stages[0][0]), stages[0][1:]
	if !slices.Contains(Programs(), c.Program) || c.Program == "echo" || c.Program == "printf" {
		return c, errNotAShell(stages[0][0])
	}
	if c.Redirect != "" {
		return c, errNotAShell(c.Program + " " + c.Redirect)
	}
	if strings.Contains(strings.Join(c.Args, ""), "\x00") {
		return c, say.Errorf("a program's argument can't hold a NUL byte: send this command at the prompt",
			"程序的参数不能包含 NUL 字节：请在提示符下发送这条命令")
	}
	for _, words := range stages[1:] {
		stage, err := parseStage(words)
		if err != nil {
			return c, err
		}
		c.Filters = append(c.Filters, Grep{stage})
	}
	return c, nil
}

// splitPipeline returns the words of each command. None of the commands is empty.
func splitPipeline(tokens []string) (stages [][]string, err error) {
	var words []string
	for _, t := range append(tokens, "|") {
		switch {
		case t == "|" && words != nil:
			stages, words = append(stages, words), nil
		case t == `"` || t == "'":
			return nil, say.Errorf("close each quote, and put $ and ` in single quotes", "引号要成对，$ 和 ` 要放在单引号里")
		case !partPattern.MatchString(t):
			return nil, errNotAShell(t)
		default:
			words = append(words, unquote(t))
		}
	}
	return stages, nil
}

func unquote(word string) string {
	return partPattern.ReplaceAllStringFunc(word, func(part string) string {
		switch part[0] {
		case '$':
			return unquoteDollar(part)
		case '\'':
			return part[1 : len(part)-1]
		case '"':
			return strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\$`, "$", "\\`", "`").Replace(part[1 : len(part)-1])
		}
		return strings.TrimPrefix(part, `\`)
	})
}

// printed returns the output of an echo or printf.
func printed(words []string) (string, error) {
	escapes := strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t", `\\`, `\`)
	switch args := words[1:]; {
	case words[0] == "printf" && (len(args) != 1 || strings.Contains(strings.ReplaceAll(args[0], "%%", ""), "%")):
		return "", say.Errorf(`printf takes one text here: printf 'all\nyes\n'`, `这里的 printf 只接受一段文本：printf 'all\nyes\n'`)
	case words[0] == "printf":
		return escapes.Replace(strings.ReplaceAll(args[0], "%%", "%")), nil
	case len(args) > 0 && args[0] == "-e":
		return escapes.Replace(strings.Join(args[1:], " ")) + "\n", nil
	case len(args) > 0 && args[0] == "-n":
		return strings.Join(args[1:], " "), nil
	}
	return strings.Join(words[1:], " ") + "\n", nil
}

// String returns a line that has the same effect as the call. It leaves out the filters.
func (c Call) String() string {
	line := c.Program
	for _, a := range c.Args {
		line += " " + quote(a)
	}
	input := "printf " + quote(strings.NewReplacer("\n", `\n`, "\r", `\r`, `\`, `\\`, "%", "%%").Replace(c.Input))
	switch {
	case c.Redirect != "":
		return input + " " + c.Redirect + " " + quote(c.File)
	case c.Input != "":
		return input + " | " + line
	}
	return line
}

func quote(word string) string {
	if plainPattern.MatchString(word) && !bashExpands(word) {
		return word
	}
	if hasControls(word) || strings.Contains(word, "\n") {
		return quoteDollar(word)
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
