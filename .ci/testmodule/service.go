package main

import (
	"encoding/json"
	"go/version"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

// service is what the test module takes over from the user's module and workspace.
type service struct {
	testPath  string   // of the test module
	goVersion string   // "" without a module
	client    string   // the version of go-redis; "" for none
	replaces  []string // as go mod edit takes them; Go would ignore those of other modules
	workspace string   // the user's go.work; "" for none
}

// findService looks for a go.mod and a go.work above dir.
func findService(dir string) (service, error) {
	s := service{testPath: "redistest", workspace: findAbove(dir, "go.work")}
	if file := findAbove(dir, "go.mod"); file != "" {
		own, err := s.addModule(dir, file)
		if err != nil {
			return s, err
		}
		s.testPath = path.Join(own.Module.Path, relative(filepath.Dir(file), dir)) // so that it may import internal
	}
	if s.workspace == "" {
		return s, nil
	}
	work, err := readManifest("work", s.workspace)
	if err != nil {
		return s, err
	}
	for _, use := range work.Use {
		if _, err := s.addModule(dir, filepath.Join(resolve(s.workspace, use.DiskPath), "go.mod")); err != nil {
			return s, err
		}
	}
	s.addReplaces(dir, s.workspace, work)
	return s, nil
}

// addModule lets the test module in dir import the module with that go.mod. The first version of go-redis counts.
func (s *service) addModule(dir, file string) (manifest, error) {
	m, err := readManifest("mod", file)
	if err != nil {
		return m, err
	}
	s.goVersion = laterGo(s.goVersion, m.Go)
	if s.client == "" {
		s.client = m.required(goRedis)
	}
	s.addReplaces(dir, file, m)
	s.replaces = append(s.replaces, m.Module.Path+"="+localPath(dir, filepath.Dir(file)))
	return m, nil
}

func (s *service) addReplaces(dir, file string, m manifest) {
	for _, r := range m.Replace {
		target := r.New.String()
		if r.New.Version == "" {
			target = localPath(dir, resolve(file, r.New.Path))
		}
		s.replaces = append(s.replaces, r.Old.String()+"="+target)
	}
}

// manifest is a go.mod or a go.work.
type manifest struct {
	Module  moduleVersion
	Go      string
	Require []moduleVersion
	Replace []struct{ Old, New moduleVersion }
	Use     []struct{ DiskPath string }
}

type moduleVersion struct{ Path, Version string }

func (v moduleVersion) String() string { return strings.TrimSuffix(v.Path+"@"+v.Version, "@") }

// readManifest takes "mod" or "work" as the kind.
func readManifest(kind, file string) (m manifest, err error) {
	out, err := run(exec.Command("go", kind, "edit", "-json", file))
	if err != nil {
		return m, err
	}
	return m, json.Unmarshal(out, &m)
}

func (m manifest) required(module string) string {
	for _, r := range m.Require {
		if r.Path == module {
			return r.Version
		}
	}
	return ""
}

func laterGo(a, b string) string {
	if version.Compare("go"+a, "go"+b) < 0 {
		return b
	}
	return a
}

// findAbove returns the nearest file with that name in a parent of dir, or "".
func findAbove(dir, name string) string {
	for parent := filepath.Dir(dir); parent != dir; dir, parent = parent, filepath.Dir(parent) {
		if _, err := os.Stat(filepath.Join(parent, name)); err == nil {
			return filepath.Join(parent, name)
		}
	}
	return ""
}

// resolve returns the absolute form of a folder that a manifest names.
func resolve(manifestFile, folder string) string {
	if filepath.IsAbs(folder) {
		return folder
	}
	return filepath.Join(filepath.Dir(manifestFile), folder)
}

func relative(from, to string) string {
	if short, err := filepath.Rel(from, to); err == nil {
		to = short
	}
	return filepath.ToSlash(to)
}

// localPath returns the way from one folder to another, in the form that a replace line needs.
func localPath(from, to string) string {
	way := relative(from, to)
	if way == ".." || strings.HasPrefix(way, "../") || filepath.IsAbs(way) {
		return way
	}
	return "./" + way
}
