// Package wiretest tests whole nodes through their connections, and compares them with real servers.
package wiretest
