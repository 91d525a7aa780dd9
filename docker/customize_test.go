package docker_test

import (
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/docker"
	"redislab/lab"
)

func TestCustomizersTakeEffect(t *testing.T) {
	skipWithoutEngine(t)
	mounted := filepath.Dir(writeTestFile(t, "note", "mounted"))
	d, err := docker.RunReplicated(t.Context(), docker.Lab(lab.Strict()), docker.WithCustomizers(
		testcontainers.WithEnv(map[string]string{"TZ": "Asia/Tokyo"}),
		testcontainers.WithFiles(testcontainers.ContainerFile{
			Reader: strings.NewReader("copied"), ContainerFilePath: "/etc/note", FileMode: 0o644,
		}),
		testcontainers.WithConfigModifier(func(c *container.Config) { c.Labels = map[string]string{"team": "shop"} }),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.Memory = 256 << 20
			h.Mounts = []mount.Mount{{Type: mount.TypeBind, Source: mounted, Target: "/shop"}}
		}),
	), docker.WithCustomizers(testcontainers.WithTmpfs(map[string]string{"/scratch": "rw"})))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	c := must(d.Container("node-2"))(t) // the second one to need the file's reader
	info := must(c.Inspect(t.Context()))(t)
	labels := info.Config.Labels
	if !slices.Contains(info.Config.Env, "TZ=Asia/Tokyo") || labels["team"] != "shop" || labels[docker.NodeLabel] == "" {
		t.Errorf("environment = %q, labels = %q; want both the customizers' and the lab's", info.Config.Env, labels)
	}
	if info.HostConfig.Memory != 256<<20 || info.HostConfig.Tmpfs["/scratch"] != "rw" {
		t.Errorf("memory = %d, tmpfs = %q; want 256 MiB and /scratch", info.HostConfig.Memory, info.HostConfig.Tmpfs)
	}
	for path, want := range map[string]string{"/etc/note": "copied", "/shop/note": "mounted"} {
		file := must(c.CopyFileFromContainer(t.Context(), path))(t)
		got := must(io.ReadAll(file))(t)
		_ = file.Close()
		if string(got) != want {
			t.Errorf("%s has %q, want %q", path, got, want)
		}
	}
}

func TestCustomizersAreRefusedWithAReason(t *testing.T) {
	onHost := testcontainers.WithHostConfigModifier
	for want, c := range map[string]testcontainers.ContainerCustomizer{
		"Image: the lab adds":    testcontainers.WithImage("redis:8"),
		"Cmd: the lab writes":    testcontainers.WithCmdArgs("--appendonly", "yes"),
		"ExposedPorts: clients":  testcontainers.WithExposedPorts("6379/tcp"),
		"Networks: the nodes":    network.WithNetworkName(nil, "shop"),
		"WaitingFor: the lab":    testcontainers.WithWaitStrategy(wait.ForLog("Ready")),
		"Reuse: each node":       testcontainers.WithReuseByName("redis"),
		"Started: the lab":       testcontainers.WithNoStart(),
		"User: a node":           testcontainers.WithConfigModifier(func(c *container.Config) { c.User = "redis" }),
		"NetworkMode: the nodes": onHost(func(h *container.HostConfig) { h.NetworkMode = "none" }),
		"CgroupParent: the lab":  onHost(func(h *container.HostConfig) { h.CgroupParent = "shop" }),
		"label redislab-lab":     testcontainers.WithLabels(map[string]string{docker.NodeLabel: "x"}),
		"a customizer is nil":    nil,
	} {
		_, err := docker.RunSingle(t.Context(), docker.WithCustomizers(c))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error = %v, want %q", err, want)
		}
	}
}

func TestCustomizersCantReplaceWhatTheLabNeeds(t *testing.T) {
	skipWithoutEngine(t)
	dir := t.TempDir()
	for want, c := range map[string]testcontainers.ContainerCustomizer{
		"the lab keeps its own files": testcontainers.WithTmpfs(map[string]string{dir + "/node-1": "rw"}),
		"variable REDISLAB_EVENTS":    testcontainers.WithEnv(map[string]string{"REDISLAB_EVENTS": "x"}),
	} {
		d, err := docker.RunSingle(t.Context(), docker.Lab(lab.Dir(dir)), docker.WithCustomizers(c))
		docker.CleanupContainer(t, d)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error = %v, want %q", err, want)
		}
	}
}
