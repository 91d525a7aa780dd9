package deploy

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
)

// joinSentinels reads a project of servers and one of their sentinels as one deployment. It returns nil unless found has just such a
// pair, and the sentinels reach the servers.
func (s *survey) joinSentinels(found []*project) *project {
	hasOnly := func(p *project, sentinels bool) bool {
		return len(p.all) > 0 && !slices.ContainsFunc(p.all, func(c *container) bool { return c.IsSentinel != sentinels })
	}
	if len(found) != 2 {
		return nil
	}
	if hasOnly(found[0], true) {
		found = []*project{found[1], found[0]}
	}
	isInBoth := func(name string) bool { return found[0].declared("services", name) != nil }
	if !hasOnly(found[0], false) || !hasOnly(found[1], true) || slices.ContainsFunc(sortedKeys(found[1].services), isInBoth) {
		return nil
	}
	p := s.newProject(slices.Concat(found[0].layers, found[1].layers))
	p.isJoined = true
	p.assume("%s and %s both run, on one Docker host.", "%s 和 %s 同时运行在一台 Docker 主机上。", found[0].Source, found[1].Source)
	if !p.readFiles(p.layers) || p.Refusal != nil {
		return nil
	}
	return p
}

// adopt makes a file of another project mean the same in this one: paths start at this project's folder, and networks get the names
// that Docker knows them by.
func (p *project) adopt(file string, doc object) {
	dir, err := filepath.Rel(absolute(p.dir), absolute(filepath.Dir(file)))
	if err != nil || dir != "." && p.isFile(filepath.Join(filepath.Dir(file), ".env")) {
		p.unsupported(".env")
	}
	own := cmp.Or(at[string](doc, "name"), strings.ToLower(filepath.Base(absolute(filepath.Dir(file)))))
	declared, networks := at[object](doc, "networks"), object{}
	for _, name := range sortedKeys(at[object](doc, "services")) {
		service := child(at[object](doc, "services"), name)
		if dir != "." {
			p.rebase(service, dir)
		}
		if service["network_mode"] != nil {
			continue
		}
		used, renamed := child(service, "networks"), object{}
		if len(used) == 0 {
			used["default"] = nil
		}
		for key, value := range used {
			network := child(object{key: declared[key]}, key)
			actual := cmp.Or(at[string](network, "name"), own+"_"+key)
			if network["external"] == true {
				actual = cmp.Or(at[string](network, "name"), key)
			}
			network["name"] = actual
			networks[actual], renamed[actual] = network, value
		}
		service["networks"] = renamed
	}
	doc["networks"] = networks
}

// rebase puts dir before the relative paths of a service.
func (p *project) rebase(service object, dir string) {
	join := func(name string) string {
		if filepath.IsAbs(name) {
			return name
		}
		return "./" + filepath.ToSlash(dir) + "/" + name
	}
	volumes := slices.Clone(at[[]any](service, "volumes"))
	for i, volume := range volumes {
		if spec, isShort := volume.(string); !isShort {
			p.unsupported("volumes")
		} else if strings.HasPrefix(spec, ".") {
			volumes[i] = join(spec)
		}
	}
	if volumes != nil {
		service["volumes"] = volumes
	}
	if context, ok := service["build"].(string); ok {
		service["build"] = join(context)
	} else if service["build"] != nil {
		child(service, "build")["context"] = join(cmp.Or(at[string](service, "build.context"), "."))
	}
	for _, key := range []string{"env_file", "configs", "secrets"} {
		if service[key] != nil {
			p.unsupported(key)
		}
	}
}
