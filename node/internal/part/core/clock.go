package core

import (
	"time"

	"redislab/node/engine/command"
	"redislab/node/redis/version"
)

// No key expires in the middle of a script or a transaction. In Redis 7.0 their commands still see time pass: in TIME, in PTTL, and
// when they set an expiry. Later releases show them only the moment at which the whole began.
const FrozenTimeSince = version.Redis72

// AdvancePastLastCommand moves the time on to the end of the last command. Call it before and after a script or a transaction: two of them in one
// batch must not get the same reply to TIME, and nobody may see an earlier time than they did.
func (env *Env) AdvancePastLastCommand() {
	if !env.InExec {
		env.OnEnter(env.Now.Add(env.LastCommandEnd - env.Now.Sub(env.StartedAt)))
		if env.frozenTime = env.Now; env.Config.Ahead != nil {
			env.frozenTime = env.Now.Add(env.keyClockOffset())
		}
	}
}

// CommandTime returns what the clock shows to a command.
func (env *Env) CommandTime(ctx *command.Ctx) time.Time {
	if (env.InExec || ctx.Scripted) && env.Version.Behaves(FrozenTimeSince) {
		return env.frozenTime
	}
	return env.Host.Now().Add(env.keyClockOffset())
}

// OnEnter sets the time that everything sees until leave.
func (env *Env) OnEnter(now time.Time) {
	env.Now = now
	env.NowMs = now.UnixMilli()
	env.KeyClockOffsetMs = env.keyClockOffset().Milliseconds()
	env.Keys.Now = env.NowMs + env.KeyClockOffsetMs
	if env.KeyTime != nil {
		env.Keys.Now = env.KeyTime()
	}
	env.LastCommandEnd = now.Sub(env.StartedAt)
}

// keyClockOffset returns how far the time of the keys is ahead of the clock, see Config.Ahead.
func (env *Env) keyClockOffset() time.Duration {
	if env.Config.Ahead == nil {
		return 0
	}
	return env.Config.Ahead()
}
