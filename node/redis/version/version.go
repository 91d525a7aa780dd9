// Package version names the releases of Redis and Valkey and reports which features each one has.
//
// A constant identifies a server version and also means "since that release". For a feature that arrived in a different release of each family, join
// the two constants with |:
//
//	const fieldExpiry = version.Redis74 | version.Valkey90
//	if speaks.Offers(fieldExpiry) { … }
//
// Valkey was forked from Redis 7.2, so it has everything that Redis had up to then.
//
// A node that is not restricted to one version speaks [All]. It offers every feature, behaves like the newest Redis that it was compared with, and
// writes data that Redis 7.0 can read. That is why there are three checks: [Version.Offers], [Version.Behaves] and [Version.Writes]. For any other
// version, all three give the same answer.
//
// The manual doesn't show this package's names, so it promises nothing.
package version

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Version is a release without its patch number. The lower half is a release of Redis, the upper half one of Valkey, each as
// 100 × major + minor.
type Version uint32

// All is what a node speaks by default. As the release that introduced something, it means that every server has it.
const All Version = 0

// The releases that introduced something that a node or a lesson has.
const (
	Redis62 Version = 602
	Redis70 Version = 700
	Redis72 Version = 702
	Redis74 Version = 704
	Redis80 Version = 800
	Redis82 Version = 802
	Redis84 Version = 804
	Redis86 Version = 806
	Redis88 Version = 808

	Valkey72 Version = 702 << bitsPerFamily
	Valkey80 Version = 800 << bitsPerFamily
	Valkey81 Version = 801 << bitsPerFamily
	Valkey90 Version = 900 << bitsPerFamily
	Valkey91 Version = 901 << bitsPerFamily
)

const (
	bitsPerFamily = 16

	lastSharedRelease   = Redis72 // the last release that both families share
	newestComparedRedis = Redis74 // the newest Redis whose replies the tests have
	oldestVersion       = Redis70
)

func (v Version) redisRelease() Version  { return v & (1<<bitsPerFamily - 1) }
func (v Version) valkeyRelease() Version { return v >> bitsPerFamily }

// IsValkey reports whether v is a release of Valkey.
func (v Version) IsValkey() bool { return v.valkeyRelease() != 0 }

// Offers reports whether v has an addition: a command, an option or a directive that older servers refuse.
func (v Version) Offers(since Version) bool {
	switch {
	case v == All || since == All:
		return true
	case v.IsValkey():
		return since.IsValkey() && since.valkeyRelease() <= v.valkeyRelease() || since.redisRelease() != 0 && since.redisRelease() <= lastSharedRelease
	}
	return since.redisRelease() != 0 && since.redisRelease() <= v
}

// Behaves reports whether v has a change: another reply, error text, encoding, default or log message.
func (v Version) Behaves(since Version) bool { return v.Like().Offers(since) }

// Writes reports whether v uses a newer format of a file, of the replication stream or of the cluster bus, although the older one would do.
func (v Version) Writes(since Version) bool {
	if v == All {
		v = oldestVersion
	}
	return v.Offers(since)
}

// Like returns the release whose behavior v has. That is v itself, except for All.
func (v Version) Like() Version {
	if v == All {
		return newestComparedRedis
	}
	return v
}

// Spoken returns the versions that a node can speak.
func Spoken() []Version {
	return []Version{All, Redis70, Redis72, Redis74, Redis80, Redis88, Valkey80, Valkey91}
}

// String returns the name that the directive speaks takes: "all", "7.2", "valkey-8.0".
func (v Version) String() string {
	switch {
	case v == All:
		return "all"
	case v.IsValkey():
		return "valkey-" + v.valkeyRelease().majorMinor()
	}
	return v.majorMinor()
}

func (v Version) majorMinor() string { return fmt.Sprintf("%d.%d", v/100, v%100) }

// Title returns the name for readers: "Redis 7.2", "Valkey 8.0", or "Redis 7.4, Valkey 9.0" for two releases.
func (v Version) Title() string {
	var names []string
	if v.redisRelease() != 0 {
		names = append(names, "Redis "+v.redisRelease().majorMinor())
	}
	if v.IsValkey() {
		names = append(names, "Valkey "+v.valkeyRelease().majorMinor())
	}
	return strings.Join(names, ", ")
}

// Product returns "Redis" or "Valkey".
func (v Version) Product() string {
	if v.IsValkey() {
		return "Valkey"
	}
	return "Redis"
}

// Release returns the full number that a node reports when it speaks v, such as "7.0.15".
func (v Version) Release() string {
	switch v = v.Like(); v {
	case Redis70:
		return "7.0.15"
	case Redis72:
		return "7.2.6"
	case Redis74:
		return "7.4.1"
	case Valkey80:
		return "8.0.1"
	}
	return (v.redisRelease() | v.valkeyRelease()).majorMinor() + ".0"
}

// RedisRelease returns what a server reports as its version of Redis. For Valkey, that is the release that it began with.
func (v Version) RedisRelease() string {
	if v.IsValkey() {
		return "7.2.4"
	}
	return v.Release()
}

// Parse returns the version that a node can speak under a name. The error lists the names.
func Parse(name string) (Version, error) {
	var names []string
	for _, v := range Spoken() {
		if strings.EqualFold(name, v.String()) {
			return v, nil
		}
		names = append(names, v.String())
	}
	return All, fmt.Errorf("a node can't speak %q: use one of %s", name, strings.Join(names, ", "))
}

// Variable is the environment variable with the version that nodes speak unless their directives name one.
const Variable = "REDISLAB_SPEAKS"

// FromEnvironment returns the version in [Variable], or All if it is empty.
func FromEnvironment(getenv func(name string) string) (Version, error) {
	v, err := Parse(cmp.Or(getenv(Variable), All.String()))
	if err != nil {
		return v, fmt.Errorf("%s: %w", Variable, err)
	}
	return v, nil
}

// versionForm is how one family of servers prints its version.
type versionForm struct {
	development, release *regexp.Regexp
	shift                int
	newest               Version
}

func newVersionForm(before string, shift int, newest Version) versionForm {
	return versionForm{
		development: regexp.MustCompile(before + `255\.255\.255`),
		release:     regexp.MustCompile(before + `(\d{1,2})\.(\d{1,2})\.`),
		shift:       shift, newest: newest,
	}
}

var versionForms = []versionForm{
	newVersionForm(`(?:valkey_version:|(?:Valkey server|^Server) v=)`, bitsPerFamily, Valkey91),
	newVersionForm(`(?:redis_version:|Redis server v=)`, 0, Redis88),
}

// Of returns the version of a server from what it prints for --version, or from its reply to INFO server. A development build has no number, and counts
// as the newest release of its family that the tests know.
func Of(text string) (v Version, found bool) {
	for _, form := range versionForms {
		if form.development.MatchString(text) {
			return form.newest, true
		}
		if m := form.release.FindStringSubmatch(text); m != nil {
			major, _ := strconv.Atoi(m[1]) // both are digits
			minor, _ := strconv.Atoi(m[2])
			return Version(100*major+minor) << form.shift, true
		}
	}
	return All, false
}
