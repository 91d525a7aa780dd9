//go:build unix && !linux

package control

import "syscall"

func processAttr(ownGroup bool) *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: ownGroup} }

// descendants can't be listed without /proc, so only a process group holds a tree together.
type descendants struct{}

func descendantsOf(int, string) descendants { return descendants{} }

func (descendants) list() (pids []int, ok bool) { return nil, false }
