// Package migration implements MIGRATE. Package migrate talks to the target.
package migration

import (
	"cmp"
	"context"
	"net"
	"strconv"
	"strings"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/propagation"
	"redislab/node/internal/part/storage"
	"redislab/node/io/migrate"
	"redislab/node/resp"
)

// Migrator holds the connections and buffers that MIGRATE reuses.
type Migrator struct {
	Needs

	Pool           migrate.Pool     // connections of MIGRATE
	migrateBuffers migrateBuffers   // MIGRATE's buffers
	serializers    data.Serializers // for MIGRATE
}

// Needs is what a Migrator uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Propagation *propagation.Queue
	Disk        *storage.Disk
}

// migration is one MIGRATE, which moves keys to another server. In Redis nothing else runs meanwhile, so no client ever sees a
// key in both places. Here the node is frozen while it talks to the target outside the lock.
type migration struct {
	migrate.Job
	ip            string // of the target; "" if a pooled connection spared the look-up
	timeout       time.Duration
	copy, replace bool
	sourceDB      int // the keys' database on this node
}

const defaultMigrateTimeout = time.Second

func (mig *Migrator) CmdMigrate(ctx *command.Ctx) {
	m, problem := parseMigrate(ctx)
	if problem != "" {
		ctx.Error(problem)
		return
	}
	mig.buildRestoreCommands(ctx, m)
	if len(m.Keys) == 0 {
		ctx.Simple("NOKEY")
		return
	}
	if mig.Config.Bounds != nil && !ctx.CanBlock {
		ctx.Error(migrate.ErrConnect) // in a script or a transaction it could hold the lock until its timeout, and nobody could end the node
		return
	}
	c := ctx.Client.(*clients.Client)
	answered := m.TryPooled(&mig.Pool)
	if !m.IsConnected() {
		var err error
		if m.ip, _, err = mig.LookUp(ctx.Arg(1)); err != nil {
			ctx.Error(migrate.ErrConnect)
			return
		}
	}
	if !m.Done && (answered || !ctx.CanBlock) {
		// Talk to the target without a freeze, as Redis always does: either its replies are here already, or the command runs in
		// a transaction and its reply is part of EXEC's.
		mig.sendMigration(m)
	}
	if m.Done {
		mig.finishMigration(c, m)
		return
	}
	c.Block = &clients.Block{AwaitsExternalReply: true}
	mig.Host.Freeze()
	mig.Host.Go(func() {
		mig.sendMigration(m)
		if !mig.Host.Reenter() {
			m.Close()
			return
		}
		mig.Clients.Answer(c, func() { mig.finishMigration(c, m) })
		mig.Leave()
	})
}

// sendMigration is called without the lock or, inside a transaction, with it.
func (mig *Migrator) sendMigration(m *migration) {
	ctx, cancel := mig.Host.WithTimeout(m.timeout)
	defer cancel()
	m.Transfer(ctx, func(ctx context.Context, addr string) (net.Conn, error) {
		host, port, _ := net.SplitHostPort(addr)     // parseMigrate has joined them
		if m.ip == "" && mig.Config.Resolve != nil { // the pooled connection has broken, and the node is waiting for us anyway
			m.ip, _, _ = mig.Config.Resolve(host) // without an answer, the dial fails
		}
		return mig.DialCluster(ctx, net.JoinHostPort(cmp.Or(m.ip, host), port))
	}, mig.TLS.ForCluster.Load())
}

func parseMigrate(ctx *command.Ctx) (m *migration, problem string) {
	argv := ctx.Argv
	m = &migration{sourceDB: ctx.DB.ID}
	m.Addr, m.Keys = net.JoinHostPort(string(argv[1]), string(argv[2])), argv[3:4]
	for i := 6; i < len(argv); i++ {
		left := len(argv) - i - 1
		switch word := strings.ToLower(string(argv[i])); {
		case word == "copy":
			m.copy = true
		case word == "replace":
			m.replace = true
		case word == "auth" && left >= 1:
			m.Auth = []string{"AUTH", string(argv[i+1])}
			i++
		case word == "auth2" && left >= 2:
			m.Auth = []string{"AUTH", string(argv[i+1]), string(argv[i+2])}
			i += 2
		case word == "keys":
			if len(argv[3]) != 0 {
				return nil, migrate.ErrKeys
			}
			m.Keys = argv[i+1:]
			i = len(argv)
		default:
			return nil, command.ErrSyntax
		}
	}
	ms, ok := core.IntArg(ctx, 5)
	db, dbOK := core.IntArg(ctx, 4)
	if !ok || !dbOK {
		return nil, command.ErrNotInteger
	}
	m.timeout = time.Duration(ms) * time.Millisecond
	if ms <= 0 {
		m.timeout = defaultMigrateTimeout
	}
	m.DB = int(db)
	return m, ""
}

// buildRestoreCommands drops the keys that do not exist and builds a RESTORE command for each of the others.
func (mig *Migrator) buildRestoreCommands(ctx *command.Ctx, m *migration) {
	ser := mig.serializers.For(mig.Directives.Bool("rdbcompression"))
	restore := []byte("RESTORE")
	if mig.ClusterOpen {
		restore = []byte("RESTORE-ASKING") // the target is importing the slot
	}
	asked := m.Keys
	names := make([]byte, 0, core.ArgvBytes(asked)) // copies, because the client reads its next command into argv's memory
	m.Keys = make([][]byte, 0, len(asked))
	m.Request = mig.migrateBuffers.request[:0]
	for _, key := range asked {
		o := ctx.DB.Get(key)
		if o == nil {
			continue
		}
		ttl := int64(0)
		if at, ok := ctx.DB.ExpireAt(key); ok {
			ttl = max(at-mig.Keys.Now, 1)
		}
		payload := data.AppendPayload(mig.migrateBuffers.payload[:0], o, ser, mig.Version)
		words := [...][]byte{restore, key, strconv.AppendInt(nil, ttl, 10), payload, []byte("REPLACE")}
		count := len(words)
		if !m.replace {
			count--
		}
		m.Request = resp.AppendCommand(m.Request, words[:count]...)
		names = append(names, key...)
		m.Keys = append(m.Keys, names[len(names)-len(key):len(names):len(names)])
		mig.migrateBuffers.payload = payload
	}
	mig.migrateBuffers.retain(m.Request)
}

// migrateBuffers holds the buffers in which MIGRATE packs keys. Only one MIGRATE runs at a time, so the next one can reuse them.
type migrateBuffers struct{ request, payload []byte }

// retain keeps the buffers for the next MIGRATE, unless they are large.
func (p *migrateBuffers) retain(request []byte) {
	const limit = 1 << 20
	if p.request = request; cap(request) > limit {
		p.request = nil
	}
	if cap(p.payload) > limit {
		p.payload = nil
	}
}

// finishMigration deletes the keys that have moved, unless they were only copied, and replies to the client.
func (mig *Migrator) finishMigration(c *clients.Client, m *migration) {
	if mig.Host.Ended() {
		m.Close()
	} else {
		mig.Pool.Put(&m.Job, mig.NowMs)
	}
	if !m.copy && len(m.Moved) > 0 {
		mig.Propagation.BeginUnit()
		db := mig.Keys.DB(m.sourceDB)
		for _, key := range m.Moved {
			db.Delete(key)
			db.Modified(key)
			mig.Clients.NotifyKeyspace('g', "del", m.sourceDB, string(key))
		}
		mig.Disk.AddChanges(len(m.Moved))
		mig.Propagation.Add(m.sourceDB, append([][]byte{[]byte("DEL")}, m.Moved...))
		mig.Propagation.EndUnit(c)
	}
	if m.ErrorReply != "" {
		c.W.Error(m.ErrorReply)
		return
	}
	c.W.OK()
}
