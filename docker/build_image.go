package docker

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"redislab/docker/internal/engine"
)

// imageName is the name of the images that labs make. The tag of an image is derived from its contents.
const imageName = "redislab-lab"

// invalidRegistry is a registry that cannot exist. The lab's images have a second name in it, since testcontainers-go looks for an image without
// a registry only in the user's mirror.
const invalidRegistry = "redislab.invalid/"

// scratchImage is the empty image.
const scratchImage = "scratch"

// imageFiles is the whole contents of an image: by path in the image, the path of the file on this machine.
type imageFiles map[string]string

// linkToRelay stands in imageFiles for a symbolic link to the relay.
const linkToRelay = ""

// buildImage makes an image of the files on top of base, unless it already exists, and returns its name. base is scratch or an image's ID.
func buildImage(ctx context.Context, c client.APIClient, base string, f imageFiles) (string, error) {
	archive, err := f.tarBuildContext(base)
	if err != nil {
		return "", fmt.Errorf("packing an image: %w", err)
	}
	name := fmt.Sprintf("%s:%x", imageName, sha256.Sum256(archive))[:len(imageName)+13]
	if _, err := c.ImageInspect(ctx, invalidRegistry+name); err == nil {
		return invalidRegistry + name, nil
	}
	noteStep(ctx, "building the image %s", name)
	built, err := c.ImageBuild(ctx, bytes.NewReader(archive), client.ImageBuildOptions{
		Tags: []string{name, invalidRegistry + name}, Remove: true, ForceRemove: true, Labels: map[string]string{imageName: "true"},
	})
	if err != nil {
		return "", fmt.Errorf("building an image: %w", err)
	}
	defer built.Body.Close()
	if err := firstBuildError(built.Body); err != nil {
		return "", fmt.Errorf("building an image: %w", err)
	}
	removeOldImages(ctx, c, time.Now().Add(-maxImageAge), invalidRegistry+name)
	return invalidRegistry + name, nil
}

// findImage returns an image that the user has named. If the engine has none of that name, findImage pulls it, from the user's mirror if
// there is one. report may be nil.
func findImage(
	ctx context.Context, c client.APIClient, name string, report func(PullProgress),
) (client.ImageInspectResult, error) {
	source := mirroredImageName(name, engine.UserSettings().Properties)
	for _, local := range []string{name, source} {
		if found, err := c.ImageInspect(ctx, local); !errdefs.IsNotFound(err) {
			return found, err
		}
	}
	noteStep(ctx, "pulling %s", source)
	progress := pullTracker{image: source, layers: map[string]pulledLayer{}, report: report}
	progress.publish(false)
	defer progress.publish(true)
	var options client.ImagePullOptions
	if _, login, err := testcontainers.DockerImageAuth(ctx, source); err == nil { // most images need no login
		options.RegistryAuth, _ = authconfig.Encode(login)
	}
	pull, err := c.ImagePull(ctx, source, options)
	if err == nil {
		defer pull.Close()
		err = readMessages(pull, progress.add)
	}
	if err != nil {
		return client.ImageInspectResult{}, fmt.Errorf("the engine has no image %s, and cannot pull %s: %w", name, source, err)
	}
	return c.ImageInspect(ctx, source)
}

// engineMessage is a line of the engine's answer to a build or a pull.
type engineMessage struct {
	ID, Status     string
	ProgressDetail struct{ Current, Total int64 }
	ErrorDetail    struct{ Message string }
	Error          string // deprecated, but all that some engines send
}

// firstBuildError reads the engine's messages about a build, and returns the first error among them.
func firstBuildError(r io.Reader) error { return readMessages(r, func(engineMessage) {}) }

// readMessages passes the engine's messages to handle, up to the first error.
func readMessages(r io.Reader, handle func(engineMessage)) error {
	for d := json.NewDecoder(r); ; {
		var line engineMessage
		if err := d.Decode(&line); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if text := cmp.Or(line.ErrorDetail.Message, line.Error); text != "" {
			return errors.New(text)
		}
		handle(line)
	}
}

// tarBuildContext returns the build's context as a tar file. The same files give the same bytes.
func (f imageFiles) tarBuildContext(base string) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	add := func(name string, mode int64, data []byte) error {
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: mode, Size: int64(len(data))}); err != nil {
			return err
		}
		_, err := w.Write(data)
		return err
	}
	if err := add("Dockerfile", 0o644, []byte("FROM "+base+"\nCOPY root/ /\n")); err != nil {
		return nil, err
	}
	for _, there := range slices.Sorted(maps.Keys(f)) {
		if f[there] == linkToRelay {
			link := tar.Header{Name: "root" + there, Typeflag: tar.TypeSymlink, Linkname: relayPathInImage}
			if err := w.WriteHeader(&link); err != nil {
				return nil, err
			}
			continue
		}
		data, err := os.ReadFile(f[there])
		if err != nil {
			return nil, err
		}
		if err := add("root"+there, 0o755, data); err != nil {
			return nil, err
		}
	}
	return out.Bytes(), w.Close()
}
