package own

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/textfile"
)

// The first words of lines for the lab. Any other line is one for the learner to type: "node-1> SET city Paris".
const (
	topologyKeyword = "topology" // above the first step
	afterKeyword    = "after"    // likewise: lessons worth taking first
	sinceKeyword    = "since"    // likewise, and the next two: which servers the lesson is for
	beforeKeyword   = "before"
	onlyKeyword     = "only"
	togetherKeyword = "checks-together" // above the first step: see kit.Exercise.ChecksTogether
	firstKeyword    = "first"           // before a line that the lab itself types, before the learner's turn
	lookKeyword     = "look"            // before a line that only shows something
	checkKeyword    = "check"
	answerKeyword   = "answer" // the key of the right choice, perhaps with "if" and a check
	commentPrefix   = "#"
)

// defaultTopology is the topology of a lesson that names none.
const defaultTopology = "single"

// labBlockParser turns the instructions for the lab in a lesson's file into an exercise.
type labBlockParser struct {
	*Lessons
	file      string
	exercise  *kit.Exercise
	nodeNames []string // names that lines may use

	serverFamily string        // the family of servers that the lesson is for; "" for both
	isCluster    bool          // the nodes form a cluster, so {id:…} has a value
	stepChecks   []checkSource // the checks of the current step
	stepCommands []Command     // the Redis commands of the current step
	allBlockText string        // all lines in the lab blocks of steps
}

// checkSource is a check as the lesson's author wrote it.
type checkSource struct {
	lineNumber int
	words      []string
}

func (s *labBlockParser) errorf(line int, en, zh string, args ...any) {
	s.Lessons.errorf(s.file, line, en, zh, args...)
}

// cutWord cuts the keyword off a line. For a comment it returns only the comment mark.
func cutWord(line string) (word, rest string) {
	word, rest = textfile.CutWord(line)
	if strings.HasPrefix(word, commentPrefix) {
		return commentPrefix, ""
	}
	return word, rest
}

func (s *labBlockParser) parsePage(page kit.Page) {
	t := s.parseTopology(page.Lab)
	for _, name := range page.Order {
		section := page.Steps[name]
		s.stepPositions[s.exercise.ID+" "+name] = Mistake{File: s.file, Line: section.Line}
		s.exercise.Steps = append(s.exercise.Steps, s.parseStep(name, section))
		s.collectStepCommands(t)
	}
	s.exercise.Topology = func() lab.Topology { return t }
}

// parseTopology parses the lines for the lab above the first step.
func (s *labBlockParser) parseTopology(told []kit.Line) lab.Topology {
	text, at, serversAt := defaultTopology, 1, 1
	for _, line := range told {
		word, rest := cutWord(line.Text)
		rest = textfile.CutComment(rest)
		switch word {
		case topologyKeyword:
			if at > 1 {
				s.errorf(line.At, "the lesson already has a topology: delete one of the two", "这一课已经有 topology：请只保留一个")
			}
			text, at = textfile.Command(rest), line.At
		case afterKeyword:
			s.exercise.After = append(s.exercise.After, strings.Fields(textfile.Plain(rest))...)
		case togetherKeyword:
			s.exercise.ChecksTogether = true
			if rest != "" {
				s.errorf(line.At, "write %q alone on its line", "%q 要单独写一行", togetherKeyword)
			}
		case sinceKeyword, beforeKeyword, onlyKeyword:
			s.parseVersionConstraint(line.At, word, rest)
			serversAt = line.At
		case "", commentPrefix:
		default:
			s.errorf(line.At, "only \"topology\", \"after\", \"since\", \"before\", \"only\" and \"checks-together\" "+
				"are allowed before the first step: move this line into a step",
				"第一步之前只能写 \"topology\"、\"after\"、\"since\"、\"before\"、\"only\" 和 \"checks-together\"：请把这一行移到某一步的标题下面")
		}
	}
	s.applyServerFamily(serversAt)
	t, err := lab.ParseTopology(text)
	if err == nil {
		err = t.Validate()
	}
	if err != nil {
		s.reportError(s.file, at, err)
		t = lab.Single()
	}
	if err := (backend.Capabilities{}).CheckSettings(t.Nodes...); err != nil { // only a warning: a later real server may know the setting
		s.warn(s.file, at, "%v", "%v", err)
	}
	s.nodeNames = []string{currentMasterAlias}
	for _, n := range t.Nodes {
		s.nodeNames = append(s.nodeNames, n.ID)
		s.isCluster = s.isCluster || n.Cluster
	}
	return t.With(lab.Set(expect.DebugOn, "yes")) // for the check same-data
}

// currentMasterAlias stands for whichever node is master.
const currentMasterAlias = "master"

// promptPattern matches a line as the console shows it: "node-1> SET city Paris".
var promptPattern = regexp.MustCompile(`^([^\s>＞]+)\s*[>＞](.*)$`)

func (s *labBlockParser) parseStep(name string, section kit.Section) kit.Step {
	step := kit.Step{Name: name}
	s.stepChecks, s.stepCommands = nil, nil
	var first []expect.Action
	var commandsAt []int
	answer := answerBuilder{labBlockParser: s, question: section.Question, isQuestionInvalid: section.BadQuestion}
	checked := false
	for _, line := range section.Lab {
		s.allBlockText += line.Text + "\n"
		word, rest := cutWord(line.Text)
		switch word {
		case "", commentPrefix:
		case topologyKeyword:
			s.errorf(line.At, "the topology must come before the first step: move this line up", "拓扑要写在第一步之前：请把这一行移到那里")
		case firstKeyword:
			first = append(first, s.parseSetupLine(line.At, rest)...)
		case lookKeyword:
			step.Look = s.parseCommand(step.Look, line.At, rest)
		case checkKeyword:
			checked = true
			step.Checks = s.parseCheck(step.Checks, line.At, rest)
		case answerKeyword:
			answer.add(line.At, rest)
		default:
			step.Commands, commandsAt = s.parseCommand(step.Commands, line.At, line.Text), append(commandsAt, line.At)
		}
	}
	step.Unexpected = s.unexpectedReplyFunc(commandsAt)
	if len(first) > 0 {
		step.Do = expect.Sequence(first...)
	}
	switch {
	case answer.defaultKey != "":
		step.Answer = expect.Answer(answer.defaultKey, answer.cases...)
	case len(answer.cases) > 0:
		step.Answer = expect.Shown(answer.cases...)
	case section.Question != nil:
		s.errorf(section.Line, "the question has no answer: name the correct choice in the step's ```lab block, such as \"answer %s\"",
			"提问缺少答案：请在这一步的 ```lab 块里写出正确选项，例如 \"answer %s\"", section.Question.Keys()[0])
	}
	if !checked {
		s.errorf(section.Line, "the step has no check: add one to its ```lab block, such as \"check get node-1 city Paris\"",
			"这一步缺少检查：请在 ```lab 块里写出完成条件，例如 \"check get node-1 city Paris\"")
	}
	if checked && section.Question == nil && !section.BadQuestion && len(step.Commands)+len(step.Look)+len(first) == 0 { // otherwise the check would hold before anything is done, and nobody would notice
		s.errorf(section.Line, "the step has no solution: add a command such as \"node-1> SET city Paris\" to its ```lab block, or \"look node-1> PING\" if the learner only waits",
			"这一步缺少解法：请在 ```lab 块里写出命令，例如 \"node-1> SET city Paris\"；如果只需要等待，写 \"look node-1> PING\" 就够了")
	}
	s.reportChecksCountingLabCommands()
	return step
}

// unexpectedReplyFunc returns Step.Unexpected for the current step, whose commands stand on the given lines. A step expects the errors that its checks
// name. One that expects EXECABORT expects any error.
func (s *labBlockParser) unexpectedReplyFunc(lines []int) func(int, string) (string, int) {
	file, checks := s.file, s.stepChecks
	return func(i int, reply string) (string, int) {
		code, _, _ := strings.Cut(reply, " ")
		if slices.ContainsFunc(checks, func(c checkSource) bool {
			return len(c.words) > 2 && (strings.HasPrefix(c.words[2], code) || strings.HasPrefix(c.words[2], "EXECABORT") || c.words[0] == "moved" && code == "MOVED")
		}) {
			return file, 0
		}
		return file, lines[i]
	}
}

// collectStepCommands adds the current step's commands to Commands, unless they may be unknown on purpose: the step expects ERR or EXECABORT,
// or the topology renames commands.
func (s *labBlockParser) collectStepCommands(t lab.Topology) {
	expectsError := slices.ContainsFunc(s.stepChecks, func(c checkSource) bool {
		return len(c.words) > 2 && (strings.HasPrefix(c.words[2], "ERR") || strings.HasPrefix(c.words[2], "EXECABORT"))
	})
	if !expectsError && !strings.Contains(t.Text, "rename-command") {
		s.Commands = append(s.Commands, s.stepCommands...)
	}
}

// commandsSentByLab lists the commands that the lab itself sends: checks read numbers with them, and the terminal program
// draws the nodes from them.
func commandsSentByLab() []string {
	return []string{"info", "cluster|info", "cluster|nodes", "sentinel|myid", "sentinel|masters", "sentinel|replicas", "sentinel|sentinels"}
}

// reportChecksCountingLabCommands reports checks that would also count commands which the lab sends for its checks: a node cannot tell
// them from the learner's.
func (s *labBlockParser) reportChecksCountingLabCommands() {
	done := map[string]bool{}
	for _, node := range s.nodeNames {
		for _, command := range commandsSentByLab() {
			done[node+" "+command] = true
		}
	}
	for _, c := range s.stepChecks {
		switch w := c.words; w[0] {
		case "get", "no-key":
			done[w[1]+" get"] = true
		case "reply", "refused-again":
			done[w[1]+" "+strings.ToLower(w[3])] = true
		case "fails", "stranger":
			done[w[1]+" "+w[2]] = true
		case "moved":
			done[w[1]+" MOVED"] = true
		case "config":
			done[w[1]+" config|get"] = true
		case "up":
			done[w[1]+" ping"] = true
		}
	}
	for _, c := range s.stepChecks {
		w := c.words
		if w[0] == "called" && done[w[1]+" "+strings.ToLower(w[2])] || strings.HasPrefix(w[0], "refused") && done[w[1]+" "+w[2]] {
			s.errorf(c.lineNumber, "this check would also count the lab's own commands: remove it, or count a different command",
				"这项检查会把实验环境自己发送的命令也算进去：请删除这项检查，或换一个命令")
		}
	}
}

// parseSetupLine parses what the lab does before the learner's turn: it types a command, or waits until a check holds.
func (s *labBlockParser) parseSetupLine(at int, text string) []expect.Action {
	if word, rest := cutWord(text); word == checkKeyword {
		if checks := s.parseCheck(nil, at, rest); len(checks) > 0 {
			return []expect.Action{expect.Await(checks[0])}
		}
		return nil
	}
	file, do := s.file, kit.Lines(s.parseCommand(nil, at, text)...)
	return []expect.Action{func(ctx context.Context, r *kit.Run) error {
		if err := do(ctx, r); err != nil {
			return fmt.Errorf("%s:%d: %w", file, at, err)
		}
		return nil
	}}
}

// parseCommand parses a line to type, at a node or at the lab, and appends it to list.
func (s *labBlockParser) parseCommand(list []kit.Cmd, at int, text string) []kit.Cmd {
	m := promptPattern.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		s.errorf(at, "unrecognized line %q: write \"node-1> SET city Paris\", \"lab> kill node-1\", \"check ...\" or \"answer ...\"",
			"无法识别 %q：请写 \"node-1> SET city Paris\"、\"lab> kill node-1\"、\"check ...\" 或 \"answer ...\"", text)
		return list
	}
	cmd := kit.At(strings.TrimSpace(textfile.Plain(m[1])), textfile.CutDataComment(textfile.Command(m[2])))
	if cmd.Node == kit.LabNode { // its commands have no data
		cmd.Line = textfile.CutComment(textfile.Plain(cmd.Line))
	} else if words, err := kit.SplitLine(cmd.Line); err == nil {
		s.warnAboutLookalikes(at, cmd.Line)
		s.stepCommands = append(s.stepCommands, Command{s.file, at, words})
	}
	if err := cmd.Readable(); err != nil {
		s.reportError(s.file, at, err)
	} else if cmd.Node != kit.LabNode && !slices.Contains(s.nodeNames, cmd.Node) {
		s.errorf(at, "there is no node %q; use one of %s", "没有节点 %q；可用：%s", cmd.Node, strings.Join(s.nodeNames, ", "))
	}
	return append(list, cmd)
}

// isCheck reports whether text is a valid check.
func (s *labBlockParser) isCheck(text string) bool {
	words, err := kit.SplitLine(text)
	if err != nil {
		return false
	}
	words, _ = cutCurriculumItems(words)
	_, wrong := parseCheckLine(words, s.nodeNames)
	return wrong.En == ""
}

func (s *labBlockParser) parseCheck(list []kit.Check, at int, text string) []kit.Check {
	text = textfile.Command(text)
	if short := textfile.CutDataComment(text); short != text && (s.isCheck(short) || !s.isCheck(text)) { // else the # is an argument
		text = short
	}
	s.warnAboutLookalikes(at, text)
	words, err := kit.SplitLine(text)
	if err != nil {
		s.reportError(s.file, at, err)
		return list
	}
	words, items := cutCurriculumItems(words)
	check, wrong := parseCheckLine(words, s.nodeNames)
	if wrong.En != "" {
		s.addMistake(s.file, at, wrong)
		return list
	}
	if words[0] == "reply" {
		command, _, _ := cutWithinClause(words[3:])
		s.stepCommands = append(s.stepCommands, Command{s.file, at, command})
	}
	s.stepChecks = append(s.stepChecks, checkSource{at, words})
	s.exercise.Items = append(s.exercise.Items, items...)
	return append(list, check.For(items...))
}
