package i18n

func (s *Strings) report() []word {
	return []word{
		{&s.ReportTitle, "Redis Lab: class report", "Redis Lab：全班的学习情况"},
		{&s.ReportClass, "The class", "全班"},
		{&s.ReportWrong, "Most common wrong predictions", "第一次预测时错得最多的问题"},
		{&s.ReportTrouble, "Steps that took the most tries and help", "尝试和求助最多的步骤"},
		{&s.ReportStudent, "student", "学生"},
		{&s.ReportStudents, "students", "学生数"},
		{&s.ReportSteps, "steps", "通过的步骤"},
		{&s.ReportRight, "predicted right", "预测正确"},
		{&s.ReportFailed, "failed tries", "失败次数"},
		{&s.ReportHints, "hints", "提示"},
		{&s.ReportSolved, "by the lab", "代做次数"},
		{&s.ReportPoints, "points", "挑战得分"},
		{&s.ReportMinutes, "minutes", "分钟"},
		{&s.ReportLast, "last seen", "最后活动"},
		{&s.ReportOf, "%d of %d", "%d（共 %d）"}, // not 3/5, which spreadsheets take for a date
		{&s.ReportWrongOf, "wrong", "错误"},
		{&s.ReportQuestion, "question", "问题"},
		{&s.ReportGuess, "usual mistake", "常见的错误答案"},
		{&s.ReportAnswer, "right answer", "正确答案"},
		{&s.ReportStep, "step", "步骤"},
		{&s.ReportDone, "finished", "已完成"},
		{&s.ReportLesson, "lesson", "课程"},
		{&s.OwnRecord, "failed tries: %d, hints: %d, time: %d min", "失败 %d 次，提示 %d 次，用时 %d 分钟"},
		{&s.OwnPredictions, "%s, predictions right: %d of %d", "%s，预测正确 %d/%d"},
		{&s.PointsOf, "%d points", "%d 分"},
		{&s.GradeNote, "This grades the lab's own solutions, to show whether the lessons work here. For students' results, run redislab report.", "这里评分的是实验环境自己的解答，用来确认课程能在本机运行。学生的成绩请用 redislab report 查看。"},
	}
}
