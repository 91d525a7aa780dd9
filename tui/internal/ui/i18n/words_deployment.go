package i18n

// The diagram of a deployment: zones, addresses, names, sizes, the orchestrator and the endpoint.
var (
	DiagramNoPower         = text("no power", "已断电")
	DiagramPlaceDownFmt    = text("%s is down", "%s 已宕机")
	DiagramPlacesDownFmt   = text("%s are down", "%s 已宕机")
	DiagramPlaceNoPowerFmt = text("no power in %s", "%s 已断电")
	DiagramNewIP           = text("new IP", "新 IP")
	DiagramOldIP           = text("old IP", "旧 IP")
	DiagramIPWasOfFmt      = text(" (was %s's)", "（原属于 %s）")
	DiagramUsesOldIPFmt    = text("still using the old IP: %s", "仍在使用旧 IP：%s")
	DiagramNodeCountFmt    = text("%d nodes", "%d 个节点")
	DiagramLoadingFmt      = text("loading %d%%", "加载 %d%%")
	DiagramRestartDueFmt   = text("the orchestrator restarts %s in %.0f s", "编排器将重启 %s，还有 %.0f 秒")
	DiagramRestartInFmt    = text("restart in %.0f s", "%.0f 秒后重启")
	DiagramRollout         = text("rolling update", "滚动更新")
	DiagramProxy           = text("proxy", "代理")
	DiagramEndpoint        = text("endpoint", "入口")
	DiagramNewConnections  = text("new connections", "新连接")
	DiagramNowhere         = text("nowhere", "没有目标")
)

// The menu of the faults of a deployment.
var (
	FaultMore        = text("more …", "更多 …")
	FaultAskWhoseIP  = text("Whose IP does %s get?", "%s 使用哪个节点的 IP？")
	FaultNoFreeIP    = text("still uses its only IP", "仍在使用它唯一的 IP")
	FaultNeedsFreeIP = text("first kill a node, or give it a new IP", "先杀死一个节点，或给它更换 IP")
	LoadLargeWrites  = text("large writes", "大量写入")
	LoadLargeNote    = text("100 kB each, which fills replication buffers", "每次 100 kB，会填满复制缓冲区")
)
