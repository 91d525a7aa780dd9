package docker

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/testcontainers/testcontainers-go"
)

// WithCustomizers applies options of testcontainers-go to the container of each node, sentinels included:
//
//	docker.WithCustomizers(
//		testcontainers.WithEnv(map[string]string{"TZ": "Asia/Tokyo"}),
//		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.Memory = 256 << 20 }),
//	)
//
// They may set the environment, labels, files, resource limits, and mounts outside the lab's folder. The lab decides
// everything else, such as the image, the command, ports and networks. So for any other change, the start fails with an
// error that says why. Nodes don't run as root, so give files a mode such as 0o644.
func WithCustomizers(customizers ...testcontainers.ContainerCustomizer) Option {
	c, err := readCustomizers(customizers) // only once, since a sweep applies the option for each case
	return func(s *settings) {
		s.customizations = append(s.customizations, c)
		if err != nil {
			s.err = fmt.Errorf("WithCustomizers: %w", err)
		}
	}
}

// customization is what the customizers of one option ask for.
type customization struct {
	request  testcontainers.GenericContainerRequest // with the environment and labels of its ConfigModifier
	contents [][]byte                               // like request.Files: what their readers have returned
	targets  []string                               // the paths of its files and mounts
}

func readCustomizers(customizers []testcontainers.ContainerCustomizer) (c customization, err error) {
	req := &c.request
	req.Started, req.Env, req.Labels = true, map[string]string{}, map[string]string{}
	for _, customizer := range customizers {
		if customizer == nil {
			return c, errors.New("a customizer is nil")
		}
		if err := customizer.Customize(req); err != nil {
			return c, err
		}
	}
	config := container.Config{Labels: map[string]string{}}
	if req.ConfigModifier != nil {
		req.ConfigModifier(&config)
	}
	host := container.HostConfig{Tmpfs: req.Tmpfs}
	if req.HostConfigModifier != nil {
		req.HostConfigModifier(&host)
	}
	if err := refuseChanges(*req, config, host); err != nil {
		return c, err
	}
	if err := c.addConfig(config); err != nil {
		return c, err
	}
	c.targets = targetsOf(req.ContainerRequest, host)
	return c, c.readFiles()
}

// The fields that customizers may set.
const (
	allowedInRequest = "Env Labels Files Mounts Tmpfs ConfigModifier HostConfigModifier Started"
	allowedInConfig  = "Env Labels"
	allowedInHost    = "Binds Mounts Tmpfs ShmSize Ulimits PidsLimit OomKillDisable NanoCPUs " +
		"CPU* Cpuset* Memory* KernelMemory* Blkio* IOMaximum*"
)

func refuseChanges(req testcontainers.GenericContainerRequest, c container.Config, h container.HostConfig) error {
	fields := slices.Concat(setFields(req, allowedInRequest), setFields(c, allowedInConfig), setFields(h, allowedInHost))
	if !req.Started {
		fields = append(fields, "Started")
	}
	var errs []error
	for _, field := range fields {
		errs = append(errs, fmt.Errorf("can't set %s: %s", field, whyRefused(field)))
	}
	return errors.Join(errs...)
}

// setFields returns the names of a struct's fields that have a value, except those that match one of some patterns.
// So a field that a later testcontainers-go adds is refused too.
func setFields(value any, allowed string) (names []string) {
	v := reflect.ValueOf(value)
	for _, field := range reflect.VisibleFields(v.Type()) {
		matches := func(pattern string) bool {
			ok, _ := path.Match(pattern, field.Name) // the patterns are constants
			return ok
		}
		isAllowed := field.Anonymous || slices.ContainsFunc(strings.Fields(allowed), matches)
		if !isAllowed && !v.FieldByIndex(field.Index).IsZero() {
			names = append(names, field.Name)
		}
	}
	return names
}

func whyRefused(field string) string {
	switch field {
	case "Image", "ImageSubstitutors", "AlwaysPullImage", "ImagePlatform", "Context", "ContextArchive", "Dockerfile":
		return "the lab adds its own program to the image; name yours with docker.Image"
	case "Cmd", "Entrypoint":
		return "the lab writes each node's command line; pass directives with docker.Set or docker.WithConfigFile"
	case "ExposedPorts", "PortBindings", "PublishAllPorts", "HostAccessPorts":
		return "clients must connect through the lab, or faults would miss them; use ConnectionString"
	case "Networks", "NetworkAliases", "NetworkMode", "EndpointSettingsModifier", "Hostname", "ExtraHosts", "DNS":
		return "the nodes share one network, in which the lab breaks their links; use docker.WithNetwork"
	case "WaitingFor", "Healthcheck":
		return "the lab waits until the whole topology is ready"
	case "Name", "Reuse":
		return "each node needs a new container with a name of its own; find it with Deployment.Container"
	case "Started", "LifecycleHooks", "AutoRemove", "RestartPolicy", "PidMode", "StopSignal", "Init":
		return "the lab starts, kills and removes the containers itself; reach one with Deployment.Container"
	case "LogConsumerCfg", "Logger", "LogConfig":
		return "the nodes log to files; copy those with docker.WithLogs"
	case "User", "WorkingDir":
		return "a node must run in its folder, as the owner of the lab's files"
	case "Resources", "Binds", "ShmSize":
		return "testcontainers-go has deprecated that field; use testcontainers.WithHostConfigModifier"
	}
	return "the lab can't tell whether its faults still work then; " +
		"it allows only the environment, labels, files, resource limits and mounts"
}

// addConfig takes the environment and the labels from what a ConfigModifier has made of an empty configuration. On the
// real one, it could drop the lab's.
func (c *customization) addConfig(config container.Config) error {
	for _, variable := range config.Env {
		name, value, _ := strings.Cut(variable, "=")
		c.request.Env[name] = value
	}
	maps.Copy(c.request.Labels, config.Labels)
	for _, name := range slices.Sorted(maps.Keys(c.request.Labels)) {
		if strings.HasPrefix(name, imageName) || strings.HasPrefix(name, "org.testcontainers") {
			return fmt.Errorf("can't set the label %s: the containers are found and removed by it", name)
		}
	}
	return nil
}

func (c *customization) readFiles() error {
	c.contents = make([][]byte, len(c.request.Files))
	for i, f := range c.request.Files {
		if f.Reader == nil {
			continue
		}
		var err error
		if c.contents[i], err = io.ReadAll(f.Reader); err != nil {
			return fmt.Errorf("reading the file for %s: %w", f.ContainerFilePath, err)
		}
	}
	return nil
}

func targetsOf(req testcontainers.ContainerRequest, host container.HostConfig) (targets []string) {
	for _, f := range req.Files {
		targets = append(targets, f.ContainerFilePath)
	}
	for _, m := range req.Mounts {
		targets = append(targets, m.Target.Target())
	}
	for _, m := range host.Mounts {
		targets = append(targets, m.Target)
	}
	for _, bind := range host.Binds { // SOURCE:TARGET[:OPTIONS]
		_, rest, _ := strings.Cut(bind, ":/")
		target, _, _ := strings.Cut(rest, ":")
		targets = append(targets, cmp.Or(target, bind))
	}
	return slices.AppendSeq(targets, maps.Keys(host.Tmpfs))
}

// checkAgainst returns an error if the customization would replace a variable or a file of the lab's.
func (c customization) checkAgainst(env map[string]string, labsPaths ...string) error {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if _, ok := c.request.Env[name]; ok {
			return fmt.Errorf("can't set the variable %s: the lab passes it to each node", name)
		}
	}
	for _, target := range c.targets {
		for _, own := range labsPaths {
			if strings.HasPrefix(path.Join("/", target)+"/", own+"/") {
				return fmt.Errorf("can't put anything at %s: the lab keeps its own files in %s", target, own)
			}
		}
	}
	return nil
}

// Customize implements testcontainers.ContainerCustomizer. The lab's own options must follow it.
func (c customization) Customize(req *testcontainers.GenericContainerRequest) error {
	files := slices.Clone(c.request.Files)
	for i, f := range files {
		if f.Reader != nil {
			files[i].Reader = bytes.NewReader(c.contents[i])
		}
	}
	req.Files, req.Mounts = append(req.Files, files...), append(req.Mounts, c.request.Mounts...)
	errs := []error{
		testcontainers.WithEnv(c.request.Env)(req), testcontainers.WithLabels(c.request.Labels)(req),
		testcontainers.WithTmpfs(c.request.Tmpfs)(req),
	}
	if c.request.HostConfigModifier != nil {
		errs = append(errs, testcontainers.WithHostConfigModifier(c.request.HostConfigModifier)(req))
	}
	return errors.Join(errs...)
}
