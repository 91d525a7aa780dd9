// Package explore searches for the faults that a program doesn't survive. It makes schedules of faults from a seed, has them played beside the program
// in simulated time, reduces one that fails to the fewest steps, and explains it. Tests use it through inproc.Explore:
//
//	inproc.Explore(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
//		s := orders.Open(l.FailoverClient(lab.MyMaster))
//		placed := s.PlaceMany(t.Context(), 100)
//		l.Settle(t)
//		s.MustHave(t, placed)
//	}, explore.Within(explore.Minority))
//
// The manual is lab/EXPLORE.md.
//
// The package has two halves, which run in different processes. [Search] decides what to try and sends each [Job] to a [Pool] of workers. In a worker,
// [Serve] receives the job and a [Run] plays it in a lab. A process can have only one simulation at a time, and a program that panics or hangs ends only its
// worker.
package explore
