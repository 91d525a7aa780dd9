package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/backend/conformance"
	"redislab/lab/inproc"
)

func TestKilled(t *testing.T) {
	conformance.Killed(t, func(testing.TB) lab.Backend { return inproc.New() })
}
