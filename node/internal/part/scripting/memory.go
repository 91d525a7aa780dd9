package scripting

import (
	"errors"

	"redislab/node/engine/command"
	"redislab/node/engine/script"
	"redislab/node/internal/part/clients"
)

// As in Redis, used_memory and maxmemory count the texts of scripts and libraries, but not the memory of Lua itself. Bounds count both.

// SourceBytes returns how many bytes the texts of scripts and libraries take.
func (rt *Runtime) SourceBytes() int64 { return rt.CachedBytes() + rt.functions.set.Bytes() }

// LuaMemory returns how many bytes Lua keeps between calls, for EVAL and for functions.
func (rt *Runtime) LuaMemory() (eval, functions int64) {
	if e := rt.engine; e != nil {
		eval = e.RetainedBytes()
	}
	if e := rt.functions.engine; e != nil {
		functions = e.RetainedBytes()
	}
	return eval, functions
}

// UpdateLuaMemory brings LuaMemory up to date, unless a script is running.
func (rt *Runtime) UpdateLuaMemory() {
	for _, e := range [...]*script.Engine{rt.engine, rt.functions.engine} {
		if e != nil && rt.currentRun == nil {
			e.MeasureIfDue()
		}
	}
}

// hasRoomForLua implements script.Config.Room. A node accepts whatever its master or its files have.
func (rt *Runtime) hasRoomForLua() bool {
	return !rt.Keyspace.WouldExceedMemory(0) || rt.currentRun == nil && (rt.Disk.RunningLoad() != nil || rt.Clients.Current != nil && rt.Clients.Current.HasFlag(clients.FlagMaster))
}

// scriptLoadErrorReply returns the reply for a script or library that could not be loaded.
func scriptLoadErrorReply(err error) string {
	if errors.Is(err, script.ErrNoRoom) {
		return err.Error()
	}
	return command.ErrPrefix + err.Error()
}
