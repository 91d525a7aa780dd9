package program_test

import (
	"io"
	"net"
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

func TestMain(m *testing.M) { lessontest.Main(m) }

func TestUnstartedNodeHasNoPast(t *testing.T) {
	ex := kit.Exercise{Topology: func() lab.Topology { return lab.Single().With(lab.Set("hz", "20")) }}
	lessontest.OnBench(t, ex, func(t *testing.T, b lessontest.Bench) {
		b.At("node-1", "SET a 1", "SAVE")
		b.Do(program.Unstarted("hz", "node-1"))
		b.Holds(expect.Down("node-1"), "no answer")
		b.Do(kit.Lines(program.Append("node-1/redis.conf", "databases 3"), program.Server("node-1")))
		b.Holds(expect.NoKey("node-1", "a"), expect.Nil)
		b.Holds(expect.Config("node-1", "hz", "10"), "10")
		b.Holds(expect.Config("node-1", "databases", "3"), "3")
		b.Holds(expect.Config("node-1", "daemonize", "yes"), "yes")
		b.Holds(expect.Config("node-1", "pidfile", "redis.pid"), "redis.pid")
	})
}

func TestChecksReadTheOutputOfRedisCLI(t *testing.T) {
	ex := kit.Exercise{Topology: func() lab.Topology { return lab.Cluster(3, 0) }}
	lessontest.OnBench(t, ex, func(t *testing.T, b lessontest.Bench) {
		add := program.AddNode("node-2", "node-1")
		b.Do(program.Try(add))
		b.Holds(program.NotEmpty(add, "node-2"), "{addr:node-2} is not empty")
		b.Fails(program.NotEmpty(add, "node-3"), "the reason is not")

		b.Holds(program.CheckPasses("node-1"), "All 16384 slots covered")
		b.At("node-1", "CLUSTER SETSLOT 0 MIGRATING {id:node-2}")
		b.Fails(program.CheckPasses("node-1"), "")
	})
}

func TestServeAnswersUntilCancelled(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go program.Serve(t.Context(), ln, func(args []string) []byte { return []byte("+" + args[1] + "\r\n") })
	conn, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	const echo, empty = "*2\r\n$4\r\nECHO\r\n$2\r\nhi\r\n", "*0\r\n" // an empty command ends the connection
	if _, err := io.WriteString(conn, echo+echo+empty); err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(conn)
	if want := "+hi\r\n+hi\r\n"; string(got) != want {
		t.Errorf("replies = %q, %v; want %q", got, err, want)
	}
}
