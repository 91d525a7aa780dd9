package i18n

// The texts about saved tests.
var (
	SaveTestLabel     = text("save as test", "存为测试")
	TestSaved         = text("Saved as %s", "已保存为 %s")
	TestRunHint       = text("Run it from the folder in which you started the lab:", "在启动本程序的目录中运行：")
	TestNeedsClone    = text("The test needs Redis Lab's source: put your clone in place of %s.", "测试需要 Redis Lab 的源码：请把 %s 换成你克隆的目录。")
	TestSavedOnServer = text("The test is on the server: ask your teacher for its folder. Next to the folder, run:",
		"测试保存在服务器上：请向老师索取它的目录，然后在其上级目录运行：")
)
