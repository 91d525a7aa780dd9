package docker

import (
	"context"
	"errors"
	"runtime"
)

// ReaperImage exports reaperImage for tests.
func ReaperImage() string { return reaperImage() }

// BuildErrors exports firstBuildError for tests.
var BuildErrors = firstBuildError

// BuildImage makes an image of files on top of base, which is "scratch" or an image's ID. It maps paths in the image to paths here.
func BuildImage(ctx context.Context, base string, f map[string]string) (string, error) {
	engine, _, err := openEngine(ctx, settings{})
	if err != nil {
		return "", err
	}
	defer engine.Close()
	return buildImage(ctx, engine, base, f)
}

// Programs returns the lab's own programs, as BuildImage takes them.
func Programs(ctx context.Context) (map[string]string, error) {
	node, err1 := findProgram(ctx, nodePackagePath, runtime.GOARCH)
	relay, err2 := findProgram(ctx, relayPackagePath, runtime.GOARCH)
	return imageFiles{nodePathInImage: node, relayPathInImage: relay}, errors.Join(err1, err2)
}

// WithLibraries returns a program of this machine with its libraries, as BuildImage takes them.
func WithLibraries(ctx context.Context, program, there string) (map[string]string, error) {
	return programWithLibraries(ctx, program, there)
}

// CopyFiles works as if containers could not mount the lab's folder.
func CopyFiles() Option { return func(s *settings) { s.copyFiles = true } }

// Copying returns a backend of our nodes that works as if containers could not mount the lab's folder.
func Copying(ctx context.Context) (*Backend, error) {
	return openBackend(ctx, settings{copyFiles: true})
}
