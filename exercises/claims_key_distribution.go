package exercises

import "redislab/exercises/kit"

// keyDistributionItems are about the rules that map a key to a server.
func keyDistributionItems() []Item {
	return []Item{
		{65, Calculation, kit.T("hash modulo N: with one server more or less nearly all keys move", "哈希取模：服务器多一台或少一台，几乎所有的键都要迁移")},
		{66, Calculation, kit.T("on a ring only the neighbours are affected, but the load may be uneven", "哈希环只影响相邻的服务器，但可能不均匀")},
		{67, Calculation, kit.T("virtual nodes make it even", "虚拟节点让分布变得均匀")},
		{293, True, kit.T("three ways to spread keys: modulo, ring, slots", "三种分布方案：取模、哈希环、槽")},
		{328, True, kit.T("the client itself picks the server with a hash ring", "由客户端用哈希环选择服务器")},
		{329, Vague, kit.T("a proxy manages the servers behind it", "由代理管理后端的服务器")},
		{330, True, kit.T("the servers do it themselves, by gossip: Redis Cluster", "由服务器自己用 gossip 实现：Redis 集群")},
		{331, Vague, kit.T("the protocol is RESP", "通信协议是 RESP")},
	}
}
