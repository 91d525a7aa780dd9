package view

// ConfigError is a line of a configuration that a server refuses.
type ConfigError struct {
	Line   int    // counted from 1; 0 if no single line is to blame
	Reason string // as Redis words it. It may quote a password
}

// SentinelSettings returns the settings that a sentinel has for each master.
func SentinelSettings() []string {
	return []string{"quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs", "notification-script", "client-reconfig-script",
		"auth-pass", "auth-user", "master-reboot-down-after-period", "primary-reboot-down-after-period"}
}
