package process

import "os/exec"

// HasShell reports whether this machine has a shell. A container whose image was built from scratch has none.
func HasShell() bool {
	_, err := exec.LookPath("/bin/sh")
	return err == nil
}
