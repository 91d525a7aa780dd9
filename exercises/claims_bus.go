package exercises

import "redislab/exercises/kit"

// busItems are about what the nodes of a cluster tell each other.
func busItems() []Item {
	return []Item{
		{83, True, kit.T("gossip takes time to reach all nodes", "gossip 传遍所有节点需要时间")},
		{92, False, kit.T("a node pings five others, ten times a second", "节点每秒执行十次 ping，每次选五个节点")},
		{93, True, kit.T("a node that has been silent for half the node timeout is pinged at once", "超过半个节点超时没有响应的节点，会立即被 ping")},
		{94, True, kit.T("a longer node timeout reduces the traffic", "调大节点超时可以减少流量")},
		{95, True, kit.T("a ping mentions a tenth of the other nodes, but at least three", "ping 带上十分之一其他节点的信息，至少三个")},
		{226, True, kit.T("MEET, PONG, PING: the handshake of two nodes", "MEET、PONG、PING：两个节点的握手")},
		{229, True, kit.T("a node records its slots in a bitmap", "节点用位图记录自己的槽")},
		{230, True, kit.T("CRC16 & 16383 is the slot", "CRC16 & 16383 就是槽号")},
		{240, True, kit.T("failure reports are kept for each node, and expire", "下线报告按节点记录，并且会过期")},
		{241, True, kit.T("masters vote for the first that asks; without a majority, they vote again", "主节点投票，先到先得；票数不过半就重新选举")},
		{243, Dated, kit.T("there are five types of messages", "消息有五种")},
		{245, True, kit.T("once a second a node picks five others, and pings the one silent longest", "每秒随机选五个，ping 最久没有响应的那个")},
		{246, False, kit.T("a ping mentions two other nodes", "ping 带上两个其他节点的信息")},
		{248, True, kit.T("a message published on any node reaches the subscribers on all nodes", "在任何节点 PUBLISH，所有节点的订阅者都能收到")},
		{300, True, kit.T("news spreads like a virus", "消息像病毒一样传播")},
		{313, True, kit.T("epochs number the elections", "选举用纪元编号")},
		{314, Calculation, kit.T("a message has 2 kB of slots, plus the state of a tenth of the nodes", "一条消息有 2 kB 的槽信息，外加十分之一节点的状态")},
		{315, Calculation, kit.T("the traffic of 200 nodes with a node timeout of 15 s, and of 20 s", "200 个节点在超时 15 秒和 20 秒时的带宽")},
		{316, True, kit.T("avoid very large clusters, and raise the node timeout with care", "避免过大的集群，适度调大节点超时")},
	}
}
