// Package commands is a lab's command language: it parses and runs lines such as "kill master", Redis's programs, and
// scenarios with their expectations.
//
// The manual doesn't show this package's names, so it promises nothing.
package commands

import (
	"context"
	"net"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/nodes/poll"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
	"redislab/lab/internal/part/moments"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/view"
)

// Part runs commands in one lab.
type Part struct {
	fleet   *fleet.Fleet
	launch  *launch.Part
	audit   *audit.Part
	faults  *faults.Part
	clients Clients
	reshape *reshape.Part
	moments *moments.Part

	mu       sync.Mutex
	refusals []Refusal // by nodes, while scenarios played
}

// Clients is what the commands need of package clients.
type Clients interface {
	Do(ctx context.Context, n *fleet.Node, args ...any) *redis.Cmd
	NewSession(*fleet.Node) clients.Session
	OwnDialer(end string) func(ctx context.Context, network, addr string) (net.Conn, error)
	HasFrontEndAt(addr string) bool
	MasterOf(v view.View, key, node string) (view.Mastership, error)
	WriteBytes(ctx context.Context, n *fleet.Node, bytes int) error

	Load(kind view.LoadKind, perSecond int) error
	LoadLargeWrites(perSecond int, size int64) error
	Loads() []view.LoadStatus
	LoadStatus(view.LoadKind) view.LoadStatus
	WriteLoadStops() []load.Stop
	UnvisitedMaster() string
	History() *history.History
}

// New returns the part that commands the given ones.
func New(
	fl *fleet.Fleet, l *launch.Part, a *audit.Part, f *faults.Part, c Clients, r *reshape.Part, m *moments.Part,
) *Part {
	return &Part{fleet: fl, launch: l, audit: a, faults: f, clients: c, reshape: r, moments: m}
}

// ExitError is the error of a program that ran and ended with a Status other than 0. [Part.Exec] returns the output with it.
type ExitError = program.ExitError

// Transcript is what a node says about itself and its peers, as the fleet's Transcripts returns it.
type Transcript = poll.Transcript

// commandFunc runs a command and returns its answer.
type commandFunc func(ctx context.Context, p *Part) (string, error)

// replyingOK returns the function of a command whose only answer is "OK".
func replyingOK(f func(ctx context.Context, p *Part) error) commandFunc {
	return func(ctx context.Context, p *Part) (string, error) { return "OK", f(ctx, p) }
}

// commandParser parses the words after a command's name.
type commandParser func(args []string) (commandFunc, error)
