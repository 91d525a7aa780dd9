//go:build !unix

package cli

func inBackground() bool { return false }

// terminalInterruptsChildren reports true: all programs of a console get its ctrl-c.
func terminalInterruptsChildren() bool { return true }
