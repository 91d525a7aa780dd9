// Package quiet keeps Bubble Tea from asking the terminal for its colours when the program starts. Bubble Tea asks as soon as it is imported, so
// even --version would wait for five seconds in a terminal that does not answer.
//
// The query is skipped if the environment variable CI is set. This package sets it early enough: Go initialises packages in the order of their
// paths, each as soon as its imports are ready. Package syscall is ready long before Bubble Tea's imports, so import nothing else here.
package quiet

import "syscall"

const envVarName = "CI"

var wasSetByUser = setEnv()

func setEnv() (byUser bool) {
	value, _ := syscall.Getenv(envVarName)
	if value != "" {
		return true
	}
	_ = syscall.Setenv(envVarName, "true") // if this fails, the terminal is asked, which is only slow
	return false
}

// RestoreEnv makes the environment what it was. Call it before anything else.
func RestoreEnv() {
	if !wasSetByUser {
		_ = syscall.Unsetenv(envVarName)
	}
}
