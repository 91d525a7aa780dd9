package core

import (
	"log/slog"

	"redislab/node/host"
	"redislab/node/repl"
	"redislab/node/version"
)

// LogLifecycle logs an ordinary step of the start or the end: as a warning in Redis 7.0, as a notice since.
func (env *Env) LogLifecycle(format string, args ...any) {
	level := host.LevelWarning
	if env.Version.Behaves(version.Redis72) {
		level = host.LevelNotice
	}
	env.Logf(level, format, args...)
}

// The log and the events belong to the host. These shorthands are for the parts.

func (env *Env) Logf(level slog.Level, format string, args ...any) {
	env.Host.Logf(level, format, args...)
}

func (env *Env) Debugf(format string, args ...any) { env.Host.Debugf(format, args...) }

func (env *Env) Verbosef(format string, args ...any) { env.Host.Verbosef(format, args...) }

func (env *Env) Noticef(format string, args ...any) { env.Host.Noticef(format, args...) }

func (env *Env) Warnf(format string, args ...any) { env.Host.Warnf(format, args...) }

// EmitEvent sends an event to the observer; pairs alternates names and values.
func (env *Env) EmitEvent(kind string, pairs ...string) { env.Host.Emit(kind, pairs...) }

// LogReplEvent logs an ordinary event of replication or of the append-only file. Only Redis 7.0 warns of these.
func (env *Env) LogReplEvent(format string, args ...any) {
	if env.Version.Behaves(repl.FewerWarningsSince) {
		env.Noticef(format, args...)
	} else {
		env.Warnf(format, args...)
	}
}
