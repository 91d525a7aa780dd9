// Package engine finds the Docker engine that the user has chosen, and connects to it.
//
//	endpoint, err := engine.UserSettings().Chosen(ctx)
//	c, err := endpoint.Connect(ctx)
package engine

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/magiconair/properties"
	"github.com/moby/moby/client"
)

// Settings are everything that can name an engine.
type Settings struct {
	Properties *properties.Properties // of testcontainers-go
	Host       string                 // DOCKER_HOST
	Context    string                 // DOCKER_CONTEXT
	ConfigDir  string                 // of the docker command
	Default    string                 // the address of this system's usual engine
	Rootless   []string               // the addresses at which an engine of this user may listen
}

// UserSettings reads the environment and ~/.testcontainers.properties. As for testcontainers-go, a file that cannot be
// read is empty.
func UserSettings() Settings {
	home, _ := os.UserHomeDir() // without one, its files are missing
	home = cmp.Or(home, "/")
	p, err := properties.LoadFile(filepath.Join(home, ".testcontainers.properties"), properties.UTF8)
	if err != nil {
		p = properties.NewProperties()
	}
	s := Settings{
		Properties: p,
		Host:       os.Getenv(client.EnvOverrideHost),
		Context:    os.Getenv("DOCKER_CONTEXT"),
		ConfigDir:  cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(home, ".docker")),
		Default:    client.DefaultDockerHost,
	}
	runDir := "/run/user/" + strconv.Itoa(os.Getuid())
	for _, dir := range []string{os.Getenv("XDG_RUNTIME_DIR"), home + "/.docker/run", home + "/.docker/desktop", runDir} {
		if dir != "" {
			s.Rootless = append(s.Rootless, "unix://"+dir+"/docker.sock")
		}
	}
	return s
}

// Chosen returns the engine that the settings of testcontainers-go name, or else the one that docker ps uses.
// That engine may be down.
func (s Settings) Chosen(ctx context.Context) (Endpoint, error) {
	all := s.searchOrder()
	if all[0].Setting != "" {
		return all[0], nil
	}
	if len(all) > 1 && all[1].Setting != "" { // docker.host counts only if the usual engine is down
		if all[0].answers(ctx) {
			return all[0], nil
		}
		return all[1], nil
	}
	e, err := s.currentContext()
	if err != nil || e.Context != "" {
		return e, err
	}
	return all[max(0, slices.IndexFunc(all, Endpoint.hasSocket))], nil
}

// OfTestcontainers returns the engine that testcontainers-go finds by itself. It knows nothing of contexts.
func (s Settings) OfTestcontainers(ctx context.Context) (e Endpoint, ok bool) {
	for _, e := range s.searchOrder() {
		if e.answers(ctx) {
			return e, true
		}
	}
	return Endpoint{}, false
}

// searchOrder returns where testcontainers-go looks for an engine.
func (s Settings) searchOrder() (all []Endpoint) {
	opts := []client.Opt{client.WithTLSClientConfigFromEnv()}
	if s.Properties.GetInt("docker.tls.verify", 0) == 1 {
		dir := s.Properties.GetString("docker.cert.path", "")
		opts = append(opts, withCertificates(func(name string) string { return filepath.Join(dir, name) }))
	}
	add := func(host, setting string) {
		if host != "" {
			all = append(all, Endpoint{Host: host, Setting: setting, tlsOpts: opts})
		}
	}
	add(s.Properties.GetString("tc.host", ""), "~/.testcontainers.properties: tc.host")
	add(s.Host, client.EnvOverrideHost)
	add(s.Default, "")
	add(s.Properties.GetString("docker.host", ""), "~/.testcontainers.properties: docker.host")
	for _, host := range s.Rootless {
		add(host, "")
	}
	return all
}

func withCertificates(pathOf func(name string) string) client.Opt {
	return client.WithTLSClientConfig(pathOf("ca.pem"), pathOf("cert.pem"), pathOf("key.pem"))
}
