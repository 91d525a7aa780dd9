package i18n

// The labels of the Docker command for a step's line.
var (
	DockerInstead      = text("You can also use another terminal: ", "也可以在另一个终端中执行：")
	DockerInsteadOfFmt = text("Instead of %s, in another terminal: ", "要代替 %s，可在另一个终端中执行：")
	RunWithDocker      = text("with Docker: ", "对应的 Docker 命令：")
)
