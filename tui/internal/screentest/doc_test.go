// Package screentest tests the pictures, widgets and pages of the terminal program through their exported names, and has no code of its own.
// A file's name begins with the package that it tests, and testdata has a folder of golden screens for each; go test -update rewrites them.
//
// These packages share one test binary because each binary that holds a page takes seconds to compile and link.
package screentest
