package serve

import (
	"os"

	"github.com/charmbracelet/ssh"
	"github.com/charmbracelet/wish"

	"redislab/lab/say"
	"redislab/tui/internal/saved/state"
)

// hostKeyOption gives a server the key in a file, and creates the file if necessary.
func hostKeyOption(file string) ssh.Option {
	return func(s *ssh.Server) error {
		removeEmptyKey(file)
		err := wish.WithHostKeyPath(file)(s)
		if err == nil {
			return nil
		}
		removeEmptyKey(file)
		if state.IsDiskFull(err) {
			return say.Errorf("the disk has no room for the host key %s; free some space and start again", "磁盘已满，无法保存主机密钥 %s；请腾出空间后重新启动", file)
		}
		return say.Errorf("host key %s: %w; name another file with --host-key", "主机密钥 %s：%w；请用 --host-key 指定其他文件", file, err)
	}
}

// removeEmptyKey removes the empty files that creating a key leaves on a full disk.
func removeEmptyKey(file string) {
	for _, name := range []string{file, file + ".pub"} {
		if info, err := os.Lstat(name); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
			_ = os.Remove(name) // if it stays, reading it fails
		}
	}
}
