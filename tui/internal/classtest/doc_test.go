// Package classtest tests the parts of a class through their exported names: its plan, the roster, the teacher's screen, the web page and the
// report. It has no code of its own. A file's name begins with the package that it tests.
//
// These packages share one test binary because each would take seconds to compile and link.
package classtest
