package sentinel

import (
	"fmt"
	"strings"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// State is what a sentinel remembers when it restarts: the "sentinel …" lines of its configuration file.
type State struct {
	MyID         string
	CurrentEpoch uint64
	Options      Options
	Masters      []MasterState
}

// Options are the settings that do not belong to a single master.
type Options struct {
	AnnounceIP        string
	AnnouncePort      int
	ResolveHostnames  bool
	AnnounceHostnames bool
	AllowScripts      bool   // deny-scripts-reconfig no
	User              string // sentinel-user and sentinel-pass: for AUTH at other sentinels
	Pass              string
}

// Settings are the settings of one master. In a State that was not loaded from a file, a DownAfter or FailoverTimeout of zero stands for
// Redis's default.
type Settings struct {
	Quorum          int
	DownAfter       time.Duration
	FailoverTimeout time.Duration
	ParallelSyncs   int
	RebootDownAfter time.Duration
	AuthUser        string
	AuthPass        string
	Notification    string // notification-script
	ClientReconfig  string // client-reconfig-script
	Renames         []Rename
}

// Rename is a command that has another name on a master and its replicas.
type Rename struct{ Old, New string }

// MasterState is a monitored master with what we know about it.
type MasterState struct {
	Name        string
	Host        string
	Port        int
	Settings    Settings
	ConfigEpoch uint64
	LeaderEpoch uint64
	Replicas    []HostPort
	Sentinels   []KnownSentinel
}

// HostPort is an address as it is written in the file.
type HostPort struct {
	Host string
	Port int
}

// KnownSentinel is another sentinel of the same master.
type KnownSentinel struct {
	HostPort
	RunID string
}

// Line is a line of sentinel.conf, such as "sentinel current-epoch 4". Its first two words say which line it replaces. A line marked
// Default need not be written, unless the file has a line of this kind.
type Line struct {
	Text    string
	Default bool
}

// Owned returns the kinds of lines of which Save.Lines has the complete list. If the file has other lines of these kinds, they must be
// removed.
func Owned() []string {
	kinds := []string{"monitor", "down-after-milliseconds", "failover-timeout", "parallel-syncs", "notification-script",
		"client-reconfig-script", "auth-pass", "auth-user", "config-epoch", "leader-epoch", "known-replica",
		"known-sentinel", "rename-command", masterRebootOption, primaryRebootOption, "announce-ip", "announce-port",
		"sentinel-user", "sentinel-pass", "known-slave"}
	for i, k := range kinds {
		kinds[i] = "sentinel " + k
	}
	return kinds
}

// lineWriter collects lines.
type lineWriter []Line

// add adds a line. It quotes words if necessary: a password may contain blanks or a line break.
func (w *lineWriter) add(format string, args ...any) {
	for i, a := range args {
		if word, ok := a.(string); ok {
			args[i] = resp.Word(word)
		}
	}
	*w = append(*w, Line{Text: "sentinel " + fmt.Sprintf(format, args...)})
}

func (w *lineWriter) addYesNo(name string, value, def bool) {
	*w = append(*w, Line{Text: "sentinel " + name + " " + yesNo(value), Default: value == def})
}

// lines returns the state as lines, in Redis's order.
func (s *State) lines(t *Timing, v version.Version) []Line {
	var w lineWriter
	w.add("myid %s", s.MyID)
	w.addYesNo("deny-scripts-reconfig", !s.Options.AllowScripts, true)
	w.addYesNo("resolve-hostnames", s.Options.ResolveHostnames, false)
	w.addYesNo("announce-hostnames", s.Options.AnnounceHostnames, false)
	for i := range s.Masters {
		s.Masters[i].lines(&w, t, v)
	}
	w.add("current-epoch %d", s.CurrentEpoch)
	if s.Options.AnnounceIP != "" {
		w = append(w, Line{Text: "sentinel announce-ip " + resp.Quote(s.Options.AnnounceIP)})
	}
	if s.Options.AnnouncePort != 0 {
		w.add("announce-port %d", s.Options.AnnouncePort)
	}
	if s.Options.User != "" {
		w.add("sentinel-user %s", s.Options.User)
	}
	if s.Options.Pass != "" {
		w.add("sentinel-pass %s", s.Options.Pass)
	}
	return w
}

func (ms *MasterState) lines(w *lineWriter, t *Timing, v version.Version) {
	w.add("monitor %s %s %d %d", ms.Name, ms.Host, ms.Port, ms.Settings.Quorum)
	ms.Settings.lines(w, ms.Name, t, v)
	w.add("config-epoch %s %d", ms.Name, ms.ConfigEpoch)
	w.add("leader-epoch %s %d", ms.Name, ms.LeaderEpoch)
	for _, r := range ms.Replicas {
		w.add("known-replica %s %s %d", ms.Name, r.Host, r.Port)
	}
	for _, k := range ms.Sentinels {
		w.add("known-sentinel %s %s %d %s", ms.Name, k.Host, k.Port, k.RunID)
	}
	for _, r := range ms.Settings.Renames {
		w.add("rename-command %s %s %s", ms.Name, r.Old, r.New)
	}
}

func (s *Settings) lines(w *lineWriter, name string, t *Timing, v version.Version) {
	number := func(option string, value, def int64) {
		if value != def {
			w.add("%s %s %d", option, name, value)
		}
	}
	text := func(option, value string) {
		if value != "" {
			w.add("%s %s %s", option, name, value)
		}
	}
	number("down-after-milliseconds", toMillis(s.DownAfter), t.DefaultDownAfter.Milliseconds())
	number("failover-timeout", toMillis(s.FailoverTimeout), t.DefaultFailoverTimeout.Milliseconds())
	number("parallel-syncs", int64(s.ParallelSyncs), defaultParallelSyncs)
	text("notification-script", s.Notification)
	text("client-reconfig-script", s.ClientReconfig)
	text("auth-pass", s.AuthPass)
	text("auth-user", s.AuthUser)
	reboot := masterRebootOption
	if v.Writes(primaryNamesSince) {
		reboot = primaryRebootOption
	}
	number(reboot, toMillis(s.RebootDownAfter), 0)
}

// The two names of Settings.RebootDownAfter.
const (
	masterRebootOption  = "master-reboot-down-after-period"
	primaryRebootOption = "primary-reboot-down-after-period"
)

// optionName returns the name under which the tables have an option of a master.
func (c *Config) optionName(word string) string {
	name := strings.ToLower(word)
	if name == primaryRebootOption && c.Speaks.Offers(primaryNamesSince) {
		return masterRebootOption
	}
	return name
}

const defaultParallelSyncs = 1

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
