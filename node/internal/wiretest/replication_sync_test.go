package wiretest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"redislab/node/resp"
	"redislab/node/testkit/testset"
)

// freeze stops a server as SIGSTOP does; thaw lets it go on. What arrives meanwhile is found in one go.
func (a *scenarioServer) freeze() {
	if a.node != nil {
		a.node.Pause()
		return
	}
	a.p.t.Helper()
	pid, err := strconv.Atoi(a.info("server")["process_id"])
	if a.pid = pid; err == nil {
		err = pauseProcess(pid)
	}
	if err != nil {
		a.p.t.Fatal(err)
	}
}

func (a *scenarioServer) thaw() {
	if a.node != nil {
		a.node.Resume()
		return
	}
	if err := resumeProcess(a.pid); err != nil {
		a.p.t.Error(err)
	}
}

// awaitReplicaState waits until replica number i is in a state.
func (a *scenarioServer) awaitReplicaState(i int, state string) {
	a.p.t.Helper()
	eventually(a.p.t, fmt.Sprintf("%s: replica %d", a.name, i), func() error {
		if line := a.info("replication")["slave"+strconv.Itoa(i)]; !strings.Contains(line, "state="+state+",") {
			return fmt.Errorf("%q, want %s", line, state)
		}
		return nil
	})
}

// fillBeyondSocketBuffers fills a server with more than sockets can hold, which is some 10 MB.
func (a *scenarioServer) fillBeyondSocketBuffers() {
	a.mustDo("CONFIG", "SET", "rdbcompression", "no")
	a.mustDo("DEBUG", "POPULATE", "200", "key", "100000")
}

func TestTwoReplicasShareOneSnapshot(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		args []string
	}{
		{"on disk", []string{"--repl-diskless-sync", "no", "--rdb-key-save-delay", "1000000"}}, // a second, for the other one to come
		{"diskless, delayed", []string{"--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "1"}},
		{"diskless, as soon as there are two", []string{
			"--repl-diskless-sync",
			"yes",
			"--repl-diskless-sync-delay",
			"3600",
			"--repl-diskless-sync-max-replicas",
			"2",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m := p.start("m", c.args...)
				m.do("SET", "k", "v")
				one, two := m.connectFakeReplica(), m.connectFakeReplica()
				one.ask("REPLCONF capa eof capa psync2")
				two.ask("REPLCONF capa eof capa psync2")
				m.freeze()
				one.send("PSYNC ? -1\r\n")
				two.send("PSYNC ? -1\r\n")
				m.thaw()
				p.recordf("%s", one.readLine())
				p.recordf("%s", two.readLine())
				// Only together do they get it all: the slowest sets the pace.
				size := len(one.takeRDB())
				p.recordf("both get the same file: %v", size == len(two.takeRDB()))
				m.mustDo("SET", "k", "v2")
				p.recordf("%q", one.streamUntil("v2"))
				p.recordf("%q", two.streamUntil("v2"))
				m.recordInfoFields("stats", "sync_full", "total_forks")
			})
		})
	}
}

func TestLateReplicaWaitsForTheNextSnapshot(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--repl-diskless-sync", "yes")
		m.fillBeyondSocketBuffers()
		one, two := m.connectFakeReplica(), m.connectFakeReplica()
		one.ask("REPLCONF capa eof capa psync2")
		two.ask("REPLCONF capa eof capa psync2")
		one.ask("PSYNC ? -1")
		two.send("PSYNC ? -1\r\n")
		m.awaitField("replication", "connected_slaves", "2")
		m.awaitReplicaState(0, "wait_bgsave")
		m.awaitReplicaState(1, "wait_bgsave")
		m.do("BGSAVE")
		m.do("SAVE")
		m.recordInfoFields("persistence", "rdb_bgsave_in_progress")
		// A word now and then keeps it from giving up.
		if b, err := two.r.ReadByte(); b != '\n' || err != nil {
			p.t.Errorf("got %q, %v, want a newline", b, err)
		}
		m.mustDo("SET", "meanwhile", "1")
		first := len(one.takeRDB())
		p.recordf("%s", two.readLine())
		p.recordf("the second one is larger: %v", len(two.takeRDB()) > first)
		m.mustDo("SET", "k", "v2")
		p.recordf("%q", one.streamUntil("v2"))
		p.recordf("%q", two.streamUntil("v2"))
		m.recordInfoFields("stats", "sync_full", "total_forks")
	})
}

func TestReplicaDisconnectsDuringSync(t *testing.T) {
	t.Parallel()
	for _, diskless := range []string{"yes", "no"} {
		t.Run("diskless "+diskless, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m, r := p.start("m", "--repl-diskless-sync", diskless), p.start("r")
				m.fillBeyondSocketBuffers()
				c := m.connectFakeReplica()
				c.ask("REPLCONF capa eof capa psync2")
				c.ask("PSYNC ? -1")
				c.readLine() // the snapshot has begun to flow
				c.Close()
				m.awaitField("replication", "connected_slaves", "0")
				m.awaitBgsave()
				m.recordInfoFields("persistence", "rdb_last_bgsave_status")
				r.replicateFrom(m)
				m.awaitReplicasSynced(r)
				p.recordf("same data: %v", fmt.Sprint(m.mustDo("DEBUG", "DIGEST")) == fmt.Sprint(r.mustDo("DEBUG", "DIGEST")))
				m.recordInfoFields("stats", "sync_full")
				m.recordInfoFields("persistence", "rdb_saves", "rdb_changes_since_last_save")
				p.recordf("time known: %v", m.info("persistence")["rdb_last_bgsave_time_sec"] != "-1")
			})
		})
	}
}

// TestSlowReplicaOverItsLimit does not read while the master is written to.
func TestSlowReplicaOverItsLimit(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"during the sync", "online"} {
		t.Run(when, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				m := p.start("m", "--repl-diskless-sync", "no", "--client-output-buffer-limit", "replica 2mb 0 0")
				c := m.connectFakeReplica()
				if when == "during the sync" {
					m.fillBeyondSocketBuffers()
					c.ask("PSYNC ? -1")
					m.awaitReplicaState(0, "send_bulk")
				} else {
					c.ask("PSYNC ? -1")
					c.takeRDB()
					m.awaitReplicaState(0, "online")
				}
				eventually(p.t, "the replica is dropped", func() error {
					m.mustDo("SET", "k", strings.Repeat("x", 500_000))
					if m.info("replication")["connected_slaves"] != "0" {
						return errors.New("it is still there")
					}
					return nil
				})
				m.do("PING")
			})
		})
	}
}

func TestSilentLinksTimeOut(t *testing.T) {
	t.Parallel()
	t.Run("by the replica", func(t *testing.T) {
		compareScenario(t, func(p *scenarioRun) {
			m, r := p.start("m"), p.start("r", "--repl-timeout", "2")
			r.replicateFrom(m)
			m.awaitReplicasSynced(r)
			m.awaitField("stats", "sync_partial_ok", "1") // the master never pings: it came back
			m.awaitReplicasSynced(r)
			m.recordInfoFields("stats", "sync_full")
		})
	})
	t.Run("by the master", func(t *testing.T) {
		compareScenario(t, func(p *scenarioRun) {
			m := p.start("m", "--repl-timeout", "2")
			c := m.connectFakeReplica()
			c.ask("PSYNC ? -1")
			c.takeRDB()
			_, err := io.ReadAll(c.r)
			p.recordf("%v", err)
			m.awaitField("replication", "connected_slaves", "0")
		})
	})
	t.Run("during a diskless sync", func(t *testing.T) {
		compareScenario(t, func(p *scenarioRun) {
			m := p.start("m", "--repl-timeout", "2", "--repl-diskless-sync", "yes")
			m.fillBeyondSocketBuffers()
			c := m.connectFakeReplica()
			c.ask("REPLCONF capa eof")
			c.ask("PSYNC ? -1")
			m.awaitReplicaState(0, "wait_bgsave")
			m.awaitField("replication", "connected_slaves", "0")
			m.awaitBgsave()
		})
	})
}

// startFakeMaster answers the handshake of replicas; then serve has the connection.
func (p *scenarioRun) startFakeMaster(serve func(conn net.Conn, r *bufio.Reader, request string)) *scenarioServer {
	p.t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		p.t.Fatal(err)
	}
	ended := make(chan struct{})
	p.t.Cleanup(func() { ln.Close(); <-ended })
	go func() {
		defer close(ended)
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			p.answerHandshake(conn, serve)
			conn.Close()
		}
	}()
	a := &scenarioServer{p: p, name: "pretended", addr: ln.Addr().String()}
	p.actors = append(p.actors, a)
	return a
}

func (p *scenarioRun) answerHandshake(conn net.Conn, serve func(conn net.Conn, r *bufio.Reader, request string)) {
	_ = conn.SetDeadline(time.Now().Add(testTimeout))
	r := bufio.NewReader(conn)
	for {
		words, err := readCommand(r)
		if err != nil {
			return
		}
		switch strings.ToUpper(words[0]) {
		case "PING":
			_, err = io.WriteString(conn, "+PONG\r\n")
		case "PSYNC", "SYNC":
			serve(conn, r, strings.Join(words, " "))
			return
		default:
			_, err = io.WriteString(conn, "+OK\r\n")
		}
		if err != nil {
			return
		}
	}
}

// readCommand reads an array of bulk strings, or a line.
func readCommand(r *bufio.Reader) ([]string, error) {
	if first, err := r.Peek(1); err != nil || first[0] != '*' {
		line, lineErr := r.ReadString('\n')
		return strings.Fields(line + " ?"), errors.Join(err, lineErr)
	}
	v, err := resp.ReadValue(r)
	return v.Strings(), err
}

const someID = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"

func TestReplicaInTheMiddleOfItsSync(t *testing.T) {
	t.Parallel()
	for _, head := range []string{"", "\n\n$1000\r\nREDIS0010", "$EOF:" + someID + "\r\nREDIS0010"} {
		t.Run(head, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				r := p.start("r")
				r.do("SET", "old", "v")
				gate := make(chan struct{})
				m := p.startFakeMaster(func(conn net.Conn, _ *bufio.Reader, request string) {
					fmt.Fprintf(conn, "+FULLRESYNC %s 77\r\n%s", someID, head)
					<-gate
				})
				defer close(gate)
				r.replicateFrom(m)
				r.awaitField("replication", "master_sync_in_progress", "1")
				if head != "" {
					r.awaitField("replication", "master_sync_read_bytes", "9")
				}
				r.recordReplication()
				r.do("GET", "old")
				r.do("CONFIG", "SET", "replica-serve-stale-data", "no")
				r.do("GET", "old")
				c := r.connectFakeReplica()
				c.ask("PSYNC ? -1")
				r.do("FAILOVER")
				// Called off, it is the master it was, with its data and a new ID.
				r.do("REPLICAOF", "NO", "ONE")
				r.do("GET", "old")
				r.recordInfoFields("replication", "role", "master_repl_offset", "second_repl_offset")
				r.recordFileNames()
			})
		})
	}
}

// TestSubReplicasDuringASync reports how long those below stay connected while their master gets another data set.
func TestSubReplicasDuringASync(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		r, sub := p.start("r"), p.start("sub")
		r.do("SET", "old", "v")
		sub.replicateFrom(r)
		r.awaitReplicasSynced(sub)
		gate := make(chan struct{})
		m := p.startFakeMaster(func(conn net.Conn, _ *bufio.Reader, request string) {
			fmt.Fprintf(conn, "+FULLRESYNC %s 77\r\n$1000\r\nREDIS0010", someID)
			<-gate
		})
		defer close(gate)
		r.replicateFrom(m)
		r.awaitField("replication", "master_sync_read_bytes", "9")
		r.recordInfoFields("replication", "connected_slaves", "repl_backlog_active", "master_replid", "master_repl_offset")
		sub.do("GET", "old")
		sub.recordInfoFields("replication", "master_link_status") // nothing has changed for it so far
		r.do("REPLICAOF", "NO", "ONE")
		r.awaitReplicasSynced(sub)
		r.recordInfoFields("stats", "sync_full", "sync_partial_ok")
	})
}

// TestRawAcknowledgements asks a replica how far it is.
func TestRawAcknowledgements(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		source, r := p.start("source"), p.start("r")
		source.do("SET", "k", "v")
		conn := source.connectFakeReplica()
		conn.ask("PSYNC ? -1")
		rdb := conn.takeRDB()
		conn.Close()
		acks := make(chan string)
		m := p.startFakeMaster(func(conn net.Conn, rd *bufio.Reader, request string) {
			fmt.Fprintf(conn, "+FULLRESYNC %s 1000\r\n$%d\r\n%s", someID, len(rdb), rdb)
			next := func(want string) {
				for {
					words, err := readCommand(rd)
					if err != nil {
						acks <- err.Error()
						return
					}
					if line := strings.Join(words, " "); line == want {
						acks <- line
						return
					}
				}
			}
			next("REPLCONF ACK 1000") // once a second
			const getack = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n"
			_, _ = io.WriteString(conn, "*1\r\n$4\r\nPING\r\n"+getack)
			next("REPLCONF ACK 1014")
			_, _ = io.WriteString(conn, "*1\r\n$5\r\nMULTI\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n")
			acks <- "half a transaction"
			_, _ = io.WriteString(conn, "*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$1\r\n2\r\n*1\r\n$4\r\nEXEC\r\n"+getack)
			next(fmt.Sprintf("REPLCONF ACK %d", 1014+37+15+27+27+14))
			_, _ = rd.ReadByte()
		})
		r.replicateFrom(m)
		p.recordf("%s", <-acks)
		p.recordf("%s", <-acks)
		p.recordf("%s", <-acks)
		p.recordf("%s", <-acks)
		r.do("GET", "b")
		r.recordInfoFields(
			"replication",
			"master_replid",
			"master_repl_offset",
			"slave_repl_offset",
			"slave_read_repl_offset",
			"repl_backlog_first_byte_offset",
			"repl_backlog_histlen",
		)
		r.do("REPLICAOF", "NO", "ONE")
	})
}

// TestUnusualAnswersToPsync plays masters that cannot, will not, or do not know how to.
func TestUnusualAnswersToPsync(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, answer string }{
		{"no link to its own master", "-NOMASTERLINK Can't SYNC while not connected with my master\r\n"},
		{"loading", "-LOADING Redis is loading the dataset in memory\r\n"},
		{"unknown command", "-ERR unknown command 'PSYNC'\r\n"},
		{"nonsense", "+HELLO\r\n"},
		{"an error instead of the RDB", "+FULLRESYNC " + someID + " 1\r\n-ERR no memory\r\n"},
		{"no RDB", "+FULLRESYNC " + someID + " 1\r\nhello\r\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				r := p.start("r")
				r.do("SET", "old", "v")
				requests := make(chan string, 100)
				var asked atomic.Int32
				note := func(request string) (last bool) {
					requests <- request
					return asked.Add(1) >= 3
				}
				m := p.startFakeMaster(func(conn net.Conn, rd *bufio.Reader, request string) {
					if last := note(request); last { // no answer: what is looked at below is in rest
						_, _ = rd.ReadByte()
						return
					}
					if request == "SYNC" {
						return
					}
					_, _ = io.WriteString(conn, c.answer)
					if words, err := readCommand(rd); err == nil && words[0] != "?" { // a sign of life says nothing
						note(strings.Join(words, " "))
					}
				})
				r.replicateFrom(m)
				for range 3 { // as long as nothing was loaded, the next PSYNC offers what the first one did
					p.recordf("%s", <-requests)
				}
				r.recordInfoFields("replication", "role", "master_link_status")
				r.do("REPLICAOF", "NO", "ONE")
				r.do("PING")
			})
		})
	}
}

// TestLogOfFailedSyncsLikeRedis wants the words in the log that people look for.
func TestLogOfFailedSyncsLikeRedis(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ answer, want string }{
		{"", "Master did not reply to PSYNC, will try later"},
		{"+FULLRESYNC " + someID + " 1\r\n$100\r\nREDIS", "I/O error trying to sync with MASTER: connection lost"},
		{"+FULLRESYNC " + someID + " 1\r\n-ERR no memory\r\n", "MASTER aborted replication with an error: ERR no memory"},
	} {
		t.Run(c.want, func(t *testing.T) {
			compareScenario(t, func(p *scenarioRun) {
				r := p.start("r", "--logfile", "log")
				r.replicateFrom(p.startFakeMaster(func(conn net.Conn, _ *bufio.Reader, _ string) {
					_, _ = io.WriteString(conn, c.answer)
				}))
				eventually(p.t, "the log says why", func() error {
					text, err := os.ReadFile(filepath.Join(r.dir, "log"))
					if err == nil && !strings.Contains(string(text), " # "+c.want+"\n") {
						err = fmt.Errorf("not in %s", text)
					}
					return err
				})
				r.do("REPLICAOF", "NO", "ONE")
			})
		})
	}
}

// TestChainedReplicaKeepsTheDatabase syncs a replica's replica while the master's stream is in another database than the
// first: no SELECT follows.
func TestChainedReplicaKeepsTheDatabase(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	p := &scenarioRun{t: t, kind: ourServer, ids: map[string]string{}}
	m, r, s := p.start("m"), p.start("r"), p.start("s")
	r.replicateFrom(m)
	m.awaitReplicasSynced(r)
	m.mustDo("SELECT", "3")
	m.mustDo("SET", "k", "1")
	m.awaitReplicasSynced(r)
	s.replicateFrom(r)
	r.awaitReplicasSynced(s)
	m.mustDo("SET", "k", "2")
	m.awaitReplicasSynced(r)
	r.awaitReplicasSynced(s)
	s.mustDo("SELECT", "3")
	if got := s.mustDo("GET", "k"); got != "2" {
		t.Errorf("the replica's replica has %v in database 3, want 2", got)
	}
}
