package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/labtest"
)

func TestKilled(t *testing.T) {
	labtest.Killed(t, func(testing.TB) lab.Backend { return inproc.New() })
}
