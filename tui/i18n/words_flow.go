package i18n

func (s *Strings) flow() []word {
	return []word{
		{&s.Flow, "Replication", "复制"},
		{&s.FlowView, "replication", "复制视图"},
		{&s.FlowHelp, "replicas and the backlog", "从节点与积压缓冲区"},
		{&s.FlowNone, "There are no replicas.", "没有从节点。"},
		{&s.FlowNoBacklog, "has no backlog yet", "还没有积压缓冲区"},
		{&s.FlowKeptOf, "backlog %s of %s, up to offset %d", "积压缓冲区 %s（上限 %s），到偏移量 %d"},
		{&s.FlowRateOf, "%s/s", "%s/秒"},
		{&s.FlowHasAll, "in sync", "已同步"},
		{&s.FlowBehindOf, "%s behind", "落后 %s"},
		{&s.FlowFullCopy, "in full resync", "正在全量同步"},
		{&s.FlowNoMaster, "waiting for a master", "等待主节点"},
		{&s.FlowResumesOf, "%s behind, resumable", "落后 %s，可以续传"},
		{&s.FlowFellOut, "needs a full resync", "需要全量同步"},
		{&s.FlowLegend, "● a replica's offset   ═ in the backlog   · dropped", "● 从节点偏移量   ═ 在积压缓冲区中   · 已丢弃"},
	}
}
