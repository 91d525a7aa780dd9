package docker_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// volumeRunner returns a function that runs a container with a new volume at /data, and returns its output.
func volumeRunner(t *testing.T, volume string) func(args ...string) string {
	volume = strings.ReplaceAll(volume, ":", "-")
	t.Cleanup(func() { _, _ = runDockerCLI(context.Background(), "volume", "rm", volume) })
	return func(args ...string) string {
		out, _ := runDockerCLI(t.Context(), append([]string{"run", "--rm", "--network", "none", "--volume", volume + ":/data"}, args...)...)
		return out
	}
}

// incrAndSaveScript is a script that starts a server through the entrypoint, increments a key, saves, and prints the value and the server's user.
const incrAndSaveScript = `docker-entrypoint.sh --appendonly yes >/tmp/log &
until [ "$(redis-cli ping 2>&1)" = PONG ]; do kill -0 $! || exec cat /tmp/log; done
echo $(redis-cli incr n) $(redis-cli save) $(grep Uid /proc/$!/status | cut -f2); redis-cli shutdown; wait`

// testVolumesOfOtherUsers hands one volume from user 1000, who wrote those of our first releases, to the official image's user 999.
func testVolumesOfOtherUsers(t *testing.T, node, redis string) {
	run := volumeRunner(t, redis+"-users")
	for _, step := range []struct {
		args []string
		want string
	}{
		{[]string{node, "sh", "-c", incrAndSaveScript}, "1 OK 1000"},
		{[]string{"--user", "redis", redis, "--port", "0"}, "user 999 cannot write to /data/dump.rdb"},
		{[]string{redis, "sh", "-c", incrAndSaveScript}, "2 OK 999"},
		{[]string{"--user", "redis", redis, "sh", "-c", "chmod 700 . && " + incrAndSaveScript}, "3 OK 999"},
		{[]string{"--workdir", "/var/lib/redis", redis, "sh", "-c", incrAndSaveScript}, "1 OK 999"},
		{[]string{"--workdir", "/", redis, "sh", "-c", "docker-entrypoint.sh --port 0; stat -c 'owner %U' /etc/passwd"}, "owner root"},
		{[]string{redis, "sh", "-c", "echo x | tee -a */*incr.aof; echo y | redis-check-aof --fix */*.manifest && redis-check-rdb dump.rdb && " + incrAndSaveScript}, "4 OK 999"},
	} {
		if out := run(step.args...); !strings.Contains(out, step.want) {
			t.Fatalf("docker run %q:\n%s\nwant %q", step.args, out, step.want)
		}
	}
}

func testStartScripts(t *testing.T, image string) {
	run := volumeRunner(t, image+"-scripts")
	own := filepath.Join(t.TempDir(), "own")
	if err := os.WriteFile(own, []byte("#!/bin/sh\necho own; exec redis-server -v\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	if out := run("--volume", own+":/usr/local/bin/docker-entrypoint.sh", image); !strings.HasPrefix(out, "own\nRedis server") {
		t.Errorf("with a mounted entrypoint: %q, want its line and the server's version", out)
	}
	for script, want := range map[string]string{
		`touch .live; [ -z "$(ls -A /data)" ] || gosu redis id -u`:                      "999",
		`trap 'echo bye' EXIT; kill 1; while ((SECONDS < 50)); do :; done; trap - EXIT`: "bye",
		`command -v ash awk find nc ps xargs | wc -l; find / -xdev -type f -perm /6000`: "6",
	} {
		if out := run(image, "bash", "-c", script); out != want {
			t.Errorf("%s: %q, want %q", script, out, want)
		}
	}
	// kill 1 is what docker stop does.
	run(image, "sh", "-c", `{ until redis-cli -e set k saved; do :; done; kill 1; } & redis-server --save 600 1; echo ended`)
	if out := run(image, "grep", "-c", "saved", "dump.rdb"); out != "1" {
		t.Errorf("a server behind a shell did not save when the container was stopped: %q, want 1", out)
	}
}

// sentinelStartScript starts a sentinel with the file in its working directory, has it save that file, and prints the owners of its arguments.
const sentinelStartScript = `#!/bin/sh
docker-entrypoint.sh redis-server sentinel.conf --sentinel >/tmp/log &
until [ "$(redis-cli -p 26379 ping 2>&1)" = PONG ]; do kill -0 $! || exec cat /tmp/log; done
echo $(redis-cli -p 26379 sentinel flushconfig) $(stat -c %U "$@"); redis-cli -p 26379 shutdown; wait
`

// testFoldersOfTheImage builds on the image. Its own folders go to user redis with all their files, but what is mounted there doesn't.
func testFoldersOfTheImage(t *testing.T, base string) {
	image, files := base+"-sentinel", t.TempDir()
	for name, text := range map[string]string{
		"start.sh": sentinelStartScript, "sentinel.conf": "port 26379\n",
		"Dockerfile": "FROM " + base + "\nCOPY . /data/\nWORKDIR /sentinel\nCOPY . ./\nENTRYPOINT [\"sh\", \"start.sh\"]\n",
	} {
		writeTestFile(t, filepath.Join(files, name), text)
	}
	t.Cleanup(func() { _, _ = runDockerCLI(context.Background(), "rmi", image) }) // the build may have failed
	mustDocker(t, "build", "--force-rm", "--tag", image, files)
	run := volumeRunner(t, image)
	mounted := strings.ReplaceAll(image, ":", "-") // the volume at /data, which gets the image's files
	for _, c := range []struct{ args, want string }{
		{"IMAGE . start.sh", "OK redis redis"},
		{"--volume " + mounted + ":/sentinel/project IMAGE . project/start.sh /data/start.sh", "OK redis root root"},
		{"--volume " + mounted + ":/sentinel/a/project IMAGE . a/project/start.sh", "OK redis root"},
		{"--volume " + mounted + ":/sentinel IMAGE .", "/sentinel keeps its owner"},
	} {
		if out := run(strings.Fields(strings.Replace(c.args, "IMAGE", image, 1))...); !strings.Contains(out, c.want) {
			t.Errorf("docker run %s:\n%s\nwant %q", c.args, out, c.want)
		}
	}
	// Without a mount, /data is an anonymous volume: a copy of the image's folder.
	if out, _ := runDockerCLI(t.Context(), "run", "--rm", "--network", "none", "--workdir", "/data", image, "sentinel.conf"); out != "OK redis" {
		t.Errorf("in /data: %q, want OK redis", out)
	}
}
