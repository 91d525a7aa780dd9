package documents

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// safetyDefaults returns Redis's defaults of the settings that safeEnd reads.
func safetyDefaults() nodeSettings {
	return nodeSettings{
		"save": "3600 1", "appendonly": "no", "appendfsync": "everysec", "maxmemory": "0",
		"replica-read-only": "yes", "min-replicas-to-write": "0", "min-replicas-max-lag": "10",
		"cluster-enabled": "no", noFailover: "no", clusterkit.NodeTimeoutDirective: clusterkit.DefaultNodeTimeoutMs,
		"requirepass": "", "masterauth": "", "masteruser": "",
	}
}

// unsafeNames returns the directives whose values give up some protection.
func (s nodeSettings) unsafeNames() (names []string) {
	hasAOF := s.is("appendonly", "yes")
	isSafe := map[string]bool{
		"save":                          hasAOF || s.takesSnapshots(),
		"appendonly":                    hasAOF,
		"appendfsync":                   !hasAOF || !s.is("appendfsync", "no"),
		"maxmemory":                     s.is("maxmemory", "0"),
		"replica-read-only":             s.is("replica-read-only", "yes"),
		"min-replicas-to-write":         !s.is("min-replicas-to-write", "0") && !s.is("min-replicas-max-lag", "0"),
		"cluster-enabled":               s.is("cluster-enabled", "yes"),
		noFailover:                      s.is(noFailover, "no"),
		clusterkit.NodeTimeoutDirective: isAtMost(s[clusterkit.NodeTimeoutDirective], maxTimeout.Milliseconds()),
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(isSafe)), func(name string) bool { return isSafe[name] })
}

func (s nodeSettings) is(name, value string) bool { return strings.EqualFold(s[name], value) }

// takesSnapshots reports whether a save point is within the longest time and the most changes of Redis's default ones.
func (s nodeSettings) takesSnapshots() bool {
	const maxSeconds, maxChanges = int64(time.Hour / time.Second), 10000
	for point := range slices.Chunk(strings.Fields(s["save"]), 2) {
		if len(point) == 2 && isAtMost(point[0], maxSeconds) && isAtMost(point[1], maxChanges) {
			return true
		}
	}
	return false
}

func isAtMost(number string, limit int64) bool {
	value, err := strconv.ParseInt(number, 10, 64)
	return err == nil && value <= limit
}

// bothSettings is what a node uses now, and what it would after a restart. They are the same while it is down.
type bothSettings struct{ live, saved nodeSettings }

func readBothSettings(ctx context.Context, r *kit.Run, n *lab.Node) (bothSettings, error) {
	inFile, err := savedSettings(r, n.ID())
	saved := safetyDefaults()
	maps.Copy(saved, inFile)
	if err != nil || n.State() != view.StateUp {
		return bothSettings{saved, saved}, err
	}
	var replies []*redis.MapStringStringCmd
	_, err = n.Client().Pipelined(ctx, func(p redis.Pipeliner) error {
		for _, name := range slices.Sorted(maps.Keys(safetyDefaults())) {
			replies = append(replies, p.ConfigGet(ctx, name))
		}
		return nil
	})
	live := safetyDefaults()
	for _, reply := range replies {
		maps.Copy(live, reply.Val())
	}
	return bothSettings{live, saved}, err
}

// mayLogInTo reports whether a replica could log in to its master, now and after a restart. An open link doesn't
// show that.
func (s bothSettings) mayLogInTo(ctx context.Context, r *kit.Run, master string, its bothSettings) (bool, error) {
	if isAccepted, err := s.live.mayLogInTo(ctx, r, master, its.live); !isAccepted {
		return false, err
	}
	return s.saved.mayLogInTo(ctx, r, master, its.saved)
}

func (s nodeSettings) mayLogInTo(ctx context.Context, r *kit.Run, master string, its nodeSettings) (bool, error) {
	sent := login{s["masteruser"], s["masterauth"]}
	if sent.user == "" || sent.password == "" { // without a password, a replica sends no AUTH, whatever its user is
		return sent.password == its["requirepass"], nil
	}
	return acceptsLogin(ctx, r, master, sent)
}

// weakSetting is one of a node's unsafeNames.
type weakSetting struct {
	Node, Name string
	IsInFile   bool
}

func (s bothSettings) weaknesses(node string) (weak []weakSetting) {
	for _, name := range s.live.unsafeNames() {
		weak = append(weak, weakSetting{node, name, false})
	}
	for _, name := range s.saved.unsafeNames() {
		weak = append(weak, weakSetting{node, name, true})
	}
	return weak
}

func findWeakerSetting(r *kit.Run, before, now []weakSetting) error {
	for _, w := range now {
		// A restart makes the file's value the live one, and CONFIG REWRITE does the opposite.
		isSame := func(old weakSetting) bool { return old.Node == w.Node && old.Name == w.Name }
		switch {
		case slices.ContainsFunc(before, isSame):
		case w.IsInFile:
			return r.Errorf("the file of %s has a less safe value for %s", "%s 的配置文件里，%s 的值不如原来安全", w.Node, w.Name)
		default:
			return r.Errorf("%s has a less safe value for %s", "%s 的 %s 不如原来安全", w.Node, w.Name)
		}
	}
	return nil
}
