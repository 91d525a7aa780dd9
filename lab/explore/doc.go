// Package explore is the fault search, which looks for faults that a program doesn't survive, and also plays the faults
// of `drill`. The search generates fault schedules from a seed and plays them against the program in simulated time.
// When one fails, it reduces the schedule to the fewest steps and explains it. Tests use it through inproc.Explore:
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
// It tries single faults systematically first. With [InRealTime], it also runs programs that simulated time can't. The manual is lab/docs/EXPLORE.md.
//
// The package has two halves, which run in different processes. [Search] decides what to try and sends each [Job] to a [Pool] of workers. In a
// worker, [Serve] receives the job and a [Run] plays it in a lab. Workers are processes because a process can run only one simulation at a
// time, and so that a program that panics or hangs takes down only its own worker.
//
// [Drill] plays a fixed list of failures against a long-running program instead. Its manual is lab/docs/DRILL.md.
//
// The order of a search's schedules is in lab/docs/EXPLORE.md#the-order-of-the-schedules.
package explore
