package exercises

import "redislab/exercises/kit"

// unevenLoadItems are about uneven load and about replacing nodes.
func unevenLoadItems() []Item {
	return []Item{
		{317, True, kit.T("slots are spread unevenly: check, and rebalance", "槽分配不均：定位后用 rebalance 调整")},
		{318, True, kit.T("slots have different numbers of keys: count them", "不同槽的键数差异大：用 COUNTKEYSINSLOT 统计")},
		{319, True, kit.T("big collections: find them, and split them", "集合对象包含大量元素：找出大键并拆分")},
		{320, Vague, kit.T("memory settings differ between nodes", "各节点的内存配置不一致")},
		{321, True, kit.T("read some fields, not the whole hash", "用 hmget 代替 hgetall")},
		{322, True, kit.T("don't use a hot key as a hash tag", "不要用热点键作哈希标签")},
		{323, True, kit.T("a cache in the program takes reads off a hot key", "本地缓存可以减少热点键的读取")},
		{334, True, kit.T("behind NAT a node must announce the address that clients reach", "NAT 后面的节点要通告客户端能连上的地址")},
		{340, True, kit.T("nodes are replaced one by one, while clients keep working", "逐个替换节点，客户端照常工作")},
	}
}
