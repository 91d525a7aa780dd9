package repo

import "slices"

// importRule says which packages some others must never import, directly or indirectly.
type importRule struct {
	from          []string // packages; "x/..." includes everything below x
	except        []string
	forbidden     []string
	allowed       []string // exceptions to never
	isDirectOnly  bool     // it holds only for the packages' own imports
	includesTests bool     // it also holds for test files
	reason        string
}

// importRules returns the rules that keep imports running one way. Names are relative to the module.
func importRules() []importRule {
	return slices.Concat(rulesBetweenFolders(), rulesOfNode(), rulesOfLab(), rulesOfProgram())
}

// layers returns the rules for groups that stand on each other: those in a row may import only the rows before it, of
// all the groups that are named.
func layers(reason string, rows ...[]string) (rules []importRule) {
	for i, row := range rows {
		for _, group := range row {
			rules = append(rules, importRule{
				from: []string{group}, forbidden: slices.Concat(rows[i:]...), allowed: []string{group}, reason: reason,
			})
		}
	}
	return rules
}

func backends() []string { return []string{"lab/inproc", "lab/proc", "docker/..."} }

// anyRedis returns the groups of node that aren't about our own server.
func anyRedis() []string {
	return []string{"node/base/...", "node/resp", "node/redis/...", "node/client/..."}
}

func rulesBetweenFolders() []importRule {
	return []importRule{
		{
			from: []string{"node/..."}, forbidden: []string{"lab/...", "exercises/...", "tui/...", "docker/..."},
			includesTests: true, reason: "a node is a server of its own: it knows nothing of labs and lessons",
		},
		{
			from: []string{"lab/..."}, forbidden: []string{"exercises/...", "tui/..."}, includesTests: true,
			reason: "the lab serves anybody's go test, not only our lessons",
		},
		{
			from:      []string{"lab/..."},
			except:    []string{"lab/inproc", "lab/miniredis/...", "lab/internal/tests/labtest"},
			forbidden: []string{"node/..."}, allowed: anyRedis(),
			reason: "only the in-process backend and the stand-in for miniredis know our own node",
		},
		{
			from: []string{"exercises/..."}, except: []string{"exercises/internal/lessontest", "exercises/suite"},
			forbidden: append(backends(), "node/...", "tui/..."), allowed: anyRedis(),
			reason: "a lesson runs on every backend alike and without a terminal",
		},
		{
			from: []string{"docker/..."}, forbidden: []string{"node/...", "exercises/...", "tui/..."},
			allowed: anyRedis(), reason: "containers are a backend like the others",
		},
		{
			from: []string{"lab/...", "node/..."}, except: []string{"lab/twin/..."},
			forbidden: []string{"github.com/compose-spec/...", "go.yaml.in/...", "mvdan.cc/..."},
			reason:    "the parsers of deployment files stay out of the module that other people's tests import",
		},
		{
			from:   []string{"node/...", "lab/...", "exercises/...", "tui/...", "docker/..."},
			except: append(testHelpers(), "node/cmd/bench", "node/engine/command/gen"), forbidden: testHelpers(),
			reason: "it is for tests",
		},
	}
}

func testHelpers() []string {
	return []string{
		"node/testkit/...", "node/internal/nodetest", "lab/internal/tests/...", "lab/evidence/internal/statetest",
		"exercises/internal/lessontest", "tui/internal/testkit/...", "tui/internal/class/roster/rostertest",
	}
}

func rulesOfNode() []importRule {
	return append(layers("the groups of node stand on each other, as its architecture shows",
		[]string{"node/base/...", "node/resp"},
		[]string{"node/redis/..."},
		[]string{"node/client/...", "node/engine/...", "node/io/...", "node/machine/..."},
		[]string{"node/internal/part/..."},
		[]string{"node"},
		[]string{"node/cmd/..."},
	), []importRule{
		{
			from: []string{"node/cmd/..."}, forbidden: []string{"node/internal/..."}, isDirectOnly: true,
			reason: "only package node wires the parts together",
		},
		{
			from: []string{"node/io/..."}, except: []string{"node/io/migrate"}, forbidden: []string{"node/resp"},
			reason: "connections carry bytes; what they mean is the business of who reads them",
		},
		{
			from: []string{"node/engine/stream"}, forbidden: []string{"node/engine/...", "node/redis/rdb"},
			reason: "the structure of a value knows nothing of keys and files",
		},
		{
			from: []string{"node/machine/sentinel", "node/machine/cluster"}, forbidden: []string{"sync/..."},
			reason: "the machine belongs to whoever holds the node's lock",
		},
		{from: []string{"node/redis/rdb"}, forbidden: []string{"time"}, reason: "times are numbers in the data"},
		{
			from: []string{
				"node/resp", "node/redis/...", "node/machine/...", "node/engine/store", "node/engine/stream",
				"node/engine/acl", "node/client/dialog", "node/internal/part/clients/pubsub",
				"node/internal/part/clients/tracking",
			},
			forbidden: []string{"net", "os/...", "syscall", "log/..."},
			reason:    "codecs, machines and the keyspace get what they need as arguments and return what to do",
		},
	}...)
}

func rulesOfLab() []importRule {
	onCall := []string{"lab/evidence/...", "lab/collect", "lab/twin/..."}
	return append(layers("the groups of lab stand on each other, as its architecture shows",
		[]string{"lab/base/..."},
		[]string{"lab/view/..."},
		[]string{"lab/internal/sockets/..."},
		[]string{"lab/backend/netfault"},
		[]string{"lab/backend"},
		[]string{"lab/internal/runtime/..."},
		[]string{"lab/internal/nodes/..."},
		[]string{"lab/internal/clients/...", "lab/internal/faults/..."},
		[]string{"lab/internal/commands/..."},
		[]string{"lab/callopt", "lab/internal/part/journal"},
		[]string{"lab/internal/part/fleet"},
		[]string{"lab/internal/part/launch", "lab/internal/part/audit"},
		[]string{"lab/internal/part/faults"},
		[]string{"lab/internal/part/clients"},
		[]string{"lab/internal/part/reshape", "lab/internal/part/moments"},
		[]string{"lab/commands"},
		[]string{"lab/internal/part/binding"},
		[]string{"lab"},
	), []importRule{
		{from: []string{"lab"}, forbidden: backends(), reason: "a lab takes a backend as an argument"},
		{
			from: []string{"lab/..."}, except: onCall, forbidden: onCall,
			reason: "the test library holds none of the on-call code",
		},
		{
			from:      []string{"lab/view/..."},
			forbidden: []string{"lab/backend/...", "lab/base/clock", "net/...", "crypto/tls", "os/...", goRedis},
			reason:    "a view is plain data and pure functions, so it also describes deployments that no lab runs",
		},
		{
			from:      []string{"lab/evidence/configcheck", "lab/base/seal"},
			forbidden: []string{"lab/backend", "net", "net/http", "os/exec"},
			reason:    "explain uses it, and must be unable to dial or to start a process",
		},
		{
			from: []string{"lab/evidence/internal/health"}, forbidden: []string{"lab/evidence/internal/rules"},
			reason: "an all-clear must not depend on which causes the rules know",
		},
	}...)
}

const goRedis = goRedisModule + "/..."

func rulesOfProgram() []importRule {
	program := []string{"tui", "tui/redislab", "tui/internal/cli/..."}
	return append(layers("the groups of tui stand on each other, as its architecture shows",
		[]string{"tui/internal/ui/..."},
		[]string{"tui/internal/draw/...", "tui/internal/saved/..."},
		[]string{"tui/internal/watch/..."},
		[]string{"tui/internal/lesson/..."},
		[]string{"tui/internal/page/..."},
		[]string{"tui/internal/class/..."},
		[]string{"tui/internal/cli/..."},
	), []importRule{
		{
			from: []string{"tui/..."}, except: program, forbidden: backends(),
			reason: "only the program itself names backends",
		},
		{
			from: []string{"tui/..."}, except: program, forbidden: []string{"node", "node/engine/..."},
			reason: "the terminal program sees nodes as any client does",
		},
		{
			from: []string{"tui/internal/draw/..."}, forbidden: []string{"lab", "lab/backend/..."}, isDirectOnly: true,
			reason: "pictures are drawn from lab/view, so they need no running lab",
		},
		{
			from:      []string{"tui/internal/draw/...", "tui/internal/ui/i18n", "tui/internal/ui/widget"},
			forbidden: []string{goRedis},
			reason: "texts and pictures take plain data: a package that reaches go-redis's types through kit or lab " +
				"compiles its generic methods again (Go issue 56718)",
		},
		{
			from: []string{"tui/internal/lesson/step"}, isDirectOnly: true,
			forbidden: []string{"github.com/charmbracelet/...", "tui/internal/lesson/console", "net", "os", "sync/..."},
			reason:    "the step machine only decides, and the lesson's page carries that out",
		},
	}...)
}

// clockFreePackages returns the packages that must take the time as an argument.
func clockFreePackages() []string {
	return []string{
		"node/resp", "node/redis/...", "node/machine/...", "node/engine/store", "node/engine/stream",
		"node/engine/command", "node/engine/config", "node/engine/data", "node/engine/acl",
		"node/internal/part/clients/pubsub", "node/internal/part/clients/tracking", "lab/view/...",
		"tui/internal/lesson/step",
	}
}
