// Package parttest tests the parts behind the screens through their exported names: sessions and saved tests, the commands without a
// terminal, the choice of ports, and a class's plan, roster, web page and report. It has no code of its own. A file's name begins with the
// package that it tests.
//
// These packages share one test binary because each would take seconds to compile and link.
package parttest
