package sentinelio

import (
	"log/slog"

	"redislab/node/config"
	"redislab/node/event"
	"redislab/node/host"
	"redislab/node/sentinel"
)

// saveSentinelConfig writes the sentinel's state to the configuration file. If that fails, the sentinel continues, as in Redis.
func (sh *Shell) saveSentinelConfig(out sentinel.Save) {
	lines := make([]config.SentinelLine, len(out.Lines))
	for i, l := range out.Lines {
		lines[i] = config.SentinelLine(l)
	}
	err := sh.Directives.RewriteSentinel(lines, sentinel.Owned())
	sh.saveFailed = err != nil
	if err != nil {
		sh.Warnf("WARNING: Sentinel was not able to save the new configuration on disk!!!: %v", err)
		return
	}
	sh.Noticef("Sentinel new configuration saved on disk")
}

// emitSentinelEvent sends an event to the log, the subscribers and the observer.
func (sh *Shell) emitSentinelEvent(e sentinel.Event) {
	sh.Logf(sentinelLogLevel(e.Level), "%s %s", e.Name, e.Payload)
	if e.Level != sentinel.Debug {
		sh.Clients.Publish(e.Name, e.Payload)
	}
	role := ""
	if e.Role != 0 {
		role = e.Role.String()
	}
	sh.EmitEvent(event.Sentinel, "name", e.Name, "payload", e.Payload, "level", sentinelLogLevels[e.Level].name,
		"master", e.Master, "role", role, "instance", e.Instance, "addr", e.Addr)
}

var sentinelLogLevels = [...]struct {
	name  string
	level slog.Level
}{
	sentinel.Debug:   {"debug", slog.LevelDebug},
	sentinel.Verbose: {"verbose", host.LevelVerbose},
	sentinel.Notice:  {"notice", host.LevelNotice},
	sentinel.Warning: {"warning", slog.LevelWarn},
}

func sentinelLogLevel(l sentinel.Level) slog.Level { return sentinelLogLevels[l].level }
