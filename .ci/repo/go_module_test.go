package repo

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"redislab/node/testkit/testset"
)

// The class server speaks SSH through x/crypto. Older releases have CVE-2026-56854, CVE-2026-56855 and CVE-2026-78662.
func TestCryptoHasItsSecurityFixes(t *testing.T) {
	got, want := requiredVersion(t, fromTop("go.mod"), "golang.org/x/crypto"), []int{0, 62, 0}
	if slices.Compare(got, want) < 0 {
		t.Errorf("go.mod requires x/crypto %v, want at least %v", got, want)
	}
}

// Adding the lab must not raise the version of go-redis in somebody's module.
func TestHarnessAllowsOldGoRedis(t *testing.T) {
	got, want := requiredVersion(t, fromTop(".ci/harness/go.mod.txt"), goRedisModule), []int{9, 7, 0}
	if !slices.Equal(got, want) {
		t.Errorf("the harness requires go-redis %v, want %v", got, want)
	}
}

// An export with package docker must require the versions that the package's tests have used.
func TestHarnessWithDockerFollowsOurVersions(t *testing.T) {
	const moby = "github.com/moby/moby/"
	for _, module := range []string{"github.com/testcontainers/testcontainers-go", moby + "api", moby + "client"} {
		got := requiredVersion(t, fromTop(".ci/harness/docker/go.mod.txt"), module)
		want := requiredVersion(t, fromTop("go.mod"), module)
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

// shopModule is a user's module on the git server: a program, a library, and an internal package that a test imports.
const shopModule = "git.example.com/team/shop.git"

func shopFiles() map[string]string {
	return map[string]string{
		"go.mod":                "module " + shopModule + "\n\ngo 1.25\n",
		"main.go":               "package main\n\nfunc main() {}\n",
		"cart/cart.go":          "package cart\n",
		"internal/keys/keys.go": "package keys\n",
		"redistest/own_test.go": "package redistest\n\nimport _ \"" + shopModule + "/internal/keys\"\n",
	}
}

// TestUseItFromYourModule runs the README's code blocks about modules as they are written. They get a clone of their own, and
// a folder stands in for the git server.
func TestUseItFromYourModule(t *testing.T) {
	testset.All.Only(t) // it compiles the lab and the server again
	blocks := codeBlocks(t, "lab/README.md", "Use it from your module")
	if len(blocks) != 2 {
		t.Fatalf("%d code blocks, want a test and the steps", len(blocks))
	}
	test, steps := blocks[0], blocks[1]
	u, files := newFreshCloneUser(t), shopFiles()
	files["redistest/failover_test.go"] = test
	shop := u.newFolder("shop", files)
	u.wantTestsPass(shop, "unset GOWORK; printf 'go 1.25\\nuse .\\n' >go.work\n"+steps+"rm go.work")
	if got := u.run(shop, "cat go.mod; test ! -e go.sum"); got != files["go.mod"] {
		t.Errorf("the guide has changed the user's go.mod to:\n%s", got)
	}
	u.checkLabIn(filepath.Join(shop, "redistest"), "redislab")
	followGuide(t, u, filepath.Join(shop, "redistest"))
	checkShopStillShips(u, shop)
}

// checkShopStillShips publishes the shop, and runs the three commands that a replace line in its go.mod would break.
func checkShopStillShips(u *freshCloneUser, shop string) {
	u.useOwnModuleCache()
	u.env = append(u.env, "GOPRIVATE=git.example.com", "GOBIN="+filepath.Join(u.home, "bin"))
	u.run(shop, `git init -q; git add -A
		git -c user.name=Test -c user.email=test@example.com -c gc.auto=0 commit -qm "add tests"
		git tag v1.0.0
		git clone -q --bare . "$WORK/server/team/shop.git"`)
	u.run(u.home, "mkdir image; cp shop/go.* image; cd image; go mod download")
	u.run(u.home, "go install "+shopModule+"@latest")
	importer := u.newFolder("importer", map[string]string{"a.go": "package a\n\nimport _ \"" + shopModule + "/cart\"\n"})
	u.run(importer, "go mod init example.com/importer; go mod tidy")
}

func TestExportRefusesPathsThatGoCantUse(t *testing.T) {
	testset.Peer(t, "bash")
	for _, path := range []string{"git.example.com/lab/v1", "git.example.com/aux", "git.example.com/internal/lab"} {
		out, err := exec.CommandContext(t.Context(), "bash", fromTop(".ci/harness/export"), "--module", path, t.TempDir()).
			CombinedOutput()
		if err == nil || !strings.Contains(string(out), path) {
			t.Errorf("%s: got %v, want a refusal that names the path:\n%s", path, err, out)
		}
	}
}

func TestAddItToYourOwnModule(t *testing.T) {
	testset.Release.Only(t) // each way compiles the module again
	u := newFreshCloneUser(t)
	shop := u.newFolder("shop", map[string]string{"failover_test.go": guidesFirstTest(t)})
	u.wantTestsPass(shop, codeBlocks(t, "lab/docs/TESTS.md", "Add the lab to your own module")[0])
	u.checkLabIn(shop, "redislab")
}

func guidesFirstTest(t *testing.T) string {
	return codeBlocks(t, "lab/README.md", "Use it from your module")[0]
}

// teamModule is the path under which the manual releases the lab.
const teamModule = "git.example.com/tools/redislab.git"

func withTeamImports(code string) string {
	return strings.ReplaceAll(code, `"redislab/`, `"`+teamModule+"/")
}

// renamedTests need the lab to tell its own calls from the user's.
const renamedTests = `package redistest

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

func TestSlip(t *testing.T) {
	inproc.Run(t, lab.OneToMany(2), lab.Strict()).Cut("node-2", "node-3") // line 15
}

func TestSearch(t *testing.T) {
	inproc.Explore(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		rdb := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr()})
		defer rdb.Close()
		for range 50 {
			rdb.Incr(t.Context(), "orders")
			time.Sleep(100 * time.Millisecond)
		}
		l.Settle(t)
	}, explore.InProcessTime(), explore.Schedules(3), explore.Seed(1))
}
`

func TestReleaseUnderATeamsPath(t *testing.T) {
	testset.Release.Only(t) // it compiles the module again, also for process time
	blocks := codeBlocks(t, "lab/docs/TESTS.md", "Share one release between modules")
	if len(blocks) != 3 {
		t.Fatalf("%d code blocks, want a release, a local URL, and the steps with that release", len(blocks))
	}
	release, localURL, steps := blocks[0], blocks[1], blocks[2]
	u := newFreshCloneUser(t)
	u.useOwnModuleCache()
	clone, first := filepath.Join(u.home, "redislab"), withTeamImports(guidesFirstTest(t))
	u.run(clone, release)
	u.run(u.newFolder("from-server", map[string]string{"failover_test.go": first}), steps)

	u.run(u.home, "rm -r server modules/git.example.com modules/cache/download/git.example.com modules/cache/vcs")
	u.run(clone, localURL)
	shop := u.newFolder("shop", map[string]string{"failover_test.go": first})
	u.wantTestsPass(shop, steps+"! grep replace go.mod || exit 1\ngo test")
	u.checkLabIn(shop, teamModule)
	followGuide(t, u, shop)
	u.newFolder("shop", map[string]string{"renamed_test.go": withTeamImports(renamedTests)})
	if out := u.run(shop, "! go test -run TestSlip"); !strings.Contains(out, "renamed_test.go:15: ") {
		t.Errorf("want the slip with its line:\n%s", out)
	}
	if runtime.GOOS == "linux" {
		u.wantTestsPass(shop, "go test -run TestSearch")
	}
}

// checkLabIn checks the version of go-redis in the module in dir, and the pages of the lab that it has under a path.
func (u *freshCloneUser) checkLabIn(dir, path string) {
	got := requiredVersion(u.t, filepath.Join(dir, "go.mod"), goRedisModule)
	if want := requiredVersion(u.t, fromTop("go.mod"), goRedisModule); slices.Compare(got, want) < 0 {
		u.t.Errorf("the new module has go-redis %v, want at least %v", got, want)
	}
	module := u.run(dir, "go list -deps -test ./... >/dev/null; go list -m -f '{{.Dir}}' "+path)
	for _, problem := range brokenLinks(u.t, os.DirFS(strings.TrimSpace(module))) {
		u.t.Error(problem)
	}
}

// followGuide takes the guide's steps after the first test, in the module that has that test.
func followGuide(t *testing.T, u *freshCloneUser, shop string) {
	isRenamed := strings.Contains(u.run(shop, "cat go.mod"), teamModule)
	save := func(name, code string) {
		if isRenamed {
			code = withTeamImports(code)
		}
		if err := os.WriteFile(filepath.Join(shop, name), []byte(code), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	sweep := codeBlocks(t, "lab/README.md", "Try a fault at every command")
	save("cluster_test.go", codeBlocks(t, "lab/README.md", "Use a cluster")[0])
	save("sweep_test.go", sweep[0])
	duration := regexp.MustCompile(`\([\d.]+s\)`)
	out := duration.ReplaceAllString(u.run(shop, "! go test -run TestRedeem"), "")
	if want := duration.ReplaceAllString(sweep[1], ""); !strings.Contains(out, want) {
		t.Errorf("the sweep prints:\n%s\nThe guide shows:\n%s", out, want)
	}
	save("sweep_test.go", strings.Replace(sweep[0], "Addr()}", "Addr(), MaxRetries: -1}", 1))
	out = u.run(shop, "go test -v -run 'TestRedeem|TestCluster'")
	if !strings.Contains(out, "--- PASS: TestRedeem ") || !strings.Contains(out, "--- PASS: TestCluster ") {
		t.Errorf("want both tests to pass:\n%s", out)
	}
	const imports = `package redistest; import ("context"; "log"; "testing"; "redislab/lab"; "redislab/lab/inproc");`
	save("shared_test.go", imports+strings.Join(codeBlocks(t, "lab/docs/TESTS.md", "Share one lab between tests"), ""))
	u.wantTestsPass(shop, "go test -count 2 -run 'TestOrder|TestShop'; rm shared_test.go")
}

// containerTest is a user's failover test in containers.
const containerTest = `package redistest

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

func newUserWithDocker(t *testing.T) *freshCloneUser {
	testset.Release.Only(t) // it compiles the lab and the server once more
	testset.Uses(t, "docker", exec.CommandContext(t.Context(), testset.Peer(t, "docker"), "info").Run())
	return newFreshCloneUser(t)
}

func TestExportWithDocker(t *testing.T) {
	u := newUserWithDocker(t)
	shop := u.newFolder("shop", map[string]string{
		"go.mod": "module example.com/shop\n", "redistest/shop_test.go": containerTest,
	})
	u.wantTestsPass(shop, codeBlocks(t, "docker/README.md", "Test a failover in Go")[1])
	u.checkLabIn(filepath.Join(shop, "redistest"), "redislab")
}

func TestReleaseWithDockerUnderATeamsPath(t *testing.T) {
	u := newUserWithDocker(t)
	u.useOwnModuleCache()
	blocks := codeBlocks(t, "lab/docs/TESTS.md", "Share one release between modules")
	u.run(filepath.Join(u.home, "redislab"), strings.Replace(blocks[0], "make release", "make release WITH=docker", 1))
	shop := u.newFolder("shop", map[string]string{"shop_test.go": withTeamImports(containerTest)})
	u.wantTestsPass(shop, blocks[2]+"go test")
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
	u.run(t.TempDir(), strings.Join(codeBlocks(t, "tui/REFERENCE.md", "Install it"), ""))
	for _, backend := range []string{"proc", "docker"} {
		u.run(u.home, "go/bin/redislab run --backend "+backend+" single/first-node")
	}
}

// codeBlocks returns the code blocks of a section of a page.
func codeBlocks(t *testing.T, page, heading string) (blocks []string) {
	text, err := os.ReadFile(fromTop(page))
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
	for _, program := range []string{"git", "bash", "make"} {
		testset.Peer(t, program)
	}
	u := &freshCloneUser{t: t, home: t.TempDir(), env: os.Environ()}
	u.env = slices.DeleteFunc(u.env, func(v string) bool { return strings.HasPrefix(v, "GIT_") }) // a git hook's variables name the developer's repository
	known := strings.Fields(u.run(top, "go mod download "+goRedisModule+"; go env GOMODCACHE GOPROXY"))
	u.env = append(u.env, "WORK="+u.home, "GIT_CONFIG_GLOBAL="+filepath.Join(u.home, "gitconfig"), "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=file:https")
	u.run(top, `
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

// useOwnModuleCache keeps what the test publishes out of the developer's cache.
func (u *freshCloneUser) useOwnModuleCache() {
	u.env = append(u.env, "GOMODCACHE="+filepath.Join(u.home, "modules"))
}

// newFolder writes files to a folder in the user's home, and returns its path.
func (u *freshCloneUser) newFolder(name string, files map[string]string) string {
	dir, tree := filepath.Join(u.home, name), fstest.MapFS{}
	for file, text := range files {
		tree[file] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, tree); err != nil {
		u.t.Fatal(err)
	}
	return dir
}

// wantTestsPass runs lines that end with go test.
func (u *freshCloneUser) wantTestsPass(dir, lines string) {
	u.t.Helper()
	if out := u.run(dir, lines); !regexp.MustCompile(`(?m)^ok\s+\S*example.com/`).MatchString(out) {
		u.t.Errorf("no test has run:\n%s", out)
	}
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
