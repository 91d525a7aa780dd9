package i18n

// The page of redislab practice.
var (
	MenuPractice     = text("Exercises in Go", "Go 练习")
	MenuPracticeNote = text("make a client survive", "让客户端扛住故障")
	AboutPractice    = text("Fix a small shop's Go code until it survives each fault. You edit `~/redislab-practice` "+
		"in your own editor, and each save runs a test.",
		"修改一家小商店的 Go 代码，让它经受住各种故障。你在自己的编辑器中修改 `~/redislab-practice`，每次保存都会运行测试。")
	HelpPracticeHeading = text("In an exercise", "在练习中")

	PracticeTitle     = text("Exercises", "练习")
	PracticeEdit      = text("Edit and save", "编辑并保存")
	PracticePassedFmt = text("%d/%d passed", "已通过 %d/%d")
	PracticeLessonFmt = text("The lesson behind it: `redislab %s`", "相关课程：`redislab %s`")
	PracticeHints     = text("Hints", "提示")
	PracticeSolution  = text("Our solution", "参考解答")
	PracticeError     = text("Error", "错误")
	PracticeYourRun   = text("Your run", "你的运行")
	PracticeStory     = text("What happened", "经过")
	PracticePrints    = text("Printed in this run:", "本次运行的打印输出：")
	PracticeWellDone  = text("Your code passes. Here is what our solution does:", "你的代码通过了。参考解答是这样做的：")
	PracticeAllDone   = text("You have passed every exercise. Here is what our last solution does:",
		"你已通过全部练习。最后一道练习的参考解答是这样做的：")

	PracticeRunningFmt   = text("Compiling and testing… %d s", "正在编译和测试… %d 秒")
	PracticeRecordingFmt = text("Running the test again to record it… %d s", "正在重新运行测试并录制… %d 秒")
	PracticeSlowRun      = text("The very first run compiles the lab, which can take two minutes. "+
		"A test that hangs ends by itself. Saving a file starts a new run at once.",
		"第一次运行要编译实验环境，可能需要两分钟。卡住的测试会自行结束。保存文件会立即开始新的运行。")

	PracticeUpgradeTitle = text("Upgrade", "升级")
	PracticeUpgradeOffer = text("New exercises and tests are available: press u.", "有新的练习和测试：请按 u。")
	PracticeUpgradeFlag  = text("New exercises and tests are available: add --upgrade.",
		"有新的练习和测试：请加上 --upgrade。")
	PracticeSolutionNeedsKey  = text("This solution needs the upgrade of your folder: press u.", "这个解答需要先升级你的目录：请按 u。")
	PracticeSolutionNeedsFlag = text("This solution needs the upgrade of your folder: add --upgrade.",
		"这个解答需要先升级你的目录：请加上 --upgrade。")
	PracticeUpgradeAbout = text("You get more exercises, and tests for more faults. If you upgrade:\n\n"+
		"- A subfolder keeps a copy of your present files and passes.\n"+
		"- Your code stays. Our comments above it then state what the tests judge.\n"+
		"- Our tests and the files that you haven't edited are replaced.\n"+
		"- Your passed exercises are judged again, and some may fail.\n\n"+
		"Save your files first. Press `enter` to upgrade, or `q` to keep your tests.",
		"你会得到更多练习，测试也会覆盖更多故障。升级时：\n\n"+
			"- 现有的文件和通过记录会复制到一个子目录中。\n"+
			"- 你的代码保持不变，代码上方我们写的注释会换成新的要求。\n"+
			"- 我们的测试和你没有改过的文件会被替换。\n"+
			"- 已通过的练习会重新判定，有些可能不再通过。\n\n"+
			"请先保存文件。按 `enter` 升级，按 `q` 保留现在的测试。")
	PracticeUpgradingFmt = text("Running the new tests… %d s", "正在运行新的测试… %d 秒")
	PracticeUpgrading    = text("Each exercise that you have passed is judged again, which can take a few minutes. "+
		"Your folder changes only after that.", "正在重新判定已通过的练习，可能需要几分钟。完成之后才会修改你的目录。")

	PracticeUpgradeKey  = text("upgrade the tests", "升级测试")
	PracticeEnterKey    = text("test again, or go on", "重新测试，或继续")
	PracticeNextKey     = text("next exercise", "下一道练习")
	PracticeRetryKey    = text("try again", "重试")
	PracticeResultKey   = text("result", "结果")
	PracticeExerciseKey = text("exercise", "换练习")
	PracticeHintKey     = text("hint", "提示")
	PracticeSolutionKey = text("solution", "解答")
	PracticePlayKey     = text("play the run", "播放运行")
	PracticeStepKey     = text("step", "单步")
	PracticePauseKey    = text("pause", "暂停")
	PracticeResumeKey   = text("resume", "继续")
	PracticeAgainKey    = text("play again", "重新播放")
)
