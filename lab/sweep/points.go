package sweep

import (
	"cmp"
	"encoding/binary"
	"hash/fnv"
	"slices"
	"strings"

	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
)

// point is a command of the operation at which a fault can strike.
type point struct {
	node, command string
	key           string // the first one; of a transaction, that of its first command
	text          string // as it is typed, shortened
	fingerprint   fingerprint
	kind          traffic.Kind
	inCluster     bool
	viaAddress    bool // the client has no dialer of the sweep's

	isFirst    bool // of the operation
	wasWaiting bool // the client had sent it before the operation began
	isAnswered bool
	refusal    string // the error reply
}

// fingerprint has a hash of the whole command, or one for each command of a transaction.
type fingerprint []uint64

func hashOf(command tap.Command) uint64 {
	hash := fnv.New64a()
	for _, arg := range command.Args {
		hash.Write(binary.AppendUvarint(nil, uint64(len(arg))))
		hash.Write(arg)
	}
	return hash.Sum64()
}

// beginsWith allows for a transaction that was cut short.
func (f fingerprint) beginsWith(start fingerprint) bool {
	return len(f) >= len(start) && slices.Equal(f[:len(start)], start)
}

// handshakes lists the commands with which libraries connect, discover nodes and check their health.
const handshakes = " ASKING AUTH CLIENT CLUSTER COMMAND HELLO INFO PING QUIT READONLY READWRITE ROLE SELECT "

func isHandshake(route tap.Route, command tap.Command) bool {
	return route.ToSentinel || strings.Contains(handshakes, " "+command.Name+" ")
}

// pointReader finds the points among the commands of one connection.
type pointReader struct {
	route      tap.Route
	inCluster  bool
	viaAddress bool
	multi      *point // of the open transaction
}

// read returns nil for a command that isn't struck. A transaction is struck at MULTI and at EXEC only.
func (r *pointReader) read(command tap.Command) *point {
	if isHandshake(r.route, command) || command.IsUnsubscribe() {
		return nil
	}
	p := &point{node: r.route.Node, command: command.Name, text: story.CommandText(command), inCluster: r.inCluster}
	p.key, p.kind = traffic.KeyOf(command.Args), traffic.KindOf(command.Args)
	p.fingerprint, p.viaAddress = fingerprint{hashOf(command)}, r.viaAddress
	switch {
	case p.command == "WATCH":
		p.key, p.kind = command.Arg(1), traffic.Reading
	case p.command == "MULTI":
		r.multi = p
	case r.multi == nil:
	case p.command == "EXEC" || p.command == "DISCARD":
		p.key, p.fingerprint, r.multi = r.multi.key, r.multi.fingerprint, nil
	default:
		r.multi.key = cmp.Or(r.multi.key, p.key)
		r.multi.fingerprint = append(r.multi.fingerprint, p.fingerprint...)
		return nil
	}
	return p
}
