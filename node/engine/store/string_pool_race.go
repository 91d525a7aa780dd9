//go:build race

package store

const poisonRecycledStrings = true
