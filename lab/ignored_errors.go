package lab

import "redislab/lab/internal/caller"

// failIfIgnored returns err. If the calling test discards the error, it also fails the test and names the line: without the fault that it
// asked for, the test would prove nothing.
func (l *Lab) failIfIgnored(err error) error {
	if err != nil && l.test != nil {
		l.test.Helper()
		if method, at := caller.CalledLabMethod(); caller.IgnoresResult(at, method) {
			l.test.Error(caller.FormatPosition(at) + err.Error())
		}
	}
	return err
}

// failIfIgnoredFrom is failIfIgnored for a method that the lab also calls itself, and whose error it may expect then. It fails only a
// test that has called this very method.
func (l *Lab) failIfIgnoredFrom(method string, err error) error {
	if called, _ := caller.CalledLabMethod(); called != method {
		return err
	}
	return l.failIfIgnored(err)
}
