package docker_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"redislab/docker"
	"redislab/node/testkit/testset"
)

// pageExample is a code block of the manual. Either a test runs it, or there is a reason why none can.
type pageExample struct {
	page, name string
	mark       string // a text that only this block of the page has
	run        func(t *testing.T, block string)
	whyNot     string
}

func pageExamples() []pageExample {
	const noTestcontainers = "Debian lacks Testcontainers for it; TestOneContainer takes the same steps in Go"
	return []pageExample{
		{page: "README.md", name: "compose", mark: "docker/up sentinel", run: runComposeExample},
		{page: "README.md", name: "backend", mark: "redis-cli -p 7001", run: runBackendExample},
		{page: "README.md", name: "image", mark: "make containers", run: runImageExample},
		{page: "README.md", name: "failover", mark: "TestFailoverInContainers", run: runFailoverExample},
		{page: "README.md", name: "export", mark: "WITH=docker", whyNot: "TestExportWithDocker in .ci/repo runs it"},
		{page: "REFERENCE.md", name: "one container", mark: "docker run", run: runOneContainerExample},
		{page: "REFERENCE.md", name: "Python", mark: "DockerContainer(", whyNot: noTestcontainers},
		{page: "REFERENCE.md", name: "Java", mark: "GenericContainer<>(", whyNot: noTestcontainers},
		{page: "REFERENCE.md", name: "Node", mark: "await new GenericContainer(", whyNot: noTestcontainers},
		{page: "TESTS.md", name: "cluster", mark: "docker.RunCluster(", run: runClusterExample},
		{page: "TESTS.md", name: "shared", mark: "func TestMain(", run: runSharedExample},
		{page: "TESTS.md", name: "service", mark: `"my-service"`, run: runServiceExample},
		{page: "HOSTS.md", name: "swarm", mark: "docker stack deploy", run: runSwarmExample},
		{page: "kubernetes/README.md", name: "kubectl", mark: "kubectl apply", whyNot: "it needs a Kubernetes cluster; make manifests checks the files"},
	}
}

// codeBlocks returns the code blocks of a page.
func codeBlocks(t *testing.T, page string) []string {
	return findSubmatches("(?s)^ *```[^\n]*\n(.*?)^ *```", mustReadFile(t, page))
}

func (e pageExample) block(t *testing.T) string {
	t.Helper()
	blocks := slices.DeleteFunc(codeBlocks(t, e.page), func(block string) bool { return !strings.Contains(block, e.mark) })
	if len(blocks) != 1 {
		t.Fatalf("%s has %d code blocks with %q, want one", e.page, len(blocks), e.mark)
	}
	return blocks[0]
}

func TestEveryExampleIsListed(t *testing.T) {
	listed := map[string]bool{}
	for _, e := range pageExamples() {
		listed[e.block(t)] = true
	}
	for _, page := range slices.Concat(must(filepath.Glob("*.md"))(t), must(filepath.Glob("*/*.md"))(t)) {
		for _, block := range codeBlocks(t, page) {
			if !listed[block] {
				t.Errorf("%s has a code block that pageExamples lacks. Add a test, or the reason why it can't run:\n%s", page, block)
			}
		}
	}
}

// TestPages runs the examples as the pages have them.
func TestPages(t *testing.T) {
	skipWithoutEngine(t)
	for _, e := range pageExamples() {
		t.Run(e.name, func(t *testing.T) {
			if e.run == nil {
				t.Skip(e.whyNot)
			}
			e.run(t, e.block(t))
		})
	}
}

// TestReleasedExamples runs the Go examples as the last release's pages had them. Package .ci/promise has the others.
func TestReleasedExamples(t *testing.T) {
	testset.Release.Only(t) // each example compiles a program and starts containers
	skipWithoutEngine(t)
	const page = "testdata/released-examples.txt"
	for _, e := range []pageExample{
		{page: page, name: "failover", mark: "TestFailoverInContainers", run: runFailoverExample},
		{page: page, name: "cluster", mark: "docker.RunCluster(", run: runClusterExample},
		{page: page, name: "shared", mark: "func TestMain(", run: runSharedExample},
		{page: page, name: "service", mark: `"my-service"`, run: runServiceExample},
	} {
		t.Run(e.name, func(t *testing.T) { e.run(t, e.block(t)) })
	}
}

// goExampleFile is a user's test around an example. The test's own lines follow the example, and may use its variables.
const goExampleFile = `package shop

import (
	"testing"
	%s

	"redislab/docker"
	"redislab/lab"
)

var _ lab.Option // not every example names the package

func TestExample(t *testing.T) {
	ctx := t.Context()
	var err error
	check := func() {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
%s
%s
}
`

// runGoExample runs an example in a process of its own, on a machine whose registry has no images, not even the reaper's. The pages leave
// out the checks of errors, so it adds one before each statement.
func runGoExample(t *testing.T, registry, imports, block, then string) {
	block = regexp.MustCompile(`(?m)^\w`).ReplaceAllString(block, "check(); $0") + "check()"
	file := writeTestFile(t, "shop_test.go", fmt.Sprintf(goExampleFile, imports, block, then))
	cmd := exec.CommandContext(t.Context(), compileStatic(t, "test", "-c", "-vet=off", file), "-test.v")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "TESTCONTAINERS_RYUK_DISABLED=") }) // other tests set it
	cmd.Env = append(cmd.Env, "TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX="+registry, "TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1")
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: TestExample") {
		t.Fatalf("%v\n%s", err, out)
	}
	const notice = "To keep Ryuk on, set TESTCONTAINERS_RYUK_DISABLED=false"
	if count := strings.Count(string(out), notice); count != 1 {
		t.Errorf("the output has %q %d times, want once:\n%s", notice, count, out)
	}
}

// runImageExample runs make in a terminal, with an image of this machine's server.
func runImageExample(t *testing.T, block string) {
	testset.Release.Only(t)
	if runtime.GOOS != "linux" {
		t.Skip("this machine's server doesn't run in a container")
	}
	files := must(docker.WithLibraries(t.Context(), testset.Peer(t, "redis-server"), "/usr/bin/redis-server"))(t)
	command, _, _ := strings.Cut(strings.TrimPrefix(block, "$ "), "\n")
	command += " IMAGE=" + must(docker.BuildImage(t.Context(), "scratch", files))(t)
	cmd := exec.CommandContext(t.Context(), testset.Peer(t, "script"), "-qec", command, os.DevNull)
	cmd.Dir, cmd.Env = "..", append(os.Environ(), "NO_COLOR=1", "LC_ALL=C.UTF-8")
	out, err := cmd.CombinedOutput()
	step := strings.Split(block, "…\n")[1]                                           // the heading varies
	step = regexp.MustCompile(`(redislab-node-\d-)\w+`).ReplaceAllString(step, "$1") // and so does the lab's ID
	for line := range strings.Lines(step) {
		if err != nil || !strings.Contains(string(out), strings.TrimSpace(line)) {
			t.Fatalf("%s: %v; want %q in:\n%s", command, err, line, out)
		}
	}
}

func runFailoverExample(t *testing.T, block string) {
	runTestFile(t, block, "TestFailoverInContainers")
}

// sharedExampleFile is a user's file around the example with TestMain. Its tests come after one that kills the master.
const sharedExampleFile = `package shop

import (
	"context"
	"log"
	"testing"

	"redislab/docker"
	"redislab/lab"
)

var _ lab.Option // not every example names the package

%s

func TestSuite(t *testing.T) {
	for range 2 {
		t.Run("borrower", func(t *testing.T) {
			shared.Lend(t)
			master := shared.Master(t)
			if master.ID() != "node-1" || len(master.Keys()) > 0 {
				t.Errorf("the master is %%s with the keys %%v, want node-1 without any", master.ID(), master.Keys())
			}
			master.Client().Set(t.Context(), "order", "tea", 0)
			master.Pause()
		})
	}
}
`

func runSharedExample(t *testing.T, block string) {
	testset.Release.Only(t)
	runTestFile(t, fmt.Sprintf(sharedExampleFile, block), "TestSuite")
}

// runTestFile runs a whole test file, without the reaper, whose image may be missing.
func runTestFile(t *testing.T, block, test string) {
	program := compileStatic(t, "test", "-c", "-vet=off", writeTestFile(t, "containers_test.go", block))
	cmd := exec.CommandContext(t.Context(), program, "-test.v")
	cmd.Env = append(os.Environ(), "TESTCONTAINERS_RYUK_DISABLED=true")
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: "+test) {
		t.Fatalf("%v\n%s", err, out)
	}
}

func runClusterExample(t *testing.T, block string) {
	registry, _ := startEmptyRegistry(t)
	runGoExample(t, registry, `"time"; "github.com/redis/go-redis/v9"`, block, `
		defer client.Close()
		limit := time.Now().Add(time.Minute)
		for _, key := range []string{"a", "b", "c"} { // one for each master
			for err = client.Set(ctx, key, "v", 0).Err(); err != nil && time.Now().Before(limit); {
				err = client.Set(ctx, key, "v", 0).Err()
			}
			check()
		}`)
}

func runServiceExample(t *testing.T, block string) {
	testset.Release.Only(t)
	registry, _ := startEmptyRegistry(t)
	image, files := registry+"/my-service", filepath.Dir(compileStatic(t, "build", "./testdata/service"))
	writeTestFile(t, filepath.Join(files, "Dockerfile"), "FROM scratch\nCOPY program /service\nENTRYPOINT [\"/service\"]\n")
	t.Cleanup(func() { _, _ = runDockerCLI(context.Background(), "rmi", image) }) // the build may have failed
	mustDocker(t, "build", "--force-rm", "--tag", image, files)
	imports := `"github.com/testcontainers/testcontainers-go"
		"github.com/testcontainers/testcontainers-go/network"
		"github.com/testcontainers/testcontainers-go/wait"
		"io"; "strings"; "time"`
	runGoExample(t, registry, imports, block, `
		counted := func(r io.Reader) bool { text, _ := io.ReadAll(r); return strings.Contains(string(text), "visits: ") }
		err = wait.ForExec([]string{"/service", "visit"}).WithResponseMatcher(counted).WithStartupTimeout(2*time.Minute).WaitUntilReady(ctx, service)
		check()`)
	if left := mustDocker(t, "ps", "--all", "--quiet", "--filter", "ancestor="+image); left != "" {
		t.Errorf("the example has left its service: %s", left)
		mustDocker(t, append([]string{"rm", "--force"}, strings.Fields(left)...)...)
	}
}

// needImages puts a test into the set Release, for which make builds the images.
func needImages(t *testing.T) {
	t.Helper()
	testset.Release.Only(t)
	if _, err := runDockerCLI(t.Context(), "image", "inspect", "redislab", "redislab-node"); err != nil { // or Docker would pull somebody else's
		t.Fatalf("run make image first: %v", err)
	}
}

// adapt replaces texts of an example, given in pairs, that don't suit a test. The example must have them all.
func adapt(t *testing.T, block string, pairs ...string) string {
	t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		if !strings.Contains(block, pair[0]) {
			t.Fatalf("the example no longer has %q:\n%s", pair[0], block)
		}
	}
	return strings.NewReplacer(pairs...).Replace(block)
}

// runShell runs lines at the top of the repository, and returns their output. Every line must succeed.
func runShell(t *testing.T, lines string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 10*testTimeout) // it also cleans up
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-ec", lines)
	cmd.Dir, cmd.WaitDelay = "..", testTimeout
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s\n%v\n%s", lines, err, out)
	}
	return string(out)
}

// makeImageDryRun stands in for make image, which would replace the images while other tests use them.
const makeImageDryRun = "make --dry-run image >/dev/null"

func runComposeExample(t *testing.T, block string) {
	needImages(t)
	testset.Peer(t, "docker-compose")
	t.Setenv("COMPOSE_PROJECT_NAME", fmt.Sprint("redislab-page-", os.Getpid()))
	t.Setenv("REDISLAB_NET", "10.77.110")
	t.Cleanup(func() { runShell(t, "cd docker/sentinel; docker-compose down --volumes --timeout 0") })
	out := runShell(t, adapt(t, block,
		"sleep 10", "until docker-compose logs sentinel-1 | grep -qF +switch-master; do :; done", // however long it takes
		"docker-compose exec", "docker-compose exec -T")) // there is no terminal
	if !regexp.MustCompile(`(?m)^10\.77\.110\.1[23]\n6379$`).MatchString(out) {
		t.Errorf("the sentinel doesn't name a replica as the new master:\n%s", out)
	}
	if !strings.Contains(out, "\nnode-1 10.77.110.11\n") || strings.Contains(out, "--backend docker") {
		t.Errorf("want the containers' addresses, and no advice to use another way:\n%s", out)
	}
	testset.Uses(t, "unshare", isolated(t.Context(), "true").Run())
	said, err := isolated(t.Context(), "./up", "sentinel").CombinedOutput()
	if want := "redislab up sentinel --backend docker"; err != nil || !strings.Contains(string(said), want) {
		t.Errorf("docker/up without a route: %v\n%s\nwant %q", err, said, want)
	}
}

// runBackendExample runs the guide's redislab up, and compares the start of its output with the block.
func runBackendExample(t *testing.T, block string) {
	needImages(t) // make image also builds bin/redislab
	command := strings.Fields(findSubmatches("`(bin/redislab up [^`]+)`", mustReadFile(t, "README.md"))[0])
	cmd := exec.CommandContext(t.Context(), "../"+command[0], append(command[1:], "--ports", "free")...)
	stdout := must(cmd.StdoutPipe())(t)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	out := ""
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		out += lines.Text() + "\n"
		if strings.HasPrefix(lines.Text(), "ready:") {
			_ = cmd.Process.Signal(os.Interrupt) // Wait reports what went wrong
		}
	}
	numbers := regexp.MustCompile(`\d+ *`)
	want := numbers.ReplaceAllString(strings.TrimSuffix(block, "…\n"), "N")
	if err := cmd.Wait(); err != nil || !strings.HasPrefix(numbers.ReplaceAllString(out, "N"), want) {
		t.Errorf("%v\n%s\nwant it to start like:\n%s", err, out, block)
	}
}

func runOneContainerExample(t *testing.T, block string) {
	needImages(t)
	name, port := fmt.Sprint("redislab-page-", os.Getpid()), freePorts(t, 7)
	t.Cleanup(func() { _, _ = runDockerCLI(context.Background(), "rm", "--force", "--volumes", name) }) // it may not have started
	block = adapt(t, block, "7400", fmt.Sprint(port), "7406", fmt.Sprint(port+6))
	runShell(t, adapt(t, block, "docker run", "docker run --detach --name "+name))
	var urls []string
	eventually(t, 3*testTimeout, func() string {
		out := mustDocker(t, "logs", name)
		urls = findSubmatches(`REDISLAB_URL\W+(http://[\w:/.-]+)`, out)
		return problemUnless(urls != nil, "the output has no URL:\n"+out)
	})
	c, response := &oneContainer{url: urls[0]}, must(http.Get(urls[0]))(t)
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&c.info); err != nil {
		t.Fatal(err)
	}
	for i := range 7 {
		c.mapped = append(c.mapped, fmt.Sprint("127.0.0.1:", port+i))
	}
	client := c.newClient(t)
	eventually(t, testTimeout, func() string {
		got := client.Set(t.Context(), "order", "tea", 0)
		return problemUnless(got.Err() == nil, got.String())
	})
}

// freePorts returns the first of n ports in a row at which nobody listens. They are below those that the kernel hands out.
func freePorts(t *testing.T, n int) int {
	for port, free := 7100, 0; port < 9000; port++ {
		l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			free = 0
			continue
		}
		l.Close()
		if free++; free == n {
			return port - n + 1
		}
	}
	t.Fatalf("no %d free ports in a row", n)
	return 0
}

// runSwarmExample uses the engine's swarm. If there is none, it makes one on loopback for the time of the test.
func runSwarmExample(t *testing.T, block string) {
	needImages(t)
	name, initSwarm := fmt.Sprint("redislab-page-", os.Getpid()), "true"
	if mustDocker(t, "info", "--format", "{{.Swarm.LocalNodeState}}") == "inactive" {
		initSwarm = "docker swarm init --advertise-addr 127.0.0.1 --listen-addr 127.0.0.1"
		if _, err := runDockerCLI(t.Context(), "network", "inspect", "docker_gwbridge"); err != nil {
			t.Cleanup(func() { _, _ = runDockerCLI(context.Background(), "network", "rm", "docker_gwbridge") }) // a swarm leaves it behind
		}
		t.Cleanup(func() { runShell(t, "docker swarm leave --force") })
	}
	removeStackAfterTest(t, name)
	out := runShell(t, adapt(t, block,
		"make image", makeImageDryRun,
		"docker swarm init", initSwarm,
		"stack.yml redislab", "stack.yml "+name, "redislab_", name+"_",
		"docker run -it", `printf 'set a %s\nget a\nget b\n' tea | docker run -i`)) // there is no terminal
	if !strings.Contains(out, "\ntea\n") {
		t.Errorf("redis-cli has not read what it wrote:\n%s", out)
	}
}
