//go:build !race

package store

const poisonSpares = false
