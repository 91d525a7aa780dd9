// Command tui is the program redislab, for `go run ./tui`. The same program is in tui/redislab.
// This package is only wiring; the tests of package cli cover it.
//
// # Life of a key press
//
// Package cli reads the flags, chooses a backend and starts package app, which owns the pages. The lesson's page turns a key into an
// action, and asks its session to carry that out on a lab. The page gets views and events back, and package topo draws them.
// Only package cli names backends.
//
// .github/ARCHITECTURE.md#tui has the groups of packages.
package main
