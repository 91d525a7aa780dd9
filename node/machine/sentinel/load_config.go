package sentinel

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Directive is a "sentinel …" line of the configuration file.
type Directive struct {
	Args []string // without the word sentinel
	Line int      // its number in the file
	Text string   // the whole line
}

// LoadError is the error for a directive that Sentinel rejects. Reason is Redis's text.
type LoadError struct {
	Directive Directive
	Reason    string
}

// Error returns the error in one line. The message that redis-sentinel prints before it exits is made of the fields.
func (e *LoadError) Error() string {
	return fmt.Sprintf("sentinel configuration, line %d: %q: %s", e.Directive.Line, e.Directive.Text, e.Reason)
}

// loader builds a State from directives.
type loader struct {
	cfg   *Config
	t     Timing
	state State
}

// Load parses the directives of a configuration file. They may be in any order: Load applies the global ones first, then the masters, then
// what else is said about the masters.
func Load(directives []Directive, cfg Config) (State, error) {
	cfg.Resolve = nil // a name that has no address yet is accepted, so the look-ups are left to the machine
	l := &loader{cfg: &cfg, t: cfg.timing()}
	for _, phase := range []func(string) bool{isGlobalDirective, isMonitorDirective, isMasterDirective} {
		for _, d := range directives {
			if len(d.Args) == 0 || !phase(strings.ToLower(d.Args[0])) {
				continue
			}
			if reason := l.loadDirective(d.Args); reason != "" {
				return State{}, &LoadError{Directive: d, Reason: reason}
			}
		}
	}
	return l.state, nil
}

func isMonitorDirective(name string) bool { return name == "monitor" }
func isMasterDirective(name string) bool {
	return !isGlobalDirective(name) && !isMonitorDirective(name)
}

func isGlobalDirective(name string) bool {
	return slices.Contains([]string{"announce-ip", "announce-port", "deny-scripts-reconfig", "sentinel-user", "sentinel-pass",
		"current-epoch", "myid", "resolve-hostnames", "announce-hostnames"}, name)
}

const (
	errNoSuchMaster          = "No such master with specified name."
	errUnrecognizedDirective = "Unrecognized sentinel configuration statement."
	errNonPositiveTime       = "negative or zero time parameter."
	runIDLen                 = 40
)

// loadDirective applies one line. It returns the reason if that isn't possible, otherwise "".
func (l *loader) loadDirective(args []string) string {
	name := l.cfg.optionName(args[0])
	switch {
	case name == "monitor" && len(args) == 5:
		return l.loadMonitor(args[1], args[2], atoi(args[3]), atoi(args[4]))
	case isGlobalDirective(name) && len(args) == 2:
		return l.loadGlobalOption(name, args[1])
	case isGlobalDirective(name) || isMonitorDirective(name):
		return errUnrecognizedDirective
	}
	row, known := l.masterDirectives()[name]
	if !known || len(args) < row.minArgs || len(args) > row.maxArgs {
		return errUnrecognizedDirective
	}
	i := slices.IndexFunc(l.state.Masters, func(m MasterState) bool { return m.Name == args[1] })
	if i < 0 {
		return errNoSuchMaster
	}
	return row.apply(&l.state.Masters[i], args[2:])
}

func (l *loader) loadMonitor(name, host string, port, quorum int) string {
	if quorum <= 0 {
		return "Quorum must be 1 or greater."
	}
	if _, err := l.cfg.resolveAddr(l.state.Options.ResolveHostnames, host, port, true); err != nil {
		return err.Error()
	}
	if slices.ContainsFunc(l.state.Masters, func(m MasterState) bool { return m.Name == name }) {
		return errDuplicateMaster
	}
	l.state.Masters = append(l.state.Masters, MasterState{Name: name, Host: host, Port: port, Settings: defaultSettings(&l.t, quorum)})
	return ""
}

func defaultSettings(t *Timing, quorum int) Settings {
	return Settings{Quorum: quorum, DownAfter: t.DefaultDownAfter, FailoverTimeout: t.DefaultFailoverTimeout, ParallelSyncs: defaultParallelSyncs}
}

func (l *loader) loadGlobalOption(name, value string) string {
	o := &l.state.Options
	flag := func(to *bool, invert bool, errorText string) string {
		yes, ok := parseYesNo(value)
		if !ok {
			return errorText
		}
		*to = yes != invert
		return ""
	}
	switch name {
	case "announce-ip":
		o.AnnounceIP = value
	case "announce-port":
		o.AnnouncePort = atoi(value)
	case "sentinel-user":
		o.User = value
	case "sentinel-pass":
		o.Pass = value
	case "current-epoch":
		l.state.CurrentEpoch = max(l.state.CurrentEpoch, parseEpoch(value))
	case "myid":
		if len(value) != runIDLen {
			return "Malformed Sentinel id in myid option."
		}
		l.state.MyID = value
	case "deny-scripts-reconfig":
		return flag(&o.AllowScripts, true, "Please specify yes or no for the deny-scripts-reconfig options.")
	case "resolve-hostnames":
		return flag(&o.ResolveHostnames, false, "Please specify yes or no for the resolve-hostnames option.")
	case "announce-hostnames":
		return flag(&o.AnnounceHostnames, false, "Please specify yes or no for the announce-hostnames option.")
	}
	return ""
}

func parseYesNo(s string) (yes, ok bool) {
	return strings.EqualFold(s, "yes"), strings.EqualFold(s, "yes") || strings.EqualFold(s, "no")
}

// masterDirective is a kind of line about a master: how many words it may have, and what it does.
type masterDirective struct {
	minArgs, maxArgs int
	apply            func(m *MasterState, args []string) string
}

func (l *loader) masterDirectives() map[string]masterDirective {
	millis := func(field func(*Settings) *time.Duration, minimum int64, errorText string) masterDirective {
		return masterDirective{3, 3, func(m *MasterState, args []string) string {
			n := atol(args[0]) // Redis reads only 32 bits, so it may not start with a file that it wrote itself
			if n < minimum {
				return errorText
			}
			*field(&m.Settings) = durationFromMillis(n)
			return ""
		}}
	}
	text := func(set func(m *MasterState, value string)) masterDirective {
		return masterDirective{3, 3, func(m *MasterState, args []string) string {
			set(m, args[0])
			return ""
		}}
	}
	script := func(errorText string, field func(*Settings) *string) masterDirective {
		return masterDirective{3, 3, func(m *MasterState, args []string) string {
			if !l.cfg.isExecutable(args[0]) {
				return errorText
			}
			*field(&m.Settings) = args[0]
			return ""
		}}
	}
	replica := masterDirective{4, 4, l.loadKnownReplica}
	return map[string]masterDirective{
		"down-after-milliseconds": millis(func(s *Settings) *time.Duration { return &s.DownAfter }, 1, errNonPositiveTime),
		"failover-timeout":        millis(func(s *Settings) *time.Duration { return &s.FailoverTimeout }, 1, errNonPositiveTime),
		masterRebootOption:        millis(func(s *Settings) *time.Duration { return &s.RebootDownAfter }, 0, "negative time parameter."),
		"parallel-syncs":          text(func(m *MasterState, v string) { m.Settings.ParallelSyncs = atoi(v) }),
		"auth-pass":               text(func(m *MasterState, v string) { m.Settings.AuthPass = v }),
		"auth-user":               text(func(m *MasterState, v string) { m.Settings.AuthUser = v }),
		"leader-epoch":            text(func(m *MasterState, v string) { m.LeaderEpoch = parseEpoch(v) }),
		"config-epoch": text(func(m *MasterState, v string) {
			m.ConfigEpoch = parseEpoch(v)
			l.state.CurrentEpoch = max(l.state.CurrentEpoch, m.ConfigEpoch)
		}),
		"notification-script": script("Notification script seems non existing or non executable.",
			func(s *Settings) *string { return &s.Notification }),
		"client-reconfig-script": script("Client reconfiguration script seems non existing or non executable.",
			func(s *Settings) *string { return &s.ClientReconfig }),
		"known-replica":  replica,
		"known-slave":    replica,
		"known-sentinel": {4, 5, l.loadKnownSentinel},
		"rename-command": {4, 4, addCommandRename},
	}
}

func (l *loader) loadKnownReplica(m *MasterState, args []string) string {
	r := HostPort{Host: args[0], Port: atoi(args[1])}
	if _, err := l.cfg.resolveAddr(l.state.Options.ResolveHostnames, r.Host, r.Port, true); err != nil {
		return err.Error()
	}
	if slices.Contains(m.Replicas, r) {
		return "Duplicate hostname and port for replica."
	}
	m.Replicas = append(m.Replicas, r)
	return ""
}

// loadKnownSentinel adds another sentinel. It ignores lines of old versions that have no ID.
func (l *loader) loadKnownSentinel(m *MasterState, args []string) string {
	if len(args) < 3 {
		return ""
	}
	k := KnownSentinel{HostPort: HostPort{Host: args[0], Port: atoi(args[1])}, RunID: args[2]}
	if _, err := l.cfg.resolveAddr(l.state.Options.ResolveHostnames, k.Host, k.Port, true); err != nil {
		return err.Error()
	}
	if slices.ContainsFunc(m.Sentinels, func(o KnownSentinel) bool { return o.RunID == k.RunID }) {
		return "Duplicate runid for sentinel."
	}
	m.Sentinels = append(m.Sentinels, k)
	return ""
}

func addCommandRename(m *MasterState, args []string) string {
	if slices.ContainsFunc(m.Settings.Renames, func(r Rename) bool { return strings.EqualFold(r.Old, args[0]) }) {
		return "Same command renamed multiple times with rename-command."
	}
	m.Settings.Renames = append(m.Settings.Renames, Rename{args[0], args[1]})
	return ""
}
