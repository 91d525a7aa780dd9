package explore

// InProcessTime simulates time for a whole worker process, and gives the nodes real ports. The program may then hold a mutex while it
// waits, run servers on loopback TCP, and dial the nodes itself. Time doesn't wait for other processes.
//
// inproc.Explore, Search and Replay switch to it by themselves when a run stalls; the option saves them the stalls. They build the test
// again with Go's tag faketime, which needs Linux, the go tool and sources that build without cgo. [InRealTime] takes precedence.
func InProcessTime() Option { return func(s *Settings) { s.ProcessTime = true } }

// inBubble reports whether the run is in a synctest bubble, where all clients use the lab's dialer and must not wait with a mutex held.
func (r *Run) inBubble() bool { return !r.isRealTime && !r.settings.ProcessTime }
