package deploy

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

var (
	continuedLine = regexp.MustCompile(`\\[ \t]*\n+`)
	instruction   = regexp.MustCompile(`(?m)^[ \t]*(\S+)[ \t]+((?:--\S+ +)*)(.*\S)`)
	assignment    = regexp.MustCompile(`(\w+)=(?:"([^"]*)"|'([^']*)'|(\S*))`)
)

// build applies the service's Dockerfile, if there is one and it starts from a known image. It returns the Dockerfile's text.
func (c *container) build() string {
	b := c.service.Build
	for _, name := range sortedKeys(c.services) {
		if other := c.services[name]; b == nil && other.Image == c.service.Image {
			b = other.Build // another service builds an image of that name
		}
	}
	if b == nil || c.image.labName != "" { // the lab's Dockerfile builds the images that lab_images.go describes
		return ""
	}
	dir := c.hostPath(b.Context)
	file, text := filepath.Join(dir, cmp.Or(b.Dockerfile, "Dockerfile")), b.DockerfileInline
	if lower := filepath.Join(filepath.Dir(file), "dockerfile"); filepath.Base(file) == "Dockerfile" && !c.isFile(file) && c.isFile(lower) {
		file = lower // as Docker does
	}
	if _, ok := c.read(file); text == "" && (ok || looksLikeServer(c.Name+" "+b.Context) || roleName.MatchString(c.Name)) {
		text, c.sources = c.need(file), append(c.sources, file)
	}
	text = continuedLine.ReplaceAllString(commentLine.ReplaceAllString(c.expanded(text), ""), "")
	c.image = image{}
	args := types.Mapping{}
	lookup := func(name string) (string, bool) {
		if value, ok := c.env[name]; ok {
			return value, true
		}
		return args.Resolve(name)
	}
	for _, m := range instruction.FindAllStringSubmatch(text, -1) {
		verb, flags, rest := strings.ToUpper(m[1]), m[2], m[3]
		if !oneOf(verb, "RUN CMD ENTRYPOINT") {
			rest, _ = c.substitute(rest, lookup)
		}
		switch {
		case verb == "ARG":
			name, value, _ := strings.Cut(rest, "=")
			args[name] = *cmp.Or(b.Args[name], new(cmp.Or(strings.Trim(value, `"'`), args[name])))
		case verb == "FROM" && c.image.product == "":
			c.image, c.mounts, c.entrypoint, c.command = parseImage(strings.Split(rest, " ")[0]), nil, nil, nil
			if c.workdir = "/"; c.image.product != "" && !c.image.isBitnami {
				c.workdir = "/data"
			}
		case c.image.product == "": // enough to find a script that creates the cluster
			if verb != "RUN" && !strings.Contains(flags, "--from") {
				c.instruct(verb, flags, rest, dir)
			}
		case verb == "RUN":
			c.runInBuild(rest, args, file)
		case strings.Contains(flags, "--from") || !c.instruct(verb, flags, rest, dir):
			c.unsupported(file + ": " + verb)
		}
	}
	return text
}

var roleName = regexp.MustCompile(`master|slave|replica`)

// instruct applies an instruction of a Dockerfile, and reports whether it is understood.
func (c *container) instruct(verb, flags, rest, dir string) bool {
	words, argv := strings.Fields(rest), []string{"sh", "-c", rest}
	if list := []string{}; json.Unmarshal([]byte(rest), &list) == nil {
		words, argv = list, list
	}
	switch verb {
	case "CMD":
		c.command = argv
	case "ENTRYPOINT":
		c.entrypoint = argv
	case "WORKDIR":
		c.workdir = c.abs(rest)
		c.folders = append(c.folders, c.workdir)
	case "VOLUME":
		c.folders = append(c.folders, words...)
		c.volumes = append(c.volumes, words...)
	case "USER":
		c.user = rest
	case "ENV":
		if name, value, _ := strings.Cut(rest, " "); !strings.Contains(name, "=") {
			c.env[name] = strings.Trim(value, `"' `)
			break
		}
		for _, m := range assignment.FindAllStringSubmatch(rest, -1) {
			c.env[m[1]] = m[2] + m[3] + m[4]
		}
	case "COPY", "ADD":
		for i := range len(words) - 1 {
			for _, source := range c.glob(filepath.Join(dir, words[i])) {
				c.copyIn(source, words[len(words)-1], flags)
			}
		}
	default:
		return oneOf(verb, "EXPOSE LABEL MAINTAINER HEALTHCHECK")
	}
	return true
}

func (c *container) runInBuild(command string, args types.Mapping, file string) {
	argv := []string{"sh", "-c", command}
	if list := []string{}; json.Unmarshal([]byte(command), &list) == nil {
		argv = list
	}
	env, s := c.env, c.newShell()
	c.env, s.isOnce = env.Clone().Merge(args), true
	_, status := s.call(argv)
	s.requireStatus(status) // a failure would end the build
	if c.env = env; c.hasServer {
		c.unsupported(file + ": RUN")
	}
}

// glob returns the files that match a pattern in its last element, or else the pattern.
func (in *input) glob(pattern string) (files []string) {
	if root, dir, _ := in.find(filepath.Dir(pattern)); root != nil && strings.ContainsAny(filepath.Base(pattern), "*?") {
		entries, _ := fs.ReadDir(root.FS(), filepath.ToSlash(dir))
		for _, entry := range entries {
			if ok, _ := filepath.Match(filepath.Base(pattern), entry.Name()); ok {
				files = append(files, filepath.Join(filepath.Dir(pattern), entry.Name()))
			}
		}
		return files
	}
	return []string{pattern}
}

func (c *container) copyIn(source, target, flags string) {
	m := mount{kind: copied, source: source, target: c.abs(target)}
	if root, _, info := c.find(source); root == nil && c.image.product != "" {
		c.need(source)
	} else if root != nil && !info.IsDir() && c.isFolder(target) {
		m.target = path.Join(m.target, filepath.Base(source))
	}
	_, mode, _ := strings.Cut(flags, "--chmod=")
	if mode, _, _ = strings.Cut(mode, " "); strings.Contains(flags, "--chown") || openMode.MatchString(mode) {
		c.own(m.target, true)
	}
	delete(c.written, m.target)
	c.mounts = append(c.mounts, m)
}

// isFolder reports whether the target of a copy is known to be a folder.
func (c *container) isFolder(target string) bool {
	name := c.abs(target)
	return strings.HasSuffix(target, "/") || name == c.workdir || slices.Contains(c.folders, name) ||
		oneOf(name, "/data /tmp /etc /opt /usr/bin /usr/local/bin /usr/local/etc")
}
