package cli

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"redislab/lab/say"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/container"
)

// sharedMemoryDir is a folder that Docker lets every user write to, even with --read-only.
const sharedMemoryDir = "/dev/shm"

// chooseTempDir gives labs another temporary folder if that of the image can't be written, as with `docker run --user`.
func chooseTempDir() {
	if container.Inside() && state.CheckWritable(os.TempDir()) != nil && state.CheckWritable(sharedMemoryDir) == nil {
		_ = os.Setenv("TMPDIR", sharedMemoryDir) // the name and the value are valid
	}
}

// makeStateDir creates a folder for progress if necessary. If the folder can't be written, the error names the cure.
func makeStateDir(dir string) error {
	err := state.MakeDir(dir)
	if err == nil {
		return nil
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err // the path may be that of a test file
	}
	return say.Errorf("progress cannot be saved in %s: %w\n%v", "无法在 %s 保存进度：%w\n%v", dir, err, stateDirAdvice(err, container.Inside()))
}

func stateDirAdvice(err error, inContainer bool) say.Text {
	switch {
	case inContainer && errors.Is(err, syscall.EROFS):
		return say.Textf("Mount the folder without :ro, or use a volume: docker run -v redislab:/data …",
			"挂载目录时请去掉 :ro，或者改用数据卷：docker run -v redislab:/data …")
	case inContainer && errors.Is(err, fs.ErrPermission):
		return say.Textf("This container runs as user %[1]d. Give that user the folder that you mounted: sudo chown -R %[1]d:%[2]d FOLDER\n"+
			"Or run as the folder's owner (docker run --user UID:GID), or use a new volume without --user (docker run -v redislab:/data).",
			"容器以用户 %[1]d 运行。请把挂载的目录交给这个用户：sudo chown -R %[1]d:%[2]d 目录\n"+
				"也可以用目录所有者的身份运行（docker run --user UID:GID），或者不加 --user 并改用新的数据卷（docker run -v redislab:/data）。",
			os.Getuid(), os.Getgid())
	}
	return say.Textf("Make it a folder that you can write to, or name another with --state-dir", "请确保它是你能写入的目录，或者用 --state-dir 另选一个")
}
