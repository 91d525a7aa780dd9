package state

import (
	"cmp"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"redislab/lab/base/lists"
)

// ConfigFile is a configuration file on the watcher's machine. No node may be running with it.
type ConfigFile struct {
	Path       string
	Name       string // what sentences call it
	Modified   time.Time
	IsSentinel bool
	Settings   []Setting // all of them, without passwords

	CommentedMaster FileLine // a replicaof line that is a comment
}

// FileLine is a line that a sentence may repeat. The zero value stands for none.
type FileLine struct {
	Number int
	Shown  string // without a password
}

// Start is a server's start that nobody may have tried yet.
type Start struct {
	File     ConfigFile
	Refusal  Refusal
	IPs      []netip.Addr // of the machine
	Folders  []string     // in which the user's shells are
	IsFolder func(path string) bool
	Servers  []LocalServer
}

// Refusal is the first line of a file that the server's parser refuses. The zero value stands for none.
type Refusal struct {
	FileLine
	Quote              Quote
	Reason             string
	HasBOM, HasComment bool
}

// LocalServer is a process on the watcher's machine. What is unknown is zero, but in a Start, its File is known.
type LocalServer struct {
	Addr, Port, Dir string
	NodesFile       string // if it is in cluster mode
	File            ConfigFile
}

// All returns the file's directives with one of the names.
func (f ConfigFile) All(names ...string) []Setting {
	return lists.Filter(f.Settings, func(d Setting) bool { return slices.Contains(names, d.Name) })
}

// Setting returns the last directive with one of the names, or the zero value.
func (f ConfigFile) Setting(names ...string) Setting { return lists.Last(f.All(names...)) }

// Value returns the first argument of that directive, or "".
func (f ConfigFile) Value(names ...string) string { return cmp.Or(f.Setting(names...).Args...) }

// Port returns the port that the file sets, or the default.
func (f ConfigFile) Port() string {
	if f.IsSentinel {
		return cmp.Or(f.Value("port"), "26379")
	}
	return cmp.Or(f.Value("port"), "6379")
}

var portInName = regexp.MustCompile(`\d{4,}`)

// PortsInName returns the numbers in the name of the file and its folder that may be ports.
func (f ConfigFile) PortsInName() []string {
	return portInName.FindAllString(filepath.Base(filepath.Dir(f.Path))+" "+filepath.Base(f.Path), -1)
}

// Paths returns what the value of a directive may mean. A relative path depends on dir, and on where the server is
// started: probably in a shell's folder, in the file's, or above that.
func (f ConfigFile) Paths(name string, shellFolders []string) (paths []string) {
	own := filepath.Dir(f.Path)
	for _, path := range append([]string{own, filepath.Dir(own)}, shellFolders...) {
		for _, step := range slices.Compact([]string{"dir", name}) {
			value := f.Value(step)
			if filepath.IsAbs(value) {
				path = filepath.Clean(value)
			} else {
				path = filepath.Join(path, value)
			}
		}
		paths = lists.AppendNew(paths, path)
	}
	return paths
}

// Reads reports whether the file is the one at path, or includes it.
func (f ConfigFile) Reads(path string) bool {
	return f.Path == path || slices.ContainsFunc(f.All("include"), func(d Setting) bool {
		pattern := d.Args[0]
		if !filepath.IsAbs(pattern) { // it is relative to a folder that the server may have left
			pattern = filepath.Join(filepath.Dir(path), filepath.Base(pattern))
		}
		matches, _ := filepath.Match(filepath.Clean(pattern), path) // a bad pattern matches nothing
		return matches
	})
}
