package main

import (
	"cmp"
	"io/fs"
	"os"
	"syscall"
)

// leaveRoot gives a folder and all that is in it to imageUser, and becomes that user.
func leaveRoot(folder string) error {
	if root, err := os.OpenRoot(folder); err == nil {
		defer root.Close()
		// Errors don't matter here: a file may be mounted read-only, and the server warns if it cannot save.
		_ = fs.WalkDir(root.FS(), ".", func(path string, _ fs.DirEntry, _ error) error {
			if info, err := root.Lstat(path); err == nil && info.Sys().(*syscall.Stat_t).Uid != imageUser {
				_ = root.Lchown(path, imageUser, -1)
			}
			return nil
		})
	}
	if err := cmp.Or(syscall.Setgroups(nil), syscall.Setgid(imageUser)); err != nil {
		return err
	}
	return syscall.Setuid(imageUser)
}
