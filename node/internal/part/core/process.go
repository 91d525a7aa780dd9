package core

import (
	"os"
	"strconv"
	"strings"

	"redislab/node/base/process"
	"redislab/node/base/syserr"
)

// InitSupervisor greets the supervisor. For Upstart the process stops itself to show that it is ready, and Upstart wakes it.
func (env *Env) InitSupervisor() {
	env.Supervisor = "no"
	if !env.Config.OwnProcess {
		return
	}
	mode := env.Directives.String("supervised")
	env.Supervisor = process.FindSupervisor(mode)
	switch {
	case env.Supervisor == "upstart":
		env.Noticef("supervised by upstart, will stop to signal readiness.")
		process.StopSelf()
		_ = os.Unsetenv("UPSTART_JOB")
	case env.Supervisor == "systemd":
		env.NotifySupervisor("STATUS=" + env.Version.Product() + " is loading...")
		env.Noticef("Supervised by systemd. Please make sure you set appropriate values for TimeoutStartSec and TimeoutStopSec in your service unit.")
	case mode == "upstart":
		env.Warnf("upstart supervision requested, but UPSTART_JOB not found!")
	case mode == "systemd":
		env.Warnf("systemd supervision error: NOTIFY_SOCKET not found!")
	}
}

func (env *Env) NotifySupervisor(message string) {
	if err := env.Supervisor.Tell(message); err != nil {
		env.Warnf("systemd supervision error: sd_notify: %v", syserr.Plain(err))
	}
}

// AdjustOOMScore applies oom-score-adj, so that the system prefers to kill replicas. The third of oom-score-adj-values is for the
// children that Redis forks; this server has none.
func (env *Env) AdjustOOMScore(isReplica bool) error {
	if !env.Config.OwnProcess {
		return nil
	}
	class := 0
	if isReplica {
		class = 1
	}
	value, err := strconv.Atoi(strings.Fields(env.Directives.String("oom-score-adj-values"))[class])
	if err != nil {
		return err
	}
	return env.oomScore.Set(env.Directives.String("oom-score-adj"), value)
}
