package sentinel

import (
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/glob"
	"redislab/node/redis/version"
)

// multiOptionConfigSince is the release whose SENTINEL CONFIG takes several options at once, and has loglevel among them.
const multiOptionConfigSince = version.Redis72

// globalOptions is what SENTINEL CONFIG shows and changes.
type globalOptions struct {
	Options
	logLevel string
}

// configOption is an option of SENTINEL CONFIG.
type configOption struct {
	name            string
	get             func(o *globalOptions) string
	set             func(o *globalOptions, value string) bool
	reconnectsPeers bool // connections to other sentinels must be made again
}

// configOptions lists the options in the order of CONFIG GET's reply.
func configOptions(v version.Version) []configOption {
	flag := func(name string, field func(*globalOptions) *bool) configOption {
		return configOption{name: name, get: func(o *globalOptions) string { return yesNo(*field(o)) },
			set: func(o *globalOptions, value string) bool {
				yes, ok := parseYesNo(value)
				if ok {
					*field(o) = yes
				}
				return ok
			}}
	}
	text := func(name string, drop bool, field func(*globalOptions) *string) configOption {
		return configOption{name: name, reconnectsPeers: drop, get: func(o *globalOptions) string { return *field(o) },
			set: func(o *globalOptions, value string) bool {
				*field(o) = value
				return true
			}}
	}
	options := []configOption{
		flag("resolve-hostnames", func(o *globalOptions) *bool { return &o.ResolveHostnames }),
		flag("announce-hostnames", func(o *globalOptions) *bool { return &o.AnnounceHostnames }),
		text("announce-ip", false, func(o *globalOptions) *string { return &o.AnnounceIP }),
		{name: "announce-port", get: func(o *globalOptions) string { return strconv.Itoa(o.AnnouncePort) },
			set: func(o *globalOptions, value string) bool {
				n, ok := parseIntArg(value)
				if !ok || n < 0 || n > 65535 {
					return false
				}
				o.AnnouncePort = int(n)
				return true
			}},
		text("sentinel-user", true, func(o *globalOptions) *string { return &o.User }),
		text("sentinel-pass", true, func(o *globalOptions) *string { return &o.Pass }),
	}
	if v.Offers(multiOptionConfigSince) {
		options = append(options, configOption{name: "loglevel", get: func(o *globalOptions) string { return o.logLevel },
			set: func(o *globalOptions, value string) bool {
				o.logLevel = strings.ToLower(value)
				return slices.Contains([]string{"debug", "verbose", "notice", "warning", "nothing"}, o.logLevel)
			}})
	}
	return options
}

// cmdConfig handles SENTINEL CONFIG GET and SET.
func (m *Machine) cmdConfig(a *replyBuilder, args []string) {
	v := m.cfg.Speaks
	several := v.Offers(multiOptionConfigSince)
	switch {
	case strings.EqualFold(args[0], "get") && (len(args) == 2 || several):
		m.configGet(a, args[1:])
	case strings.EqualFold(args[0], "set") && (len(args) == 3 || several && len(args) > 3):
		m.configSet(a, args[1:])
	case v.Behaves(version.Redis74 | version.Valkey80):
		a.Error("ERR Only SENTINEL CONFIG GET <param> [<param> <param> ...] / SET <param> <value> [<param> <value> ...] are supported.")
	case several:
		a.Error("ERR Only SENTINEL CONFIG GET <param> [<param> <param> ...]/ SET <param> <value> [<param> <value> ...] are supported.")
	default:
		a.Error("ERR Only SENTINEL CONFIG GET <option> / SET <option> <value> are supported.")
	}
}

// configGet replies with the options in the order of the patterns, each option once.
func (m *Machine) configGet(a *replyBuilder, patterns []string) {
	var found []configOption
	left := configOptions(m.cfg.Speaks)
	for _, pattern := range patterns {
		var rest []configOption
		for _, o := range left {
			if glob.Match(pattern, o.name, true) {
				found = append(found, o)
			} else {
				rest = append(rest, o)
			}
		}
		left = rest
	}
	a.Map(len(found))
	for _, o := range found {
		a.StringField(o.name, o.get(&globalOptions{m.options, m.logLevel}))
	}
}

// configSet changes all of the options, or none if one is wrong. args alternates names and values.
func (m *Machine) configSet(a *replyBuilder, args []string) {
	options, next := configOptions(m.cfg.Speaks), globalOptions{m.options, m.logLevel}
	seen, drop := make([]bool, len(options)), false
	for pair := range slices.Chunk(args, 2) {
		name := pair[0]
		i := slices.IndexFunc(options, func(o configOption) bool { return strings.EqualFold(o.name, name) })
		switch {
		case i < 0:
			a.err("ERR Invalid argument '%s' to SENTINEL CONFIG SET", name)
		case seen[i]:
			a.err("ERR Duplicate argument '%s' to SENTINEL CONFIG SET", name)
		case len(pair) == 1:
			a.err("ERR Missing argument '%s' value", name)
		case !options[i].set(&next, pair[1]):
			a.err("ERR Invalid value '%s' to SENTINEL CONFIG SET '%s'", pair[1], name)
		default:
			seen[i], drop = true, drop || options[i].reconnectsPeers
			continue
		}
		return
	}
	if next.logLevel != m.logLevel {
		m.emit(SetLogLevel{next.logLevel})
	}
	m.options, m.logLevel = next.Options, next.logLevel
	m.saveAndReplyOK(a)
	if drop {
		m.dropPeerConnections()
	}
}
