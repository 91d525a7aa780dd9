package commands

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/callopt"
)

// Usage lists the commands with their arguments.
func Usage() []string { return lists.Map(All(), Spec.Usage) }

// help answers "help": with groups and descriptions at a Terminal, and with one usage a line for programs.
func help(ctx context.Context, _ *Part) (string, error) {
	terminal, ok := callopt.TerminalOf(ctx)
	if !ok {
		return strings.Join(Usage(), "\n"), nil
	}
	const width = 34
	var b strings.Builder
	for _, g := range slices.Insert(helpSections(), 0, programExamples()) {
		fmt.Fprintf(&b, "\n%s\n", g.title.In(terminal.Lang))
		for _, c := range g.commands {
			usage := c.Usage()
			if len(usage) > width {
				usage += "\n  " + strings.Repeat(" ", width)
			}
			fmt.Fprintf(&b, "  %-*s %s\n", width, usage, c.Help.In(terminal.Lang))
		}
	}
	return strings.TrimSpace(b.String()), nil
}

// commandNames lists the commands without their arguments, which "help" shows.
func commandNames() []string {
	return lists.Map(Usage(), func(usage string) string { return strings.Fields(usage)[0] })
}

// programExamples returns the help's section about programs, which are not commands of the table.
func programExamples() helpSection {
	return helpSection{text("Programs need no @lab; node names work as addresses and IDs", "程序：不用加 @lab。节点名可以代替地址或 ID"), []Spec{
		{Name: "redis-cli ... [| grep WORD]", Help: text("send a command, or manage a --cluster", "发送命令，或用 --cluster 管理集群")},
		{Name: "redis-server NODE/redis.conf", Help: text("start a stopped node", "启动已停止的节点")},
		{Name: "redis-sentinel NODE/sentinel.conf", Help: text("start a stopped sentinel", "启动已停止的哨兵")},
		{Name: "redis-check-aof [--fix] FILE", Help: text("check or repair an append-only file", "检查或修复 AOF 文件")},
		{Name: "redis-check-rdb FILE", Help: text("check a snapshot", "检查快照")},
		{Name: "ls NODE, cat FILE", Help: text("list or show a node's files", "列出或显示节点的文件")},
		{Name: `echo "LINE" >> NODE/redis.conf`, Help: text("add a line to a configuration", "向配置追加一行")},
	}}
}
