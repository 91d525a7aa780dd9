//go:build unix && !linux

package control

import "syscall"

func processAttr(ownGroup bool) *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: ownGroup} }

func killGroup(id int) { _ = syscall.Kill(-id, syscall.SIGKILL) } // the group is usually empty
