package node

import (
	"log/slog"

	"redislab/node/config"
	"redislab/node/event"
	"redislab/node/host"
	"redislab/node/sentinel"
)

// saveSentinelConfig writes the sentinel's state to the configuration file. If that fails, the sentinel continues, as in Redis.
func (n *Node) saveSentinelConfig(out sentinel.Save) {
	lines := make([]config.SentinelLine, len(out.Lines))
	for i, l := range out.Lines {
		lines[i] = config.SentinelLine(l)
	}
	err := n.directives.RewriteSentinel(lines, sentinel.Owned())
	n.sentinel.saveFailed = err != nil
	if err != nil {
		n.warnf("WARNING: Sentinel was not able to save the new configuration on disk!!!: %v", err)
		return
	}
	n.noticef("Sentinel new configuration saved on disk")
}

// emitSentinelEvent sends an event to the log, the subscribers and the observer.
func (n *Node) emitSentinelEvent(e sentinel.Event) {
	n.logf(sentinelLogLevel(e.Level), "%s %s", e.Name, e.Payload)
	if e.Level != sentinel.Debug {
		n.publish(e.Name, e.Payload)
	}
	role := ""
	if e.Role != 0 {
		role = e.Role.String()
	}
	n.emitEvent(event.Sentinel, "name", e.Name, "payload", e.Payload, "level", sentinelLogLevels[e.Level].name,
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
