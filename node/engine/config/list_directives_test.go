package config

import (
	"testing"

	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

func TestConflineKnowsTheListDirectives(t *testing.T) {
	s := defaultOf(version.Redis70)
	for name, row := range s.rowByName {
		got, want := len(confline.Parse(name+` "a b"`).Args()) == 2, s.directives[row].flags&multiArg != 0
		if got != want {
			t.Errorf("%s: splits a quoted list: got %v, want %v", name, got, want)
		}
	}
}
