package deploy

import (
	"cmp"
	"encoding/json"
	"path"
	"path/filepath"
	"regexp"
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
	if b == nil {
		for name := range at[object](c.model, "services") {
			if other := c.declared("services", name); c.image.product != "" && other["build"] != nil && other["image"] == c.service.Image {
				c.refuseImage() // another service builds an image of that name
			}
		}
		return ""
	}
	dir := c.hostPath(b.Context)
	file, text := filepath.Join(dir, cmp.Or(b.Dockerfile, "Dockerfile")), b.DockerfileInline
	if _, ok := c.read(file); text == "" && (ok || looksLikeServer(c.Name+" "+b.Context) || roleName.MatchString(c.Name)) {
		text = c.need(file)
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
			c.image = parseImage(strings.Split(rest, " ")[0])
		case c.image.product == "":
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
	case "USER":
		c.user = rest
	case "RUN":
		(&shell{container: c, isOnce: true}).call(argv)
		return !c.hasServer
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
			target := words[len(words)-1]
			m := mount{kind: copied, source: filepath.Join(dir, words[i]), target: c.abs(target)}
			if root, _, info := c.find(m.source); root == nil {
				c.need(m.source)
			} else if !info.IsDir() && isFolder(target) {
				m.target = path.Join(m.target, path.Base(words[i]))
			}
			if strings.Contains(flags, "--ch") {
				c.owned = append(c.owned, m.target)
			}
			delete(c.written, m.target)
			c.mounts = append(c.mounts, m)
		}
	default:
		return oneOf(verb, "EXPOSE LABEL MAINTAINER HEALTHCHECK VOLUME")
	}
	return true
}

// isFolder reports whether the target of a copy is known to be a folder.
func isFolder(target string) bool {
	return strings.HasSuffix(target, "/") || oneOf(target, ". /data /tmp /etc /usr/local/bin /usr/local/etc")
}
