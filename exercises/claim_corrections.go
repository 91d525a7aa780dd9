package exercises

import (
	"sync"

	"redislab/exercises/kit"
)

// Truth returns the correct statement for a claim that is wrong or vague. It is empty for other claims.
func (i Item) Truth() kit.Text { return correctionsByItem()[i.Number] }

var correctionsByItem = sync.OnceValue(func() map[int]kit.Text {
	return map[int]kit.Text{
		7:   kit.T("Redis 5 renamed it to replicaof. slaveof still works.", "Redis 5 起改名为 replicaof，slaveof 仍然可用。"),
		13:  kit.T("It protects you from losing a machine. But it copies a FLUSHALL or any other mistake too, so you still need backups.", "它能防机器损坏，但 FLUSHALL 等误操作也会原样复制过去，所以仍然需要备份。"),
		28:  kit.T("Only if the replica has no requirepass of its own. Then anybody can read its data, even if the master has a password.", "只在从节点自己没设 requirepass 时如此。这时谁都能读它的数据，哪怕主节点设了密码。"),
		31:  kit.T("It reports the address in its file until a failover changes it. So put the master's address there, not a replica's.", "哨兵报告的就是配置文件里的地址，故障转移之后才会改变。所以这里要写主节点的地址，不能写从节点的。"),
		47:  kit.T("For a failover, yes. But run at least three sentinels, so that one of them can fail.", "就故障转移而言够了。但哨兵至少要有三个，才允许宕机一个。"),
		56:  kit.T("Since 7.0 a bind line no longer switches it off. Set a password, or protected-mode no.", "7.0 起，只设 bind 不再解除保护：要么设密码，要么设 protected-mode no。"),
		63:  kit.T("Only if replicas take over. By default the cluster stops when a slot has no master, and always without a majority of masters.", "前提是从节点接替了它们。只要有槽没有主节点，默认整个集群就停止服务；在线的主节点不过半时，一定停止。"),
		71:  kit.T("Changing a slot's owner is cheap. Moving its keys takes time, depending on their number and size.", "改变槽的归属很快。迁移键要多久，取决于键的数量和大小。"),
		79:  kit.T("By default they answer MOVED. After READONLY they serve reads, which may be slightly stale, but never writes.", "默认返回 MOVED。执行 READONLY 之后可以读（数据可能稍旧），但始终不能写。"),
		80:  kit.T("Many support it now, such as go-redis with ReadOnly, RouteByLatency or RouteRandomly.", "现在很多客户端都支持，例如 go-redis 的 ReadOnly、RouteByLatency 和 RouteRandomly。"),
		84:  kit.T("That's only the default. Since 7.0 you can choose another port with cluster-port.", "这只是默认值。7.0 起可以用 cluster-port 另行指定。"),
		92:  kit.T("Once a second it picks five at random and pings the one silent longest. It also pings any node silent for half the node timeout.", "它每秒随机选五个节点，只 ping 其中最久没有响应的一个。另外，超过半个节点超时没有响应的节点也会 ping。"),
		107: kit.T("Both need a majority. But in a cluster the masters vote, and the replica itself stands for election.", "两者都需要过半的票。但在集群里，投票的是主节点，参选的是从节点自己。"),
		110: kit.T("That's the default. With cluster-require-full-coverage no, only the slots of that master are unavailable.", "这是默认行为。cluster-require-full-coverage 设为 no 时，不可用的只有它的槽。"),
		112: kit.T("More exactly, on one slot. Keys in two slots are refused, even if one node has both slots.", "准确地说，是在同一个槽里。两个槽即使都在一个节点上，也会被拒绝。"),
		122: kit.T("It is how many replicas a master keeps before it lends one to a master that has none.", "它规定主节点至少保留几个从节点，多出来的才会迁移给没有从节点的主节点。"),
		123: kit.T("Reads stop too, unless cluster-allow-reads-when-down is yes.", "读也会停止，除非 cluster-allow-reads-when-down 设为 yes。"),
		134: kit.T("Not since Redis 5: redis-cli --cluster create does it.", "Redis 5 起不再需要：用 redis-cli --cluster create 就行。"),
		142: kit.T("Only keys of that slot get this error. All others get The cluster is down or, without full coverage, work as usual.", "只有这个槽里的键才这样报错。其他键得到的是 The cluster is down；不要求全覆盖时则照常服务。"),
		153: kit.T("Only the tools check that. CLUSTER MEET checks nothing, and merges two clusters into one.", "检查这些的只是工具。CLUSTER MEET 什么也不检查，会把两个集群合并成一个。"),
		171: kit.T("No node forwards commands. The client chooses where it reads.", "节点从不转发命令。从哪里读由客户端决定。"),
		175: kit.T("Since 4.0 it sends its own new id and its offset. The old master doesn't know this id, so it's "+
			"a full resync all the same.",
			"4.0 起，它会带上自己的新 ID 和偏移量。原来的主节点不认识这个 ID，所以还是全量复制。"),
		185: kit.T("Since 4.0 the replica continues from the id and offset in its RDB file. Only a restart from an "+
			"AOF still needs a full resync.",
			"4.0 起，从节点会从 RDB 文件里的复制 ID 和偏移量继续。只有从 AOF 恢复数据时，才仍要全量复制。"),
		187: kit.T("They wait in the replica's output buffer, which has its own limit. The backlog is for replicas that reconnect.", "放在这个从节点的输出缓冲区里，它另有上限。复制积压缓冲区是给断线重连的从节点用的。"),
		189: kit.T("Since 4.0 a promoted replica remembers its old master's id, so the other replicas continue "+
			"without a full resync.",
			"4.0 起，被提升的从节点还记得原主节点的复制 ID，其他从节点不用全量复制就能继续。"),
		197: kit.T("One master can run a cluster. But to survive a failure you need three, though the third may have only one slot.", "一个主节点也能组成集群。但要承受故障，就得有三个，第三个哪怕只有一个槽也行。"),
		208: kit.T("It never resends anything. TCP does while the connection lives; after a break, the replica asks for what it missed.", "它从不重发：连接还在时，那是 TCP 的事；断线重连后，由从节点请求缺少的部分。"),
		210: kit.T("Stale, yes: the master doesn't wait for its replicas. But Nagle is off by default (repl-disable-tcp-nodelay no).", "确实可能读到旧数据：主节点不等从节点。但 Nagle 默认是关闭的（repl-disable-tcp-nodelay no）。"),
		211: kit.T("That's too strict. Replicas can serve reads that may be slightly stale. Read the rest from the master.", "这太绝对了。能接受稍旧数据的读取可以放到从节点，其余的读主节点。"),
		217: kit.T("The channel is __sentinel__:hello. Each sentinel publishes there every two seconds.", "频道名是 __sentinel__:hello，每个哨兵每两秒发布一次。"),
		227: kit.T("They need no handshake: the gossip gives them its ID and address. Only one node has to MEET it.", "它们不用握手：gossip 里就有它的 ID 和地址。只有一个节点需要 MEET 它。"),
		238: kit.T("That's the default. After READONLY it serves reads, though the data may be slightly stale.", "这是默认行为。执行 READONLY 之后可以读，但数据可能稍旧。"),
		239: kit.T("That's the default. With cluster-require-full-coverage no, only their slots are unavailable.", "这是默认行为。cluster-require-full-coverage 设为 no 时，不可用的只有它们的槽。"),
		243: kit.T("Redis 7.0 has eleven. The others are for votes, manual failovers, corrections, modules and sharded messages.", "Redis 7.0 有十一种：还有投票、手动故障转移、纠正、模块和分片消息。"),
		246: kit.T("It mentions a tenth of all nodes, but at least three.", "它提到全部节点的十分之一，但至少三个。"),
		247: kit.T("It notes the ID and the address, connects and pings. Only a MEET begins with a handshake.", "它记下 ID 和地址，直接连接并 ping。只有 MEET 之后才需要握手。"),
		249: kit.T("A cluster brings the first two: nodes watch each other, and replicas take over. Retries are up to the client, balancing is up to you.", "前两项集群自带：节点互相监控，从节点接管。重试靠客户端，均衡靠你自己。"),
		250: kit.T("A master that restarts empty empties its replicas too. Don't let it restart automatically, or let it persist as well.", "主节点重启后如果是空的，从节点也会被清空。不要让它自动重启，或者让它也持久化。"),
		270: kit.T("The replica does: it has loaded new data, so its old AOF is useless. The master's data hasn't changed.", "重写的是从节点：它加载了新数据，旧的 AOF 就没用了。主节点的数据没有变。"),
		271: kit.T("What counts is the write rate: multiply the bytes per second by the longest outage you want to survive.", "关键是写入速率：用每秒写入的字节数，乘以希望承受的断线时间。"),
		272: kit.T("It must be longer than the master's ping period, which is 10 seconds by default.", "它必须大于主节点的 PING 周期，默认 10 秒。"),
		274: kit.T("Since 7.0 it's on by default.", "7.0 起默认开启。"),
		279: kit.T("It only marks the replica as down. Only a dead master is replaced.", "它只把这个从节点标记为下线。只有主节点宕机才会触发故障转移。"),
		280: kit.T("Sentinels never look at the data.", "哨兵从不查看数据。"),
		282: kit.T("They don't find it faster: each waits for down-after-milliseconds itself. But they prevent false alarms.", "哨兵多，发现并不会更快：每个都要等满 down-after-milliseconds。但能避免误报。"),
		286: kit.T("All known sentinels count, dead ones too: with four, the majority is three.", "按所有已知的哨兵计算，宕机的也算：四个里要三个。"),
		289: kit.T("It is how many must consider the master down. The failover itself also needs the votes of a majority.", "它是认为主节点下线的哨兵数。故障转移本身还需要过半的哨兵投票。"),
		290: kit.T("It only decides when one sentinel considers the master down. Then the quorum must agree, and a leader must be elected.", "它只决定一个哨兵何时判定主节点下线。之后还要达到 quorum，并选出领头哨兵。"),
		296: kit.T("The shell expands {0..5461}, with two dots. Since 7.0 you can also send CLUSTER ADDSLOTSRANGE 0 5461.", "shell 展开的是两个点的 {0..5461}。7.0 起可以用 CLUSTER ADDSLOTSRANGE 0 5461。"),
		297: kit.T("The command is CLUSTER MEET.", "正确的写法是 CLUSTER MEET。"),
		301: kit.T("CLUSTER COUNTKEYSINSLOT counts them, CLUSTER GETKEYSINSLOT lists them.", "用 CLUSTER COUNTKEYSINSLOT 查数量，用 CLUSTER GETKEYSINSLOT 列出键名。"),
		302: kit.T("Writes work too. Keys that are still there are changed there; new ones are created on the new master, after ASK.", "也能写。还在原节点上的键就在原节点写；新的键经 ASK 写到新节点。"),
		303: kit.T("Compare the total number of keys on all masters, and check some of the values.", "比较所有主节点上键的总数，并抽查一些键的值。"),
		320: kit.T("Each node has its own settings, and nothing compares them. After a correction, existing data stays as it is until it's loaded again.", "设置是每个节点自己的，没有谁来比较。改正之后，已有的数据要重新加载才会改变。"),
		324: kit.T("No node is marked as down. The master pauses writes until the failover ends. "+
			"The replica catches up, and then asks for votes.",
			"没有节点被标记为下线。主节点暂停写入，直到故障转移结束。从节点追上全部数据后，才开始拉票。"),
		325: kit.T("Yes: let a replica take over from each master first, and only restart nodes that are replicas at that moment.", "可以：先把每个主节点切换到它的从节点，只重启此刻是从节点的节点。"),
		326: kit.T("It skips the old master, not the vote. Writes that the replica hasn't received are lost.", "它绕过的是旧主节点，不是投票。从节点没收到的数据会丢失。"),
		327: kit.T("It asks nobody, so it works even without a majority. If the old master is still alive, you get split brain.", "它不需要投票，所以主节点不过半也能用。但如果旧主节点还在运行，就会脑裂。"),
		329: kit.T("Clients then need no cluster support. But each command makes an extra hop, and a single proxy is a single point of failure.", "这样客户端不必支持集群。代价是每条命令多一跳，而且只有一个代理时，它就是单点故障。"),
		331: kit.T("It is simple: a request is a list of strings with their lengths, and the first character of a reply gives its type.", "它很简单：请求是一串带长度的字符串，回复的第一个字符表示类型。"),
	}
})

// Document is one of the source documents of the claims.
type Document struct {
	Title       kit.Text
	First, Last int // the numbers of its items
}

// Documents lists the source documents in order.
func Documents() []Document {
	return []Document{
		{kit.T("One node to a cluster", "从单节点到集群"), 1, 107},
		{kit.T("Redis Cluster, its slots and failovers", "Redis 集群：槽与故障转移"), 108, 170},
		{kit.T("Replication and PSYNC", "主从复制与 PSYNC"), 171, 201},
		{kit.T("Notes on replicas, sentinels and clusters", "主从、哨兵与集群笔记"), 202, 248},
		{kit.T("High availability", "高可用架构"), 249, 331},
		{kit.T("What they leave out", "它们没有提到的"), 332, 340},
	}
}
