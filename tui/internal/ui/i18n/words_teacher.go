package i18n

// The teacher's screen, the web page, and what students see of them.
var (
	TeacherTitle             = text("Class", "课堂")
	TeacherSeatsTaken        = text("%d of %d places", "%d 人，上限 %d 人")
	TeacherStuckCount        = text("%d stuck", "%d 人卡住")
	TeacherMemoryUsage       = text("labs: %d of %d MB", "实验内存 %d/%d MB")
	TeacherTriesColumn       = text("tries", "尝试")
	TeacherStalledTimeColumn = text("time", "无进展")
	TeacherConnectionColumn  = text("link", "连接")
	TeacherMessageUnread     = text("message unread", "消息未读")
	NoLessonOpen             = text("(no lesson open)", "（未打开课程）")
	CheckNotYetPassed        = text("not yet: %s", "尚未满足：%s")

	StudentOnline       = text("online", "在线")
	StudentUnresponsive = text("silent", "无响应")
	StudentOffline      = text("offline", "掉线")
	StudentLeft         = text("left", "已离开")

	StuckConnectionLost = text("connection lost", "连接中断")
	StuckLabFailed      = text("lab didn't start", "实验环境启动失败")
	StuckSmallWindow    = text("window too small", "窗口太小")
	StuckClockStopped   = text("stopped the clock", "暂停了实验时间")
	StuckLabBroken      = text("broke the lab", "弄坏了实验环境")
	StuckTypos          = text("%d typos in a row", "连续输错 %d 次")
	StuckChecksFail     = text("checks fail", "检查多次未通过")
	StuckNoProgress     = text("no progress", "很久没有进展")
	StuckIdle           = text("no key pressed", "没有操作")
	StudentFinished     = text("finished", "已全部完成")

	TeacherViewScreenLabel  = text("screen", "看屏幕")
	TeacherMessageLabel     = text("message", "发消息")
	TeacherMessageAllLabel  = text("to all", "群发")
	TeacherPauseLabel       = text("pause", "暂停")
	TeacherResumeLabel      = text("resume", "继续")
	TeacherPredictionsLabel = text("predictions", "预测统计")
	TeacherHowToLogIn       = text("how to log in", "登录方法")
	TeacherEndClassLabel    = text("end the class", "结束课堂")
	TeacherStopWatching     = text("leave %s's screen (read only)", "退出 %s 的屏幕（只读）")
	TeacherRevealAnswer     = text("right answer", "正确答案")
	TeacherOtherQuestion    = text("other question", "换一题")

	TeacherMessageToPrompt   = text("To %s: ", "发给 %s：")
	TeacherMessageAllPrompt  = text("To everybody: ", "发给全班：")
	TeacherMessageSent       = text("Sent. Students who got it: %d", "已发给 %d 人")
	TeacherScreensPaused     = text("All screens are paused.", "所有学生的屏幕已暂停。")
	TeacherStudentLeft       = text("%s has left.", "%s 已离开。")
	TeacherWaitingForScreen  = text("Waiting for %s's screen…", "正在等待 %s 的屏幕…")
	TeacherEndUnsavedConfirm = text("Some results are not saved. End the class anyway?", "部分成绩尚未保存。仍要结束课堂？")
	TeacherEndClassConfirm   = text("End the class for everybody? Progress is saved.", "结束课堂并断开所有学生？进度已保存。")
	TeacherDismissConfirm    = text("Close %s's lab and free the place?", "关闭 %s 的实验环境并空出名额？")

	TeacherLoginProblemsFmt = text("Problems with logins: %d (r shows all)", "登录问题 %d 条（按 r 查看全部）")
	TeacherNoLoginProblems  = text("No login has had a problem.", "登录没有出现问题。")
	TeacherNoPredictions    = text("Nobody has predicted anything yet.", "还没有人做过预测。")
	TeacherAnsweredCount    = text("%d of %d have answered", "%d 人已回答，共 %d 人")
	TeacherQuestionNOfM     = text("question %d of %d", "第 %d 题，共 %d 题")
	TeacherAnswerUnknown    = text("The answer comes from a real run, and nobody has passed this step yet.", "答案来自实际运行，现在还没有人完成这一步。")
	TeacherHelp             = text(teacherHelpEn, teacherHelpZh)

	StudentMessageTitle     = text("Message", "消息")
	StudentCloseMessageHint = text("Press esc to continue.", "按 esc 继续。")
	StudentPauseTitle       = text("Pause", "暂停")
	StudentPausedByTeacher  = text("Your teacher has paused all screens to explain something.", "老师暂停了所有屏幕，请听讲解。")
	StudentLabKeepsRunning  = text("Your lab keeps running. You continue where you were.", "实验环境仍在运行，稍后从这里继续。")
	StudentScreenWatched    = text("Your teacher sees this screen", "老师正在看你的屏幕")

	WebPresentCount       = text("%d here", "共 %d 人")
	WebLastProgressColumn = text("last progress", "无进展")
	WebNobodyLoggedIn     = text("Nobody has logged in yet.", "还没有学生登录。")
	WebPredictionsTitle   = text("Predictions", "预测统计")
	WebLoginProblems      = text("Problems with logins", "登录问题")
	WebConnectionLost     = text("No connection to the class: this page is out of date.", "与课堂的连接已中断，页面内容不是最新的。")
	WebPasswordLabel      = text("Password of this page (not the students')", "本页面的密码（不是学生的密码）")
	WebLoginButton        = text("Show the class", "查看课堂")
	WebWrongPassword      = text("Wrong password.", "密码错误。")
	WebTooManyTries       = text("Too many wrong passwords. Try again in a minute.", "密码错误次数太多，请一分钟后再试。")
)

const teacherHelpEn = `↑↓     choose a student; esc returns to the top
enter  see the student's screen; the student is told
m      send a message to the student
a      send a message to all
p      pause all screens, or let them continue
b      the class's predictions as a bar chart
r      rejected logins, and students of the same name
i      how students log in
x      close the student's lab and free the place
L      中文
q      end the class

!      stuck: listed first
?      no key for almost a minute; may be reading
✓      has finished the plan
tries  failed checks in this step
time   since the last progress: a new step, a prediction or a pass`

const teacherHelpZh = `↑↓      选择学生；按 esc 回到顶部
enter   查看该学生的屏幕，学生会看到提示
m       给该学生发消息
a       给全班发消息
p       暂停或恢复所有屏幕
b       全班预测的条形图
r       被拒绝的登录和重名的学生
i       学生的登录方法
x       关闭该学生的实验环境，空出名额
L       English
q       结束课堂

!       卡住的学生，排在最前面
?       将近一分钟没有按键，可能在阅读
✓       已完成计划中的全部课程
尝试    这一步的检查失败了几次
无进展  距上次进入新步骤、做出预测或通过检查的时间`
