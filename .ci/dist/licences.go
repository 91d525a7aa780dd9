package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writeLicences writes the licences of the programs for a target into a folder: our own, and those of others.
func writeLicences(t target, folder string) error {
	others, err := thirdParty(t)
	if err != nil {
		return err
	}
	own, err := os.ReadFile("LICENSE")
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(folder, "LICENSE"), own, 0o644), os.WriteFile(filepath.Join(folder, "THIRD-PARTY-LICENSES"), others, 0o644))
}

// thirdParty returns the licences of everything that is compiled into the programs for a target.
func thirdParty(t target) ([]byte, error) {
	modules, err := t.modules("./tui/redislab", "./node/cmd/redislab-node")
	if err != nil {
		return nil, err
	}
	inside, err := target{"linux", t.arch}.modules("./node/cmd/redislab-node", "./docker/relay/redislab-relay") // in containers
	if err != nil {
		return nil, err
	}
	root, err := output("go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	modules = append(modules, inside...)
	slices.Sort(modules)
	goItself := "Go and its standard library\t" + goLicenceFolder(root)
	var b bytes.Buffer
	fmt.Fprintln(&b, "The programs contain these works, each under its own licence.")
	for _, line := range append([]string{goItself}, slices.Compact(modules)...) {
		name, folder, ok := strings.Cut(line, "\t")
		if !ok {
			continue
		}
		texts, err := licencesIn(folder)
		if err != nil {
			return nil, err
		}
		if len(texts) == 0 {
			return nil, fmt.Errorf("%s has no licence", name)
		}
		fmt.Fprintf(&b, "\n%s\n%s\n\n%s", strings.Repeat("=", 80), name, bytes.Join(texts, []byte("\n")))
	}
	return b.Bytes(), nil
}

// goLicenceFolder returns the folder with Go's licence. Homebrew moves that file to the folder above GOROOT.
func goLicenceFolder(root string) string {
	if _, err := os.Stat(filepath.Join(root, "LICENSE")); err == nil {
		return root
	}
	if resolved, err := filepath.EvalSymlinks(root); err == nil {
		root = resolved
	}
	return filepath.Dir(root)
}

// modules lists the modules that are compiled into programs, each with its version and, after a tab, its folder.
func (t target) modules(programs ...string) ([]string, error) {
	const format = "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}\t{{.Dir}}{{end}}{{end}}"
	list, err := t.output("go", append([]string{"list", "-deps", "-f", format}, programs...)...)
	return strings.Split(list, "\n"), err
}

// licencesIn returns the texts that a module must be passed on with.
func licencesIn(folder string) (texts [][]byte, err error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		name := strings.ToUpper(e.Name())
		if e.IsDir() || !slices.ContainsFunc([]string{"LICENSE", "LICENCE", "COPYING", "NOTICE"}, func(p string) bool { return strings.HasPrefix(name, p) }) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(folder, e.Name()))
		if err != nil {
			return nil, err
		}
		texts = append(texts, text)
	}
	if len(texts) > 0 {
		return texts, nil
	}
	if text, err := os.ReadFile(filepath.Join(folder, "README.md")); err == nil && bytes.Contains(text, []byte("\n## License\n")) { // some small modules name it there only
		texts = append(texts, text)
	}
	return texts, nil
}
