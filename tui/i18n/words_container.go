package i18n

// The program in its Docker image.
var (
	ContainerNodes = text("The nodes are inside this container. From your own terminal:", "节点在这个容器里。在自己的终端里这样连接：")
	ContainerStep  = text("The nodes are inside a container. In your own terminal, begin with `%s`. For other tools and for `--cluster reshard`, start the container with `--network host`.",
		"节点在容器里。在自己的终端里，命令要以 `%s` 开头。要使用其他工具或 `--cluster reshard`，请用 `--network host` 启动容器。")
	ContainerUp = text("These addresses are inside the container. Your own programs reach them only if you start it with --network host.",
		"这些地址在容器内部。只有用 --network host 启动容器，你自己的程序才能访问。")

	ClassOnlyContainer = text("Students cannot reach this address in a container. Use --addr :%s, and publish the port: docker run -p %s:%s …",
		"学生无法访问容器里的这个地址。请使用 --addr :%s，并发布端口：docker run -p %s:%s …")
	ClassPublish = text("The class runs in a container. Students get in only if you started it with docker run -p %s:%s or --network host.",
		"课堂运行在容器里。只有用 docker run -p %s:%s 或 --network host 启动，学生才能连接。")
	ClassNameHost = text("%s stands for your computer's address. To show the address here, add --public-addr HOST or HOST:PORT.",
		"%s 代表你的电脑的地址。加上 --public-addr 主机 或 主机:端口，这里就会显示该地址。")
	ClassPublishWeb = text("In a container, the page needs --web :%s and docker run -p %s:%s, or --network host.",
		"在容器里，网页需要 --web :%s 和 docker run -p %s:%s，或者 --network host。")
)
