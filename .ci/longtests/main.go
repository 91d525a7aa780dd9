// Longtests prints the arguments of go test that select what make test-all adds to make test:
//
//	$ go run ./.ci/longtests ./node/redis/...
//	redislab/node/redis/glob redislab/node/redis/rdb -run ^(TestAgainstRedis|TestRealFiles)$
//
// Those are the tests that can reach a question to package testset about the set: directly, through other declarations
// of their package, through its TestMain, or through a helper package. It follows names and ignores scopes, so it may
// select a test too many, but none too few. The pattern holds for all packages, so a quick test runs again if it has
// the name of a long one.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"slices"
	"strings"
)

func main() {
	packages, err := listPackages(os.Args[1:])
	if err != nil {
		log.Fatal(err)
	}
	tests, err := findLongTests(packages)
	if err != nil {
		log.Fatal(err)
	}
	var paths, names []string
	for _, p := range packages {
		if inPackage := tests[p.ImportPath]; len(inPackage) > 0 {
			paths, names = append(paths, p.ImportPath), append(names, inPackage...)
		}
	}
	slices.Sort(names)
	fmt.Printf("%s -run ^(%s)$\n", strings.Join(paths, " "), strings.Join(slices.Compact(names), "|"))
}

// goPackage is what go list says about a package.
type goPackage struct {
	ImportPath, Dir                    string
	GoFiles, TestGoFiles, XTestGoFiles []string
	Deps                               []string
}

// listPackages returns the packages that match the patterns, in their order.
func listPackages(patterns []string) (packages []goPackage, err error) {
	args := append([]string{"list", "-json=ImportPath,Dir,GoFiles,TestGoFiles,XTestGoFiles,Deps"}, patterns...)
	cmd := exec.Command("go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goPackage
		if err := decoder.Decode(&p); err == io.EOF {
			return packages, nil
		} else if err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
}
