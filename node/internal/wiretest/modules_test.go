package wiretest

import "testing"

// TestModulesLikeRedis asks real Redis for modules that it can't load either.
func TestModulesLikeRedis(t *testing.T) {
	const script = `
		module
		module list
		module list x
		module load
		module load /nofile.so
		module load /nofile.so a b
		module loadex /nofile.so config a b args c
		module unload
		module unload nomodule
		module nosuch
		module help
		command info module|list module|load
		command getkeys module list
		acl setuser some on nopass +module|list
		acl dryrun some module list
		acl dryrun some module load /nofile.so
		eval "return redis.call('module', 'list')" 0
		multi
		module list
		exec
		info modules`
	hide := []hideRule{forCommand("command info", func(_ []string, r *reply) { r.each(func(r *reply) { sortItems(1)(nil, r) }) })}
	compare(t, []compatCase{
		{name: "forbidden", script: script, hideRules: hide},
		{name: "allowed", args: []string{"--enable-module-command", "yes"}, script: script, hideRules: hide},
		{name: "allowed from here", args: []string{"--enable-module-command", "local"}, script: "module load /nofile.so"},
		{name: "disabled", args: []string{"--rename-command", "MODULE", ""}, script: "module list\ncommand info module\nping"},
		{name: "renamed", args: []string{"--rename-command", "MODULE", "mods"}, script: "module list\nmods list\nmods load /nofile.so\ncommand info mods|list"},
	})
}
