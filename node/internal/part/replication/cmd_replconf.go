package replication

import (
	"fmt"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/storage"
	"redislab/node/machine/repl"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// cmdReplconf handles what a replica says about itself, and its acknowledgements.
func (rep *Shell) cmdReplconf(ctx *command.Ctx) {
	if len(ctx.Argv)%2 == 0 {
		ctx.Error(command.ErrSyntax)
		return
	}
	for i := 1; i < len(ctx.Argv); i += 2 {
		switch word := strings.ToLower(ctx.Arg(i)); word {
		case "ack":
			rep.recordAck(ctx.Client.(*clients.Client), ctx.Argv[i+1:])
			return // acknowledgements are never answered
		case "getack":
			rep.sendAck()
			return
		default:
			if problem := rep.applyReplconfOption(ctx, word, i+1); problem != "" {
				ctx.Error(problem)
				return
			}
		}
	}
	ctx.OK()
}

// applyReplconfOption applies an option of REPLCONF whose value is argument i. It returns an error reply, or "".
func (rep *Shell) applyReplconfOption(ctx *command.Ctx, word string, i int) string {
	c, value := ctx.Client.(*clients.Client), ctx.Arg(i)
	switch {
	case word == "listening-port":
		port, ok := core.IntArg(ctx, i)
		if !ok {
			return command.ErrNotInteger
		}
		rep.ensureReplicaLink(c).port = int(port)
	case word == "ip-address":
		if len(value) >= 256 {
			return "ERR REPLCONF ip-address provided by replica instance is too long: " + strconv.Itoa(len(value)) + " bytes"
		}
		rep.ensureReplicaLink(c).ip = value
	case word == "capa": // a replica does without what we ignore, such as dual-channel
		switch strings.ToLower(value) {
		case "eof":
			rep.ensureReplicaLink(c).supportsEOF = true
		case "psync2":
			rep.ensureReplicaLink(c).psync2 = true
		}
	case word == "rdb-only":
		only, ok := core.IntArg(ctx, i)
		if !ok {
			return command.ErrNotInteger
		}
		if only < 0 || only > 1 {
			return fmt.Sprintf(command.ErrNotBetweenF, 0, 1)
		}
		rep.ensureReplicaLink(c).rdbOnly = only == 1
	case word == "rdb-filter-only":
		return rep.ensureReplicaLink(c).setSnapshotFilter(value)
	case word == "version" && rep.Version.Offers(repl.SendsVersionSince):
		if !isVersionNumber(value) {
			return fmt.Sprintf(command.ErrReplicaVersionF, value)
		}
		major, _, _ := strings.Cut(value, ".")
		number, _ := strconv.Atoi(major) // a missing one is 0
		rep.ensureReplicaLink(c).readsValkey9 = number >= 9
	case word == "set-cluster-node-id" && rep.Version.Offers(version.Valkey90):
		return rep.setReplicaClusterID(c, value)
	default:
		return "ERR Unrecognized REPLCONF option: " + ctx.Arg(i-1)
	}
	return ""
}

// setReplicaClusterID records the ID that a replica has in the cluster. It returns an error reply, or "".
func (rep *Shell) setReplicaClusterID(c *clients.Client, id string) string {
	if !rep.ClusterOpen {
		return command.ErrNoCluster
	}
	if _, known := rep.Cluster.Member(id); !known {
		return fmt.Sprintf(command.ErrUnknownNodeF, id)
	}
	rep.ensureReplicaLink(c).clusterID = id
	return ""
}

// setSnapshotFilter limits the replica's snapshot to the listed parts. It returns an error reply, or "".
func (l *replicaLink) setSnapshotFilter(parts string) string {
	words, ok := resp.SplitArgs(parts)
	if !ok {
		return "ERR Missing rdb-filter-only values"
	}
	omits := storage.RDBFilter{Keys: true, Functions: true}
	for _, word := range words {
		if !strings.EqualFold(word, "functions") {
			return "ERR Unsupported rdb-filter-only option: " + word
		}
		omits.Functions = false
	}
	l.snapshotFilter = omits
	return ""
}

// isVersionNumber reports whether text is three numbers up to 255 with dots between them. A missing number counts as 0.
func isVersionNumber(text string) bool {
	parts := strings.Split(text, ".")
	for _, part := range parts {
		if _, err := strconv.ParseUint("0"+part, 10, 8); err != nil {
			return false
		}
	}
	return len(parts) == 3
}

// recordAck records the offsets that a replica acknowledges. args is what follows ACK: offset [FACK offset].
func (rep *Shell) recordAck(c *clients.Client, args [][]byte) {
	l, _ := c.Replica.(*replicaLink)
	if l == nil || !c.HasFlag(clients.FlagReplica) {
		return
	}
	offset, err := strconv.ParseInt(string(args[0]), 10, 64)
	if err != nil {
		return
	}
	l.ackOffset = max(l.ackOffset, offset)
	if len(args) >= 3 && core.ArgEqualsFold(args[1], "fack") {
		if fsynced, err := strconv.ParseInt(string(args[2]), 10, 64); err == nil {
			l.fsyncedOffset = max(l.fsyncedOffset, fsynced)
		}
	}
	l.lastAckAt = rep.NowMs
	if l.streamOn && l.state == replicaOnline {
		rep.startStream(l)
	}
	rep.FinishSatisfiedWaits()
	rep.Cluster.CheckPendingSetSlots()
	rep.onReplicasChanged()
}
