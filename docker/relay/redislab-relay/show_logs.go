//go:build linux

package main

import (
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"
)

// A server writes its log to a file, and docker logs shows only a container's output. So the relay copies the one to
// the other. A process in the server's own container would be killed with the server, before it had copied the last
// lines.

// logSocket is where the relay takes logs. Only the containers in its network can reach an abstract socket.
const logSocket = "@redislab-logs"

const logPollInterval = 20 * time.Millisecond

// handOverLog asks the relay to copy what is added to a log to output, until this process has ended.
func handOverLog(socket, path string, output *os.File) error {
	conn, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	log, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	if _, err := log.Seek(0, io.SeekEnd); err != nil {
		return err
	}
	pid := strconv.Itoa(os.Getpid()) // the relay is in the same PID namespace
	_, _, err = conn.WriteMsgUnix([]byte(pid), syscall.UnixRights(int(log.Fd()), int(output.Fd())), nil)
	return err
}

// showLogs is the relay's side of handOverLog. It returns when l is closed.
func showLogs(l *net.UnixListener) {
	for {
		conn, err := l.AcceptUnix()
		if err != nil {
			return
		}
		go showLog(conn)
	}
}

func showLog(conn *net.UnixConn) {
	pid, files := receiveFiles(conn)
	_ = conn.Close()
	if pid > 0 && len(files) == 2 {
		copyUntilExit(pid, files[0], files[1])
	}
	for _, file := range files {
		_ = file.Close() // the engine waits for the end of the output
	}
}

// receiveFiles returns as much as it could read of what handOverLog sends.
func receiveFiles(conn *net.UnixConn) (pid int, files []*os.File) {
	const fdSize = 4
	text, control := make([]byte, 16), make([]byte, syscall.CmsgSpace(2*fdSize))
	textLen, controlLen, _, _, err := conn.ReadMsgUnix(text, control)
	if err != nil {
		return 0, nil
	}
	pid, _ = strconv.Atoi(string(text[:textLen]))
	messages, _ := syscall.ParseSocketControlMessage(control[:controlLen])
	for _, m := range messages {
		fds, _ := syscall.ParseUnixRights(&m)
		for _, fd := range fds {
			files = append(files, os.NewFile(uintptr(fd), "log"))
		}
	}
	return pid, files
}

func copyUntilExit(pid int, log io.Reader, output io.Writer) {
	for {
		hasEnded := errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) // before the read, which then has the last lines
		text, err := io.ReadAll(log)
		if len(text) > 0 {
			_, err = output.Write(text)
		}
		if hasEnded || err != nil {
			return
		}
		time.Sleep(logPollInterval)
	}
}
