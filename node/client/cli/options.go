package cli

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// options is the command line, together with the environment.
type options struct {
	server         address
	user, password *string // nil if not given: an empty one is sent
	db             int
	resp2, resp3   bool
	tls            tlsOptions
	connectTimeout time.Duration // 0 leaves it to the system
	ipv4, ipv6     bool          // preferred among the addresses of a name

	repeat            int // for ever if negative
	interval          time.Duration
	clusterMode       bool // -c
	failOnError       bool // -e
	lastFromStdin     bool // -x
	format            outputFormat
	delimiter         string
	noWarning         bool
	warnAboutPassword bool // about a password on the command line

	pipe, scan bool
	bigKeys    bool
	pattern    *string
	scanCount  string // for SCAN
	evalFile   string
	cluster    clusterOptions

	helpOrVersionText string   // to --help or --version; nothing else is done
	positionalArgs    []string // what is not an option
}

type clusterOptions struct {
	command    string
	replicas   int
	yes, color bool

	from, to, masterID                 string
	slots, pipeline, timeoutMillis     int
	weights                            []string // ID=NUMBER
	threshold                          float64  // in percent
	asReplica, replace, fixUnreachable bool
	useEmptyMasters, simulate          bool
	onlyMasters, onlyReplicas          bool
}

// parseOptions reads the arguments. Options end at the first other word, except after --cluster.
func parseOptions(args []string, env Env) (options, error) {
	getenv := env.Getenv
	server, ok := parseAddress(env.DefaultAddr)
	if !ok {
		return options{}, fmt.Errorf("The default address must be HOST:PORT, not '%s'.", env.DefaultAddr)
	}
	o := options{server: server, repeat: 1, delimiter: "\n", format: formatRaw, cluster: clusterOptions{threshold: 2, pipeline: 10}}
	if env.Terminal {
		o.format = formatStandard
	}
	for len(args) > 0 {
		name, last := args[0], len(args) == 1
		switch {
		case !strings.HasPrefix(name, "-") && o.cluster.command == "":
			o.positionalArgs = args
			return o, o.validateAndApplyEnv(getenv)
		case !strings.HasPrefix(name, "-") && o.cluster.weights != nil && strings.Contains(name, "="):
			o.cluster.weights = append(o.cluster.weights, name)
		case !strings.HasPrefix(name, "-"):
			o.positionalArgs = append(o.positionalArgs, name)
		case name == "--help", name == "-h" && last:
			return options{helpOrVersionText: versionLine(getenv) + usage}, nil
		case name == "--version", name == "-v":
			return options{helpOrVersionText: versionLine(getenv)}, nil
		case name == "--cluster" && last:
			return o, errors.New(versionLine(getenv) + strings.TrimSuffix(usage, "\n"))
		case isUnsupported(name):
			return o, unsupportedError("the option " + name)
		case o.setFlag(name):
		case last:
			return o, unrecognizedOptionError(name)
		default:
			if err := o.setValue(name, args[1]); err != nil {
				return o, err
			}
			args = args[1:]
		}
		args = args[1:]
	}
	return o, o.validateAndApplyEnv(getenv)
}

// Commands returns the user's commands in the arguments and the input of a run, without quotes. It doesn't check the options' values.
func Commands(args []string, input string) (commands []string) {
	var o options
	var words []string
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") || words != nil && o.cluster.command == "" {
			words = append(words, args[i])
		} else if !o.setFlag(args[i]) && i+1 < len(args) {
			_ = o.setValue(args[i], args[i+1])
			i++
		}
	}
	if o.lastFromStdin && words != nil {
		words = append(words, strings.TrimSpace(input))
	}
	switch {
	case o.cluster.command == "call" && words != nil:
		return []string{strings.Join(words[1:], " ")}
	case o.cluster.command != "":
		return nil
	case o.evalFile != "":
		return []string{"EVAL"}
	case words != nil:
		return []string{strings.Join(words, " ")}
	}
	for line := range strings.Lines(strings.NewReplacer(`"`, "", "'", "").Replace(input)) {
		commands = append(commands, strings.TrimLeft(strings.Join(strings.Fields(line), " "), "-0123456789 ")) // a number repeats the command
	}
	return commands
}

// setFlag sets an option that takes no value, and reports whether name is one.
func (o *options) setFlag(name string) bool {
	if f, ok := map[string]outputFormat{"--raw": formatRaw, "--no-raw": formatStandard, "--csv": formatCSV}[name]; ok {
		o.format = f
		return true
	}
	flag := map[string]*bool{
		"-2": &o.resp2, "-3": &o.resp3, "-4": &o.ipv4, "-6": &o.ipv6, "-c": &o.clusterMode, "-e": &o.failOnError, "-x": &o.lastFromStdin,
		"--no-auth-warning": &o.noWarning, "--tls": &o.tls.enabled, "--insecure": &o.tls.insecure,
		"--pipe": &o.pipe, "--scan": &o.scan, "--cluster-yes": &o.cluster.yes, "--bigkeys": &o.bigKeys,
		"--cluster-slave": &o.cluster.asReplica, "--cluster-replace": &o.cluster.replace, "--cluster-simulate": &o.cluster.simulate,
		"--cluster-use-empty-masters": &o.cluster.useEmptyMasters, "--cluster-fix-with-unreachable-masters": &o.cluster.fixUnreachable,
		"--cluster-only-masters": &o.cluster.onlyMasters, "--cluster-only-replicas": &o.cluster.onlyReplicas,
	}[name]
	if flag != nil {
		*flag = true
	}
	return flag != nil
}

// setValue sets an option that takes a value.
func (o *options) setValue(name, value string) (err error) {
	text := map[string]*string{
		"-h": &o.server.host, "-s": &o.server.socket, "-d": &o.delimiter, "--eval": &o.evalFile, "--cluster": &o.cluster.command,
		"--cacert": &o.tls.caFile, "--cert": &o.tls.cert, "--key": &o.tls.key, "--sni": &o.tls.serverName, "--count": &o.scanCount,
		"--cluster-from": &o.cluster.from, "--cluster-to": &o.cluster.to, "--cluster-master-id": &o.cluster.masterID,
	}[name]
	number := map[string]*int{
		"-p": &o.server.port, "-n": &o.db, "-r": &o.repeat, "--cluster-replicas": &o.cluster.replicas,
		"--cluster-slots": &o.cluster.slots, "--cluster-pipeline": &o.cluster.pipeline, "--cluster-timeout": &o.cluster.timeoutMillis,
	}[name]
	switch {
	case value == "" && (name == "--eval" || name == "--cluster" || name == "-s"):
		return unrecognizedOptionError(name)
	case text != nil:
		*text = value
	case number != nil:
		*number, err = strconv.Atoi(value)
	case name == "--cluster-weight" && o.cluster.weights != nil:
		return errors.New("Write --cluster-weight once, with all weights after it: --cluster-weight ID1=2 ID2=0.5")
	case name == "--cluster-weight":
		o.cluster.weights = []string{value}
	case name == "--cluster-threshold":
		o.cluster.threshold, err = strconv.ParseFloat(value, 64)
	case name == "-i":
		var seconds float64
		seconds, err = strconv.ParseFloat(value, 64)
		o.interval = time.Duration(seconds * float64(time.Second))
	case name == "-t":
		seconds, err := strconv.ParseFloat(value, 64)
		if err != nil || !(seconds >= 0) {
			return errors.New("Invalid connection timeout for -t.")
		}
		o.connectTimeout = time.Duration(min(seconds, 1e9) * float64(time.Second))
	case name == "-a", name == "--pass":
		o.password = &value
	case name == "--user":
		o.user = &value
	case name == "--pattern":
		o.pattern = &value
	case name == "-u":
		return o.setURI(value)
	default:
		return unrecognizedOptionError(name)
	}
	if err != nil {
		return fmt.Errorf("The option %s takes a number, not '%s'.", name, value)
	}
	return nil
}

// setURI reads redis://[[USER:]PASSWORD@][HOST[:PORT]][/DB]. url.Parse would refuse many passwords that redis-cli takes.
func (o *options) setURI(uri string) (err error) {
	scheme, rest, found := strings.Cut(uri, "://")
	secure := strings.EqualFold(scheme, "rediss")
	if !found || !secure && !strings.EqualFold(scheme, "redis") {
		return errors.New("Invalid URI scheme")
	}
	o.tls.enabled = o.tls.enabled || secure
	if login, after, found := strings.Cut(rest, "@"); found {
		rest = after
		if user, password, found := strings.Cut(login, ":"); found {
			login = password
			if o.user, err = unescape(user); err != nil {
				return err
			}
		}
		if o.password, err = unescape(login); err != nil {
			return err
		}
	}
	server, db, _ := strings.Cut(rest, "/")
	if with, ok := parseAddress(server); ok {
		o.server.host, o.server.port = with.host, with.port
	} else if server != "" {
		o.server.host = strings.Trim(server, "[]")
	}
	if db, _, _ = strings.Cut(db, "?"); db != "" {
		if o.db, err = strconv.Atoi(db); err != nil {
			return fmt.Errorf("The database in the URI must be a number, not '%s'.", db)
		}
	}
	return nil
}

func unescape(text string) (*string, error) {
	text, err := url.PathUnescape(text)
	if err != nil {
		return nil, errors.New("Illegal character in URI encoding")
	}
	return &text, nil
}

// validateAndApplyEnv checks that the options fit together, and adds the environment.
func (o *options) validateAndApplyEnv(getenv func(string) string) error {
	switch {
	case o.clusterMode && o.server.socket != "":
		return errors.New("Options -c and -s are mutually exclusive.")
	case o.resp2 && o.resp3:
		return errors.New("Options -2 and -3 are mutually exclusive.")
	case o.cluster.pipeline < 1:
		return errors.New("The option --cluster-pipeline takes a number from 1 up.")
	case o.ipv4 && o.ipv6:
		return errors.New("Options -4 and -6 are mutually exclusive.")
	}
	o.warnAboutPassword = o.password != nil && !o.noWarning
	if password := getenv("REDISCLI_AUTH"); password != "" && o.password == nil {
		o.password = &password
	}
	o.cluster.yes = o.cluster.yes || getenv("REDISCLI_CLUSTER_YES") == "1"
	o.cluster.color = strings.Contains(getenv("TERM"), "xterm")
	return nil
}

func unrecognizedOptionError(name string) error {
	return fmt.Errorf("Unrecognized option or bad number of args for: '%s'", name)
}

// unsupportedError is the error for something that only the real redis-cli can do.
func unsupportedError(what string) error {
	return fmt.Errorf("Redis Lab's redis-cli does not support %s. See --help, or use the redis-cli that comes with Redis.", what)
}

// isUnsupported reports whether an option is one that only the real redis-cli has.
func isUnsupported(name string) bool {
	return slices.Contains(strings.Fields(`-X -D --askpass --cacertdir --tls-ciphers --tls-ciphersuites --quoted-input --json --quoted-json
		--show-pushes --stat --latency --latency-history --latency-dist --mono --lru-test --replica --slave --rdb --functions-rdb
		--pipe-timeout --memkeys --memkeys-samples --hotkeys --quoted-pattern --intrinsic-latency --ldb --ldb-sync-mode --verbose
		--cluster-search-multiple-owners --cluster-from-user --cluster-from-pass --cluster-from-askpass --cluster-copy`), name)
}
