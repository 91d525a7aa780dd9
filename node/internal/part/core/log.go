package core

import (
	"log/slog"

	"redislab/node/io/host"
	"redislab/node/redis/version"
)

// LogRoutine logs an ordinary step of the start, the end, replication or the append-only file:
// as a warning in Redis 7.0, as a notice since.
func (env *Env) LogRoutine(format string, args ...any) {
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
