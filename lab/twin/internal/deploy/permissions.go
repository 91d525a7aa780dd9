package deploy

import (
	"cmp"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"redislab/node/redis/version"
)

const officialScript = "/usr/local/bin/docker-entrypoint.sh"

// ownership is a path that chown or chmod has opened to the server.
type ownership struct {
	path        string // may be a pattern
	isRecursive bool
}

func (c *container) own(name string, isRecursive bool) {
	c.owned = append(c.owned, ownership{name, isRecursive})
}

func isRootUser(user string) bool { return user == "" || oneOf(strings.Split(user, ":")[0], "root 0") }

func (c *container) isRoot() bool { return isRootUser(c.user) }

// release returns the title of the release that the container's image runs.
func (c *container) release() string {
	if c.image.labName != "" {
		return c.labVersion()
	}
	return c.versionOf(c.image)
}

func (c *container) isOlderThan(release version.Version) bool {
	return (&Process{Version: c.release()}).isBefore(release)
}

// officialEntrypoint completes a command as the official images do, and changes to their user.
func (c *container) officialEntrypoint(argv []string) []string {
	if len(argv) == 0 || strings.HasPrefix(argv[0], "-") || strings.HasSuffix(argv[0], ".conf") && !strings.Contains(argv[0], " ") {
		argv = append([]string{c.image.product + "-server"}, argv...)
	}
	switch isRedis8 := c.image.product == "redis" && !c.isOlderThan(version.Redis80); {
	case !c.isRoot():
	case !isRedis8 && argv[0] == c.image.product+"-server":
		c.user = c.image.product
		c.own(c.workdir, true)
	case isRedis8 && oneOf(path.Base(argv[0]), "redis-server redis-sentinel") && c.env["SKIP_DROP_PRIVS"] == "":
		c.user = "redis"
		isSentinel := path.Base(argv[0]) == "redis-sentinel" || slices.Contains(argv, "--sentinel")
		if isSentinel && len(argv) > 1 && c.env["SKIP_FIX_PERMS"] == "" && c.isAlone(c.abs(argv[1])) {
			c.own(path.Dir(c.abs(argv[1])), true)
		}
	}
	if c.image.product == "valkey" {
		argv = append(argv, strings.Fields(c.env["VALKEY_EXTRA_FLAGS"])...)
	}
	return argv
}

// isAlone reports whether a file is the only one in its folder.
func (c *container) isAlone(file string) bool {
	dir := path.Dir(file)
	isOther := func(name string) bool { return isUnder(name, dir) && name != dir && name != file }
	if oneOf(dir, "/ /etc /usr /usr/local /usr/local/bin /usr/bin /var /var/lib /root") || slices.ContainsFunc(sortedKeys(c.written), isOther) {
		return false
	}
	if m, source := c.mountOf(dir); m.kind == copied || m.kind == bindMount {
		if root, name, _ := c.find(source); root != nil {
			entries, _ := fs.ReadDir(root.FS(), filepath.ToSlash(name))
			if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != path.Base(file) }) {
				return false
			}
		}
	}
	return !slices.ContainsFunc(c.mounts, func(m mount) bool { return isOther(m.target) })
}

// mayWrite reports whether the server's user may write a file or a folder. The owners of mounted files are unknown.
func (c *container) mayWrite(name string) bool {
	m, _ := c.mountOf(cmp.Or(c.confFile, name))
	isRoots := m.kind == copied || m.kind == inline || m.kind == "" && c.written[c.confFile].isRoots
	return !isRoots || c.isRoot() || c.image.isBitnami && m.kind == "" || oneOf(name, "/data /tmp") ||
		slices.ContainsFunc(c.owned, func(o ownership) bool {
			matches, _ := path.Match(o.path, name)
			return matches || o.isRecursive && isUnder(name, strings.TrimSuffix(o.path, "*"))
		})
}

// keepsConf reports whether a restart finds what the server has written to its configuration file.
func (c *container) keepsConf() bool {
	m, _ := c.mountOf(c.confFile)
	isMounted := m.kind == bindMount || m.kind == volumeMount
	isReadOnly := c.confFile == "" || m.isReadOnly || c.service.ReadOnly && !isMounted && m.kind != tmpfsMount
	switch {
	case c.IsSentinel && isReadOnly:
		c.fail(flawFix(copyConf), "the sentinel can't start without a writable configuration file; give it a writable copy of its own",
			"没有可写的配置文件，哨兵无法启动；请给它一份独立且可写的配置")
		return false
	case c.IsSentinel && !c.mayWrite(c.confFile):
		c.fail(flawFix(copyConf), "the sentinel runs as the user %s and can't start, because only root may write %s; chown that file, or use a writable copy",
			"哨兵以用户 %s 运行，而 %s 只有 root 可写，因此无法启动；请用 chown 修改该文件的属主，或改用可写的副本", c.user, c.confFile)
		return false
	case isReadOnly || !c.mayWrite(c.confFile):
		return false
	case m.kind == bindMount:
		c.assume("Redis has permission to write the configuration that is mounted writable.", "Redis 有权限写入以可写方式挂载的配置。")
	}
	// Since 6.0, Redis renames a new file over the old one. That fails on a mount point.
	if !c.isBefore(600) && (isMounted && m.target == c.confFile || !c.mayWrite(path.Dir(c.confFile))) {
		return false
	}
	return !c.written[c.confFile].isRenewed && m.kind != tmpfsMount && (isMounted || !c.isSwarm)
}
