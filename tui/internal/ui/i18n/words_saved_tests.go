package i18n

// The texts about saved tests.
var (
	SaveTestLabel  = text("save as test", "存为测试")
	TestSaving     = text("Saving the test…", "正在保存测试…")
	TestSaved      = text("Saved as %s", "已保存为 %s")
	TestRunHint    = text("Run it from the folder in which you started the lab:", "在启动本程序的目录中运行：")
	TestNeedsClone = text("The test needs Redis Lab's source, which this program doesn't have. Clone it, and put that folder in place of %s.",
		"测试需要 Redis Lab 的源码，而本程序不含源码。请克隆源码，并把 %s 换成克隆的目录。")
	TestGaps      = text("The test can't repeat everything:", "测试无法重现以下内容：")
	TestAdoptHint = text("You can move the folder anywhere. To make it a package of your module, move it next to your go.mod and run:",
		"这个目录可以移到任何位置。要让它成为你的模块中的一个包，请把它移到你的 go.mod 旁边，然后运行：")
	TestSavedOnServer = text("The test is on the server: ask your teacher for its folder. Next to the folder, run:",
		"测试保存在服务器上：请向老师索取它的目录，然后在其上级目录运行：")
)
