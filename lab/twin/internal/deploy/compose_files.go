package deploy

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"redislab/lab/base/lists"
)

// The files that `docker compose up` looks for, in its order.
const (
	defaultNames  = "compose.yaml compose.yml docker-compose.yml docker-compose.yaml"
	overrideNames = "compose.override.yml compose.override.yaml docker-compose.override.yml docker-compose.override.yaml"
)

// readComposeFiles returns the deployments that have Redis. Named files are one project, as with -f, and a folder beside them only
// widens what they may mount.
func (s *survey) readComposeFiles() []*reading {
	named := lists.Filter(s.composeFiles, func(file string) bool { return slices.Contains(s.named, file) })
	files := named
	if len(named) == 0 {
		files = slices.Sorted(slices.Values(s.composeFiles))
	}
	found := s.readProjects(lists.Map(files, func(file string) []string { return []string{file} }))
	isOneFolder := !slices.ContainsFunc(named, func(file string) bool { return filepath.Dir(file) != filepath.Dir(named[0]) })
	var joined *project
	if len(named) < 2 || !isOneFolder {
		joined = s.joinSentinels(found)
	}
	if joined != nil {
		found = []*project{joined}
	} else if len(named) > 1 {
		found = s.readProjects([][]string{named})
	}
	return lists.Map(found, func(p *project) *reading { return p.reading })
}

// readProjects reads groups of files, each with its override file.
func (s *survey) readProjects(groups [][]string) (found []*project) {
	overrides := lists.Map(groups, s.overrideOf)
	for i, files := range groups {
		if len(files) == 1 && slices.Contains(overrides, files[0]) {
			continue
		}
		if overrides[i] != "" {
			files = append(files, overrides[i])
		}
		p := s.newProject(files)
		hasRedis := p.readFiles(files)
		if len(files) == 1 && (hasRedis || slices.Contains(s.named, files[0])) {
			if merged := s.overBase(p); merged != nil {
				p, hasRedis = merged, true
			}
		}
		if !hasRedis {
			continue
		}
		if p.missing != "" {
			p = cmp.Or(s.afterGenerator(p), p)
		}
		if overrides[i] != "" {
			p.assume("%s is merged into %s, as `docker compose up` does.", "%s 已合并到 %s 中，与 `docker compose up` 的做法相同。", overrides[i], files[0])
		}
		found = append(found, p)
	}
	return lists.Filter(found, func(base *project) bool { // one that can't be read alone may need its overlay
		return base.Refusal == nil || !slices.ContainsFunc(found, func(o *project) bool { return o.Source != base.Source && o.layers[0] == base.Source })
	})
}

// overBase reads an overlay again, on top of the default Compose file beside it. It returns nil for a file that stands on its own.
func (s *survey) overBase(alone *project) *project {
	base := lists.First(lists.Map(strings.Fields(defaultNames), alone.hostPath), s.isFile)
	lacking := alone.lackingServices()
	if base == "" || oneOf(filepath.Base(alone.Source), defaultNames) || lacking == nil && alone.Refusal == nil {
		return nil
	}
	p := s.newProject([]string{base, alone.Source})
	p.Source, p.Files = alone.Source, []string{alone.Source}
	if !p.readFiles(p.layers) {
		return nil
	}
	isCompleted := len(p.lackingServices()) < len(lacking)
	isReached := alone.unknownHost != "" && p.Refusal == nil
	if !isCompleted && !isReached || p.Refusal != nil && alone.Refusal == nil && len(alone.all) > 0 {
		return nil
	}
	p.assume("%s needs services of %s, and is merged into it as with `-f %[2]s -f %[1]s`.",
		"%s 需要 %s 中的服务，已按 `-f %[2]s -f %[1]s` 的方式合并。", alone.Source, base)
	return p
}

// lackingServices returns the services that the project changes or depends on, but doesn't define.
func (p *project) lackingServices() (names []string) {
	for name, s := range p.services {
		if s.Image == "" && s.Build == nil {
			names = lists.AppendNew(names, name)
		}
		dependencies := p.otherKeys[name]["depends_on"]
		others := lists.Map(at[[]any](p.otherKeys[name], "depends_on"), func(other any) string { return fmt.Sprint(other) })
		if byName, ok := dependencies.(object); ok {
			others = sortedKeys(byName)
		}
		for _, other := range others {
			if _, ok := p.services[other]; !ok {
				names = lists.AppendNew(names, other)
			}
		}
	}
	return names
}

func (s *survey) newProject(files []string) *project {
	return &project{reading: s.newReading(files...), dir: filepath.Dir(files[0]), layers: files,
		otherKeys: map[string]object{}, bases: map[string]string{}}
}

// overrideOf returns the override file that belongs to a single file, or "".
func (in *input) overrideOf(files []string) string {
	if len(files) != 1 {
		return ""
	}
	dir, name := filepath.Split(files[0])
	names := strings.Fields(overrideNames)
	if !oneOf(name, defaultNames) {
		if slices.Contains(in.named, files[0]) {
			return ""
		}
		stem := strings.TrimSuffix(name, filepath.Ext(name))
		names = []string{stem + ".override.yml", stem + ".override.yaml"}
	}
	return lists.First(lists.Map(names, func(name string) string { return filepath.Join(dir, name) }), in.isFile)
}

func (in *input) isFile(path string) bool {
	root, _, info := in.find(path)
	return root != nil && !info.IsDir()
}

// envFile returns the name of a file of variables. Repositories leave such files out, and have an example to copy.
func (p *project) envFile(name string) string {
	if p.isFile(p.hostPath(name)) {
		return name
	}
	for _, suffix := range []string{".example", ".sample", ".dist", ".template"} {
		if p.isFile(p.hostPath(name + suffix)) {
			p.assume("%s is a copy of %s.", "%s 是 %s 的副本。", p.hostPath(name), p.hostPath(name+suffix))
			return name + suffix
		}
	}
	return name
}

func (p *project) readVariables() {
	p.variables = types.Mapping{"PWD": "."}
	if name := p.envFile(".env"); p.isFile(p.hostPath(name)) {
		p.variables = p.readEnv(name).Merge(p.variables)
	}
	if p.variables["COMPOSE_FILE"] != "" && !slices.Contains(p.named, p.Source) {
		p.unsupported("COMPOSE_FILE")
	}
}

var productionName = regexp.MustCompile(`(?i)prod|stack|swarm|live`)

// defaultAmong returns the deployment that `docker compose up` starts in the top folder of several, unless another may be the real one.
func defaultAmong(found []*reading) *reading {
	main := lists.First(found, func(r *reading) bool {
		return oneOf(filepath.Base(r.Source), defaultNames) && len(r.Processes)+len(r.Flaws) > 1 && !slices.ContainsFunc(found, func(o *reading) bool {
			name, err := filepath.Rel(filepath.Dir(r.Source), o.Files[0])
			return o != r && (err != nil || !filepath.IsLocal(name) || o.IsHelm || productionName.MatchString(name))
		})
	})
	if len(found) < 2 {
		return nil
	}
	return main
}
