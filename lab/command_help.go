package lab

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/say"
)

// helpRow describes a command, given by its name or an example. A row without a command is a heading.
type helpRow struct{ command, en, zh string }

var helpRows = []helpRow{
	{"", "Programs need no @lab; node names work as addresses and IDs", "程序：不用加 @lab。节点名可以代替地址或 ID"},
	{"redis-cli ... [| grep WORD]", "send a command, or manage a --cluster", "发送命令，或用 --cluster 管理集群"},
	{"redis-server NODE/redis.conf", "start a stopped node", "启动已停止的节点"},
	{"redis-sentinel NODE/sentinel.conf", "start a stopped sentinel", "启动已停止的哨兵"},
	{"redis-check-aof [--fix] FILE", "check or repair an append-only file", "检查或修复 AOF 文件"},
	{"redis-check-rdb FILE", "check a snapshot", "检查快照"},
	{"ls NODE, cat FILE", "list or show a node's files", "列出或显示节点的文件"},
	{`echo "LINE" >> NODE/redis.conf`, "add a line to a configuration", "向配置追加一行"},
	{"", "Processes and machines", "进程与机器"},
	{"kill", "end it at once, like kill -9", "立即结束，相当于 kill -9"},
	{"stop", "shut it down cleanly", "正常关闭"},
	{"restart", "start it again from its disk", "用原来的磁盘重新启动"},
	{"pause", "freeze it; connections stay open", "冻结进程，连接保持打开"},
	{"resume", "continue a frozen node", "恢复被冻结的节点"},
	{"power-off", "cut the power; unsynced data is lost", "断电，未落盘的数据丢失"},
	{"power-on", "boot the machine", "开机"},
	{"rollout", "restart nodes one by one", "滚动更新节点"},
	{"repair", "revive it; end memory and disk faults", "恢复节点，解除内存和磁盘故障"},
	{"", "Memory and disk", "内存与磁盘"},
	{"fill-memory", "make it reach maxmemory", "让内存达到 maxmemory"},
	{"fill-disk", "make disk writes fail", "让磁盘写入失败"},
	{"slow-disk", "slow its disk down", "让磁盘变慢"},
	{"wipe", "delete a dead node's data", "删除已停止节点的数据"},
	{"check-aof", "short for redis-check-aof", "redis-check-aof 的简写"},
	{"", "Network: CLASS is client, replication, bus or sentinel", "网络：CLASS 是 client、replication、bus 或 sentinel"},
	{"cut", "block a link", "切断链路"},
	{"delay", "add latency", "增加延迟"},
	{"drop", "lose packets", "丢包"},
	{"bandwidth", "limit bytes per second", "限制每秒字节数"},
	{"isolate", "cut it off from the other nodes", "与其他节点隔离"},
	{"partition", "split the nodes into groups", "制造网络分区"},
	{"lose-reply", "disconnect instead of the next reply", "执行下一条命令后断开，不回复"},
	{"heal", "repair all links, or one", "修复所有链路，或其中一条"},
	{"new-ip", "restart it with a new IP", "用新 IP 重启"},
	{"take-ip", "restart it with another's former IP", "用其他节点以前的 IP 重启"},
	{"dns", "break or repair its host name", "干扰或恢复域名解析"},
	{"endpoint", "show or change the load balancer", "查看或修改负载均衡入口"},
	{"", "Load", "负载"},
	{"load", "send writes, reads or messages", "持续发送 writes、reads 或 messages"},
	{"write", "grow a master's replication stream", "向主节点的复制流写入数据"},
	{"dataset", "simulate that much data", "模拟指定的数据量"},
	{"", "Cluster: at work, use redis-cli --cluster", "集群：工作中请用 redis-cli --cluster"},
	{"plan", "show how nodes would form a cluster", "显示组建集群的方案"},
	{"create", "form a cluster from empty nodes", "用空节点组建集群"},
	{"add-node", "add an empty node", "加入空节点"},
	{"del-node", "remove a node that has no slots", "移除没有槽的节点"},
	{"reshard", "move slots, slowly if you like", "迁移槽，可以放慢速度"},
	{"open-slot", "start moving one slot", "开始迁移一个槽"},
	{"move-keys", "move some keys of an open slot", "迁移该槽的部分键"},
	{"close-slot", "finish or undo the move", "完成或撤销迁移"},
	{"", "Time and the lab", "时间与实验环境"},
	{"speed", "show or set the clock's speed", "查看或设置时钟速度"},
	{"advance", "make keys older", "让键的时间快进"},
	{"wait", "let time pass", "等待一段时间"},
	{"wait-failover", "wait for a new master", "等待新的主节点"},
	{"wait-recovered", "wait until Redis serves again", "等待 Redis 恢复服务"},
	{"wait-ready", "wait until all nodes are in sync", "等待所有节点就绪"},
	{"settle", "repair everything, then wait", "修复所有故障并等待就绪"},
	{"find", "name the master, or a key's master", "查找主节点，或某个键的主节点"},
	{"reset", "start over, without data or faults", "清除数据和故障，重新开始"},
	{"help", "show this list", "显示本列表"},
}

// help answers "help": with groups and descriptions at a Terminal, and with one usage a line for programs.
func help(ctx context.Context, _ *Lab) (string, error) {
	usages := Usage()
	terminal, ok := ctx.Value(terminalKey{}).(Terminal)
	if !ok {
		return strings.Join(usages, "\n"), nil
	}
	const width = 34
	var b strings.Builder
	add := func(usage, text string) {
		if len(usage) > width {
			usage += "\n  " + strings.Repeat(" ", width)
		}
		fmt.Fprintf(&b, "  %-*s %s\n", width, usage, text)
	}
	names := commandNames()
	for _, row := range helpRows {
		switch text, i := (say.Text{En: row.en, Zh: row.zh}).In(terminal.Lang), slices.Index(names, row.command); {
		case row.command == "":
			b.WriteString("\n" + text + "\n")
		case i < 0:
			add(row.command, text)
		default:
			add(usages[i], text)
		}
		if i := slices.Index(names, row.command+"-one-way"); i >= 0 {
			add(usages[i], say.Textf("the same in one direction", "同上，只影响一个方向").In(terminal.Lang))
		}
	}
	return strings.TrimSpace(b.String()), nil
}
