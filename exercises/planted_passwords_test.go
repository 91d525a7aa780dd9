package exercises_test

import "redislab/exercises/documents"

func passwordClaims() []lessonClaims {
	const needsLogin = "c.NeedsAuth() && spec.Flags&command.NoAuth == 0"
	return []lessonClaims{{documents.ProtectID, []claim{
		{
			step: "protect", teaches: "requirepass protects a sentinel",
			bug: "a sentinel answers without its password", late: true,
			file: "internal/part/dispatch/refusals.go", right: needsLogin, wrong: "false",
			check: "refuses clients without its password",
		},
		{
			step: "protect", teaches: "a sentinel rewrites its file when it starts",
			bug: "a rewrite leaves the users out", late: true,
			file: "engine/config/rewrite.go", right: "s.rewriteUsers()", wrong: "[]rewriteLine(nil)",
			check: "saved that in its file",
		},
		{
			step: "protect", teaches: "sentinel auth-pass sends the nodes' password",
			bug: "a sentinel doesn't send auth-pass", late: true,
			file: "machine/sentinel/link.go", right: "inst.group.AuthPass", wrong: `""`,
			check: "logs in to all three nodes",
		},
		{
			step: "protect", teaches: "sentinels log in to each other with their requirepass",
			bug:  "a sentinel sends no password to its peers",
			file: "machine/sentinel/link.go", right: "m.cfg.RequirePass", wrong: `""`,
			check: "logs in to the other two",
		},
		{
			step: "log-in", teaches: "a client needs the sentinel's own password",
			bug: "any password works", late: true,
			file: "engine/acl/user.go", right: "right == 1", wrong: "true",
			check: "only with the right password",
		},
		{
			step: "log-in", teaches: "redis-cli -a logs in",
			bug:  "redis-cli doesn't send its password",
			file: "client/cli/login.go", right: "p.password != nil", wrong: "false",
			check: "has your key",
		},
		{
			step: "log-in", teaches: "without a login, the reply is NOAUTH",
			bug: "a node answers without its password", late: true,
			file: "internal/part/dispatch/refusals.go", right: needsLogin, wrong: "false",
			check: "refuses clients without its password",
		},
	}}}
}
