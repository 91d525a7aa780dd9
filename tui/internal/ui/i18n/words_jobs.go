package i18n

// The console's words for programs and long commands.
var (
	JobRunning           = text("running … (esc: background, ctrl+c: cancel)", "运行中 …（esc 转到后台，ctrl+c 取消）")
	JobInBackground      = text("(continues in the background; ctrl+c here cancels it)", "（在后台继续运行；在这里按 ctrl+c 取消）")
	JobEnded             = text("(ended) ", "（已结束）")
	JobAnswer            = text("type your answer; ctrl+c cancels", "输入回答；ctrl+c 取消")
	JobExitStatus        = text("(exit status %d)", "（退出状态 %d）")
	TooManyJobs          = text("Too many commands run in the background. Wait, or press ctrl+c.", "后台命令太多。请等待，或按 ctrl+c。")
	ConsoleDirectiveHint = text("That line belongs in a configuration file. Type: ", "这一行属于配置文件。请输入：")
)
