package process

import (
	"net"
	"os"
)

// Supervisor is the program that started the process and wants to hear of its state: "systemd", "upstart", or "no" for nobody.
type Supervisor string

// FindSupervisor returns the supervisor that a mode of `supervised` allows and that has left its mark in the environment.
func FindSupervisor(mode string) Supervisor {
	for _, s := range []struct{ name, mark string }{{"upstart", "UPSTART_JOB"}, {"systemd", "NOTIFY_SOCKET"}} {
		if (mode == s.name || mode == "auto") && os.Getenv(s.mark) != "" {
			return Supervisor(s.name)
		}
	}
	return "no"
}

// Tell sends systemd a message as sd_notify does. Other supervisors want none.
func (s Supervisor) Tell(message string) error {
	if s != "systemd" {
		return nil
	}
	conn, err := net.Dial("unixgram", os.Getenv("NOTIFY_SOCKET"))
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.Write([]byte(message + "\n"))
	return err
}
