package docker

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/testcontainers/testcontainers-go"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/textfile"
	"redislab/node/redis/confline"
)

// settings is what options change.
type settings struct {
	masters, replicas, sentinels int
	realRedis                    bool
	image                        string
	directives, watchConfig      []backend.Directive
	network                      *testcontainers.DockerNetwork
	aliasPrefix                  string
	copyFiles                    bool // even if containers could mount the lab's folder
	usesContext                  bool
	isQuiet                      bool // the caller owns the terminal, so nothing is logged about a start
	logWriter                    io.Writer
	reportPull                   func(PullProgress)
	customizations               []customization
	labOpts                      []lab.Option
	err                          error // of an option that cannot be obeyed
}

// Option changes what is run.
type Option func(*settings)

// Masters sets how many masters share a cluster's slots. The default is 3.
func Masters(n int) Option { return func(s *settings) { s.masters = n } }

// Replicas sets how many replicas each master has. The default is 1.
func Replicas(n int) Option { return func(s *settings) { s.replicas = n } }

// Sentinels sets how many sentinels watch the master. The default is 3.
func Sentinels(n int) Option { return func(s *settings) { s.sentinels = n } }

// Set adds a directive of redis.conf for every node except sentinels. Set("speaks", "7.2") is for sentinels too, see [lab.Speaks].
func Set(name, value string) Option {
	return func(s *settings) { s.directives = append(s.directives, backend.Directive{Name: name, Value: value}) }
}

// SetWatched adds a setting with which sentinels watch the master: SetWatched("down-after-milliseconds", "1500").
func SetWatched(name, value string) Option {
	return func(s *settings) { s.watchConfig = append(s.watchConfig, backend.Directive{Name: name, Value: value}) }
}

// RealRedis runs this machine's real server instead of our own: the program in REDISLAB_SERVER, or redis-server or valkey-server from PATH.
func RealRedis() Option { return func(s *settings) { s.realRedis, s.image = true, "" } }

// Image runs the nodes in an image that has redis-server or valkey-server on its PATH: Image("valkey/valkey:8"). If the engine lacks the
// image, it is pulled, from the mirror of testcontainers-go's settings if there is one. The image's entrypoint is not used,
// so the modules that it loads in redis:8 need one [Set] each: Set("loadmodule", "/usr/local/lib/redis/modules/rejson.so").
func Image(name string) Option { return func(s *settings) { s.realRedis, s.image = false, name } }

// UseDockerContext prefers the current Docker context to an engine that testcontainers-go finds without any setting,
// and fails if the chosen engine is down. It moves all containers of this process, so it must precede any other use of
// testcontainers-go. Without it, the context counts only if testcontainers-go finds no engine.
func UseDockerContext() Option { return func(s *settings) { s.usesContext = true } }

// WithNetwork lets containers in an ordinary Docker network reach the nodes. Each node has its name as an alias there, with the default port
// of Redis: node-1:6379, sentinel-1:26379. Give such containers [Deployment.NetworkConnectionString]. Faults affect them like any client.
//
// The nodes then announce addresses in that network. The lab's clients and its Dialer reach these from anywhere. Other clients of sentinels
// or a cluster reach them only if this machine can reach containers, as with a local engine on Linux.
func WithNetwork(nw *testcontainers.DockerNetwork) Option {
	return func(s *settings) {
		if s.network = nw; nw == nil {
			s.err = errors.New("WithNetwork: the network is nil; check the error of docker.NewNetwork or network.New")
		}
	}
}

// AliasPrefix puts a text before the aliases of [WithNetwork], so that several deployments can share a network: cache-node-1.
func AliasPrefix(prefix string) Option { return func(s *settings) { s.aliasPrefix = prefix } }

// WithTLS secures all connections, as [lab.WithTLS] does. Set the TLSConfig of a client to the deployment's; a container needs the file
// [lab.CAFile] from the deployment's Dir. The certificate is also valid for the addresses and aliases of [WithNetwork].
func WithTLS() Option { return func(s *settings) { s.labOpts = append(s.labOpts, lab.WithTLS()) } }

// WithPassword protects every node that keeps data, as [lab.WithPassword] does. Connection strings contain the password.
func WithPassword(password string) Option {
	return func(s *settings) { s.labOpts = append(s.labOpts, lab.WithPassword(password)) }
}

// Lab passes options, such as [lab.Strict], to the deployment's lab.
func Lab(opts ...lab.Option) Option {
	return func(s *settings) { s.labOpts = append(s.labOpts, opts...) }
}

// WithLogs copies the logs of all nodes to w until the deployment is terminated, each line after its node's name: WithLogs(t.Output()).
func WithLogs(w io.Writer) Option { return func(s *settings) { s.logWriter = w } }

// WithConfigFile adds the directives of a redis.conf for every node except sentinels. It leaves out those that say where a server listens,
// keeps its files and finds its master, since the lab decides that. requirepass acts like [WithPassword].
func WithConfigFile(path string) Option {
	return func(s *settings) {
		if err := s.readConfig(path); err != nil {
			s.err = fmt.Errorf("WithConfigFile: %w", err)
		}
	}
}

func (s *settings) readConfig(path string) error {
	text, err := textfile.Read(path)
	if err != nil {
		return err
	}
	for line := range confline.All(text) {
		name, args := line.Words[0], line.Words[1:]
		switch {
		case line.Quotes != confline.Balanced:
			return fmt.Errorf("%s:%d: unbalanced quotes", path, line.Num)
		case name == "include" || name == "aclfile":
			return fmt.Errorf("%s:%d: %s names a file that the containers don't have: put its lines into this file",
				path, line.Num, name)
		case name == "requirepass" && len(args) == 1:
			WithPassword(args[0])(s)
		case !isReservedDirective(name):
			Set(name, confline.Line{Words: args}.String())(s)
		}
	}
	return nil
}

// isReservedDirective reports whether the lab sets a directive itself, or needs its default.
func isReservedDirective(name string) bool {
	return strings.Contains(name, "-announce-") || strings.HasPrefix(name, "tls-") || slices.Contains([]string{
		"port", "bind", "bind-source-addr", "unixsocket", "dir", "logfile", "pidfile", "daemonize", "supervised", "replicaof", "slaveof",
		"cluster-enabled", "cluster-config-file", "cluster-port",
	}, name)
}
