package docker_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"redislab/docker"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func writeTestFile(t *testing.T, name, text string) string {
	t.Helper()
	if !filepath.IsAbs(name) {
		name = filepath.Join(t.TempDir(), name)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return name
}

// TestOptions runs a server with a configuration file as Windows saves it, with TLS and logs, in an image like Valkey's, with copied files.
func TestOptions(t *testing.T) {
	skipWithoutEngine(t)
	f := must(docker.WithLibraries(t.Context(), testset.Peer(t, "redis-server"), "/usr/local/bin/valkey-server"))(t)
	conf := writeTestFile(t, "redis.conf", "\ufeff# ours\r\nPort 6379\r\nbind 10.1.1.1\r\ndir /var/lib/redis\r\n\r\nmaxmemory\t10mb\r\nrequirepass \"a b\"\r\n")
	var logs bytes.Buffer
	d, err := docker.RunSingle(t.Context(), docker.Image(must(docker.BuildImage(t.Context(), "scratch", f))(t)),
		docker.WithConfigFile(conf), docker.WithTLS(), docker.WithLogs(&logs), docker.CopyFiles())
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	local := must(proc.AskServer(t.Context(), "redis-server"))(t)
	if got := d.Backend().Capabilities().Server; got == "" || got != local.Name || d.Version() != local.Version {
		t.Errorf("the image's server is %q, %s; want %q", got, d.Version(), local.Name)
	}
	if url := must(d.ConnectionString(t.Context()))(t); !strings.HasPrefix(url, "rediss://:a%20b@127.0.0.1:") {
		t.Errorf("the connection string is %s", url)
	}
	c, n := clientFromURL(t, d), d.MustNode("node-1")
	if got := must(c.ConfigGet(t.Context(), "maxmemory").Result())(t); got["maxmemory"] != "10485760" {
		t.Errorf("CONFIG GET = %v, want maxmemory 10485760", got)
	}
	must(c.Save(t.Context()).Result())(t)
	must(os.Stat(filepath.Join(n.Dir(), "dump.rdb")))(t)

	handle := must(d.Container("node-1"))(t)
	if name := must(handle.Inspect(t.Context()))(t).Name; !strings.HasPrefix(name, "/redislab-node-1-") {
		t.Errorf("the container's name is %q, want it to name node-1", name)
	}
	if labels := must(handle.Inspect(t.Context()))(t).Config.Labels; labels[docker.NodeLabel] != "node-1" {
		t.Errorf("labels: %v", labels)
	}
	log := must(handle.Logs(t.Context()))(t)
	defer log.Close()
	if text := must(io.ReadAll(log))(t); !bytes.Contains(text, []byte("DB saved on disk")) {
		t.Errorf("the container's log:\n%s", text)
	}
	if err := n.Kill(); err != nil {
		t.Fatal(err)
	}
	if _, err := d.Container("node-1"); err == nil {
		t.Error("a killed node has a container")
	}
	if err := d.Terminate(t.Context()); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(logs.String(), "node-1 | ") || strings.Count(logs.String(), "DB saved on disk") != 1 {
		t.Errorf("WithLogs got:\n%s", &logs)
	}
}

func TestBadOptions(t *testing.T) {
	for want, o := range map[string]docker.Option{
		"missing.conf":            docker.WithConfigFile("missing.conf"),
		"a.conf:2: include names": docker.WithConfigFile(writeTestFile(t, "a.conf", "save 1 1\ninclude b.conf")),
		"the network is nil":      docker.WithNetwork(nil),
	} {
		if _, err := docker.RunSingle(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// startEmptyRegistry runs a registry without images. It returns the prefix of image names, and a function that lists the paths that were asked for.
func startEmptyRegistry(t *testing.T) (prefix string, asked func() string) {
	var mu sync.Mutex
	var paths string
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if paths += r.URL.Path + "\n"; r.URL.Path != "/v2/" {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String() + "/hub", func() string {
		mu.Lock()
		defer mu.Unlock()
		return paths
	}
}

// A missing image must be asked of the mirror. An image without a server must be named as the reason.
func TestBadImages(t *testing.T) {
	skipWithoutEngine(t)
	empty := must(docker.BuildImage(t.Context(), "scratch", map[string]string{"/file": writeTestFile(t, "file", "")}))(t)
	if _, err := docker.RunSingle(t.Context(), docker.Image(empty)); err == nil || !strings.Contains(err.Error(), "no redis-server or valkey-server on its PATH") {
		t.Errorf("an image without a server: %v", err)
	}
	_, err := docker.Open(t.Context(), docker.Image(empty))
	if err == nil || !strings.Contains(err.Error(), "cannot run a server in "+empty) {
		t.Errorf("Open = %v, want the image named before any node starts", err)
	}
	prefix, asked := startEmptyRegistry(t)
	t.Setenv("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX", prefix) // testcontainers-go has read its settings by now
	if _, err := docker.RunSingle(t.Context(), docker.Image("valkey/valkey:0")); err == nil || !strings.Contains(err.Error(), "cannot pull "+prefix+"/valkey/valkey:0") {
		t.Errorf("a missing image: %v", err)
	}
	if runtime.GOOS == "linux" && !strings.Contains(asked(), "/v2/hub/valkey/valkey/manifests/0") { // elsewhere, the engine has its own loopback
		t.Errorf("the mirror was asked for %q", asked())
	}
}

// go mod vendor must copy the programs that containers need, and they must build from there.
func TestVendored(t *testing.T) {
	testset.Release.Only(t) // it compiles the server once more
	dir := t.TempDir()
	mod := strings.Replace(mustReadFile(t, "../go.mod"), "module redislab", "module shop", 1)
	writeTestFile(t, filepath.Join(dir, "go.mod"), mod+"\nrequire redislab v0.0.0\nreplace redislab => "+must(filepath.Abs(".."))(t)+"\n")
	writeTestFile(t, filepath.Join(dir, "go.sum"), mustReadFile(t, "../go.sum"))
	writeTestFile(t, filepath.Join(dir, "shop.go"), "package shop\n\nimport _ \"redislab/docker\"\n")
	for _, args := range []string{"mod vendor", "build -o bin/ redislab/node/cmd/redislab-node redislab/docker/relay/redislab-relay"} {
		cmd := exec.CommandContext(t.Context(), "go", strings.Fields(args)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v\n%s", args, err, out)
		}
	}
}
