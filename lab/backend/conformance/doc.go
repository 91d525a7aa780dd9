// Package conformance is the test suite that every backend of a lab must pass, so that a lesson means the same wherever it runs:
//
//	func TestConformance(t *testing.T) {
//		conformance.Run(t, conformance.Subject{New: func(testing.TB) lab.Backend { return inproc.New() }})
//	}
//
// A case is skipped if the backend lacks a capability that it needs.
//
// This package has no tests because it is a test suite. The tests of package inproc run it.
//
// The manual doesn't show this package's names, so it promises nothing.
package conformance
