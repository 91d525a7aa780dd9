package lab_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
)

// startExampleLab does what lab.Run does in a test.
func startExampleLab(t lab.Topology) *lab.Lab {
	ctx := context.Background()
	l, err := lab.Start(ctx, t, inproc.New())
	if err != nil {
		panic(err)
	}
	if err := l.WaitReady(ctx); err != nil {
		panic(err)
	}
	return l
}

func Example() {
	ctx := context.Background()
	l := startExampleLab(lab.OneToMany(2)) // in a test: lab.Run(t, lab.OneToMany(2), inproc.New())
	defer l.Close()
	master, replica := l.MustNode("node-1"), l.MustNode("node-2")

	fmt.Println(replica.Kill())
	fmt.Println(master.Client().Set(ctx, "k", "v", 0).Err())
	fmt.Println(replica.Restart(ctx))
	fmt.Println(l.WaitReady(ctx))
	fmt.Println(replica.Client().Get(ctx, "k").Result())
	// Output:
	// <nil>
	// <nil>
	// <nil>
	// <nil>
	// v <nil>
}

// A master that is cut off from its replica still acknowledges writes. They are lost when the replica takes over.
func ExampleLedger() {
	ctx := context.Background()
	l := startExampleLab(lab.OneToOne())
	defer l.Close()
	master, replica, g := l.MustNode("node-1"), l.MustNode("node-2"), l.Ledger()

	_ = l.Cut("node-1", "node-2", lab.ReplicationLink)
	for range 3 {
		if _, err := g.Push(ctx, master.Client(), "orders"); err != nil {
			fmt.Println(err)
		}
	}
	_ = master.Kill()
	_ = replica.Do(ctx, "REPLICAOF", "NO", "ONE").Err()
	if err := g.Verify(ctx, replica.Client()); err != nil {
		fmt.Println(err)
	}
	r := g.Report()
	fmt.Println(r.Acknowledged, "acknowledged,", r.Lost, "lost")
	// Output: 3 acknowledged, 3 lost
}

func ExampleLab_NewObserver() {
	ctx := context.Background()
	l := startExampleLab(lab.OneToOne())
	defer l.Close()

	o := l.NewObserver()
	c := o.Client(l.MustNode("node-2"))
	c.Get(ctx, "k")
	c.Set(ctx, "k", 1, 0)
	fmt.Println(o.Seen().Failed, "failed:", o.Seen().Errors)
	// Output: 1 failed: map[READONLY:1]
}

// In simulated time, the same failover takes milliseconds, even with Sentinel's default of half a minute until a master counts as down:
// see inproc.Simulate.
func ExampleFailovers() {
	ctx := context.Background()
	l := startExampleLab(lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500")))
	defer l.Close()
	old := l.MustNode("node-1")

	_ = old.Kill()
	now, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr())
	if err != nil {
		fmt.Println(err) // it says which rule prevents a failover, and at which sentinel
		return
	}
	f := lab.Failovers(l.Events(), lab.MyMaster)[0]
	patience, _ := f.Between(lab.StageFault, lab.StageSDown)
	fmt.Println(now.ID(), "is the master;", old.ID(), "was missed after", patience)
}

func ExampleLab_Cut() {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	l := startExampleLab(lab.Single())
	defer l.Close()

	fmt.Println(l.Cut("node-1", "slave"))
	fmt.Println(l.Cut("node-1", lab.ClientEnd))
	err := l.MustNode("node-1").Do(ctx, "PING").Err() // nothing comes back
	fmt.Println(lab.ErrorKind(err), errors.Is(ctx.Err(), context.DeadlineExceeded))
	// Output:
	// fault "cut node-1 slave": no node "slave" in this lab, which has [node-1]; "*" stands for all nodes, "client" for clients
	// <nil>
	// timeout true
}
