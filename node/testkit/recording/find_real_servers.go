package recording

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"redislab/node/base/product"
	"redislab/node/redis/version"
	"redislab/node/testkit/testset"
)

// ServersVariable is the environment variable that lists more real servers, as PATH lists folders.
const ServersVariable = "REDISLAB_TEST_SERVERS"

// Server returns the path of redis-server 7.0, or "" if there is none or this run uses no peers.
func Server() string { return ServerOf(version.Redis70) }

// ServerOf returns the path of a real server of a version, or "" if there is none or this run uses no peers. It looks on PATH and in
// [ServersVariable].
func ServerOf(v version.Version) string {
	if !testset.Full() {
		return ""
	}
	for _, name := range append([]string{"redis-server", "valkey-server"}, filepath.SplitList(os.Getenv(ServersVariable))...) {
		if path, err := product.LookReal(name); err == nil && versionOf(path) == v {
			return path
		}
	}
	return ""
}

// versionCache has the version of each program that was asked for it, by path.
var versionCache sync.Map

func versionOf(path string) version.Version {
	if v, asked := versionCache.Load(path); asked {
		return v.(version.Version)
	}
	out, _ := exec.Command(path, "--version").Output() // what doesn't run has no version
	v, _ := version.Of(string(out))
	versionCache.Store(path, v)
	return v
}

// RequireServer returns the path of redis-server 7.0, and skips the test if Server returns none.
func RequireServer(t testing.TB) string {
	t.Helper()
	return RequireServerOf(t, version.Redis70)
}

// RequireServerOf returns the path of a real server of a version, and skips the test if ServerOf returns none.
func RequireServerOf(t testing.TB, v version.Version) string {
	t.Helper()
	testset.NeedPeers(t)
	path := ServerOf(v)
	var missing error
	if path == "" && v != version.Redis70 {
		t.Skip(v.Title(), "is not among", ServersVariable) // CI has only 7.0
	} else if path == "" {
		missing = errors.New("redis-server is not on PATH, or is not 7.0: install that of Debian 12 to compare with the real one")
	}
	testset.Uses(t, v.Title(), missing)
	return path
}

// Later returns the versions after 7.0 that our node is compared with.
func Later() []version.Version {
	return []version.Version{version.Redis72, version.Redis74, version.Valkey80}
}

// AllLater returns [Later] followed by Redis 8.8 and Valkey 9.1, for the tests that our node passes with those too.
func AllLater() []version.Version { return append(Later(), version.Redis88, version.Valkey91) }

// versionFolder returns the name of the folder in testdata with the recordings of a version.
func versionFolder(v version.Version) string {
	switch {
	case v == version.Redis70:
		return "redis"
	case v.IsValkey():
		return v.String()
	}
	return "redis-" + v.String()
}
