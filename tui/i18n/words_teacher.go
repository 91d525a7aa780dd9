package i18n

// teacher has the texts of the teacher's screen and of the web page, and what students see of them.
func (s *Strings) teacher() []word {
	return []word{
		{&s.TeachTitle, "Class", "课堂"},
		{&s.TeachHere, "%d of %d places", "%d 人，上限 %d 人"},
		{&s.TeachStuck, "%d stuck", "%d 人卡住"},
		{&s.TeachMemory, "labs: %d of %d MB", "实验内存 %d/%d MB"},
		{&s.TeachTries, "tries", "尝试"},
		{&s.TeachWaiting, "time", "无进展"},
		{&s.TeachLink, "link", "连接"},
		{&s.TeachUnread, "message unread", "消息未读"},
		{&s.NoLesson, "(no lesson open)", "（未打开课程）"},
		{&s.CheckMissing, "not yet: %s", "尚未满足：%s"},

		{&s.LinkOnline, "online", "在线"},
		{&s.LinkSilent, "silent", "无响应"},
		{&s.LinkOffline, "offline", "掉线"},
		{&s.LinkLeft, "left", "已离开"},

		{&s.NeedLink, "connection lost", "连接中断"},
		{&s.NeedLab, "lab didn't start", "实验环境启动失败"},
		{&s.NeedRoom, "window too small", "窗口太小"},
		{&s.NeedTime, "stopped the clock", "暂停了实验时间"},
		{&s.NeedReset, "broke the lab", "弄坏了实验环境"},
		{&s.NeedTypos, "%d typos in a row", "连续输错 %d 次"},
		{&s.NeedTries, "checks fail", "检查多次未通过"},
		{&s.NeedProgress, "no progress", "很久没有进展"},
		{&s.NeedKey, "no key pressed", "没有操作"},
		{&s.NeedDone, "finished", "已全部完成"},

		{&s.TeachScreen, "screen", "看屏幕"},
		{&s.TeachMessage, "message", "发消息"},
		{&s.TeachAll, "to all", "群发"},
		{&s.TeachPause, "pause", "暂停"},
		{&s.TeachResume, "resume", "继续"},
		{&s.TeachChart, "predictions", "预测统计"},
		{&s.TeachWelcome, "how to log in", "登录方法"},
		{&s.TeachEnd, "end the class", "结束课堂"},
		{&s.TeachLeave, "leave %s's screen (read only)", "退出 %s 的屏幕（只读）"},
		{&s.TeachReveal, "right answer", "正确答案"},
		{&s.TeachOtherPoll, "other question", "换一题"},

		{&s.TeachTo, "To %s: ", "发给 %s："},
		{&s.TeachToAll, "To everybody: ", "发给全班："},
		{&s.TeachSent, "Sent. Students who got it: %d", "已发给 %d 人"},
		{&s.TeachPaused, "All screens are paused.", "所有学生的屏幕已暂停。"},
		{&s.TeachGone, "%s has left.", "%s 已离开。"},
		{&s.TeachNoScreen, "Waiting for %s's screen…", "正在等待 %s 的屏幕…"},
		{&s.TeachEndUnsaved, "Some results are not saved. End the class anyway?", "部分成绩尚未保存。仍要结束课堂？"},
		{&s.TeachEndAsk, "End the class for everybody? Progress is saved.", "结束课堂并断开所有学生？进度已保存。"},
		{&s.TeachDismissAsk, "Close %s's lab and free the place?", "关闭 %s 的实验环境并空出名额？"},

		{&s.TeachNewsOf, "Problems with logins: %d (r shows all)", "登录问题 %d 条（按 r 查看全部）"},
		{&s.TeachNoNews, "No login has had a problem.", "登录没有出现问题。"},
		{&s.TeachNoPolls, "Nobody has predicted anything yet.", "还没有人做过预测。"},
		{&s.TeachVotes, "%d of %d have answered", "%d 人已回答，共 %d 人"},
		{&s.TeachPollOf, "question %d of %d", "第 %d 题，共 %d 题"},
		{&s.TeachNoAnswer, "The answer comes from a real run, and nobody has passed this step yet.", "答案来自实际运行，现在还没有人完成这一步。"},
		{&s.TeachHelp, teacherHelpEn, teacherHelpZh},

		{&s.DeskMessage, "Message", "消息"},
		{&s.DeskClose, "Press esc to continue.", "按 esc 继续。"},
		{&s.DeskPause, "Pause", "暂停"},
		{&s.DeskPaused, "Your teacher has paused all screens to explain something.", "老师暂停了所有屏幕，请听讲解。"},
		{&s.DeskKept, "Your lab keeps running. You continue where you were.", "实验环境仍在运行，稍后从这里继续。"},
		{&s.DeskWatched, "Your teacher sees this screen", "老师正在看你的屏幕"},

		{&s.WebHere, "%d here", "共 %d 人"},
		{&s.WebWaiting, "last progress", "无进展"},
		{&s.WebNobody, "Nobody has logged in yet.", "还没有学生登录。"},
		{&s.WebPoll, "Predictions", "预测统计"},
		{&s.WebNews, "Problems with logins", "登录问题"},
		{&s.WebLost, "No connection to the class: this page is out of date.", "与课堂的连接已中断，页面内容不是最新的。"},
		{&s.WebPassword, "Password of this page (not the students')", "本页面的密码（不是学生的密码）"},
		{&s.WebOpen, "Show the class", "查看课堂"},
		{&s.WebWrong, "Wrong password.", "密码错误。"},
		{&s.WebWait, "Too many wrong passwords. Try again in a minute.", "密码错误次数太多，请一分钟后再试。"},
	}
}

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
