package lab_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"redislab/node/testset"
)

// The class server speaks SSH through x/crypto. Older releases have CVE-2026-56854, CVE-2026-56855 and CVE-2026-78662.
func TestCryptoHasItsSecurityFixes(t *testing.T) {
	if got, want := requiredVersion(t, "../go.mod", "golang.org/x/crypto"), []int{0, 62, 0}; slices.Compare(got, want) < 0 {
		t.Errorf("go.mod requires x/crypto %v, want at least %v", got, want)
	}
}

// Adding the lab must not raise the version of go-redis in somebody's module.
func TestHarnessAllowsOldGoRedis(t *testing.T) {
	if got, want := requiredVersion(t, "../.ci/harness/go.mod.txt", goRedisModule), []int{9, 7, 0}; !slices.Equal(got, want) {
		t.Errorf("the harness requires go-redis %v, want %v", got, want)
	}
}

// An export with package docker must require the versions that the package's tests have used.
func TestHarnessWithDockerFollowsOurVersions(t *testing.T) {
	const moby = "github.com/moby/moby/"
	for _, module := range []string{"github.com/testcontainers/testcontainers-go", moby + "api", moby + "client"} {
		got := requiredVersion(t, "../.ci/harness/docker/go.mod.txt", module)
		want := requiredVersion(t, "../go.mod", module)
		if !slices.Equal(got, want) {
			t.Errorf(".ci/harness/docker/go.mod.txt requires %s %v, want %v", module, got, want)
		}
	}
}

const goRedisModule = "github.com/redis/go-redis/v9"

// requiredVersion returns the major, minor and patch version of a module in a go.mod file.
func requiredVersion(t *testing.T, file, module string) []int {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), module+" ")
	v := make([]int, 3)
	if _, err := fmt.Sscanf(rest, "v%d.%d.%d", &v[0], &v[1], &v[2]); err != nil {
		t.Fatalf("%s has no version of %s: %v", file, module, err)
	}
	return v
}

// TestUseItFromYourModule runs the README's code blocks about modules as they are written. They get a clone of their own, and
// a folder stands in for the git server.
func TestUseItFromYourModule(t *testing.T) {
	for _, program := range []string{"git", "bash", "make"} {
		testset.Peer(t, program)
	}
	blocks := slices.Concat(codeBlocks(t, "README.md", "Use it from your module"),
		codeBlocks(t, "TESTS.md", "Share one release between modules"))
	if len(blocks) != 5 {
		t.Fatalf("%d code blocks, want a test, the steps with a copy, a release, a local URL, and the steps with that release", len(blocks))
	}
	test, withCopy, release, localURL, withRelease := blocks[0], blocks[1], blocks[2], blocks[3], blocks[4]
	u := newFreshCloneUser(t)
	shop := filepath.Join(u.home, "shop")
	newShop := func() {
		if err := os.RemoveAll(shop); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(shop, fstest.MapFS{"failover_test.go": {Data: []byte(test)}}); err != nil {
			t.Fatal(err)
		}
	}
	checkShop := func(way string) {
		got, want := requiredVersion(t, filepath.Join(shop, "go.mod"), goRedisModule), requiredVersion(t, "../go.mod", goRedisModule)
		if slices.Compare(got, want) < 0 {
			t.Errorf("%s: the new module has go-redis %v, want at least %v", way, got, want)
		}
		module := u.run(shop, "go list -deps -test ./... >/dev/null; go list -m -f '{{.Dir}}' redislab")
		for _, problem := range brokenLinks(t, os.DirFS(strings.TrimSpace(module))) {
			t.Errorf("%s: %s", way, problem)
		}
	}

	newShop()
	if out := u.run(shop, withCopy); !regexp.MustCompile(`(?m)^ok\s+example.com/shop`).MatchString(out) {
		t.Errorf("the README's test did not run:\n%s", out)
	}
	checkShop("with a copy")
	followGuide(t, u, shop)
	if !testset.Release.Runs() {
		return // each way compiles the module again
	}

	u.run(filepath.Join(u.home, "redislab"), release)
	newShop()
	u.env = append(u.env, "GOMODCACHE="+filepath.Join(u.home, "modules")) // this release must not stay in the developer's cache
	u.run(shop, withRelease)
	checkShop("with a release")

	u.run(u.home, "rm -r server modules/git.example.com modules/cache/download/git.example.com modules/cache/vcs")
	u.run(filepath.Join(u.home, "redislab"), localURL)
	newShop()
	u.run(shop, withRelease)
	checkShop("with a local URL")
}

// followGuide takes the guide's steps after the first test, in the module that has that test.
func followGuide(t *testing.T, u *freshCloneUser, shop string) {
	save := func(name, code string) {
		if err := os.WriteFile(filepath.Join(shop, name), []byte(code), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	sweep := codeBlocks(t, "README.md", "Try a fault at every command")
	save("cluster_test.go", codeBlocks(t, "README.md", "Use a cluster")[0])
	save("sweep_test.go", sweep[0])
	duration := regexp.MustCompile(`\([\d.]+s\)`)
	out := duration.ReplaceAllString(u.run(shop, "! go test -run TestRedeem"), "")
	if want := duration.ReplaceAllString(sweep[1], ""); !strings.Contains(out, want) {
		t.Errorf("the sweep prints:\n%s\nThe guide shows:\n%s", out, want)
	}
	save("sweep_test.go", strings.Replace(sweep[0], "c.Dialer()", "c.Dialer(), MaxRetries: -1", 1))
	out = u.run(shop, "go test -v -run 'TestRedeem|TestCluster'")
	if !strings.Contains(out, "--- PASS: TestRedeem ") || !strings.Contains(out, "--- PASS: TestCluster ") {
		t.Errorf("want both tests to pass:\n%s", out)
	}
}

// containerTest is a user's failover test in containers.
const containerTest = `package shop

import (
	"slices"
	"testing"

	"github.com/testcontainers/testcontainers-go"

	"redislab/docker"
	"redislab/lab"
)

func TestFailover(t *testing.T) {
	c, err := docker.RunSentinel(t.Context(), docker.SetWatched("down-after-milliseconds", "3000"),
		docker.Lab(lab.Strict()), docker.WithCustomizers(testcontainers.WithEnv(map[string]string{"TEAM": "shop"})))
	docker.CleanupContainer(t, c)
	if err != nil {
		t.Fatal(err)
	}
	old := c.Master(t)
	old.Kill()
	master, err := c.WaitFailover(t.Context(), lab.MyMaster, old.Addr())
	if err != nil {
		t.Fatal(err)
	}
	container, err := c.Container(master.ID())
	if err != nil {
		t.Fatal(err)
	}
	info, err := container.Inspect(t.Context())
	if err != nil || !slices.Contains(info.Config.Env, "TEAM=shop") {
		t.Errorf("container = %+v, %v; want TEAM=shop", info, err)
	}
}
`

func TestExportWithDocker(t *testing.T) {
	testset.Release.Only(t) // it compiles the lab and the server once more
	for _, program := range []string{"git", "bash", "make", "docker"} {
		testset.Peer(t, program)
	}
	testset.Uses(t, "docker", exec.CommandContext(t.Context(), "docker", "info").Run())
	u := newFreshCloneUser(t)
	shop := filepath.Join(u.home, "shop")
	if err := os.CopyFS(shop, fstest.MapFS{"shop_test.go": {Data: []byte(containerTest)}}); err != nil {
		t.Fatal(err)
	}
	out := u.run(shop, codeBlocks(t, "../docker/README.md", "Test a failover in Go")[1])
	if !regexp.MustCompile(`(?m)^ok\s+example.com/shop`).MatchString(out) {
		t.Errorf("the test did not run:\n%s", out)
	}
	for _, problem := range brokenLinks(t, os.DirFS(filepath.Join(shop, "third_party", "redislab"))) {
		t.Error(problem)
	}
}

// TestInstallWithGo follows the manual's go install. Processes and containers must then work in a folder without Go code.
func TestInstallWithGo(t *testing.T) {
	testset.Release.Only(t) // it compiles everything once more
	for _, program := range []string{"git", "bash", "docker"} {
		testset.Peer(t, program)
	}
	testset.Uses(t, "docker", exec.CommandContext(t.Context(), "docker", "info").Run())
	u := newFreshCloneUser(t)
	u.env = append(u.env, "GOMODCACHE="+filepath.Join(u.home, "modules"), "GOPATH="+filepath.Join(u.home, "go"), "GOBIN=", "XDG_STATE_HOME="+u.home)
	u.run(u.home, "git -C server/tools/redislab.git update-ref refs/heads/main HEAD")
	u.run(t.TempDir(), strings.Join(codeBlocks(t, "../tui/REFERENCE.md", "Install it"), ""))
	for _, backend := range []string{"proc", "docker"} {
		u.run(u.home, "go/bin/redislab run --backend "+backend+" single/first-node")
	}
}

// codeBlocks returns the code blocks of a section of a page.
func codeBlocks(t *testing.T, page, heading string) (blocks []string) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, m := range regexp.MustCompile("(?s)```\\w*\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

// freshCloneUser is somebody with a fresh clone in home/redislab, and without a name in git.
type freshCloneUser struct {
	t    *testing.T
	home string
	env  []string
}

func newFreshCloneUser(t *testing.T) *freshCloneUser {
	u := &freshCloneUser{t: t, home: t.TempDir(), env: os.Environ()}
	u.env = slices.DeleteFunc(u.env, func(v string) bool { return strings.HasPrefix(v, "GIT_") }) // a git hook's variables name the developer's repository
	known := strings.Fields(u.run("..", "go mod download "+goRedisModule+"; go env GOMODCACHE GOPROXY"))
	u.env = append(u.env, "WORK="+u.home, "GIT_CONFIG_GLOBAL="+filepath.Join(u.home, "gitconfig"), "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=file:https")
	u.run("..", `
		git config --global user.useConfigOnly true
		git config --global "url.file://$WORK/server/.insteadOf" https://git.example.com/
		git init -q --bare "$WORK/server/tools/redislab.git"
		git ls-files -z --cached --others --exclude-standard >"$WORK/files"
		export GIT_DIR=$WORK/server/tools/redislab.git GIT_WORK_TREE=$PWD
		git update-index -z --add --remove --stdin <"$WORK/files"
		git -c user.name=Test -c user.email=test@example.com -c gc.auto=0 commit -qm "the working tree"
		unset GIT_DIR GIT_WORK_TREE
		git clone -q https://git.example.com/tools/redislab.git "$WORK/redislab"`)
	// The developer's module cache serves as the first proxy, so little is downloaded.
	u.env = append(u.env, "GOMODCACHE="+known[0], "GOFLAGS="+os.Getenv("GOFLAGS")+" -modcacherw -buildvcs=false -vet=off", "GOSUMDB=off", "GOWORK=off",
		"GOENV=off", "GOPRIVATE=", "GONOPROXY=", "GOPROXY=file://"+known[0]+"/cache/download,"+strings.TrimSuffix(known[1], ",direct"))
	return u
}

// run runs lines of a shell in dir, and returns their standard output. Every line must succeed.
func (u *freshCloneUser) run(dir, lines string) string {
	u.t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(u.t.Context(), "bash", "-ec", lines)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, u.env, &stderr
	began := time.Now()
	out, err := cmd.Output()
	u.t.Logf("%v for %.60q", time.Since(began).Round(time.Millisecond), strings.TrimSpace(lines))
	if err != nil {
		u.t.Fatalf("%s\n%v\n%s%s", lines, err, out, &stderr)
	}
	return string(out)
}
