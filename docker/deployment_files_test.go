// Package docker_test checks the images and the files for Compose, Docker swarm and Kubernetes.
package docker_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/config"
)

func mustReadFile(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// findSubmatches returns what the group in a pattern matched, for each match.
func findSubmatches(pattern, text string) []string {
	var out []string
	for _, m := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(text, -1) {
		out = append(out, m[1])
	}
	return out
}

// TestDockerfile checks what the images promise: there is one base, the user is not root except in redislab-redis, and data has a volume.
func TestDockerfile(t *testing.T) {
	text := mustReadFile(t, "Dockerfile")
	built := append(findSubmatches(`(?:-o bin|cp docker)/(\S+)`, mustReadFile(t, "../Makefile")), findSubmatches(`^\t.* -(licences) bin$`, mustReadFile(t, "../Makefile"))...)
	stages := strings.Split(text, "\nFROM ")[1:]
	bases := []string{"$BASE"}
	for _, stage := range stages {
		words := strings.Fields(stage) // BASE AS NAME
		if !slices.Contains(bases, words[0]) {
			t.Errorf("this stage needs another image: FROM %s", stage)
		}
		bases = append(bases, words[2])
		safe := []string{"\nUSER 1000:1000\n", "\nVOLUME /data\n", "\nENTRYPOINT [\"/redislab"}
		for _, want := range map[string][]string{"node": safe, "redislab": safe}[words[2]] {
			if !strings.Contains(stage, want) {
				t.Errorf("%q is missing in FROM %s", want, stage)
			}
		}
		for _, files := range findSubmatches(`^COPY ([^-].*) /\S*$`, stage) {
			for _, file := range strings.Fields(files) {
				if file == "*LICENSE*" {
					file = "licences"
				}
				if !slices.Contains(built, file) {
					t.Errorf("make build does not make %s, but %v", file, built)
				}
			}
		}
	}
}

// TestComposeFiles looks for mistakes in copied services: an address or a volume that two of them share, a network that two files share,
// a port that strangers can reach.
func TestComposeFiles(t *testing.T) {
	files, err := filepath.Glob("*/compose.yml")
	if err != nil || len(files) != 4 {
		t.Fatalf("compose files: %v, %v", files, err)
	}
	networks := map[string]string{}
	for _, file := range files {
		text := mustReadFile(t, file)
		nodes := findSubmatches(`^  ((?:node|sentinel)-\d):\n    `, text)
		volumes := findSubmatches(`^    volumes: \["(\S+):/data"\]$`, text)
		if len(nodes) == 0 || !slices.Equal(nodes, volumes) {
			t.Errorf("%s: nodes %v have the volumes %v", file, nodes, volumes)
		}
		for _, image := range findSubmatches(`image: (.*)`, text) {
			if image != "redislab-node" {
				t.Errorf("%s: the image %s would be pulled", file, image)
			}
		}
		for _, port := range findSubmatches(`ports: \["(.*)"\]`, text) {
			if !strings.HasPrefix(port, "127.0.0.1:") {
				t.Errorf("%s: port %s is open to other machines", file, port)
			}
		}
		addresses := findSubmatches(`ipv4_address: "(\S+)"`, text)
		if slices.Sort(addresses); len(slices.Compact(addresses)) != len(nodes) && file != "single/compose.yml" {
			t.Errorf("%s: %d nodes have the addresses %v", file, len(nodes), addresses)
		}
		if create := findSubmatches(`^      - (\S+):6379$`, text); create != nil && !slices.Equal(create, addresses) {
			t.Errorf("%s: the cluster is made of %v, the nodes are %v", file, create, addresses)
		}
		for _, network := range findSubmatches(`REDISLAB_NET:-([\d.]+)`, text) {
			if other := networks[network]; other != "" && other != file {
				t.Errorf("%s and %s share the network %s", file, other, network)
			}
			networks[network] = file
		}
		if n := len(slices.Compact(slices.Sorted(slices.Values(findSubmatches(`REDISLAB_NET:-([\d.]+)`, text))))); n > 1 {
			t.Errorf("%s: %d networks", file, n)
		}
	}
}

// TestStackFiles looks for mistakes that only matter with several machines: a name that two nodes share or that nobody has, an image that
// only the author has, a port that strangers can reach.
func TestStackFiles(t *testing.T) {
	files, err := filepath.Glob("stack*.yml")
	if err != nil || len(files) != 2 {
		t.Fatalf("stack files: %v, %v", files, err)
	}
	for _, file := range files {
		text := mustReadFile(t, file)
		services := findSubmatches(`^  (\S+):\n    <<: `, text)
		hostnames := findSubmatches(`^    hostname: (?:&\S+ )?"(\S+)-{{.Task.Slot}}"$`, text)
		if len(services) == 0 || !slices.Equal(services, hostnames) {
			t.Errorf("%s: the services %v have the host names %v", file, services, hostnames)
		}
		for _, image := range findSubmatches(`image: (?:&image )?(.*)`, text) {
			if image != "${REDISLAB_IMAGE:-redislab-node}" && image != "*image" {
				t.Errorf("%s: the image %s cannot be replaced by that of a registry", file, image)
			}
		}
		if strings.Contains(text, "ports:") {
			t.Errorf("%s: a swarm opens ports to everybody, and there is no password", file)
		}
		if !strings.Contains(text, `data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}`) {
			t.Errorf("%s: nodes share a volume", file)
		}
		var nodes []string
		for slot := 1; slot <= 2; slot++ {
			for _, name := range hostnames {
				nodes = append(nodes, fmt.Sprintf("%s-%d:6379", name, slot))
			}
		}
		if kept := findSubmatches(`"(\S+:6379)"`, text); kept != nil && !slices.Equal(kept, nodes) {
			t.Errorf("%s: the keeper looks after %v, the nodes are %v", file, kept, nodes)
		}
	}
}

// TestDirectives checks that each directive that a file sets exists and has a valid value.
func TestDirectives(t *testing.T) {
	files, err := filepath.Glob("*/*.y*ml")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(files, "stack.yml", "stack-sentinel.yml", "Dockerfile") {
		text := mustReadFile(t, file)
		for _, m := range regexp.MustCompile(`REDISLAB_CONF_(\w+)(?:: |, value: |=)"?([^"#{}\n]*)`).FindAllStringSubmatch(text, -1) {
			name, value := "--"+strings.ReplaceAll(strings.ToLower(m[1]), "_", "-"), strings.TrimSpace(m[2])
			if strings.ContainsAny(value, "*$") {
				value = "name" // known only when it runs
			}
			if _, err := config.Parse([]string{name, value}, nil, nil); err != nil {
				t.Errorf("%s: %s %s: %v", file, name, value, err)
			}
		}
		for _, command := range findSubmatches(`command: \[(--[^\]]*)\]`, text) {
			args := regexp.MustCompile(`[^\s,"]+`).FindAllString(command, -1)
			if _, err := config.Parse(args, nil, nil); err != nil && args[0] != "--keep-cluster" {
				t.Errorf("%s: %v: %v", file, args, err)
			}
		}
	}
}
