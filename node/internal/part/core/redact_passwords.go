package core

import (
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
)

// passwordPlaceholder replaces a password.
var passwordPlaceholder = []byte("(redacted)")

// UserDataPlaceholder replaces what hide-user-data-from-log keeps out of the log.
const UserDataPlaceholder = "*redacted*"

func (env *Env) HidesUserData() bool { return env.Directives.Bool("hide-user-data-from-log") }

// RedactPasswords returns the arguments as MONITOR and SLOWLOG may show them, without passwords. It returns argv itself if there is
// nothing to hide.
func RedactPasswords(set *config.Set, spec *command.Spec, argv [][]byte) [][]byte {
	var hide []int
	switch spec.FullName() {
	case "auth":
		for i := 1; i < len(argv); i++ {
			hide = append(hide, i)
		}
	case "acl|getuser", "acl|deluser":
		if !set.Speaks().Behaves(version.Redis74 | version.Valkey80) {
			break
		}
		fallthrough
	case "acl|setuser":
		for i := 2; i < len(argv); i++ {
			hide = append(hide, i)
		}
	case "hello":
		hide = helloSecretArgs(argv)
	case "migrate":
		hide = migrateSecretArgs(argv)
	case "config|set":
		for i := 2; i+1 < len(argv); i += 2 {
			if set.Secret(string(argv[i])) {
				hide = append(hide, i+1)
			}
		}
	}
	if hide == nil {
		return argv
	}
	shown := append([][]byte(nil), argv...)
	for _, i := range hide {
		shown[i] = passwordPlaceholder
	}
	return shown
}

// helloSecretArgs returns the positions of the user and the password after AUTH. It skips the other options as HELLO itself does.
func helloSecretArgs(argv [][]byte) (hide []int) {
	for i := 2; i < len(argv); i++ {
		switch left := len(argv) - i - 1; {
		case strings.EqualFold(string(argv[i]), "auth") && left >= 2:
			hide = append(hide, i+1, i+2)
			i += 2
		case strings.EqualFold(string(argv[i]), "setname") && left >= 1:
			i++
		default:
			return hide
		}
	}
	return hide
}

// migrateSecretArgs returns the positions of the arguments of AUTH and AUTH2. It skips the other options as MIGRATE itself does.
func migrateSecretArgs(argv [][]byte) (hide []int) {
	for i := 6; i < len(argv); i++ {
		switch left := len(argv) - i - 1; strings.ToLower(string(argv[i])) {
		case "copy", "replace":
		case "auth":
			if left >= 1 {
				hide = append(hide, i+1)
			}
			i++
		case "auth2":
			if left >= 2 {
				hide = append(hide, i+1, i+2)
			}
			i += 2
		default:
			return hide
		}
	}
	return hide
}
