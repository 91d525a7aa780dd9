package workspace

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// requiredVersions returns the version of each module that the learner's go.mod requires. Go itself is "go".
func (w *Workspace) requiredVersions(ctx context.Context) (map[string]string, error) {
	cmd := goCommand(ctx, w.Dir, "mod", "edit", "-json")
	var problem strings.Builder
	cmd.Stderr = &problem
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, strings.TrimSpace(problem.String()))
	}
	var mod struct {
		Go      string
		Require []struct{ Path, Version string }
	}
	if err := json.Unmarshal(out, &mod); err != nil {
		return nil, err
	}
	versions := map[string]string{"go": mod.Go}
	for _, module := range mod.Require {
		versions[module.Path] = module.Version
	}
	return versions, nil
}

// compareVersions orders the semantic versions of a module.
func compareVersions(a, b string) int {
	releaseA, preA := splitVersion(a)
	releaseB, preB := splitVersion(b)
	byPrerelease := compareDotted(preA, preB)
	if preA == "" || preB == "" {
		byPrerelease = cmp.Compare(preB, preA) // a release follows its prereleases
	}
	return cmp.Or(compareDotted(releaseA, releaseB), byPrerelease)
}

func splitVersion(version string) (release, prerelease string) {
	version, _, _ = strings.Cut(strings.TrimPrefix(version, "v"), "+")
	release, prerelease, _ = strings.Cut(version, "-")
	return release, prerelease
}

func compareDotted(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "."), strings.Split(b, "."), func(a, b string) int {
		x, errA := strconv.Atoi(a)
		y, errB := strconv.Atoi(b)
		if errA != nil || errB != nil {
			return cmp.Compare(a, b)
		}
		return cmp.Compare(x, y)
	})
}
