package core

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"redislab/node/engine/config"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/core/option"
	"redislab/node/io/host"
)

const (
	OutputLimitFactor       = 2                // times Memory, for output that clients have not read yet
	logSizeDivisor          = 8                // Disk divided by this, for the log file: scripts write to it too
	ScriptMemoryFactor      = 16               // times Memory, for the growth of the process during a script: other work adds to that growth
	MaxScriptTime           = 30 * time.Second // how long a script may run
	maxCostlyDirectiveValue = 20000            // the highest value of the directives that costlyDirectives returns
	maxDatabases            = 64               // empty databases take memory that is not counted
	maxConfigReads          = 16               // of the configuration file and what it includes
	maxConfigBytes          = 1 << 20          // of each of these files

	MaxScriptTimeWithoutTurn = 50 * time.Millisecond // a script that ends sooner needs no turn
	TurnPollInterval         = 10 * time.Millisecond // how often a script that waits for a turn checks whether it must end
)

// errProtectedDirective is the reason that CONFIG SET gives for directives that only the owner of the server may change.
const errProtectedDirective = "can't set protected config"

// fileDirectives returns the directives that name files and folders.
func fileDirectives() []string {
	return []string{"dir", "dbfilename", "logfile", "aclfile", "pidfile", "unixsocket", "appendfilename", "appenddirname", "cluster-config-file",
		"tls-cert-file", "tls-key-file", "tls-client-cert-file", "tls-client-key-file", "tls-dh-params-file", "tls-ca-cert-file", "tls-ca-cert-dir"}
}

// costlyDirectives returns the directives that let something grow outside the counted memory, or let a single command take minutes.
func costlyDirectives() []string {
	return []string{"maxclients", "slowlog-max-len", "acllog-max-len",
		"hash-max-listpack-entries", "zset-max-listpack-entries", "set-max-intset-entries", "stream-node-max-entries"}
}

// CheckBounds returns an error if the directives ask for more than the node's bounds allow.
func CheckBounds(c *option.Config, s *config.Set) error {
	if c.Bounds == nil {
		return nil
	}
	for _, name := range fileDirectives() {
		if at := s.String(name); at != "" && (!InWorkDir(c, at) || name != "dir" && !InWorkDir(c, s.InDir(at))) {
			return &config.ArgError{Name: name, Reason: errProtectedDirective}
		}
	}
	for _, name := range costlyDirectives() {
		if s.Int(name) > maxCostlyDirectiveValue {
			return &config.ArgError{Name: name, Reason: errProtectedDirective}
		}
	}
	switch {
	case s.String("oom-score-adj") != "no":
		return &config.ArgError{Name: "oom-score-adj", Reason: errProtectedDirective}
	case s.Bool("syslog-enabled"):
		return &config.ArgError{Name: "syslog-enabled", Reason: errProtectedDirective}
	case s.Int("databases") > maxDatabases || s.Int("cluster-databases") > maxDatabases:
		return &config.ArgError{Name: "databases", Reason: errProtectedDirective}
	case s.Int("stream-node-max-entries") == 0: // 0 means no limit
		return &config.ArgError{Name: "stream-node-max-entries", Reason: errProtectedDirective}
	case s.Int("repl-backlog-size") > c.Bounds.Memory/2:
		return &config.ArgError{Name: "repl-backlog-size", Reason: errProtectedDirective}
	}
	return nil
}

// InWorkDir reports whether a file is in WorkDir. It need not follow links, because no client can create one there. But a path
// with ".." could pass through a link elsewhere.
func InWorkDir(c *option.Config, name string) bool {
	if c.Bounds == nil {
		return true
	}
	rel, err := filepath.Rel(c.WorkDir, ResolvePath(c, name))
	return err == nil && filepath.IsLocal(rel) && !slices.Contains(strings.Split(filepath.ToSlash(ResolvePath(c, name)), "/"), "..")
}

// ConfigReader returns a function that reads the files of one configuration. Bounds forbid wildcards, which would list other folders.
func ConfigReader(c *option.Config) func(string) ([]byte, error) {
	reads := 0
	return func(name string) ([]byte, error) {
		if reads++; c.Bounds != nil {
			if !InWorkDir(c, name) || reads > maxConfigReads || strings.ContainsAny(strings.TrimPrefix(name, c.WorkDir), "*?[") {
				return nil, config.ErrForbidden
			}
			if info, err := os.Stat(ResolvePath(c, name)); err == nil && info.Size() > maxConfigBytes {
				return nil, syscall.EFBIG
			}
		}
		return os.ReadFile(ResolvePath(c, name))
	}
}

// BoundLog keeps the log off the standard output of the process, and limits its size. It fails if logs under ever new names have filled the
// folder.
func BoundLog(c *option.Config, logs *host.LogConfig) error {
	if logs.Most = c.Bounds.Disk / logSizeDivisor; logs.File == "" && logs.Logger == nil {
		logs.File = ResolvePath(c, "redis.log")
	}
	if _, err := os.Stat(logs.File); err != nil && logs.File != "" && persist.Held(ResolvePath(c, ".")) > c.Bounds.Disk {
		return &os.PathError{Op: "open", Path: logs.File, Err: syscall.ENOSPC}
	}
	return nil
}

// HasMemoryLimit reports whether memory is limited by maxmemory or by Bounds.
func (env *Env) HasMemoryLimit() bool { return env.Settings.Maxmemory > 0 || env.Config.Bounds != nil }

// LimitCappedByBounds returns a directive's limit, where 0 means none, or share times Bounds.Memory if that is less.
func (env *Env) LimitCappedByBounds(limit, share int64) int64 {
	b := env.Config.Bounds
	if b == nil || limit > 0 && limit < b.Memory*share {
		return limit
	}
	return b.Memory * share
}

// MaxBulkLen returns the length of the longest value that a client may send or create.
func (env *Env) MaxBulkLen() int64 {
	return env.LimitCappedByBounds(env.Directives.Int("proto-max-bulk-len"), 1)
}
