package i18n

// The walkthroughs of the source documents.
var (
	MenuDocuments     = text("Walk through a document", "按讲义逐节学习")
	MenuFiveDocuments = text("Five documents", "五份讲义")
	MenuDocumentsNote = text("PSYNC, Sentinel, Cluster", "主从复制、哨兵、集群")
	AboutDocuments    = text(
		"Five articles about Redis, retold section by section on live nodes. Take them in order: "+
			"press `b`, and then the document's number.",
		"五篇关于 Redis 的文章，在运行中的节点上逐节学习。建议按顺序学：先按 `b`，再按讲义的编号。")
	MenuBesides = text("Also", "其他")
	MenuClaims  = text("The documents' claims", "讲义中的说法")
	AboutClaims = text("See which claims of the five documents hold, and open the step that tests each.",
		"看看五份讲义的说法哪些成立，并打开验证它的那一步。")

	SectionsHeading    = text("Sections", "章节")
	ClaimsHeading      = text("Claims", "说法")
	SectionsLabel      = text("sections", "章节")
	DoubtfulLabel      = text("doubtful", "只看有问题的")
	ClaimsLabel        = text("claims", "说法")
	SectionsOrClaims   = text("list the sections or their claims", "列出章节或其中的说法")
	OpenSectionOrProof = text("take the section, or prove the claim", "学习这一节，或验证这条说法")
	TakeSectionLabel   = text("take it", "开始")
	EndSearchLabel     = text("end search", "结束搜索")
	WalkOnKeyLabel     = text("go on, with new nodes", "换新节点继续")
	SectionsLegend     = text("Begin at any section: the lab repeats the steps that it needs.",
		"可以从任意一节开始：实验环境会先重做所需的步骤。")

	LessonSkipped = text("Left out: %s. %s", "已略过“%s”。%s")
	DocumentEnd   = text("✓ That was the document's last section.", "✓ 这是讲义的最后一节。")
	ReplayingStep = text("Repeating %s (%d to go): %s", "正在重做%s（还剩 %d 步）：%s")

	StepN          = text("step %d", "第 %d 步")
	StepNOfSection = text("section %s, step %d", "第 %s 节第 %d 步")
	TitleInSection = text("sec. %s › %d. %s", "第 %s 节 › %d. %s")
	MinutesShort   = text("%d min", "%d 分钟")
	RouteLength    = text("main route: about %d min", "主线：约 %d 分钟")
	SectionsDone   = text(" Sections done: %d/%d.", "已完成 %d/%d 节。")
	GoDeeperLabel  = text("go deeper", "深入学习")
	GoDeeperHelp   = text("list or hide the section's further lessons", "展开或收起这一节的深入课程")
	GoDeeperOffer  = text("Press d to go deeper: %s", "按 d 深入学习：%s")
	DeeperLesson   = text("This lesson is optional, and has its own nodes.", "这一课是选学内容，使用单独的节点。")
	NothingDeeper  = text("This section has no further lessons.", "这一节没有更多课程。")

	LeaveForGoodConfirm = text("Leave? The lab stops.", "离开吗？实验环境会关闭。")
)
