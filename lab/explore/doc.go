// Package explore searches for faults that a program doesn't survive. It generates fault schedules from a seed and plays them against the
// program in simulated time. When one fails, it reduces the schedule to the fewest steps and explains it. Tests use it through inproc.Explore:
//
//	inproc.Explore(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
//		c := redis.NewFailoverClient(&redis.FailoverOptions{ // with your service's options, including its retries
//			MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs(), Dialer: l.Dialer("client"),
//		})
//		l.Adopt(c)
//		s := orders.Open(c)
//		placed := s.PlaceMany(t.Context(), 100)
//		l.Settle(t)
//		s.MustHave(t, placed)
//	}, explore.Within(explore.Minority))
//
// It tries single faults systematically first. With [InRealTime], it also runs programs that simulated time can't. The manual is lab/EXPLORE.md.
//
// The package has two halves, which run in different processes. [Search] decides what to try and sends each [Job] to a [Pool] of workers. In a
// worker, [Serve] receives the job and a [Run] plays it in a lab. Workers are processes because a process can run only one simulation at a
// time, and so that a program that panics or hangs takes down only its own worker.
//
// # Schedules
//
// A search tries its schedules in this order:
//
//   - The drill's standard failures come first, on each node that the program uses, as far as the faults and the budget allow
//     them.
//   - Single faults follow. Each kind strikes each role before and after each distinct command, and during subscriptions and
//     blocking reads. Together with the standard failures, they take up to two thirds of the schedules.
//   - Random combinations come last, often during an unreplicated write or a vote. To leave room for such moments, requests take
//     1 ms, and replication and bus messages 2 ms.
//   - If a node shares a host or zone with a sentinel, the master then freezes together with each sentinel in turn.
//     These schedules come on top of [Schedules]. They need [Pause], and [KillHost] or [KillZone].
//
// Faults are spread over the length of a run without faults. With ips=changing or disk=lost, three schedules kill nodes
// repeatedly, since the sentinels' stale entries do harm only when they add up.
//
// Some faults last long enough to outlast the timers of clients: until Settle, or for 150 s beyond the failure timeout. By
// default, [PowerOff] strikes only as such a fault, and only if the search also has [Kill] and [Pause]. If the topology has no
// automatic failover, only programs that call WaitRecovered get lasting faults.
//
// # Stalls and ports
//
//   - A simulated run counts as stalled after 2 minutes, or if one simulated second takes 10 s. It is then played again in
//     process time.
//   - In process time, the kernel may delay a large write, as BBR does. The clock can then run 250 ms ahead of that write, or
//     further once the sender has closed its socket.
//   - A search holds the nodes' real ports, so a client without the lab's dialer reaches no other server. Ports that the topology
//     names aren't held.
//
// # Limits of the report
//
// The report can't explain stale reads from a client-side cache. It explains a lost reply only if the client uses the lab's dialer.
// It blames no error from before the first fault. Of data races, it shows only the first.
//
// # A search on a busy machine
//
// In real time, a run may fail while the machine is more than a second late on the lab's clock. The search then repeats that run
// alone, unless the program was clearly stuck. If the run passes, the search goes on with half as many copies at a time. If it
// fails and is late again, the search stops and reports an overloaded machine.
//
// # The drill
//
// The manual of [Drill] is lab/DRILL.md. It leaves out these details:
//
//   - A script's activity is named by the beginning of its SHA1, as in "EVAL:e0e1f9 lock". Keys that aren't regular by themselves
//     count together as "*".
//   - Two threads with the same command and key pattern are one activity, unless they wait on their connections.
//   - An activity is back when it works on each shard, at the right node and database, with as many waiting connections as
//     before. Its delay includes its own interval.
//   - To judge only the required activities, ignore "*". With repeated plays, "(1/3)" after a row says how often it failed.
//   - A row is also not judged if its fault couldn't be played, or if the program stopped without a fault.
//   - In a cluster, kill and power-off have a row for each of up to three masters.
//   - The drill sees attempts to connect to a dead node only after a row has failed, when it watches for three more seconds.
//   - A program may open 200 connections a second.
//   - A row is played again if it didn't pass while the machine was a second late, or if the machine was late enough to upset the
//     nodes. The drill then runs half as many copies at a time. If even one copy is too much, the remaining rows say "machine too
//     busy".
//
// redislab drill --json prints verdict and rows. A row has name, verdict, played, plays, failed_plays, codes, facts, reasons,
// advice and output. Its times are redis_back_seconds, program_back_seconds and delay_seconds, which are null if the program or
// Redis wasn't back. It lists activities in watched, unwatched, ignored and stuck.
package explore
