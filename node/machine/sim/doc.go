// Package sim is a small deterministic simulator for tests. Its clock jumps from event to event, its network can delay, stall and cut traffic, and
// its processes can crash, pause and restart. All randomness comes from one seed, so every run is exactly reproducible.
//
//	w := sim.New(7)
//	a := w.AddHost("a", "127.0.0.1:9001", func(h *sim.Host) sim.Process { return newServer(h) })
//	a.Start()
//	w.Cut("127.0.0.1:9001", "127.0.0.1:9002")
//	w.Run(10 * time.Second)
//	fmt.Println(w.LogText())
//
// The state machines run here with the same inputs and outputs as in a real node: Sentinel wraps a sentinel.Machine, and Cluster wraps a
// cluster.Machine. Redis stands in for the servers that a sentinel monitors.
//
// The manual doesn't show this package's names, so it promises nothing.
package sim
