// Package core holds what all parts of a node share: its options and directives, the host, the time of the current batch, the keyspace
// and the statistics. It knows no part.
package core

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	mathrand "math/rand/v2"
	"path/filepath"
	"time"

	"redislab/node/base/process"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core/metrics"
	"redislab/node/internal/part/core/option"
	"redislab/node/io/host"
	"redislab/node/io/transport"
	"redislab/node/redis/version"
)

// Env is the surroundings of a part. Its fields may be used only between Enter and Leave, but for Config, Version, Host, RunID and
// TLS.
type Env struct {
	Config     option.Config
	Directives *config.Set
	Version    version.Version
	Commands   *command.Table
	Host       *host.Host

	Transport     *transport.Server
	PicksFreePort bool // `port 0` means any free one
	TLS           tlsState

	LastCommandEnd   time.Duration // time since StartedAt when the last command ended
	Now              time.Time     // time of the current batch
	NowMs            int64
	KeyClockOffsetMs int64 // how far the time of the keys is ahead of NowMs
	StartedAt        time.Time

	Rand   *mathrand.Rand
	RunID  string
	Keys   *store.Keyspace
	InExec bool

	Stats    Stats
	CmdStats []CmdStat // by Spec.ID
	SlowLog  metrics.SlowLog
	Latency  metrics.Latency

	Debug            DebugSwitches
	Settings         Settings
	OutputLimits     [3]config.OutputLimit
	QueryBufferLimit int64

	KeyTime       func() int64   // replaces the clock of the keys, in ms; nil unless the node is embedded
	frozenTime    time.Time      // when the current script or transaction began, see FrozenTimeSince
	ClusterOpen   bool           // the node is a member of a cluster; a fork never is
	CommandServer command.Server // the node, as the handlers of commands see it
	CronsStarted  bool           // the crons have been started
	oomScore      process.OOMScore
	Supervisor    process.Supervisor
}

// ClusterDatabasesSince is the release since which a cluster has cluster-databases databases. A slot has keys in each of them.
const ClusterDatabasesSince = version.Valkey90

// ClusterHasDatabases reports whether SELECT works in a cluster. By default it does if cluster-databases is above 1.
func (env *Env) ClusterHasDatabases() bool {
	return env.Version.Behaves(ClusterDatabasesSince) || env.Version.Offers(ClusterDatabasesSince) && env.Directives.Int("cluster-databases") > 1
}

func (env *Env) InCluster() bool {
	return env.Directives.Bool("cluster-enabled") && !env.Directives.Sentinel()
}

// DatabaseCount returns the number of databases. Since Redis 7.2, a cluster node has only one, unless cluster-databases says otherwise.
func (env *Env) DatabaseCount() int {
	if env.InCluster() && env.Version.Behaves(version.Redis72) {
		return int(env.Directives.Int("cluster-databases"))
	}
	return int(env.Directives.Int("databases"))
}

// IdentifiesAsValkey reports whether replies name Valkey. With extended-redis-compatibility, some name Redis instead.
func (env *Env) IdentifiesAsValkey() bool { return env.Directives.Product() == "Valkey" }

// DBAt returns the database with this number, nil if there is none.
func (env *Env) DBAt(id int64) *store.DB {
	if id < 0 || id >= int64(env.Keys.Databases()) {
		return nil
	}
	return env.Keys.DB(int(id))
}

// DebugSwitches holds what DEBUG has changed in the node.
type DebugSwitches struct {
	TotalSleep     time.Duration // by DEBUG SLEEP, since the start
	CronPaused     bool
	NoActiveExpire bool

	SkipChecksums     bool
	KeepReplyBuffers  bool // reply buffers are not resized
	AllowAllInScripts bool
	AOFFlushDelay     time.Duration // delay before the append-only file is written
	CrashRequested    bool          // the next crash comes from a DEBUG command, not from a fault
}

// Enter takes the execution lock, waiting while the node is frozen. It returns false, without
// the lock, when the node has ended.
func (env *Env) Enter() bool { return env.Host.Enter() }

// Leave serves the clients that the commands made ready, hands output to the transports and unlocks. It may be
// deferred.
func (env *Env) Leave() {
	if panicValue := recover(); panicValue != nil {
		env.Host.Unwind(panicValue)
	}
	env.Host.Leave()
}

func (env *Env) SeedRandom() {
	var seed [16]byte
	if env.Config.Seed != 0 {
		binary.LittleEndian.PutUint64(seed[:], env.Config.Seed)
	} else if _, err := rand.Read(seed[:]); err != nil {
		binary.LittleEndian.PutUint64(seed[:], uint64(time.Now().UnixNano()))
	}
	env.Rand = mathrand.New(mathrand.NewPCG(binary.LittleEndian.Uint64(seed[:8]), binary.LittleEndian.Uint64(seed[8:])))
}

// NewID returns 40 random hexadecimal digits, the form of run and replication IDs.
func (env *Env) NewID() string {
	var raw [20]byte
	for i := range raw {
		raw[i] = byte(env.Rand.Uint32())
	}
	return hex.EncodeToString(raw[:])
}

// ResolvePath returns path relative to WorkDir, unless path is absolute or there is no WorkDir.
func ResolvePath(c *option.Config, path string) string {
	if filepath.IsAbs(path) || c.WorkDir == "" {
		return path
	}
	return filepath.Join(c.WorkDir, path)
}

// LogFilePath returns the path of the log file, "" if `logfile` is not set.
func (env *Env) LogFilePath() string {
	if name := env.Directives.String("logfile"); name != "" {
		return env.FilePath(name)
	}
	return ""
}

// FilePath returns the path of one of the node's own files (RDB, pid, log). A relative name is relative to `dir`.
func (env *Env) FilePath(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(env.Dir(), name)
}

func (env *Env) Dir() string { return ResolvePath(&env.Config, env.Directives.String("dir")) }

// RedisOrValkeyText returns the second text if the node speaks Valkey, and otherwise the first.
func (env *Env) RedisOrValkeyText(redis, valkey string) string {
	if env.Version.IsValkey() {
		return valkey
	}
	return redis
}

// ErrNodeEnded is the error of whoever comes to a node too late.
var ErrNodeEnded = errors.New("the node has ended")

// ModeName returns the node's mode as HELLO and INFO show it.
func (env *Env) ModeName() string {
	switch {
	case env.Directives.Sentinel():
		return "sentinel"
	case env.InCluster():
		return "cluster"
	}
	return "standalone"
}
