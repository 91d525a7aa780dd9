package explore

// InProcessTime simulates time for a whole worker process, and gives the nodes real ports. The program may then hold
// a mutex while it waits, run servers on loopback TCP, and dial the nodes itself.
//
// inproc.Explore, Search and Replay switch to it by themselves when a run stalls; the option saves them the stalls.
// [InRealTime] takes precedence. Process time builds the test again with Go's undocumented tag faketime, and has
// these limits:
//
//   - It needs Linux, the go tool, and code that builds without cgo. The first build is slow.
//   - The race detector and coverage don't work.
//   - The clock doesn't wait for other processes, such as a database.
//   - TCP keepalive doesn't fire.
//   - Busy loops, blocking system calls and signal.Notify stop the clock.
//   - A run that takes more than a real minute is not judged.
func InProcessTime() Option { return func(s *Settings) { s.ProcessTime = true } }

// inBubble reports whether the run is in a synctest bubble, where all clients use the lab's dialer and must not wait with a mutex held.
func (r *Run) inBubble() bool { return !r.isRealTime && !r.settings.ProcessTime }
