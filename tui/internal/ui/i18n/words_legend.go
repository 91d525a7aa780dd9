package i18n

import "redislab/lab/say"

// The pages of the legend. Each line has a sign, at least two spaces, and its meaning. The smallest screen has room for 20 lines of 76 cells.
var (
	LegendOfNodes = text(`╔═╗ ★          a master: it accepts writes. Red with ⚠: one of two masters
╭─╮ ○          a replica, which copies its master; or a sentinel
┌╌┐ ✗ ■        a node that doesn't run: killed; stopped or not started
‖ ? ⊘          paused; no answer; cut off from all others
□              a node that is not in the cluster
offset         how many bytes of the replication stream a node has
lag            how many bytes a replica is behind (INFO gives seconds)
─▶ ◀ ▲ ▼       a link from a master to its replica
─◆─▶           a command, a change or a vote on its way
╳              a link that is cut, or down because a node doesn't answer
╳→ ←╳          a link that is cut in one direction
…              a full resync, or a timeout that is running
⚠ faults       all faults on links: ⇄ in both directions, → in one
island 1       a part of a split network, and the writes that it has taken
replaced       a master that doesn't know yet that another has its slots
[client]       a program, and the node that it uses
╰ zone-a ╯     the node's zone or host; red if all nodes there are down
↪ old IP       a node has moved; this one still dials its old address
↻              the orchestrator is about to restart a node`, `╔═╗ ★        主节点，接受写入。红色并带 ⚠：同时有两个主节点
╭─╮ ○        从节点（复制主节点的数据），或者哨兵
┌╌┐ ✗ ■      没有运行的节点：被杀死；已停止或尚未启动
‖ ? ⊘        已暂停；没有响应；与其他所有节点断开
□            不在集群中的节点
偏移量       节点已有多少字节的复制流
落后         从节点比主节点少多少字节（INFO 里的 lag 是秒数）
─▶ ◀ ▲ ▼     从主节点到从节点的复制链路
─◆─▶         传输中的命令、变更或投票
╳            被切断的链路，或者因节点没有响应而断开的链路
╳→ ←╳        只切断了一个方向的链路
…            正在全量复制，或者正在等待超时
⚠ 故障       链路上的所有故障：⇄ 表示双向，→ 表示单向
孤岛 1       网络分区后的一部分，以及它接受的写入次数
已被取代     这个主节点还不知道自己的槽已被别的节点接管
[client]     一个程序，以及它正在使用的节点
╰ zone-a ╯   节点所在的可用区或主机；那里的节点全部宕机时显示为红色
↪ 旧 IP      有节点更换了地址；这个节点仍在连接它的旧地址
↻            编排器即将重启节点`)

	LegendOfFailovers = text(`mymaster       the sentinels' name for whichever node is the master
quorum 2 of 3  how many sentinels must agree that the master is down
ok             this sentinel gets replies from the master
s_down         this sentinel has had no reply from the master for too long
o_down         enough sentinels agree that the master is down
TILT           this sentinel distrusts its clock, and starts no failover
epoch 1, e1    the number of the latest election
config 1       the number of the election that the master won
votes 1/2      a candidate has one vote and needs two
@1             the election in which a vote was cast
+3.15→2        a vote for sentinel-2, 3.15 seconds after the fault
✓ ▶ ○, ██░░    a failover's stages (done, running, to come); a countdown
⚠×3            three of this sentinel's links have a fault
≠ node-2       unlike others, this sentinel takes node-2 for the master
≠ slots        the nodes disagree about who owns these slots
the bar ▏░     a cluster's 16384 slots, in the colours of their shards
····           slots that no running master serves
▲ 12182        the slot of a key, or the slot that is moving
▲ ▼ keys       a master gains or loses keys in a reshard
fail?, fail    one node suspects this node (pfail); most masters agree
by node-1      only this master thinks so; an island shows its own view`, `mymaster     哨兵对主节点的称呼；等号后面是现在的主节点
quorum 2     判定主节点下线需要几个哨兵同意
ok           这个哨兵能收到主节点的响应
s_down       这个哨兵太久没有收到主节点的响应
o_down       认为主节点已下线的哨兵足够多
TILT         这个哨兵不再信任自己的计时，不会发起故障转移
纪元 1、e1   最近一次选举的编号
配置 1       选出当前主节点的那次选举的编号
得票 1/2     候选者已得一票，需要两票
@1           这一票是在哪次选举中投出的
+3.15→2      故障后 3.15 秒投票给 sentinel-2
✓ ▶ ○、██░░  故障转移的阶段（已完成、进行中、未开始）；倒计时
⚠×3          这个哨兵有三条链路出现故障
≠ node-2     这个哨兵认为 node-2 是主节点，与其他哨兵不同
≠ 槽         各节点对这些槽的归属看法不一致
槽位条 ▏░    集群的 16384 个槽，颜色与所属的分片相同
····         没有运行中的主节点负责的槽
▲ 12182      键所在的槽，或者正在迁移的槽
▲ ▼ 个键     重新分片时，主节点的键在增加或减少
fail?、fail  某个节点怀疑它已下线（pfail）；多数主节点已确认
据 node-1    只有这个主节点这样认为；分区的每一侧显示自己的看法`)

	HelpMoreSymbolsHint = text("?: the signs of sentinels and clusters · any other key: close", "?：哨兵和集群的符号 · 按其他任意键关闭")
)

// Legend returns the pages of the legend.
func Legend() []say.Text { return []say.Text{LegendOfNodes, LegendOfFailovers} }
