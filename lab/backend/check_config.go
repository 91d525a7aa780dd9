package backend

import (
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// ConfigChecker is a Backend that can tell which lines of a configuration its servers refuse, without starting one.
type ConfigChecker interface {
	Backend
	// CheckConfig returns an error for each line that keeps a server of this version from starting. It opens no file, and doesn't judge
	// what depends on the machine or the build, such as includes and modules.
	CheckConfig(v version.Version, isSentinel bool, lines []string) []view.ConfigError
}
