package expect

import (
	"context"

	"redislab/exercises/kit"
)

// Stored returns a check of a value that the lab has stored.
func Stored[T any](key kit.Key[T], en, zh string, probe func(r *kit.Run, v T) (seen string, err error)) kit.Check {
	return That(en, zh, Using(key, func(_ context.Context, r *kit.Run, v T) (string, error) {
		r.CiteSource(kit.FromRecords)
		return probe(r, v)
	}))
}

// AnswerByValue answers a question with a value that the lab has stored.
func AnswerByValue[T any](key kit.Key[T], is func(T) bool, yes, no string) func(context.Context, *kit.Run) (string, error) {
	return func(_ context.Context, r *kit.Run) (string, error) {
		v, err := key.Get(r)
		return Either(is(v), yes, no), err
	}
}

// Either returns the key of one of two choices.
func Either(first bool, a, b string) string {
	if first {
		return a
	}
	return b
}
