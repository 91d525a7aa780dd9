package exercises_test

import "redislab/exercises/documents"

func replicationClaims() []lessonClaims {
	return []lessonClaims{
		{documents.SingleID, singleNodeClaims()},
		{documents.ReplicasID, buildReplicasClaims()},
		{documents.PSyncID, psyncClaims()},
		{documents.ReplicaMessagesID, replicaMessagesClaims()},
		{documents.ArrangeID, arrangeReplicasClaims()},
	}
}

func singleNodeClaims() []claim {
	return []claim{
		{
			step: "start", teaches: "a server starts with its file, and writes the log that the file names",
			bug: "nodes write no log", file: "io/host/log.go",
			right: "l.write(level, text, line)",
			check: "node-1 says role:master",
		},
		{
			step: "write", teaches: "GET returns what SET has stored",
			bug: "GET reads another key", file: "engine/data/strings.go",
			after: "func get(", right: "c.Argv[1]", wrong: "c.Argv[0]",
			check: "node-1 has your key",
		},
	}
}

func buildReplicasClaims() []claim {
	return []claim{
		{
			step: "start", teaches: "slaveof in the file makes a replica",
			bug: "the line is ignored", file: "node.go",
			right: "n.replication.Step(repl.Follow{Host: host, Port: port, Starting: true})",
			check: "node-2 is an attached replica",
		},
		{
			step: "start", teaches: "INFO still says role:slave",
			bug: "INFO says replica", file: "internal/part/replication/replication.go",
			after: `t.AddLine("role", "slave")`, right: `"slave"`, wrong: `"replica"`,
			check: "node-2 is an attached replica",
		},
		{
			step: "write", teaches: "a write reaches both replicas",
			bug: "only the first replica gets writes", file: "internal/part/replication/master.go",
			after: "func (rep *Shell) feedStream", right: "l.c.AfterPush()",
			extra: "if l != rep.master.replicaLinks[0] { l.nextOffset += int64(len(p)); continue }",
			check: "has the same data as node-1",
		},
		{
			step: "read-only", teaches: "a replica refuses writes",
			bug: "replicas take writes", file: "internal/part/dispatch/refusals.go",
			right: "s.ReplicaReadOnly", wrong: "false",
			check: "refused your write with READONLY",
		},
		{
			step: "read-only", teaches: "replica-read-only no lets a replica take writes",
			bug: "the setting is ignored", file: "internal/part/dispatch/refusals.go",
			right: "s.ReplicaReadOnly", wrong: "true",
			check: "refused your write with READONLY",
		},
		{
			step: "replica-dies", teaches: "the other replica keeps working",
			bug: "a lost replica ends the stream", file: "internal/part/replication/master.go",
			right: "rep.master.replicaLinks = slices.Delete(",
			extra: "for _, other := range rep.master.replicaLinks { other.nextOffset = 0 }", late: true,
			check: "has the same data as node-1",
		},
		{
			step: "replica-back", teaches: "a replica gets what it has missed",
			bug: "CONTINUE sends only new writes", file: "internal/part/replication/master.go",
			after: "l.nextOffset = offset", right: "offset", wrong: "rep.history.Offset + 1",
			check: "has got what it missed",
		},
		{
			step: "replica-back", teaches: "with a snapshot, the missing writes are enough",
			bug: "every resync is full", file: "internal/part/replication/master.go",
			right: "rep.history.PsyncRefusal(id, offset, rep.master.backlog)", wrong: `"lack of backlog"`,
			check: "has got what it missed",
		},
		{
			step: "password", teaches: "a replica without masterauth is refused",
			bug: "replication needs no password", file: "internal/part/dispatch/refusals.go",
			after: "func (d *Dispatcher) accessRefusal", right: "c.NeedsAuth()",
			wrong: `c.NeedsAuth() && spec.Name != "psync" && spec.Name != "replconf"`,
			check: "has refused node-2",
		},
		{
			step: "password", teaches: "masterauth sends the password",
			bug: "the replica sends no AUTH", file: "internal/part/replication/replica.go",
			right: `s.String("masterauth")`, wrong: `""`,
			check: "only node-3, with the password",
		},
		{
			step: "master-stops", teaches: "stop saves the data first",
			bug: "a shutdown saves nothing", file: "internal/part/shutdown/shutdown.go",
			after: "func (seq *Sequence) savesAtShutdown", right: "seq.HasSavePoints()", wrong: "false",
			check: "a stop has saved its keys",
		},
		{
			step: "master-stops", teaches: "replication never elects a master",
			bug: "a replica promotes itself after 10 s", file: "machine/repl/follower.go",
			right: "f.checkTimeout()", extra: "if f.downSince != 0 && f.now-f.downSince > 10_000 { f.unfollow() }",
			check: "stay replicas",
		},
		{
			step: "master-stops", teaches: "no node takes writes",
			bug: "a replica without a link takes writes", file: "internal/part/dispatch/refusals.go",
			right: "s.ReplicaReadOnly", wrong: "s.ReplicaReadOnly && d.Replication.Follower().Connected()",
			check: "take no writes",
		},
		{
			step: "routine", teaches: "the log says why the link is down",
			bug: "a failed attempt logs nothing", file: "machine/repl/master_link.go",
			right: `f.warn("%s", reason)`,
			check: "and any error",
		},
		{
			step: "routine", teaches: "role says whom a node replicates",
			bug: "ROLE names another port", file: "internal/part/replication/cmd_replication.go",
			right: "int64(v.Master.Port)", wrong: "int64(rep.ReplicationPort())",
			check: "reports its master",
		},
		{
			step: "routine", teaches: "config rewrite saves a setting",
			bug: "CONFIG REWRITE writes nothing", file: "cmd_config.go",
			right: "if err := n.env.Directives.RewriteFile()", extra: "ctx.OK(); return",
			check: "the file of node-3 has",
		},
		{
			step: "master-back", teaches: "the master loads its snapshot",
			bug: "a master starts empty", file: "internal/part/storage/rdb_load.go",
			right: "f, err := os.Open(disk.FilePath(", extra: "if !disk.StartsAsReplica() { return nil, nil }",
			check: "the keys of its snapshot",
		},
		{
			step: "master-back", teaches: "the replicas connect by themselves",
			bug: "a replica that lost its link gives up", file: "machine/repl/follower.go",
			after: "f.checkTimeout()", right: "f.state == LinkDue", wrong: "f.state == LinkDue && f.downSince == 0",
			late:  true,
			check: "node-2 has the same data",
		},
	}
}

func psyncClaims() []claim {
	return []claim{
		{
			step: "start", teaches: "replicaof in the file makes a replica",
			bug: "the line is ignored", file: "node.go",
			right: "n.replication.Step(repl.Follow{Host: host, Port: port, Starting: true})",
			check: "node-2 is an attached replica",
		},
		{
			step: "write", teaches: "only the master takes writes",
			bug: "replicas take writes", file: "internal/part/dispatch/refusals.go",
			right: "s.ReplicaReadOnly", wrong: "false",
			check: "takes no writes",
		},
		{
			step: "write", teaches: "a master passes on only writes",
			bug: "GET is passed on", file: "internal/part/dispatch/dispatch.go",
			after: "func (d *Dispatcher) Call(", right: "d.Keys.Settle()",
			extra: `if spec.Name == "get" { ctx.Dirty++ }`,
			check: "and no read",
		},
		{
			step: "ask-all", teaches: "FULLRESYNC names the offset",
			bug: "the reply names offset 0", file: "internal/part/replication/full_sync.go",
			after: "l.fullResyncReply = fmt.Sprintf(", right: "s.offset", wrong: "0",
			check: "FULLRESYNC and a snapshot",
		},
		{
			step: "ask-rest", teaches: "the next offset gets CONTINUE",
			bug: "the next byte is outside the backlog", file: "machine/repl/backlog.go",
			right: "offset <= b.nextOffset", wrong: "offset < b.nextOffset",
			check: "with CONTINUE",
		},
		{
			step: "offset", teaches: "SELECT comes before the first write after a full resync",
			bug: "no SELECT follows a full resync", file: "internal/part/replication/full_sync.go",
			right: "rep.lastPropagatedDB = -1",
			check: "grown by the bytes sent",
		},
		{
			step: "offset", teaches: "the replica reports its offset",
			bug: "acknowledgements name offset 0", file: "internal/part/replication/stream.go",
			after: `words := []string{"REPLCONF", "ACK"`, right: "rep.history.Offset", wrong: "0",
			check: "has reported its offset",
		},
		{
			step: "backlog", teaches: "the oldest bytes drop out",
			bug: "the backlog keeps its old size", file: "internal/part/replication/master.go",
			right: `b.Resize(int(rep.Directives.Int("repl-backlog-size")))`,
			check: "dropped its oldest bytes",
		},
		{
			step: "backlog", teaches: "a backlog of 16 KB holds that much",
			bug: "the backlog holds half its size", file: "machine/repl/backlog.go",
			after: "b.histLen = min(b.histLen+len(p), b.size)", right: "b.size", wrong: "b.size / 2",
			check: "dropped its oldest bytes",
		},
		{
			step: "run-id", teaches: "a restart gives a new run ID",
			bug: "the run ID never changes", file: "parts.go",
			after: "n.env.RunID = n.env.NewID()", right: "n.env.NewID()",
			wrong: `"0123456789012345678901234567890123456789"`,
			check: "with a new run ID",
		},
		{
			step: "run-id", teaches: "the replication ID is not the run ID",
			bug: "the master uses its run ID", file: "internal/part/replication/master.go",
			after: "rep.history.Restart(rep.NewID())", right: "rep.NewID()", wrong: "rep.RunID",
			check: "isn't a run ID",
		},
		{
			step: "third", teaches: "a node without a master takes writes",
			bug: "a node without a history is read-only", file: "internal/part/dispatch/refusals.go",
			after: "if d.Replication.IsReplica() && s.ReplicaReadOnly", right: "d.Replication.IsReplica()",
			wrong: "!d.Replication.HasReplicationStream()",
			check: "EXISTS stray",
		},
		{
			step: "full", teaches: "a full resync drops the own data",
			bug: "the replica keeps its keys", file: "internal/part/replication/receive_snapshot.go",
			right: "rep.Keyspace.FlushAll()",
			check: "has no key stray",
		},
		{
			step: "full", teaches: "without a shared history, the master sends a snapshot",
			bug: "the master accepts any ID", file: "machine/repl/history.go",
			right: "!equalFold(id, h.ID) && (!equalFold(id, h.ID2) || offset > h.Second)", wrong: `id == "?"`,
			check: "a full resync has given",
		},
		{
			step: "reconnect", teaches: "a replica continues after a broken link",
			bug: "a replica forgets its history", file: "machine/repl/master_link.go",
			right: `f.logRoutine("Connection with master lost.")`, extra: "f.canPsync = false",
			check: "has got a partial resync",
		},
		{
			step: "short-break", teaches: "a replica's snapshot includes the ID and the offset",
			bug: "a restarted replica asks for everything", file: "internal/part/replication/cmd_replication.go",
			right: "rep.Step(repl.Recovered{})",
			check: "got a partial resync",
		},
		{
			step: "long-break", teaches: "an offset before the backlog costs a full resync",
			bug: "the master continues where it can", file: "internal/part/replication/master.go",
			right: "why := rep.history.PsyncRefusal(",
			extra: "if b := rep.master.backlog; b != nil { offset = max(offset, b.FirstOffset()) }",
			check: "has got a full resync",
		},
		{
			step: "promote", teaches: "a promoted replica keeps the old ID",
			bug: "the old ID is forgotten", file: "machine/repl/follower.go",
			after: "h.Shift(f.node.NewID())", right: "f.emit(RoleChanged{})", extra: "h.Restart(h.ID)",
			check: "the answer is: a partial resync|beside the old one",
		},
		{
			step: "promote", teaches: "a promoted replica takes a new ID",
			bug: "the ID stays", file: "machine/repl/follower.go",
			after: "h.Shift(f.node.NewID())", right: "f.node.NewID()", wrong: "h.ID",
			check: "with a new ID",
		},
		{
			step: "promote", teaches: "a replica that is ahead can't continue",
			bug: "the old ID has no limit", file: "machine/repl/history.go",
			right: "offset > h.Second", wrong: "false",
			check: "node-3 replicates node-2",
		},
	}
}

func replicaMessagesClaims() []claim {
	return []claim{
		{
			step: "full", teaches: "a replica without a history sends PSYNC ? -1",
			bug: "it offers its own ID", file: "machine/repl/follower.go",
			right: "!in.Starting", wrong: "true",
			check: "after asking for a snapshot",
		},
		{
			step: "stream", teaches: "the offset grows by the bytes sent",
			bug: "the offset grows by twice as much", file: "internal/part/replication/master.go",
			after: "rep.history.Offset += ", right: "int64(len(p))", wrong: "2 * int64(len(p))",
			check: "grown by the bytes sent",
		},
		{
			step: "stream", teaches: "the master puts a write into its backlog",
			bug: "the backlog keeps nothing", file: "machine/repl/backlog.go",
			right: "min(b.histLen+len(p), b.size)", wrong: "0",
			check: "in the backlog",
		},
		{
			step: "partial", teaches: "a replica that returns gets only the rest",
			bug: "a restarted replica asks for everything", file: "internal/part/replication/cmd_replication.go",
			right: "rep.Step(repl.Recovered{})",
			check: "got a partial resync",
		},
		{
			step: "partial", teaches: "the ID must be the master's",
			bug: "the master accepts any ID", file: "machine/repl/history.go",
			right: "!equalFold(id, h.ID) && (!equalFold(id, h.ID2) || offset > h.Second)", wrong: `id == "?"`,
			check: "by the replication ID",
		},
		{
			step: "handshake", teaches: "a replica tests the link with PING",
			bug: "it sends another command first", file: "machine/repl/handshake.go",
			after: `return [][]string{{"PING"}}`, right: `"PING"`, wrong: `"REPLCONF"`,
			check: "after PING",
		},
		{
			step: "handshake", teaches: "a replica introduces itself with REPLCONF",
			bug: "it names no port", file: "machine/repl/handshake.go",
			right: `add("REPLCONF listening-port", "REPLCONF", "listening-port", strconv.Itoa(h.Port))`,
			check: "after PING, REPLCONF",
		},
		{
			step: "heartbeat", teaches: "a replica reports its offset every second",
			bug: "heartbeats come every 3 s", file: "internal/part/replication/replication.go",
			right: "rep.sendAck()", extra: "if m.cronSeconds%3 != 0 { m.cronSeconds++; return }",
			check: "each second",
		},
		{
			step: "heartbeat", teaches: "the master sends a write only once",
			bug: "it drops a replica that stays behind", file: "internal/part/replication/cmd_replconf.go",
			right: "l.ackOffset = max(l.ackOffset, offset)",
			extra: "if offset == l.ackOffset && offset < rep.history.Offset { c.CloseAsync() }",
			check: "a new write once",
		},
		{
			step: "by-hand", teaches: "slaveof no one promotes a replica",
			bug: "the command does nothing", file: "internal/part/replication/cmd_replication.go",
			right: "rep.Step(repl.Unfollow{})",
			check: "node-2 is a master",
		},
		{
			step: "by-hand", teaches: "config rewrite saves the new roles",
			bug: "the directive keeps the old master", file: "internal/part/replication/replica.go",
			right: "rep.updateReplicaOf()",
			check: "have the new roles",
		},
	}
}

func arrangeReplicasClaims() []claim {
	return []claim{
		{
			step: "heartbeat", teaches: "each replica sends a heartbeat every second",
			bug: "heartbeats come every 3 s", file: "internal/part/replication/replication.go",
			right: "rep.sendAck()", extra: "if m.cronSeconds%3 != 0 { m.cronSeconds++; return }",
			check: "every second",
		},
		{
			step: "heartbeat", teaches: "lag is the number of seconds since the last heartbeat",
			bug: "INFO always says lag 0", file: "internal/part/replication/replication.go",
			right: "rep.replicaLagSeconds(l)", wrong: "0",
			check: "gets a heartbeat",
		},
		{
			step: "star", teaches: "the master sends every write to each replica",
			bug: "only the first replica gets writes", file: "internal/part/replication/master.go",
			after: "func (rep *Shell) feedStream", right: "l.c.AfterPush()",
			extra: "if l != rep.master.replicaLinks[0] { l.nextOffset += int64(len(p)); continue }",
			check: "GET hello on node-[23]",
		},
		{
			step: "tree", teaches: "a replica passes writes on",
			bug: "a replica feeds no replicas", file: "internal/part/replication/master.go",
			after: "func (rep *Shell) feedStream", right: "l.c.AfterPush()",
			extra: "if rep.IsReplica() { l.nextOffset += int64(len(p)); continue }",
			check: "GET hello on node-3",
		},
		{
			step: "detach", teaches: "a replica is read-only by default",
			bug: "replicas take writes", file: "internal/part/dispatch/refusals.go",
			right: "s.ReplicaReadOnly", wrong: "false",
			check: "was read-only",
		},
		{
			step: "detach", teaches: "a detached replica keeps its data",
			bug: "it drops its data", file: "internal/part/replication/cmd_replication.go",
			right: "rep.Step(repl.Unfollow{})", extra: "rep.Keyspace.FlushAll()",
			check: "keeps hello",
		},
		{
			step: "switch", teaches: "a full resync replaces all data",
			bug: "the replica keeps its keys", file: "internal/part/replication/receive_snapshot.go",
			right: "rep.Keyspace.FlushAll()",
			check: "has no key stray",
		},
		{
			step: "partial", teaches: "a replica that returns gets only the missing bytes",
			bug: "every resync is full", file: "internal/part/replication/master.go",
			right: "rep.history.PsyncRefusal(id, offset, rep.master.backlog)", wrong: `"lack of backlog"`,
			check: "a partial resync",
		},
		{
			step: "lag", teaches: "the offsets show what a replica lacks",
			bug: "the master lists what it has sent", file: "internal/part/replication/replication.go",
			right: "l.ackOffset", wrong: "rep.history.Offset",
			check: "has a lower offset",
		},
		{
			step: "min-replicas", teaches: "a replica without heartbeats does not count",
			bug: "every connected replica counts", file: "internal/part/replication/master.go",
			right: "rep.replicaLagSeconds(l) <= rep.Settings.MinReplicasLag", wrong: "true",
			check: "with NOREPLICAS",
		},
		{
			step: "min-replicas", teaches: "the required number of replicas is enough",
			bug: "the master needs one replica more", file: "internal/part/dispatch/refusals.go",
			right: "d.Replication.CountGoodReplicas() < s.MinReplicas",
			wrong: "d.Replication.CountGoodReplicas() <= s.MinReplicas",
			check: "with NOREPLICAS",
		},
	}
}
