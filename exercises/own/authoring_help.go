package own

import (
	_ "embed"
	"fmt"
	"io/fs"
	"strings"
	"text/tabwriter"

	"redislab/exercises/kit"
)

// Help returns [HelpIn] for English.
func Help() string { return HelpIn(kit.En) }

// HelpIn explains how to write a lesson, with an example and every line that a lab block can contain.
func HelpIn(l kit.Lang) string {
	example, err := fs.ReadFile(Examples(), "copy.md")
	if err != nil {
		panic(err) // the file is embedded in the program
	}
	var b strings.Builder
	b.WriteString(kit.T("A lesson is a Markdown file, like copy.md below. An optional translation goes in copy.zh.md, without the lab blocks.\n"+
		"Lessons are sorted by file name. The first heading of README.md is the chapter's title.\n\n",
		"每课是一个 Markdown 文件，例如下面的 copy.md。如需英文版，另写 copy.en.md，其中不写 lab 块。\n"+
			"课程按文件名排序。README.md 的第一个标题就是章节名。\n\n").In(l))
	for line := range strings.Lines(kit.T(string(example), chineseExample).In(l)) {
		b.WriteString("  | " + line)
	}
	b.WriteString(kit.T("\nA lab block, between ```lab and ```, can contain these lines:\n\n", "\nlab 块（```lab 和 ``` 之间）可以包含以下内容：\n\n").In(l))
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range labBlockHelpRows() {
		fmt.Fprintf(t, "  %s\t%s\n", row[0], kit.T(row[1], row[2]).In(l))
	}
	fmt.Fprintln(t)
	for _, w := range checkSpecs() {
		fmt.Fprintf(t, "  check %s %s\t%s\n", w.name, w.args, w.helpText.In(l))
	}
	_ = t.Flush() // into memory
	b.WriteString(kit.T("\nA line of text that begins with \"> \" is a hint. Text below the hints, after an empty line, appears once the step is done.\n"+
		"{addr:node-1} becomes the node's address. Also available: {host:...}, {port:...}, {dir:...} and, in a cluster, {id:...}.",
		"\n正文中以 \"> \" 开头的行是提示。提示之后空一行再写的文字，会在这一步完成后显示。\n"+
			"{addr:node-1} 会替换为节点的地址。还可以用 {host:...}、{port:...}、{dir:...}，集群中还有 {id:...}。").In(l))
	return b.String()
}

// chineseExample has Chinese text and lab blocks in one file, which the translations in the folder examples don't.
//
//go:embed help.zh.md
var chineseExample string

// labBlockHelpRows lists each kind of line in a lab block, with its meaning in English and Chinese.
func labBlockHelpRows() [][3]string {
	return [][3]string{
		{"topology NAME", "before the first step: the nodes to start, as in redislab up (default: single)", "写在第一步之前：要启动的节点，写法同 redislab up（默认 single）"},
		{"after LESSON", "before the first step: a lesson to take before this one", "写在第一步之前：建议先学的课程"},
		{"since RELEASE", "before the first step: the oldest server for this lesson, such as 7.2, valkey-8.0 or both", "写在第一步之前：本课需要的最低版本，如 7.2、valkey-8.0，或两者都写"},
		{"before RELEASE", "before the first step: the lesson is only true for older servers", "写在第一步之前：本课只适用于更早的版本"},
		{"only redis|valkey", "before the first step: the lesson is about one family of servers", "写在第一步之前：本课只适用于 Redis 或 Valkey"},
		{togetherKeyword, "before the first step: a step's checks must hold at the same time, not one after another",
			"写在第一步之前：每一步的各项检查必须同时成立，而不是先后成立"},
		{"node-1> COMMAND", "a command that the learner runs on a node; \"master\" is the current master", "学生在节点上执行的命令；\"master\" 表示当前的主节点"},
		{"lab> COMMAND", "a lab command that the learner runs, such as kill node-1 or wait 2s; \"@lab help\" in the console lists them",
			"学生执行的 @lab 命令，如 kill node-1、wait 2s；在控制台输入 \"@lab help\" 查看全部"},
		{"first node-1> COMMAND", "a command that the lab runs before the learner starts", "学生开始之前，实验环境先执行的命令"},
		{"look node-1> COMMAND", "a suggested command that changes nothing", "建议学生执行的只读命令"},
		{"first check ...", "a check that must pass before the learner starts", "学生开始之前，先等待这项检查通过"},
		{"answer KEY", "the correct choice for the step's question", "这一步提问的正确选项"},
		{"answer KEY if ...", "the correct choice if this check passes; if none passes, a plain answer is required", "检查通过时的正确选项；都不通过时采用不带 if 的 answer，没有则报错"},
		{"check ...", "passes only once the step is done (see below); add \"within 30s\" to wait longer, and quote arguments with spaces",
			"这一步的完成条件（见下表）；加 \"within 30s\" 可以多等一会儿，含空格的参数要加引号"},
		{"... # COMMENT", "a comment; after a command or check, the # needs a space on both sides", "注释；写在命令或检查之后时，# 两边都要有空格"},
	}
}
