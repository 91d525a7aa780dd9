// Package container detects whether the program runs in its Docker image, where addresses and folders differ from the host's.
//
//	if name := container.Name(); name != "" {
//		fmt.Println(container.ExecCommandLine(name, "redis-cli -p 8001"))
//	}
package container

import (
	"os"
	"regexp"
)

// MarkerEnvVar is the environment variable that the image sets to "yes". Files such as /.dockerenv don't count, because many people work
// inside a container, with all their tools.
const MarkerEnvVar = "REDISLAB_IN_CONTAINER"

// Inside reports whether the program runs in its image.
func Inside() bool { return os.Getenv(MarkerEnvVar) == "yes" }

// Name returns what `docker exec` calls this container: its ID, or the placeholder CONTAINER if the ID can't be found. It returns "" outside
// the image.
func Name() string {
	if !Inside() {
		return ""
	}
	mounts, _ := os.ReadFile("/proc/self/mountinfo") // without it, the host name may still tell
	host, _ := os.Hostname()
	return idFromMountInfo(string(mounts), host)
}

// idFromMountInfo looks for the ID in the path of the file that Docker mounts as /etc/hostname. The host name itself is the ID only without
// --hostname and --network host.
func idFromMountInfo(mounts, host string) string {
	if m := regexp.MustCompile(`/([0-9a-f]{12})[0-9a-f]{52}/hostname /etc/hostname `).FindStringSubmatch(mounts); m != nil {
		return m[1]
	}
	if regexp.MustCompile(`^[0-9a-f]{12}$`).MatchString(host) {
		return host
	}
	return "CONTAINER"
}

// ExecCommandLine returns the line that runs a command in the named container. Without a name, it returns the command.
func ExecCommandLine(name, command string) string {
	if name == "" {
		return command
	}
	return "docker exec -it " + name + " " + command
}
