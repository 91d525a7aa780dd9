// Package examples has one plain test file for each topology. They use only the lab and go-redis, and are written to
// be copied.
//
//	go test ./lab/examples -v
//
// The manual doesn't show this package's names, so it promises nothing.
package examples
