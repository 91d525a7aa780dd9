package documents

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/confline"
)

// savedValue returns the value that a node's file gives a directive, or fallback. The name must say replica and master.
func savedValue(r *kit.Run, node, name, fallback string) (string, error) {
	saved, err := savedSettings(r, node)
	value, ok := saved[name]
	if !ok {
		value = fallback
	}
	if name == "replicaof" && strings.EqualFold(value, "no one") {
		return "", err
	}
	return value, err
}

// nodeSettings has the values of directives by their names, which say replica and master.
type nodeSettings map[string]string

// savedSettings returns the last value of each directive in a node's file. The name of a line "user" includes the user,
// and that of a sentinel's setting for mymaster has no third word.
func savedSettings(r *kit.Run, node string) (nodeSettings, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	file, err := r.ReadFile(n.ConfigFile())
	synonyms := strings.NewReplacer("slave", "replica", "primary", "master")
	saved := nodeSettings{}
	for line := range confline.All(string(file)) {
		name, args := synonyms.Replace(line.Name()), line.Args()
		switch {
		case len(args) < 2:
		case name == "user":
			name, args = name+" "+args[0], args[1:]
		case strings.HasPrefix(name, "sentinel ") && args[0] == lab.MyMaster:
			args = args[1:]
		}
		saved[name] = strings.Join(args, " ")
	}
	return saved, err
}

// expectSaved expects a node's next start to give a directive this value. fallback is Redis's default.
func expectSaved(node, name, fallback, want string) kit.Check {
	text := kit.Textf("the file of %s has %s %s", "%s 的配置文件里写着 %s %s", node, name, want)
	return expect.That(text.En, text.Zh, func(_ context.Context, r *kit.Run) (string, error) {
		value, err := savedValue(r, node, name, fallback)
		if err != nil {
			return "", err
		}
		return name + " " + value, expect.ErrorIf(r, !strings.EqualFold(value, want),
			"a restart of %s would use another value", "%s 重启后会使用另一个值", node)
	})
}

// expectDefault expects a setting to have Redis's default in a node's file, and in the node if it runs.
func expectDefault(node, name, value string) kit.Check {
	c := expectSaved(node, name, value, value)
	inFile := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		if isRunning(r, node) {
			if seen, err := expect.Config(node, name, value).Probe(ctx, r); err != nil {
				return seen, err
			}
		}
		return inFile(ctx, r)
	}
	return c
}

// expectSavedMaster expects a replica to find its master after a restart.
func expectSavedMaster(replica, master string) kit.Check {
	return kit.Check{Probe: func(_ context.Context, r *kit.Run) (string, error) {
		addr, err := savedValue(r, replica, "replicaof", "")
		if err != nil {
			return "", err
		}
		host, port, _ := strings.Cut(addr, " ")
		return "replicaof " + addr, expect.ErrorIf(r, nodeAt(r, host, port) != master,
			"the file of %s doesn't name %s", "%s 的配置文件里没有写 %s", replica, master)
	}}
}

// expectLastingLink expects the files of a replica and its master to link them again after a restart.
func expectLastingLink(replica, master string) kit.Check {
	return allOf(expectSavedMaster(replica, master), expectDefault(replica, "masterauth", ""),
		expectSaved(master, "replicaof", "", ""), expectSaved(master, "requirepass", "", ""))
}

const (
	causeIsGoneEn = "the cause is gone, and a restart wouldn't bring it back"
	causeIsGoneZh = "原因已经消除，重启后也不会重现"
)

// expectLastingRepair expects a repair, and settings that wouldn't bring the fault back. Without the repair it doesn't
// hold, so its tick doesn't tell whether the fault is in a setting. Its proof is the fault's cure.
func expectLastingRepair(repaired kit.Check, settings ...kit.Check) kit.Check {
	all := allOf(append(slices.Clip(settings), repaired)...)
	return expect.That(causeIsGoneEn, causeIsGoneZh, func(ctx context.Context, r *kit.Run) (string, error) {
		if seen, err := all.Probe(ctx, r); err != nil {
			return seen, err
		}
		return r.Say("the nodes' files have the right settings", "各节点的配置文件都正确"), nil
	})
}

// provingCure returns a diagnosis's checks, in which expectLastingRepair shows only the calls of a fault's cure. It
// looks at the cure last, since a failure that names the cause's setting would give the cause away.
func provingCure(checks []kit.Check, cure kit.Check) []kit.Check {
	i := slices.IndexFunc(checks, func(c kit.Check) bool { return c.Name.En == causeIsGoneEn })
	if i < 0 || cure.Probe == nil {
		return checks
	}
	checks, isLasting := slices.Clone(checks), checks[i].Probe
	checks[i].Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		plain, cancel := untraced(ctx)
		defer cancel()
		seen, err := isLasting(plain, r)
		if err != nil {
			return seen, err
		}
		if state, err := cure.Probe(ctx, r); err != nil {
			return state, err
		}
		return seen, nil
	}
	return checks
}

// showingSetting returns checks that only read a node's setting, for a proof.
func showingSetting(name string) func(node string) kit.Check {
	return func(node string) kit.Check {
		return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
			value, err := expect.ConfigValue(ctx, r, node, name)
			if err == nil && value == "" {
				r.Cite(ctx, "", r.Say("empty", "为空"))
			}
			return value, err
		}}
	}
}
