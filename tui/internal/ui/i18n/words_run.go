package i18n

// The commands that run lessons and nodes without the terminal UI.
var (
	RunSkipped             = text("skipped: ", "跳过：")
	RunError               = text("error: ", "错误：")
	RunLessonResultFmt     = plural("%s: %d of %d check in %.1fs", "%s: %d of %d checks in %.1fs", "%s：%d/%d 项检查，%.1f 秒")
	RunChecksBeforeSolving = text("unsolved: %s checks pass, as expected", "未解答时：%s 项检查成立，符合要求")
	RunGot                 = text("saw: ", "看到：")
	RunExpected            = text("expected: ", "期望：")
	RunPredictionAnswer    = text("prediction: the answer is %q", "预测：运行结果是 %q")
	UpNodesReady           = text("ready: %s; ctrl-c stops them", "就绪：%s；按 ctrl-c 停止")
	UpNodesStopped         = text("stopped; nothing is left running", "已停止，没有留下任何进程")
	LintPassed             = text("Lessons checked: %d, all good. Each step fails before it is solved, and passes afterwards. See them with redislab --lessons %s", "共检查 %d 课，全部通过：每一步在完成之前不通过，完成之后通过。用 redislab --lessons %s 查看")
	RunOK                  = text("ok", "成功")
	RunNotOK               = text("FAILED", "失败")
	RunSummary             = plural("%s: mode %s on %s: %d lesson passed, %d failed, %d skipped; checks %d/%d; %.1fs",
		"%s: mode %s on %s: %d lessons passed, %d failed, %d skipped; checks %d/%d; %.1fs",
		"%s：模式 %s，后端 %s：%d 课通过，%d 课未通过，%d 课跳过；检查 %d/%d；%.1f 秒")
)
