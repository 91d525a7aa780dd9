package deploy

import (
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"redislab/lab/base/lists"
)

// followOnHost follows a script that the user runs beside the Compose file. It returns the texts that it writes there, by their paths.
func (p *project) followOnHost(script, service string) map[string]string {
	const home = "/project"
	host := &container{project: p, env: types.Mapping{}, written: map[string]writtenFile{}, workdir: home, user: "user", isHost: true}
	host.Name, host.service.Name, host.mounts = script, service, []mount{{kind: bindMount, source: p.dir, target: home}}
	name, err := filepath.Rel(p.dir, script)
	if err != nil || !filepath.IsLocal(name) {
		host.refuseScript(script)
		return nil
	}
	host.newShell().interpreter("bash", []string{path.Join(home, filepath.ToSlash(name))})
	texts := map[string]string{}
	for name, file := range host.written {
		if source := host.sharedPath(name); source != "" {
			p.requireComputed(file.text) // a container may read it
			texts[filepath.FromSlash(source)] = file.text
		}
	}
	return texts
}

// creationsIn returns the clusters that a script of the user's creates. It refuses a script that does more to Redis.
func (p *project) creationsIn(script string, node *container) []creation {
	used := slices.Clone(p.Files)
	for file, text := range p.followOnHost(script, node.service.Name) {
		if old, _ := p.read(file); slices.Contains(used, file) && old != text && p.generator != script {
			node.refuseScript(script)
		}
	}
	found := p.creations
	p.creations = nil
	return found
}

// afterGenerator reads a project again with the files that a script writes, if just one writes the file that it lacks.
func (s *survey) afterGenerator(lacking *project) *project {
	var generator string
	var texts map[string]string
	for _, file := range s.files {
		if !isScriptName(file) || !slices.ContainsFunc(writesConf.FindAllString(s.commandsIn(file), -1), lacking.usesFileIn) {
			continue
		}
		trial := s.newProject(lacking.layers)
		if written := trial.followOnHost(file, ""); trial.Refusal == nil && written[lacking.missing] != "" {
			if generator != "" {
				return nil
			}
			generator, texts = file, written
		}
	}
	if generator == "" {
		return nil
	}
	overlay := map[string]string{}
	for file, text := range texts {
		overlay[absolute(file)] = text
	}
	maps.Copy(overlay, s.overlay)
	s.overlay = overlay
	p := s.newProject(lacking.layers)
	p.Source, p.Files, p.generator = lacking.Source, lacking.Files[:1:1], generator
	p.assume("Somebody has run %s, which writes the configuration.", "有人运行过 %s，配置由它生成。", generator)
	if p.readFiles(p.layers); !strings.Contains(s.commandsIn(generator), "-cli") {
		p.Files = append(p.Files, generator)
	}
	return p
}

// docker follows the commands of Docker and Compose that start the project, ask about it, or run something in a container.
func (s shell) docker(name string, args []string) (string, outcome) {
	options := map[string]string{}
	skipOptions := func() {
		for len(args) > 0 && isFlag(args[0]) {
			flag, value, hasValue := strings.Cut(args[0], "=")
			args = args[1:]
			if !hasValue && len(args) > 0 && oneOf(flag, "-f --file --format -p -e -u --net --network --name") {
				value, args = args[0], args[1:]
			}
			options[flag] = value
		}
	}
	verb := "compose"
	for verb == "compose" || verb == "container" {
		if skipOptions(); len(args) == 0 {
			return outputOf(name), unknown
		}
		verb, args = args[0], args[1:]
	}
	skipOptions()
	target := lists.First(s.containers, func(c *container) bool { return len(args) > 0 && c.isCalled(args[0], c) })
	switch {
	case len(s.containers) == 0: // only the files that the script writes count so far
		return outputOf(name), unknown
	case verb == "exec" && target != nil:
		inner := *target
		inner.env, inner.written = maps.Clone(target.env), maps.Clone(target.written)
		inner.hasServer, inner.isSetUp, inner.isHost = false, false, true
		guest := inner.newShell()
		guest.stdin, guest.isUnsure, guest.depth = s.stdin, s.isUnsure, s.depth+1
		return guest.call(args[1:])
	case verb == "run" && len(args) > 1 && program(args[1]) == "redis-cli":
		return s.cli(args[2:])
	case verb == "inspect" && target != nil && len(args) == 1 && strings.Contains(options["-f"]+options["--format"], "IPAddress"):
		return s.ipOf(target.Name) + "\n", likely
	case oneOf(verb, "up down build pull start stop rm network volume inspect ps logs info version") && !slices.Contains(args, "--scale"):
		if _, isScaled := options["--scale"]; !isScaled {
			return outputOf(name), unknown
		}
	}
	s.unsupported(name + " " + verb)
	return "", unknown
}
