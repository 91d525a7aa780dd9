// Package leaftest tests small packages of lab through their exported names, and has no code of its own. A file's name begins with the
// package that it tests. They share one test binary because linking one for each takes far longer than their tests.
package leaftest
