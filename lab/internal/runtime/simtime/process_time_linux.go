package simtime

import (
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// endWithParent returns attributes with which a process ends with its parent. A process whose clock stands still can't notice that itself.
func endWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// awaitSockets nearly stops the clock while the kernel delays bytes that a receiver has room for. BBR does that even on loopback, with
// timers in real time.
func awaitSockets() {
	const maxGap = 16 // descriptors are given out from the lowest, so the last open one is likely before such a gap
	for fd, lastOpen := 0, 0; fd < lastOpen+maxGap; fd++ {
		tcp, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != unix.EBADF {
			lastOpen = fd
		}
		isSending := err == nil && (tcp.State == unix.BPF_TCP_ESTABLISHED || tcp.State == unix.BPF_TCP_CLOSE_WAIT) && tcp.Retransmits == 0
		if isSending && tcp.Notsent_bytes > 0 && tcp.Snd_wnd >= min(tcp.Notsent_bytes, tcp.Snd_mss) {
			_ = unix.Nanosleep(&unix.Timespec{Nsec: 100_000}, nil) // real time for the kernel; a signal only shortens it
			time.Sleep(time.Microsecond)                           // lets the receiver read
			fd = -1                                                // it may have passed the bytes on
		}
	}
}
