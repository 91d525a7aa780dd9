package cli

import (
	"bufio"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/ui/container"
)

func TestUpInContainer(t *testing.T) {
	cmd := programCmd(t, "up", "--ports", "free", "single")
	cmd.Env = append(cmd.Env, container.MarkerEnvVar+"=yes")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var text string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if text += lines.Text() + "\n"; strings.Contains(lines.Text(), "ctrl-c") {
			_ = cmd.Process.Signal(os.Interrupt)
		}
	}
	if err := cmd.Wait(); err != nil || !regexp.MustCompile(`docker exec -it \w+ redis-cli -p \d+\n.*--network host`).MatchString(text) {
		t.Errorf("up ended with %v and said:\n%s\nwant no error, a match for `docker exec -it \\w+ redis-cli -p \\d+\\n.*--network host`",
			err, text)
	}
}

func TestAddressesOfTheClass(t *testing.T) {
	for _, c := range []struct {
		inContainer   bool
		listen, named string
		want          []string
	}{
		{true, "::", "", []string{"ssh -p 2222 NAME@THIS-MACHINE\n", "docker run -p 2222:2222", "--public-addr", "http://THIS-MACHINE:8080/", "-p 8080:8080"}},
		{true, "::", "lab.example.com:22", []string{"ssh -p 22 NAME@lab.example.com\n", "docker run -p 22:2222", "http://lab.example.com:8080/"}},
		{true, "127.0.0.1", "", []string{"Use --addr :2222, and publish the port: docker run -p 2222:2222"}},
		{false, "::", "2001:db8::1", []string{"ssh -p 2222 NAME@2001:db8::1\n", "http://[2001:db8::1]:8080/"}},
		{false, "127.0.0.1", "[2001:db8::1]:22", []string{"ssh -p 22 NAME@2001:db8::1\n", "Only this machine", "http://127.0.0.1:8080/"}},
	} {
		public, err := parsePublicAddr(c.named)
		if err != nil {
			t.Fatal(err)
		}
		ip, lang := net.ParseIP(c.listen), kit.En
		class := &classroom{inContainer: c.inContainer, advertisedAddr: public, sshAddr: &net.TCPAddr{IP: ip, Port: 2222}, webAddr: &net.TCPAddr{IP: ip, Port: 8080}}
		text := strings.Join(append(append(class.sshCommandLines(), class.connectionHints(lang)...), class.webAddressLines(lang)...), "\n")
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing in\n%s", want, text)
			}
		}
		if strings.Contains(text, "docker") != c.inContainer {
			t.Errorf("in a container: %v, but it says\n%s\nwant strings.Contains(text, \"docker\") = %v", c.inContainer, text, c.inContainer)
		}
	}
	for _, wrong := range []string{":2222", "host:0", "host:65536", "host:ssh", "anna@host", "ssh://host", "two words"} {
		if _, err := parsePublicAddr(wrong); err == nil {
			t.Errorf("--public-addr %s is accepted, want an error", wrong)
		}
	}
}

func TestStateFolderThatCannotBeWritten(t *testing.T) {
	for _, c := range []struct {
		err         error
		inContainer bool
		want        string
	}{
		{fs.ErrPermission, true, "sudo chown -R "},
		{syscall.EROFS, true, ":ro"},
		{fs.ErrPermission, false, "--state-dir"},
	} {
		for _, lang := range []say.Lang{"en", "zh"} {
			if got := stateDirAdvice(c.err, c.inContainer).In(lang); !strings.Contains(got, c.want) || strings.Contains(got, "%!") {
				t.Errorf("%v, in a container %v: %s; want got to contain %q, got not to contain %q", c.err, c.inContainer, got, c.want, "%!")
			}
		}
	}
	class := &classroom{}
	class.stateDir = t.TempDir()
	if err := os.WriteFile(filepath.Join(class.stateDir, "students"), nil, 0o600); err != nil { // root could write to any folder
		t.Fatal(err)
	}
	if err := class.checkStateDir(); err == nil || !strings.Contains(say.In("zh", err), "用 --state-dir") {
		t.Errorf("a class that can save nothing begins with %v", err)
	}
}

func TestDefaultTotalMemory(t *testing.T) {
	const mb = 1 << 20
	for _, c := range [][3]int64{{8000 * mb, 0, 6000}, {8000 * mb, 1000 * mb, 750}, {8000 * mb, 16000 * mb, 6000}, {8000 * mb, 64 * mb, 64}, {0, 0, 4096}} {
		if got := defaultTotalMemory(c[0], c[1]); int64(got) != c[2] {
			t.Errorf("%d MB, limited to %d: %d MB for labs, want %d", c[0]/mb, c[1]/mb, got, c[2])
		}
	}
}
