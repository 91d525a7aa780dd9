package i18n

// The path "Build it yourself".
var (
	MenuBuild           = text("Build it yourself", "亲手搭建")
	AboutBuild          = text("Write the configuration and type the real commands: a master with replicas, sentinels, then a cluster that grows and shrinks.", "自己写配置，输入真实的命令：先搭主从，再加哨兵，最后创建集群并扩容、缩容。")
	MenuBuildNext       = text("Take the next lesson", "学习下一课")
	MenuBuildAgain      = text("Build it again", "再搭一遍")
	AboutBuildNext      = text("You type what you would type at work. Each lesson gets its own nodes. Leave at any time: you continue at the same step.", "输入的命令和工作中一样。每一课使用各自的节点。可以随时离开，回来后从同一步继续。")
	MenuBuildClaims     = text("The documents' claims", "讲义中的说法")
	AboutBuildClaims    = text("This path follows two setup guides. See which claims of these and the other documents hold, and open the step that tests each.", "这条路线依照两份搭建教程。看看各份讲义的说法哪些成立，并打开验证它的那一步。")
	BuildDone           = text("**✓ You have built it all:** replicas, sentinels and a cluster. Next, see which claims of the documents behind this path hold.", "**✓ 全部搭建完成**：主从、哨兵和集群。接下来看看讲义中的说法哪些成立。")
	MenuBuildStages     = text("Jump to a stage", "直接进入一个阶段")
	AboutBuildReplicas  = text("Write `replicaof`, and start three nodes with `redis-server`.", "写入 `replicaof`，用 `redis-server` 启动三个节点。")
	AboutBuildSentinels = text("Write `sentinel monitor`, start three sentinels with `redis-sentinel`, and kill the master.", "写入 `sentinel monitor`，用 `redis-sentinel` 启动三个哨兵，再杀死主节点。")
	AboutBuildCluster   = text("Write `cluster-enabled yes`, start six nodes, and join them with `redis-cli --cluster create`.", "写入 `cluster-enabled yes`，启动六个节点，再用 `redis-cli --cluster create` 组成集群。")
	MenuBuildResize     = text("Grow and shrink", "扩容与缩容")
	AboutBuildResize    = text("Add a master and remove one, with `add-node`, `reshard` and `del-node`.", "用 `add-node`、`reshard` 和 `del-node` 添加和移除主节点。")
)
