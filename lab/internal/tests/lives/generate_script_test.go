package lives

import (
	"math/rand/v2"
	"regexp"
	"strings"

	"redislab/lab/view"
	"redislab/node/redis/version"
)

// eventTemplates are the events between commands. Some are listed more than once to make them more frequent.
const eventTemplates = `
!save
!save
!rewrite
!rewrite
!join ours
!join real
!leave %n
!return %n
!return %n
!cut
!cut
!reload
!check
!files
!kill
!kill %n
!kill %n
!damage %n
!tear %n
`

// settingChoices are settings that change while the master runs, with values that matter for small data.
const settingChoices = `
hash-max-listpack-entries 0 4 128 512
hash-max-listpack-value 5 64 5000
set-max-intset-entries 2 512
zset-max-listpack-entries 0 4 128
zset-max-listpack-value 5 64
list-max-listpack-size -2 -1 3 128
list-compress-depth 0 1 3
stream-node-max-entries 3 100
stream-node-max-bytes 50 4096
rdb-key-save-delay 0 20 50 200
rdbcompression yes no
appendfsync always everysec no
aof-use-rdb-preamble yes no
aof-timestamp-enabled yes no
no-appendfsync-on-rewrite yes no
repl-diskless-sync yes no
repl-backlog-size 16384 1048576
activerehashing yes no
lazyfree-lazy-server-del yes no
lazyfree-lazy-expire yes no
lazyfree-lazy-user-del yes no
`

// stepsBetweenPauses is how many steps run before time passes. In simulated time, a life of 250 steps takes a minute.
const stepsBetweenPauses = 15

// generateScript returns the life for a seed.
func generateScript(seed uint64, steps int) soakScript {
	w := &scriptGenerator{rand: rand.New(rand.NewPCG(seed, 27)), versions: versionPairOf(seed)}
	born := scriptStep{"!born", "appendonly", []string{"yes", "yes", "no"}[w.rand.IntN(3)], hllSparseDirective, []string{"0", "100", "3000"}[w.rand.IntN(3)]}
	born = append(born, "speaks", w.versions.master.String(), "peer", w.versions.peer.String())
	w.hasAOF = born[2] == "yes"
	if w.isNondeterministic = w.rand.IntN(3) == 0; w.isNondeterministic {
		born = append(born, "wild", "yes")
	}
	for range w.rand.IntN(6) {
		if name, value := w.randomDirective(); name != "rdb-key-save-delay" {
			born = append(born, name, value)
		}
	}
	s := soakScript{born}
	if w.rand.IntN(3) > 0 { // a snapshot takes hundreds of keys at once: with fewer, no command would come in between
		s = append(s, scriptStep{"mset", "{1..1000,filler:#,v#}"})
	}
	for rested := 0; len(s) < steps; {
		if len(s)-rested >= stepsBetweenPauses {
			s, rested = append(s, scriptStep{"!rest"}), len(s)
		}
		next := w.randomStep()
		if s = append(s, next); (next[0] == "!save" || next[0] == "!rewrite") && w.rand.IntN(2) == 0 {
			for range 20 { // while the file is written
				s = append(s, w.fillTemplate(w.randomCommandTemplate()))
			}
			s = append(s, scriptStep{"!files"})
		}
	}
	return s
}

func (w *scriptGenerator) randomStep() scriptStep {
	switch n := w.rand.IntN(1000); {
	case n < 70:
		return w.fillTemplate(w.randomLine(eventTemplates))
	case n < 110:
		name, value := w.randomDirective()
		return scriptStep{"!set", name, value}
	case n < 160:
		return w.fillTemplate(w.randomLine(destructiveTemplates))
	case n < 175:
		return w.fillTemplate(w.randomLine(shortLivedTemplates))
	case n < 210:
		return w.fillTemplate(w.randomLine(scriptTemplates))
	case n < 260:
		s := scriptStep{"multi"}
		for range 1 + w.rand.IntN(5) {
			s = append(append(s, ";"), w.fillTemplate(w.randomCommandTemplate())...)
		}
		return append(s, ";", "exec")
	case w.isNondeterministic && n < 440:
		return w.fillTemplate(w.randomLine(strings.TrimSuffix(nondeterministicTemplates, "\n") + w.versions.nondeterministicTemplates))
	}
	return w.fillTemplate(w.randomCommandTemplate())
}

// randomCommandTemplate returns an ordinary command. One in five comes from the version pair, if that has any.
func (w *scriptGenerator) randomCommandTemplate() string {
	switch {
	case w.versions.templates == "":
		return w.randomLine(deterministicTemplates)
	case w.rand.IntN(5) == 0:
		return w.randomLine(w.versions.templates)
	}
	// Since Redis 7.2, a restart forgets a consumer that has only asked for entries. So whether bob exists is not defined.
	return strings.Replace(w.randomLine(deterministicTemplates), "createconsumer %stream g bob", "createconsumer %stream g carl", 1)
}

// randomDirective returns a random directive with a value. A master without a log must not replace its snapshot when a replica joins: nobody
// would know what is in the new one.
func (w *scriptGenerator) randomDirective() (name, value string) {
	for {
		fields := strings.Fields(w.randomLine(settingChoices))
		if name = fields[0]; w.hasAOF || name != "repl-diskless-sync" {
			return name, fields[1+w.rand.IntN(len(fields)-1)]
		}
	}
}

// clusterEventTemplates are the events in a cluster.
const clusterEventTemplates = `
!move %n
!move %n
!failover %n
!kill %n
!check
`

// atomicEventTemplates are added in a cluster that speaks Valkey 9.1.
const atomicEventTemplates = `!atomic %n
!atomic %n
!atomic %n
!disturb %n
!disturb %n
`

// generateClusterScript returns the life of a cluster for a seed. Every second cluster speaks Valkey 9.1.
func generateClusterScript(seed uint64, steps int) soakScript {
	w := &scriptGenerator{rand: rand.New(rand.NewPCG(seed, 28)), versions: versionPair{templates: templatesSince72 + compatibleTemplates + fieldExpiryTemplates + templatesSince80}}
	s, events := soakScript{{"!cluster"}}, clusterEventTemplates
	if seed%2 == 0 {
		s[0], events = append(s[0], version.Valkey91.String()), events+atomicEventTemplates
		w.versions.templates = valkey91Templates
	}
	for len(s) < steps {
		if len(s)%stepsBetweenPauses == 0 {
			s = append(s, scriptStep{"!rest"})
		}
		w.keyPrefix = view.KeyIn(keySlots[w.rand.IntN(len(keySlots))])
		switch n := w.rand.IntN(100); {
		case n < 4:
			s = append(s, w.fillTemplate(w.randomLine(events)))
		case n < 8:
			s = append(s, w.fillTemplate(w.randomLine(scriptTemplates)))
		default:
			line := w.randomCommandTemplate()
			if n < 15 {
				line = w.randomLine(destructiveTemplates)
			}
			if !multiDatabasePattern.MatchString(line) {
				s = append(s, w.fillTemplate(line))
			}
		}
	}
	return s
}

// multiDatabasePattern matches the templates that don't fit a cluster, which has only one database.
var multiDatabasePattern = regexp.MustCompile("^(swapdb|move|flush|select)| db 1")
