package main

import (
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

func fileOwnerUID(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Uid) }

// canReplaceFile reports false if a file is in a sticky folder, such as the images' /data, and neither belongs to this user.
func canReplaceFile(path string) bool {
	file, err := os.Lstat(path)
	dir, dirErr := os.Stat(filepath.Dir(path))
	me := os.Geteuid()
	return err != nil || dirErr != nil || dir.Mode()&fs.ModeSticky == 0 || me == 0 || fileOwnerUID(file) == me || fileOwnerUID(dir) == me
}

// runAsInit runs a script as the child of process 1, passes signals on to it, and returns its exit status. If a signal ends the script,
// the processes that it leaves behind get SIGTERM and time to save.
func runAsInit(path string, argv []string) (int, error) {
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGUSR1, syscall.SIGUSR2)
	_, noTerminal := unix.IoctlGetInt(0, unix.TIOCGPGRP)
	group := &syscall.SysProcAttr{Foreground: noTerminal == nil} // or Ctrl-C would reach the script twice
	script, err := syscall.ForkExec(path, argv, &syscall.ProcAttr{Env: os.Environ(), Files: []uintptr{0, 1, 2}, Sys: group})
	if err != nil {
		return 0, err
	}
	go func() {
		for s := range signals {
			if s == syscall.SIGINT { // a shell acts on it only once its command has ended
				s = syscall.SIGTERM
			}
			_ = syscall.Kill(script, s.(syscall.Signal)) // it may have ended
		}
	}()
	for result := 0; ; {
		var status syscall.WaitStatus
		switch pid, err := syscall.Wait4(-1, &status, 0, nil); {
		case err == syscall.ECHILD:
			return result, nil
		case pid == script && !status.Signaled():
			return status.ExitStatus(), nil
		case pid == script:
			result = 128 + int(status.Signal())
			_ = syscall.Kill(-1, syscall.SIGTERM) // there may be none
		}
	}
}
