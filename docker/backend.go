package docker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/moby/moby/client"

	"redislab/docker/relay"
	"redislab/lab/backend"
	"redislab/lab/proc"
	"redislab/lab/say"
	"redislab/node/base/process"
)

// Backend runs the nodes of a lab in containers. Everything in the lab works as with other backends.
type Backend struct {
	*proc.Backend
	pod      *pod
	hasShell bool

	engineText say.Text
	namedImage string // "" for the lab's own
}

// Node returns a backend of our own nodes.
func Node(ctx context.Context) (*Backend, error) { return Open(ctx) }

// Redis returns a backend of a real server. It takes the program that [proc.FindServer] finds, with the libraries that it loads.
func Redis(ctx context.Context) (*Backend, error) { return Open(ctx, RealRedis()) }

// Open returns a backend as [Image], [RealRedis], [WithNetwork], [WithCustomizers], [WithPullProgress] and
// [UseDockerContext] describe it. Options that describe a topology or a lab have no effect on a backend.
// With UseDockerContext, Open logs nothing, so that a terminal program can call it.
func Open(ctx context.Context, opts ...Option) (*Backend, error) {
	var s settings
	for _, o := range opts {
		o(&s)
	}
	if s.err != nil {
		return nil, s.err
	}
	s.isQuiet = s.usesContext
	if s.isQuiet {
		return openBackend(ctx, s)
	}
	ctx, end := logSlowStart(ctx)
	defer end()
	return openBackend(ctx, s)
}

// Opener returns a function that calls [Open], for a sweep in containers:
//
//	inproc.Sweep(t, lab.Single(), body, sweep.InRealTime(docker.Opener(t.Context(), docker.Image("redis:8"))))
func Opener(ctx context.Context, opts ...Option) func() (*Backend, error) {
	return func() (*Backend, error) { return Open(ctx, opts...) }
}

func openBackend(ctx context.Context, s settings) (*Backend, error) {
	noteStep(ctx, "connecting to Docker")
	engine, endpoint, err := openEngine(ctx, s)
	if err != nil {
		return nil, err
	}
	p := newPod(engine, s)
	b := &Backend{pod: p, engineText: endpoint.Text(), namedImage: s.image}
	noteStep(ctx, "looking for old containers and for the images")
	if err = removeOrphanedContainers(ctx, engine); err == nil {
		err = b.makeImages(ctx, s)
	}
	if err == nil && s.network != nil { // the nodes' addresses depend on the relay's
		noteStep(ctx, "joining the network %s", s.network.Name)
		_, err = p.ensureRelay(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, p.Close())
	}
	if p.serverProgram == nodePathInImage {
		b.Backend = proc.On(p, "docker-node", false)
	} else {
		b.Backend = proc.RedisOn(p, "docker-redis", p.server)
	}
	return b, nil
}

// makeImages gives the pod its images, and the server's name in them.
func (b *Backend) makeImages(ctx context.Context, s settings) error {
	p := b.pod
	version, err := p.engine.ServerVersion(ctx, client.ServerVersionOptions{})
	if err != nil {
		return fmt.Errorf("asking for the engine's processor: %w", err)
	}
	b.engineText = say.Textf("Docker %s at %s", "Docker %s，%s", version.Version, b.engineText)
	if version.Os == "windows" {
		return say.Errorf("%s runs Windows containers: switch it to Linux containers",
			"%s 运行的是 Windows 容器：请切换到 Linux 容器", b.engineText)
	}
	relay, err := findProgram(ctx, relayPackagePath, version.Arch)
	if err != nil {
		return err
	}
	f := imageFiles{relayPathInImage: relay}
	if s.image != "" {
		return p.useImage(ctx, s.image, f, s.reportPull)
	}
	samePlatform := runtime.GOOS == "linux" && version.Arch == runtime.GOARCH // programs of this machine run in containers
	if err := p.addServerProgram(ctx, f, s.realRedis, samePlatform, version.Arch); err != nil {
		return err
	}
	if samePlatform && process.HasShell() { // only scripts that sentinels call need it, so a machine without ldd does without
		shell, err := programWithLibraries(ctx, "/bin/sh", "/bin/sh")
		b.hasShell = err == nil
		maps.Copy(f, shell)
	}
	p.image, err = buildImage(ctx, p.engine, scratchImage, f)
	p.helperImage = p.image
	return err
}

// addServerProgram adds our server or the real one to the files, and makes it the pod's program.
func (p *pod) addServerProgram(ctx context.Context, f imageFiles, real, samePlatform bool, arch string) (err error) {
	f[cliPathInImage] = linkToRelay
	if !real {
		p.serverProgram = nodePathInImage
		f[nodePathInImage], err = findProgram(ctx, nodePackagePath, arch)
		return err
	}
	if !samePlatform {
		return errors.New(`this machine's redis-server cannot run in the engine's containers: name an image instead, as in docker.Image("redis:8")`)
	}
	program, err := proc.FindServer()
	if err != nil {
		return fmt.Errorf("making an image of this machine's real server: %w", err)
	}
	if p.server, err = proc.AskServer(ctx, program); err != nil {
		return err
	}
	p.serverProgram = "/" + strings.ToLower(p.server.Version.Product()) + "-server"
	all, err := programWithLibraries(ctx, program, p.serverProgram)
	if err != nil {
		return err
	}
	maps.Copy(f, all)
	cli := filepath.Join(filepath.Dir(program), strings.Replace(p.serverProgram, "-server", "-cli", 1))
	all, err = programWithLibraries(ctx, cli, relay.RealCLIPath)
	if err != nil { // the server works without its client
		delete(f, cliPathInImage)
	}
	maps.Copy(f, all)
	return nil
}

// useImage has the nodes run in the user's image, to which it adds the relay. Helpers get an image without the user's ports and volumes.
func (p *pod) useImage(ctx context.Context, name string, relay imageFiles, reportPull func(PullProgress)) error {
	base, err := findImage(ctx, p.engine, name, reportPull)
	if err != nil {
		return err
	}
	p.serverProgram = "redis-server,valkey-server"
	if base.Config != nil && (slices.Equal(base.Config.Entrypoint, []string{nodePathInImage}) || slices.Contains(base.Config.Env, "REDISLAB_IN_IMAGE=yes")) {
		p.serverProgram = nodePathInImage
	}
	if p.image, err = buildImage(ctx, p.engine, base.ID, relay); err != nil {
		return err
	}
	if p.helperImage, err = buildImage(ctx, p.engine, scratchImage, relay); err != nil || p.serverProgram == nodePathInImage {
		return err
	}
	noteStep(ctx, "asking the server in %s for its version", name)
	p.server, err = p.detectServerVersion(ctx, name)
	return err
}

// Capabilities implements lab.Backend.
func (b *Backend) Capabilities() backend.Capabilities {
	c := b.Backend.Capabilities()
	c.Shell = b.hasShell
	return c
}

// Place implements lab.Backend. In a Docker network, a node's address is that of the relay there.
func (b *Backend) Place(ctx context.Context, s backend.NodeSpec) (backend.Place, error) {
	p, err := b.Backend.Place(ctx, s)
	if n := b.pod.userNetwork; err == nil && n != nil {
		p.Addr, p.Bus, p.Announce = n.toNetworkAddr(p.Addr), n.toNetworkAddr(p.Bus), n.relayIP
		err = b.pod.addAlias(ctx, s, p.Addr)
	}
	return p, err
}

// Launch implements lab.Backend.
func (b *Backend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	spec.Addr, spec.Bus = b.pod.userNetwork.toLocalAddr(spec.Addr), b.pod.userNetwork.toLocalAddr(spec.Bus)
	return b.Backend.Launch(ctx, spec)
}

// Dial implements lab.Backend.
func (b *Backend) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	local := b.pod.userNetwork.toLocalAddr(addr)
	c, err := b.Backend.Dial(ctx, from, local)
	if err != nil || local == addr {
		return c, err
	}
	return withRemoteAddr(c, addr), nil
}

// Ping makes a round trip to the containers' network. The lab measures its duration for [lab.Lab.Overload].
func (b *Backend) Ping(ctx context.Context) { b.pod.pingRelay(ctx) }

// CopyFiles implements backend.FileCopier.
func (b *Backend) CopyFiles() { b.pod.folder.sync() }

// NetworkMode returns the network mode with which another container joins the nodes' network. There, the nodes have the same addresses as
// on this machine. Use it in the HostConfig of your container, or for docker run --network. Such a container cannot publish ports: see
// [WithNetwork] for that.
func (b *Backend) NetworkMode(ctx context.Context) (string, error) {
	if _, err := b.pod.ensureRelay(ctx); err != nil {
		return "", err
	}
	return b.pod.sharedNamespaceMode(), nil
}
