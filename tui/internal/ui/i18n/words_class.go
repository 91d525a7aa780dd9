package i18n

// What redislab serve prints for the teacher, and for students as they log in and out.
var (
	ClassReady = plural("The class is open for %d student at a time.",
		"The class is open: up to %d students at once, each with their own lab.", "课堂已开放：最多同时 %d 名学生，每人有自己的实验环境。")
	ClassLoginCommand     = text("Each student types this, with their own name instead of NAME:", "学生输入下面的命令，把 NAME 换成自己的名字：")
	ClassPasswordFile     = text("The password is the first line of %s.", "密码是 %s 的第一行。")
	ClassStudentsWithKeys = text("Students with a key: %s.", "有密钥的学生：%s。")
	ClassHostKey          = text("At the first login, ssh asks whether to trust this machine. Its fingerprint is", "第一次连接时，ssh 会询问是否信任这台主机。它的指纹是：")
	ClassLocalOnly        = text("Only this machine can connect. Use --addr :%s to let others in.", "只有本机可以连接。用 --addr :%s 让网络中的其他机器连接。")
	ClassProgressDir      = text("The students' progress is saved in %s.", "学生的进度保存在 %s。")
	ClassPlanSummary      = text("Lessons in the plan: %d (%s)", "计划共 %d 课：%s")
	ClassLessonExcluded   = text("%s cannot run in a class, so students skip it.", "%s 无法在课堂上运行，学生会跳过这一课。")
	ClassNeedsKey         = text("%s logs in with a key. The class's password doesn't work for this name.", "%s 须用密钥登录，课堂密码对这个名字无效。")
	ClassWebOverview      = text("Your overview in a browser, with the password in %s:", "在浏览器中查看课堂，密码在 %s：")
	ClassEndedSeeReport   = text("The class is over. For its results, run\n  %s", "课堂已结束。查看学习情况：\n  %s")
	ClassHowToStop        = text("ctrl-c ends the class.", "按 ctrl-c 结束课堂。")

	ClassStudentJoined     = text("%s has joined from %v: %d of %d places are taken.", "%s 已加入（%v）：在线 %d 人，上限 %d 人。")
	ClassStudentLeft       = text("%s has left: %d of %d places are taken.", "%s 已离开：在线 %d 人，上限 %d 人。")
	ClassOver              = text("The class is over.", "课堂已结束。")
	ClassProgressSaved     = text(" Your progress is saved.", "你的进度已保存。")
	ClassProgressNotSaved  = text(" Your progress may not be on the disk yet; your teacher has been warned.", "你的进度可能尚未写入磁盘，已提醒老师。")
	ClassClosedForIdling   = text("No key was pressed for a long time, so your lab was closed. Log in again to continue.", "很久没有按键，你的实验环境已关闭。重新登录即可继续。")
	ClassLoggedInElsewhere = text("You logged in from another terminal: your screen is there now. If that wasn't you, log in again and tell your teacher.",
		"你在另一个终端登录了，画面已转到那里。如果不是你本人，请重新登录并告诉老师。")
	ClassLogInAgain = text("Your last program has just ended. Please log in again.", "上一个程序刚刚结束，请重新登录。")
	ClassFull       = plural("The class has %d place, and it is taken. Please try again in a few minutes, or ask your teacher to add one.",
		"All %d places are taken. Please try again in a few minutes, or ask your teacher to add one.", "已满 %d 人。请过几分钟再试，或者请老师提高上限。")
	ClassInvalidName     = text("%q is not a valid name. Use only letters, digits and -_. and start with a letter or digit: ssh anna@…", "这里不能用 %q 作名字。只能用字母、数字和 -_.，并以字母或数字开头：ssh anna@…")
	ClassNoTerminal      = text("You can only use the lab's terminal program here. Log in without a command, or with ssh -t.", "这里只有一个终端程序。登录时不要带命令，或者使用 ssh -t。")
	ClassTooManyNames    = text("Your computer has reached its limit of names: %s. Log in with one of them, or ask your teacher.", "你的电脑已用完可用的名额：%s。请用已有的名字登录，或者联系老师。")
	ClassClosedByTeacher = text("Your teacher has closed your lab.", "老师关闭了你的实验环境。")
	PlanDone             = text("You have finished all of today's lessons. Press p for your summary.", "今天的课程已全部完成。按 p 查看学习总结。")

	NameTaken            = text("The class already has a student called %s. Who are you?", "课堂里已经有人叫 %s。你是哪一位？")
	NameChoiceResume     = text("I am %s: continue where I was", "我就是 %s：从上次的地方继续")
	NameChoiceMoveScreen = text("I am %s: move my open screen to this terminal", "我就是 %s：把正在使用的画面转到这个终端")
	NameChoiceNewName    = text("I am somebody else: call me %s", "我是另一位同学：叫我 %s")
	NameChoiceKeys       = text("Press a number or n. To leave, press ctrl-c.", "请按数字或 n 选择；按 ctrl-c 退出。")
	NameAssigned         = text("Your name in this class is %s. Log in under that name from now on.", "你在课堂里的名字是 %s。以后请用这个名字登录。")
)

// The program in its Docker image.
var (
	ContainerNodesHint = text("The nodes are inside this container. From your own terminal:", "节点在这个容器里。在自己的终端里这样连接：")
	ContainerShellHint = text("The nodes are inside a container. In your own terminal, begin with `%s`. For other tools and for `--cluster reshard`, start the container with `--network host`.",
		"节点在容器里。在自己的终端里，命令要以 `%s` 开头。要使用其他工具或 `--cluster reshard`，请用 `--network host` 启动容器。")
	ContainerAddressesHint = text("These addresses are inside the container. Your own programs reach them only if you start it with --network host.",
		"这些地址在容器内部。只有用 --network host 启动容器，你自己的程序才能访问。")

	ClassUnreachableInContainer = text("Students cannot reach this address in a container. Use --addr :%s, and publish the port: docker run -p %s:%s …",
		"学生无法访问容器里的这个地址。请使用 --addr :%s，并发布端口：docker run -p %s:%s …")
	ClassPublishPortHint = text("The class runs in a container. Students get in only if you started it with docker run -p %s:%s or --network host.",
		"课堂运行在容器里。只有用 docker run -p %s:%s 或 --network host 启动，学生才能连接。")
	ClassHostPlaceholderHint = text("%s stands for your computer's address. To show the address here, add --public-addr HOST or HOST:PORT.",
		"%s 代表你的电脑的地址。加上 --public-addr 主机 或 主机:端口，这里就会显示该地址。")
	ClassPublishWebPortHint = text("In a container, the page needs --web :%s and docker run -p %s:%s, or --network host.",
		"在容器里，网页需要 --web :%s 和 docker run -p %s:%s，或者 --network host。")
)
