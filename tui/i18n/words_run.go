package i18n

// run has the texts of commands that run lessons and nodes without the terminal program.
func (s *Strings) run() []word {
	return []word{
		{&s.RunPassed, "passed", "通过"},
		{&s.RunFailed, "failed", "未通过"},
		{&s.RunSkipped, "skipped: ", "跳过："},
		{&s.RunError, "error: ", "错误："},
		{&s.RunLesson, "%s: %d of %d checks in %.1fs", "%s：%d/%d 项检查，%.1f 秒"},
		{&s.RunUnsolved, "unsolved: %s checks pass, as expected", "未解答时：%s 项检查成立，符合要求"},
		{&s.RunSaw, "saw: ", "看到："},
		{&s.RunAwaited, "expected: ", "期望："},
		{&s.RunAnswer, "prediction: the answer is %q", "预测：运行结果是 %q"},
		{&s.UpReady, "ready: %s; ctrl-c stops them", "就绪：%s；按 ctrl-c 停止"},
		{&s.UpStopped, "stopped; nothing is left running", "已停止，没有留下任何进程"},
		{&s.LintSound, "Lessons checked: %d, all good. Each step fails before it is solved, and passes afterwards. See them with redislab --lessons %s", "共检查 %d 课，全部通过：每一步在完成之前不通过，完成之后通过。用 redislab --lessons %s 查看"},
		{&s.RunOK, "ok", "成功"},
		{&s.RunNotOK, "FAILED", "失败"},
		{
			&s.RunSummary, "%s: mode %s on %s: %d lessons passed, %d failed, %d skipped; checks %d/%d; %.1fs",
			"%s：模式 %s，后端 %s：%d 课通过，%d 课未通过，%d 课跳过；检查 %d/%d；%.1f 秒",
		},
	}
}
