package container

import (
	"strings"
	"testing"
)

func TestContainerName(t *testing.T) {
	mount := func(id, at string) string {
		return "612 590 254:0 /var/lib/docker/containers/" + id + strings.Repeat("0", 52) + "/hostname " + at + " rw - ext4 /dev/vda rw\n"
	}
	for _, c := range []struct{ mounts, host, want string }{
		{mount("aaaaaaaaaaaa", "/mnt/other") + mount("0123456789ab", "/etc/hostname"), "laptop", "0123456789ab"},
		{"", "ba9876543210", "ba9876543210"},
		{"", "workshop-0", "CONTAINER"},
	} {
		if got := idFromMountInfo(c.mounts, c.host); got != c.want {
			t.Errorf("on host %s: %q, want %q", c.host, got, c.want)
		}
	}
	for value, inside := range map[string]bool{"yes": true, "no": false, "": false} {
		if t.Setenv(MarkerEnvVar, value); Name() != "" != inside {
			t.Errorf("with %s=%s the name is %q, want Name() != \"\" = %v", MarkerEnvVar, value, Name(), inside)
		}
	}
}

func TestExecCommandLine(t *testing.T) {
	for name, want := range map[string]string{"": "redis-cli", "lab": "docker exec -it lab redis-cli"} {
		if got := ExecCommandLine(name, "redis-cli"); got != want {
			t.Errorf("ExecCommandLine(%q) = %q, want %q", name, got, want)
		}
	}
}
