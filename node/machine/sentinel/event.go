package sentinel

import (
	"fmt"

	"redislab/node/redis/version"
)

// emitEvent emits an event about an instance. The payload describes the instance, and format and args add to that. If inst is nil, the payload
// is only the formatted text.
func (m *Machine) emitEvent(level Level, name string, inst *instance, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if inst != nil {
		text = m.options.describeInstance(inst) + text
	}
	m.publishEvent(level, name, inst, text)
}

// emitEventText emits an event about an instance whose payload does not begin with the instance's description.
func (m *Machine) emitEventText(level Level, name string, inst *instance, format string, args ...any) {
	m.publishEvent(level, name, inst, fmt.Sprintf(format, args...))
}

func (m *Machine) publishEvent(level Level, name string, inst *instance, payload string) {
	e := Event{Level: level, Name: name, Payload: payload}
	if inst != nil {
		e.Master, e.Role, e.Instance = inst.group.name, inst.role, inst.name
		e.Addr = joinHostPort(m.options.announcedHost(inst.addr), inst.addr.Port)
	}
	m.emit(e)
	if level == Warning && inst != nil && inst.group.Notification != "" {
		m.scheduleScript(inst.group.Notification, name, payload)
	}
}

// describeInstance returns the description of an instance, as in Sentinel's events.
func (o *Options) describeInstance(inst *instance) string {
	text := fmt.Sprintf("%s %s %s %d", inst.role, inst.name, o.announcedHost(inst.addr), inst.addr.Port)
	if inst.role != Master {
		g := inst.group
		text += fmt.Sprintf(" @ %s %s %d", g.name, o.announcedHost(g.addr), g.addr.Port)
	}
	return text
}

// routineLogLevel returns the level of the lines that only Redis 7.0 logs as warnings.
func (m *Machine) routineLogLevel() Level {
	if m.cfg.Speaks.Behaves(version.Redis72) {
		return Notice
	}
	return Warning
}

func (m *Machine) log(level Level, format string, args ...any) {
	m.emit(Log{Level: level, Text: fmt.Sprintf(format, args...)})
}
