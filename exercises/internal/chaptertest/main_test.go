package chaptertest

import (
	"slices"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"redislab/exercises/kit"
	"redislab/node/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	logging.Disable() // the tests break connections on purpose
	m.Run()
}

const node1, node2, node3 = "node-1", "node-2", "node-3"

func lessonByID(all []kit.Exercise, id string) kit.Exercise {
	return all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
}
