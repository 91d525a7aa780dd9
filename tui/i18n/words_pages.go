package i18n

func (s *Strings) curriculum() []word {
	return []word{
		{&s.LangName, "English", "中文"},
		{&s.Curriculum, "Curriculum", "课程"},
		{&s.Mode, "mode", "模式"},
		{&s.Watch, "watch", "观看"},
		{&s.Do, "do", "动手"},
		{&s.Goal, "goal only", "只给目标"},
		{&s.WatchHint, "Watch mode: you predict, and the lab types. Press m to type yourself.", "观看模式：你来预测，实验环境来操作。按 m 改为自己动手。"},
		{&s.DoHint, "Do mode: you type the commands, and the lab checks. Press m for goals only.", "动手模式：你来输入命令，实验环境负责检查。按 m 改为只给目标。"},
		{&s.ChallengeHint, "Challenge: the lab breaks something, and you find the cause and fix it.", "挑战：实验环境制造一个故障，你来找出原因并修复。"},
		{&s.GoalHint, "Goal mode: you work out the commands yourself. Press m to let the lab type.", "只给目标模式：命令由你自己想。按 m 改为由实验环境操作。"},
		{&s.LessonsDone, "%d/%d lessons done", "已完成 %d/%d 课"},
		{&s.StepsCount, "steps: %d", "步骤：%d"},
		{&s.NodesCount, "nodes: %d", "节点：%d"},
		{&s.After, "builds on", "建议先学"},
		{&s.Start, "start", "开始"},
		{&s.Help, "help", "帮助"},
		{&s.Quit, "quit", "退出"},
		{&s.Back, "back", "返回"},
		{&s.Language, "中文", "English"},
		{&s.Reset, "reset progress", "重置进度"},
		{&s.Move, "move", "移动"},
		{&s.OtherChapter, "switch chapter", "切换章节"},
		{&s.Select, "select", "选择"},
		{&s.ResetAsk, "Delete all progress?", "清除全部学习进度？"},
		{&s.ResetDone, "Your progress has been reset.", "进度已重置。"},
		{&s.Yes, "yes", "是"},
		{&s.No, "no", "否"},
		{&s.Demo, "demo", "演示"},
		{&s.DemoGoOn, "That was a failover. Press enter to see how one can lose data.", "这就是故障转移。按 enter，看看它为什么会丢数据。"},
		{&s.DemoNext, "what next?", "接下来"},
		{&s.DemoDone, "All of that ran on live nodes on this machine. Press enter to continue.", "刚才一切都真实发生在本机的节点上。按 enter 继续。"},
		{&s.StartTitle, "Welcome", "欢迎"},
		{&s.PathDone, "You have finished the first path. Choose a topic, or press p for your summary.", "你已学完入门路线。可以另选一个主题，或按 p 查看学习总结。"},
		{&s.LangKey, "To switch the language, press L.", "切换语言请按 L。"},
		{&s.ClaimsKey, "To check claims about Redis, press c.", "核对讲义中的说法请按 c。"},
		{&s.Search, "search", "搜索"},
		{&s.EndSearch, "all lessons", "全部课程"},
		{&s.Closest, "No lesson matches every word. Closest matches:", "没有课程包含所有这些词，最接近的是："},
		{&s.NothingFound, "No lesson matches these words.", "没有课程包含这些词。"},
		{&s.GoesOn, "Welcome back. You continue at step %d; press r to start over.", "欢迎回来，从第 %d 步继续。按 r 可以从头开始。"},
		{&s.LeaveAsk, "Leave? The lab stops, and you can continue at this step later.", "离开吗？实验环境会关闭，下次从这一步继续。"},
		{&s.RestartAsk, "What do you want to restart?", "要从哪里重新开始？"},
		{&s.TooSmall, "This terminal is too small: %d×%d.", "终端窗口太小：%d×%d。"},
		{&s.TooSmallHint, "Redis Lab needs at least %d×%d. Make the window larger, or press ctrl+c to quit.", "Redis Lab 至少需要 %d×%d。请放大窗口，或按 ctrl+c 退出。"},
		{&s.Steps, "Steps", "步骤"},
		{&s.NeedsMissingHere, "not available in a class: it needs %s", "课堂上不支持：需要%s"},
		{&s.NeedsMissing, "not available with --backend %s: it needs %s", "--backend %s 不支持：需要%s"},
		{&s.NotKept, "progress was not saved: %v", "进度没有保存：%v"},
	}
}

func (s *Strings) help() []word {
	return []word{
		{&s.PrimaryHelp, "first action in the footer", "执行底栏的第一项"},
		{&s.ModeHelp, "mode: watch, do or goal only", "模式：观看、动手或只给目标"},
		{&s.HelpTitle, "Help", "帮助"},
		{&s.HelpClose, "any key: close", "按任意键关闭"},
		{&s.HelpMore, "?: what the signs mean · any other key: close", "?：图中符号的含义 · 按其他任意键关闭"},
		{&s.HelpSigns, signsEn, signsZh},
		{&s.HelpCurriculum, "In the curriculum", "在课程列表"},
		{&s.HelpLesson, "In a lesson", "在课程中"},
		{&s.HelpConsole, "In the console", "在控制台"},
		{&s.HelpAt, "@NODE CMD runs one command there. @NODE switches to it. See @lab help.", "“@节点 命令”在该节点执行一次，“@节点”切换节点，另见 @lab help。"},
	}
}

// The signs in the pictures, one per line: the sign, at least two spaces, and its meaning. The smallest screen has room for 20 lines of
// 76 cells.
const (
	signsEn = `╔═╗ ★          a master: it accepts writes. Red with ⚠: one of two masters
╭─╮ ○          a replica, which copies its master; or a sentinel
✗ ■ ‖ ? ⊘      killed; stopped; paused; no answer; cut off from all others
offset         how many bytes of the replication stream a node has
lag            how many bytes a replica is behind (INFO gives seconds)
─◆─▶           a command, a change or a vote on its way
╳              a cut link: both nodes run, but can't reach each other
mymaster       the sentinels' name for whichever node is the master
quorum 2 of 3  how many sentinels must agree that the master is down
s_down         this sentinel has had no reply from the master for too long
o_down         enough sentinels agree that the master is down
epoch, config  number of the latest election; of the one the master won
votes 1/2      a candidate has one vote and needs two
+3.15→2        a vote for sentinel-2, 3.15 seconds after the fault
the bar        a cluster's 16384 slots, in the colours of their shards
fail?, fail    one node suspects this node; most masters agree`
	signsZh = `╔═╗ ★        主节点，接受写入。红色并带 ⚠：同时有两个主节点
╭─╮ ○        从节点（复制主节点的数据），或者哨兵
✗ ■ ‖ ? ⊘    被杀死；已停止；已暂停；没有响应；与其他所有节点断开
偏移量       节点已有多少字节的复制流
落后         从节点比主节点少多少字节（INFO 里的 lag 是秒数）
─◆─▶         传输中的命令、变更或投票
╳            被切断的链路：两边都在运行，但互相连不上
mymaster     哨兵对主节点的称呼；等号后面是现在的主节点
quorum 2     判定主节点下线需要几个哨兵同意
s_down       这个哨兵太久没有收到主节点的响应
o_down       认为主节点已下线的哨兵足够多
纪元、配置   最近一次选举的编号；选出当前主节点的那次的编号
得票 1/2     候选者已得一票，需要两票
+3.15→2      故障后 3.15 秒投票给 sentinel-2
槽位条       集群的 16384 个槽，颜色与所属的分片相同
fail?、fail  某个节点怀疑它已下线；多数主节点已确认`
)
