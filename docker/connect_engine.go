package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/magiconair/properties"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"redislab/docker/internal/engine"
	"redislab/lab/say"
)

// ErrNoEngine is wrapped in the error when no Docker engine answers.
var ErrNoEngine = engine.ErrNoAnswer

// noEngineError is an ErrNoEngine with its own text, for settings that name no usable engine.
type noEngineError struct{ error }

func (e noEngineError) Unwrap() error      { return e.error }
func (noEngineError) Is(target error) bool { return target == ErrNoEngine }

// startupTimeout is how long an engine may take for anything but a ping, since the machine may be busy.
const startupTimeout = 2 * time.Minute

// openEngine connects testcontainers-go to the engine on which a lab starts.
func openEngine(ctx context.Context, s settings) (*testcontainers.DockerClient, engine.Endpoint, error) {
	ctx, cancel := context.WithTimeout(ctx, startupTimeout)
	defer cancel()
	user := engine.UserSettings()
	e, err := chooseEngine(ctx, user, s.usesContext)
	if err != nil {
		return nil, e, noEngineError{err}
	}
	whyNoReaper, err := configureReaper(ctx, e, user.Properties)
	if err != nil {
		return nil, e, err
	}
	c, err := connectTestcontainers(ctx, e)
	if err != nil {
		return nil, e, say.Errorf("%w: testcontainers-go: %w\nset DOCKER_HOST=%s before the program starts",
			"%w：testcontainers-go：%w\n请在程序启动前设置 DOCKER_HOST=%s", ErrNoEngine, err, e.Host)
	}
	if whyNoReaper != "" && !s.isQuiet {
		logReaperIsOff(whyNoReaper)
	}
	if e.IsAt(c.DaemonHost()) {
		return c, e, nil
	}
	detour := engine.Detour(e, c.DaemonHost()) // it has chosen earlier, or has a provider
	if s.usesContext {
		return nil, e, errors.Join(errors.New(detour), c.Close())
	}
	log.Print("redislab: ", detour)
	return c, engine.Endpoint{Host: c.DaemonHost()}, nil
}

func chooseEngine(ctx context.Context, user engine.Settings, usesContext bool) (engine.Endpoint, error) {
	if usesContext {
		return user.ForLab(ctx)
	}
	e, warning, err := user.ForTest(ctx)
	if warning != "" {
		log.Print("redislab: ", warning)
	}
	return e, err
}

// connectTestcontainers returns the client of testcontainers-go, which looks for its engine once per process. So a
// context's address is in DOCKER_HOST only during this call, and later child processes don't inherit it.
func connectTestcontainers(ctx context.Context, e engine.Endpoint) (c *testcontainers.DockerClient, err error) {
	defer func() {
		trouble := recover()
		if trouble != nil { // testcontainers-go panics when the engine does not answer in time
			err = fmt.Errorf("%v", trouble)
		}
	}()
	if e.Context != "" {
		if err := os.Setenv(client.EnvOverrideHost, e.Host); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.Unsetenv(client.EnvOverrideHost)) }()
	}
	return testcontainers.NewDockerClientWithOpts(ctx)
}

// Environment variables with settings of testcontainers-go, which reads them when it is first used.
const (
	reaperDisabledEnvVar = "TESTCONTAINERS_RYUK_DISABLED"
	registryMirrorEnvVar = "TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX"
)

// reaperImage returns the name of the reaper's image, which testcontainers-go chooses.
func reaperImage() string {
	return testcontainers.ReaperDefaultImage //nolint:staticcheck // there is no other way to know it
}

// configureReaper turns the reaper off if its image is missing and the user has not chosen. The reaper removes what a killed program has left, but
// our containers end with their lab in any case.
//
// It also does so for a context, whose socket the reaper cannot mount if the engine is in a virtual machine.
//
// testcontainers-go reads its settings once, when it looks for the engine. So configureReaper connects without it.
// It returns why it has turned the reaper off, or "".
func configureReaper(ctx context.Context, e engine.Endpoint, chosen *properties.Properties) (why string, err error) {
	c, err := e.Connect(ctx)
	if err != nil {
		return "", err
	}
	defer c.Close()
	_, inEnvironment := os.LookupEnv(reaperDisabledEnvVar)
	if _, inFile := chosen.Get("ryuk.disabled"); inEnvironment || inFile {
		return "", nil
	}
	image := mirroredImageName(reaperImage(), chosen)
	_, err = c.ImageInspect(ctx, image)
	switch {
	case e.Context != "":
		why = "it may not reach the engine of the Docker context " + e.Context
	case errdefs.IsNotFound(err):
		why = "the engine lacks the image " + image
	default:
		return "", nil
	}
	return why, os.Setenv(reaperDisabledEnvVar, "true")
}

// reaperNotice is global because parallel tests may all find the reaper's setting unset.
var reaperNotice sync.Once

// logReaperIsOff logs nothing if testcontainers-go had read its settings before, and so keeps the reaper.
func logReaperIsOff(why string) {
	if !testcontainers.ReadConfig().Config.RyukDisabled {
		return
	}
	reaperNotice.Do(func() {
		log.Printf("redislab: Ryuk is off for this whole process, because %s. If the process is killed, "+
			"your other containers stay. To keep Ryuk on, set %s=false", why, reaperDisabledEnvVar)
	})
}

// FindEngine returns a client of the engine that the settings of testcontainers-go name, or else of the one that
// docker ps uses. It starts nothing. The caller must close the client.
func FindEngine(ctx context.Context) (*client.Client, error) {
	e, err := engine.UserSettings().Chosen(ctx)
	if err != nil {
		return nil, noEngineError{err}
	}
	return e.Connect(ctx)
}

// mirroredImageName returns the name under which an image of Docker Hub is pulled from the user's mirror, if there is one.
func mirroredImageName(image string, chosen *properties.Properties) string {
	prefix := cmp.Or(os.Getenv(registryMirrorEnvVar), chosen.GetString("hub.image.name.prefix", ""))
	first, _, nested := strings.Cut(image, "/")
	if prefix == "" || nested && (strings.ContainsAny(first, ".:") || first == "localhost") {
		return image
	}
	return strings.TrimSuffix(prefix, "/") + "/" + image
}
