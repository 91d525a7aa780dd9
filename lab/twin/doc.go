// Package twin builds a lab's topology from the files of a real deployment, and finds out for `whatif` which single
// failures it survives.
//
//	tw, err := twin.Load(twin.Options{}, "conf")
//	topology, err := tw.Topology()
//	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) { … })
//
// A twin takes roles, places, slots, versions, faults and every setting that our node acts on. Scripts and paths never reach it,
// passwords become stand-ins, and an address is at most the label of a host.
//
// Anything that package evidence reads can be input, and so can Compose files and Helm values. The package ignores the
// environment. It opens only the input, its base or override file, and what a named file refers to within its folder.
//
// The manual is lab/docs/WHATIF.md. It has the rules for each kind of input, the failures, the JSON and the limits.
//
// The manual doesn't show this package's names, so it promises nothing.
package twin
