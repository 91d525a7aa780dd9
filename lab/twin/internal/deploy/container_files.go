package deploy

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"redislab/lab/base/lists"
)

type mountKind string

const (
	bindMount   mountKind = types.VolumeTypeBind
	volumeMount mountKind = types.VolumeTypeVolume
	tmpfsMount  mountKind = types.VolumeTypeTmpfs
	copied      mountKind = "copy"   // into the image
	inline      mountKind = "inline" // the source is the content
)

type mount struct {
	kind           mountKind
	source, target string
	isReadOnly     bool
}

// writtenFile is a file that a command wrote.
type writtenFile struct {
	text      string
	isRenewed bool // at every start
	isRoots   bool // root has created it
}

func (c *container) mountAll() {
	for _, v := range c.service.Volumes {
		m := mount{mountKind(v.Type), v.Source, path.Clean(v.Target), v.ReadOnly}
		options := c.declared("volumes", v.Source)["driver_opts"]
		switch {
		case m.kind == bindMount:
			m.source = c.hostPath(v.Source)
		case at[string](options, "type") == "tmpfs":
			m.kind = tmpfsMount
		case at[string](options, "o") == "bind":
			m.kind, m.source = bindMount, c.hostPath(at[string](options, "device"))
		case v.Volume != nil:
			m.source = path.Join(m.source, v.Volume.Subpath)
		}
		c.mounts = append(c.mounts, m)
	}
	for _, spec := range c.service.Tmpfs {
		c.mounts = append(c.mounts, mount{kind: tmpfsMount, target: path.Clean(strings.Split(spec, ":")[0])})
	}
	add := func(section, dir, name, target string) {
		declared := c.declared(section, name)
		text := cmp.Or(at[string](declared, "content"), c.variables[at[string](declared, "environment")],
			placeholder("secret"))
		m := mount{kind: inline, source: text, target: joinUnlessAbs(dir, cmp.Or(target, name))}
		if file := at[string](declared, "file"); file != "" {
			m.kind, m.source, m.isReadOnly = bindMount, c.hostPath(file), true
		}
		c.mounts = append(c.mounts, m)
	}
	for _, config := range c.service.Configs {
		add("configs", "/", config.Source, config.Target)
	}
	for _, secret := range c.service.Secrets {
		add("secrets", "/run/secrets", secret.Source, secret.Target)
	}
	maps.DeleteFunc(c.written, func(name string, _ writtenFile) bool { // a mount hides what the build has written
		m, _ := c.mountOf(name)
		return m.kind == bindMount
	})
}

func joinUnlessAbs(dir, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(dir, name)
}

func isUnder(name, dir string) bool {
	return strings.HasPrefix(name+"/", strings.TrimSuffix(dir, "/")+"/")
}

func (c *container) abs(name string) string { return joinUnlessAbs(c.workdir, name) }

// mountOf returns the mount that has a path of the container, and the path in its source.
func (c *container) mountOf(name string) (best mount, source string) {
	for _, m := range c.mounts {
		if !isUnder(name, m.target) || best.kind != copied && len(m.target) < len(best.target) {
			continue
		}
		inner := path.Join(m.source, strings.TrimPrefix(name, m.target))
		if root, _, _ := c.find(inner); root != nil || m.kind != copied {
			best, source = m, inner
		}
	}
	return best, source
}

// sharedPath returns a name that is equal in all containers that see the same file, or "" if the file is this
// container's own.
func (c *container) sharedPath(name string) string {
	if m, source := c.mountOf(name); m.source != "" && (m.kind == bindMount || m.kind == volumeMount) {
		return source
	}
	return ""
}

// exists reports whether a file exists. One in a configuration folder that the input lacks may, so that reading it is
// refused.
func (c *container) exists(name string) bool {
	_, isWritten := c.written[c.abs(name)]
	m, source := c.mountOf(c.abs(name))
	file, _, _ := c.find(source)
	folder, _, _ := c.find(m.source)
	isOutside := folder == nil && strings.Contains(m.target, "etc")
	_, isGenerated := c.overlay[absolute(source)]
	if slices.Contains(c.removed, c.abs(name)) {
		return isWritten
	}
	isMounted := m.target == c.abs(name) || m.kind == bindMount && (file != nil || isOutside)
	return isWritten || isGenerated && !c.isHost || m.kind == copied || isMounted
}

func (c *container) readFile(name string) string {
	if file, ok := c.written[c.abs(name)]; ok {
		c.requireComputed(file.text)
		return c.reread(file.text)
	}
	switch m, source := c.mountOf(c.abs(name)); m.kind {
	case inline:
		return c.reread(m.source)
	case bindMount, copied:
		c.sources = lists.AppendNew(c.sources, filepath.FromSlash(source))
		return c.need(filepath.FromSlash(source))
	default:
		c.requireSet(name + source)
		c.refuse("no file of the input is mounted at %s", "输入中没有文件挂载到 %s", name)
		return ""
	}
}
