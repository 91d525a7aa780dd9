package node

import (
	"errors"
	"fmt"
	"strings"

	"redislab/node/base/process"
	"redislab/node/base/syserr"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/debugcmd"
	"redislab/node/internal/part/dispatch"
	"redislab/node/internal/part/info"
	"redislab/node/internal/part/keyspace"
	"redislab/node/internal/part/migration"
	"redislab/node/internal/part/propagation"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/scripting"
	"redislab/node/internal/part/sentinelio"
	"redislab/node/internal/part/shutdown"
	"redislab/node/internal/part/storage"
	"redislab/node/io/host"
	"redislab/node/io/transport"
)

// Node is one running server.
type Node struct {
	env          core.Env
	clients      clients.Registry
	propagation  propagation.Queue
	disk         storage.Disk
	replication  replication.Shell
	cluster      clusterio.Shell
	sentinel     sentinelio.Shell
	scripts      scripting.Runtime
	keyspace     keyspace.Manager
	migrator     migration.Migrator
	shutdown     shutdown.Sequence
	dispatcher   dispatch.Dispatcher
	info         info.Reporter
	debugCommand debugcmd.Handler

	handlersByID    []command.Handler // its serverHandlers, if it shares its command table
	embedded        *Embedded         // nil unless Embed has made the node
	gc              process.GC
	memoryLimit     int64 // bytes that the process could use when it started, 0 for no limit
	findMemoryLimit func() process.Limit
	crash           *Crash // nil unless a panic has ended the node
}

// connectParts gives each part what it needs of the others. A part imports only parts above it in this list, and declares an interface
// for each part below it.
func (n *Node) connectParts() {
	n.clients.Needs = clients.Needs{
		Env: &n.env, Propagation: &n.propagation, Disk: &n.disk, Replication: &n.replication, Cluster: &n.cluster,
		Scripts: &n.scripts, Keyspace: &n.keyspace, Shutdown: &n.shutdown, Dispatcher: &n.dispatcher,
	}
	n.propagation.Needs = propagation.Needs{Env: &n.env, Replication: &n.replication, Cluster: &n.cluster, Scripts: &n.scripts}
	n.disk.Needs = storage.Needs{
		Env: &n.env, Clients: &n.clients, Propagation: &n.propagation, Replication: &n.replication, Cluster: &n.cluster,
		Scripts: &n.scripts, Keyspace: &n.keyspace,
	}
	n.replication.Needs = replication.Needs{
		Env: &n.env, Clients: &n.clients, Disk: &n.disk, Cluster: &n.cluster, Scripts: &n.scripts, Keyspace: &n.keyspace,
		Shutdown: &n.shutdown, Dispatcher: &n.dispatcher,
	}
	n.cluster.Needs = clusterio.Needs{
		Env: &n.env, Clients: &n.clients, Propagation: &n.propagation, Disk: &n.disk, Replication: &n.replication,
		Scripts: &n.scripts, Keyspace: &n.keyspace,
	}
	n.sentinel.Needs = sentinelio.Needs{Env: &n.env, Clients: &n.clients}
	n.scripts.Needs = scripting.Needs{
		Env: &n.env, Clients: &n.clients, Disk: &n.disk, Replication: &n.replication, Cluster: &n.cluster, Keyspace: &n.keyspace,
		Dispatcher: &n.dispatcher, NewFork: n.newEmptyFork,
	}
	n.keyspace.Needs = keyspace.Needs{
		Env: &n.env, Clients: &n.clients, Propagation: &n.propagation, Disk: &n.disk, Replication: &n.replication,
		Cluster: &n.cluster, Scripts: &n.scripts,
	}
	n.migrator.Needs = migration.Needs{Env: &n.env, Clients: &n.clients, Propagation: &n.propagation, Disk: &n.disk}
	n.shutdown.Needs = shutdown.Needs{
		Env: &n.env, Clients: &n.clients, Disk: &n.disk, Replication: &n.replication, Cluster: &n.cluster, Scripts: &n.scripts,
	}
	n.dispatcher.Needs = dispatch.Needs{
		Env: &n.env, Clients: &n.clients, Propagation: &n.propagation, Disk: &n.disk, Replication: &n.replication,
		Cluster: &n.cluster, Scripts: &n.scripts, Keyspace: &n.keyspace,
	}
	n.info.Needs = info.Needs{
		Env: &n.env, Clients: &n.clients, Disk: &n.disk, Replication: &n.replication, Cluster: &n.cluster, Sentinel: &n.sentinel,
		Scripts: &n.scripts, Keyspace: &n.keyspace, Migrator: &n.migrator, Shutdown: &n.shutdown,
	}
	n.debugCommand.Needs = debugcmd.Needs{
		Env: &n.env, Clients: &n.clients, Disk: &n.disk, Replication: &n.replication, Cluster: &n.cluster, Scripts: &n.scripts,
		Keyspace: &n.keyspace,
	}
}

// newNode returns a node that has not started. embedded may be nil.
func newNode(cfg Config, set *config.Set, embedded *Embedded) (*Node, error) {
	n := &Node{embedded: embedded}
	n.env.Config, n.env.Directives, n.env.Version, n.env.CommandServer = cfg, set, set.Speaks(), n
	n.connectParts()
	n.clients.Init()
	n.env.SeedRandom()
	n.env.RunID = n.env.NewID()
	n.replication.Init()
	n.env.Keys = store.NewKeyspace(n.env.DatabaseCount(), n.env.Rand)
	if n.env.InCluster() {
		n.env.Keys.SplitBySlot()
	}
	n.env.Keys.Hooks = store.Hooks{
		Modified: n.keyspace.OnKeyModified, Expired: n.keyspace.OnKeyExpired, FieldExpired: n.keyspace.OnFieldExpired,
		Added: n.clients.OnKeyAdded, Gone: n.clients.OnKeyDeleted, New: n.keyspace.OnNewKey, Missed: n.keyspace.OnKeyMiss,
	}
	logs := host.LogConfig{File: n.env.LogFilePath(), Logger: cfg.Logger, Syslog: n.syslogConfig()}
	if cfg.Bounds != nil {
		if err := core.BoundLog(&cfg, &logs); err != nil {
			return nil, err
		}
	}
	h, err := host.New(host.Config{Net: cfg.Net, Clock: cfg.Clock, Observe: cfg.Observe, Hooks: n.hostHooks(), Log: logs})
	if err != nil {
		return nil, fmt.Errorf("Can't open the log file: %w. Check `logfile`: %s", syserr.Plain(err), n.env.LogFilePath())
	}
	n.env.Host, n.env.Transport = h, transport.New(h, &n.clients)
	n.env.Transport.StartTLS = n.env.BeginTLS
	n.env.PicksFreePort = cfg.AnyPort && set.Int("port") == 0
	n.disk.Init()
	n.propagation.AOF = n.disk.AOF
	if err := n.initFromDirectives(); err != nil {
		h.Kill()
		return nil, err
	}
	return n, nil
}

// initFromDirectives sets up everything that depends on the directives.
func (n *Node) initFromDirectives() error {
	if err := n.sentinel.LoadConfig(); err != nil {
		return err
	}
	if err := n.initCommandTable(); err != nil {
		return err
	}
	n.env.CmdStats = make([]core.CmdStat, n.env.Commands.Len())
	n.env.StartedAt = n.env.Host.Now()
	n.env.Now, n.env.NowMs = n.env.StartedAt, n.env.StartedAt.UnixMilli()
	n.disk.MarkStart()
	if n.checkLocale() != nil {
		return errors.New("Failed to configure LOCALE for invalid locale name. This server sorts by bytes: set `locale-collate` to C")
	}
	if err := n.clients.CreateConfiguredUsers(); err != nil {
		return err
	}
	return n.applySettings(nil)
}

// newEmptyFork copies the node without its data, for the script debugger.
func (n *Node) newEmptyFork() (*scripting.Runtime, error) {
	cfg := n.env.Config
	cfg.Observe, cfg.SetTitle, cfg.Trouble, cfg.Crashed, cfg.OwnProcess = nil, nil, nil, nil, false
	cfg.Served = nil
	own, err := newNode(cfg, n.env.Directives.Clone(), nil)
	if err != nil {
		return nil, fmt.Errorf("copying the node: %w", err)
	}
	own.env.RunID, own.env.StartedAt = n.env.RunID, n.env.StartedAt
	own.replication.CopyRole(&n.replication)
	own.disk.CopySaveStatus(&n.disk)
	own.env.Settings.MinReplicas = max(0, n.env.Settings.MinReplicas-n.replication.CountGoodReplicas())
	if _, err := own.env.Directives.Users.Load("fork", strings.Join(n.env.Directives.Users.Lines(), "\n")); err != nil {
		own.Kill()
		return nil, fmt.Errorf("copying the users: %w", err)
	}
	return &own.scripts, nil
}
