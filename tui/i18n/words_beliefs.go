package i18n

func (s *Strings) beliefs() []word {
	return []word{
		{&s.Beliefs, "Who believes what", "各自的看法"},
		{&s.BeliefsView, "beliefs", "各自的看法"},
		{&s.BeliefsHelp, "cluster: who believes what", "集群：各自的看法"},
		{&s.NoCluster, "Only cluster nodes judge each other. This lesson has no cluster.", "只有集群节点才互相判断状态，这一课没有集群。"},
		{&s.NoBeliefs, "No node has started yet.", "还没有节点启动。"},
		{&s.BeliefSees, "sees:", "看到："},
		{&s.BeliefUnknown, "unknown", "不认识"},
		{&s.BeliefState, "cluster", "集群"},
		{&s.BeliefDown, "down", "不可用"},
		{&s.BeliefMost, "most", "多数"},
		{&s.BeliefReplicaOf, "replica of %s", "%s 的从节点"},
		{&s.BeliefLegend, "Each row is one node's view. fail?: no reply. fail: most masters agree. ╳ cut link, ~ slow link, ≠ differs from most nodes.", "每行是一个节点的看法。fail?：收不到响应；fail：多数主节点已确认；╳ 链路已切断，~ 链路变慢，≠ 与多数节点不同"},
		{&s.BeliefSlotsOf, "slots: %d", "槽数 %d"},
	}
}
