package sentinel

import (
	"slices"
	"strings"
	"time"
)

// masterOption is an option of SENTINEL SET. set returns "" if all is well, otherwise badArgumentMarker or an error text of its own.
type masterOption struct {
	valueCount int // number of words that follow
	secret     bool
	set        func(m *Machine, g *masterGroup, args []string) string
}

const (
	badArgumentMarker = "?"
	scriptsDeniedText = "ERR Reconfiguration of scripts path is denied for security reasons. Check the deny-scripts-reconfig " +
		"configuration directive in your Sentinel configuration"
)

// masterOptions returns the options by name.
func masterOptions() map[string]masterOption {
	return map[string]masterOption{
		"down-after-milliseconds": {valueCount: 1, set: func(_ *Machine, g *masterGroup, args []string) string {
			d, ok := parseMillis(args[0], 1)
			if ok {
				g.setDownAfter(d)
			}
			return badArgumentIf(!ok)
		}},
		"failover-timeout": {valueCount: 1, set: millisSetter(1, func(g *masterGroup) *time.Duration { return &g.FailoverTimeout })},
		masterRebootOption: {valueCount: 1, set: millisSetter(0, func(g *masterGroup) *time.Duration { return &g.RebootDownAfter })},
		"parallel-syncs":   {valueCount: 1, set: countSetter(func(g *masterGroup) *int { return &g.ParallelSyncs })},
		"quorum":           {valueCount: 1, set: countSetter(func(g *masterGroup) *int { return &g.Quorum })},
		"notification-script": {valueCount: 1, set: scriptSetter("ERR Notification script seems non existing or non executable",
			func(g *masterGroup) *string { return &g.Notification })},
		"client-reconfig-script": {valueCount: 1, set: scriptSetter("ERR Client reconfiguration script seems non existing or non executable",
			func(g *masterGroup) *string { return &g.ClientReconfig })},
		"auth-pass":      {valueCount: 1, secret: true, set: authSetter(func(g *masterGroup) *string { return &g.AuthPass })},
		"auth-user":      {valueCount: 1, set: authSetter(func(g *masterGroup) *string { return &g.AuthUser })},
		"rename-command": {valueCount: 2, set: setRename},
	}
}

func badArgumentIf(yes bool) string {
	if yes {
		return badArgumentMarker
	}
	return ""
}

// parseMillis parses a duration that must be at least minimum milliseconds.
func parseMillis(s string, minimum int64) (time.Duration, bool) {
	n, ok := parseIntArg(s)
	return durationFromMillis(n), ok && n >= minimum
}

func millisSetter(minimum int64, field func(*masterGroup) *time.Duration) func(*Machine, *masterGroup, []string) string {
	return func(_ *Machine, g *masterGroup, args []string) string {
		d, ok := parseMillis(args[0], minimum)
		if ok {
			*field(g) = d
		}
		return badArgumentIf(!ok)
	}
}

// countSetter keeps the lower 32 bits of a number, as Redis does. It rejects a number if 0 or less would be left. Redis accepts it, and then
// cannot start with the file that has such a quorum.
func countSetter(field func(*masterGroup) *int) func(*Machine, *masterGroup, []string) string {
	return func(_ *Machine, g *masterGroup, args []string) string {
		n, ok := parseIntArg(args[0])
		if !ok || n <= 0 || int32(n) <= 0 {
			return badArgumentMarker
		}
		*field(g) = int(int32(n))
		return ""
	}
}

func scriptSetter(errorText string, field func(*masterGroup) *string) func(*Machine, *masterGroup, []string) string {
	return func(m *Machine, g *masterGroup, args []string) string {
		switch {
		case !m.options.AllowScripts:
			return scriptsDeniedText
		case args[0] != "" && !m.cfg.isExecutable(args[0]):
			return errorText
		}
		*field(g) = args[0]
		return ""
	}
}

// authSetter closes the connections, so that they are made again with the new credentials.
func authSetter(field func(*masterGroup) *string) func(*Machine, *masterGroup, []string) string {
	return func(m *Machine, g *masterGroup, args []string) string {
		*field(g) = args[0]
		m.conns.dropConnections(g)
		return ""
	}
}

func setRename(_ *Machine, g *masterGroup, args []string) string {
	if args[0] == "" || args[1] == "" {
		return badArgumentMarker
	}
	g.Renames = slices.DeleteFunc(g.Renames, func(r Rename) bool { return strings.EqualFold(r.Old, args[0]) })
	if !strings.EqualFold(args[0], args[1]) {
		g.Renames = append(g.Renames, Rename{args[0], args[1]})
	}
	return ""
}

// cmdSet changes a master's settings one after the other. If one is wrong, those before it stay changed.
func (m *Machine) cmdSet(a *replyBuilder, args []string) {
	g := m.lookupGroup(a, args[0])
	if g == nil {
		return
	}
	options, changes := masterOptions(), 0
	for i := 1; i < len(args); {
		name := args[i]
		o, known := options[m.cfg.optionName(name)]
		if !known || len(args)-i-1 < o.valueCount {
			a.err("ERR Unknown option or number of arguments for SENTINEL SET '%s'", name)
			break
		}
		values := args[i+1 : i+1+o.valueCount]
		if why := o.set(m, g, values); why != "" {
			if why == badArgumentMarker {
				why = "ERR Invalid argument '" + offendingWord(values) + "' for SENTINEL SET '" + name + "'"
			}
			a.Error(why)
			break
		}
		changes++
		i += 1 + o.valueCount
		shown := strings.Join(values, " ")
		if o.secret {
			shown = "******"
		}
		m.emitEvent(Warning, "+set", g.instance, " %s %s", name, shown)
	}
	if len(a.Buf) == 0 {
		m.saveAndReplyOK(a)
	} else if changes > 0 {
		m.requestSave()
	}
}

// offendingWord returns the word that an error message quotes: the empty one, if there are two.
func offendingWord(values []string) string {
	if len(values) == 2 && values[1] != "" {
		return values[0]
	}
	return values[len(values)-1]
}
