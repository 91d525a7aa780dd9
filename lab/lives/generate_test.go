package lives

import (
	"math/rand/v2"
	"regexp"
	"strings"

	"redislab/lab"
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

// stepsPerRest is how many steps run before time passes. In simulated time, a life of 250 steps takes a minute.
const stepsPerRest = 15

// generate returns the life for a seed.
func generate(seed uint64, steps int) script {
	w := &generator{r: rand.New(rand.NewPCG(seed, 27)), era: versionPairOf(seed)}
	born := step{"!born", "appendonly", []string{"yes", "yes", "no"}[w.r.IntN(3)], hllSparseDirective, []string{"0", "100", "3000"}[w.r.IntN(3)]}
	born = append(born, "speaks", w.era.speaks.String(), "peer", w.era.peer.String())
	w.logs = born[2] == "yes"
	if w.wild = w.r.IntN(3) == 0; w.wild {
		born = append(born, "wild", "yes")
	}
	for range w.r.IntN(6) {
		if name, value := w.setting(); name != "rdb-key-save-delay" {
			born = append(born, name, value)
		}
	}
	s := script{born}
	if w.r.IntN(3) > 0 { // a snapshot takes hundreds of keys at once: with fewer, no command would come in between
		s = append(s, step{"mset", "{1..1000,filler:#,v#}"})
	}
	for rested := 0; len(s) < steps; {
		if len(s)-rested >= stepsPerRest {
			s, rested = append(s, step{"!rest"}), len(s)
		}
		next := w.step()
		if s = append(s, next); (next[0] == "!save" || next[0] == "!rewrite") && w.r.IntN(2) == 0 {
			for range 20 { // while the file is written
				s = append(s, w.fill(w.template()))
			}
			s = append(s, step{"!files"})
		}
	}
	return s
}

func (w *generator) step() step {
	switch n := w.r.IntN(1000); {
	case n < 70:
		return w.fill(w.pick(eventTemplates))
	case n < 110:
		name, value := w.setting()
		return step{"!set", name, value}
	case n < 160:
		return w.fill(w.pick(destructiveTemplates))
	case n < 175:
		return w.fill(w.pick(shortLivedTemplates))
	case n < 210:
		return w.fill(w.pick(scriptTemplates))
	case n < 260:
		s := step{"multi"}
		for range 1 + w.r.IntN(5) {
			s = append(append(s, ";"), w.fill(w.template())...)
		}
		return append(s, ";", "exec")
	case w.wild && n < 440:
		return w.fill(w.pick(strings.TrimSuffix(randomTemplates, "\n") + w.era.chancy))
	}
	return w.fill(w.template())
}

// template returns an ordinary command. One in five is of the era, if that has any.
func (w *generator) template() string {
	switch {
	case w.era.templates == "":
		return w.pick(templates)
	case w.r.IntN(5) == 0:
		return w.pick(w.era.templates)
	}
	// Since Redis 7.2, a restart forgets a consumer that has only asked for entries. So whether bob exists is not defined.
	return strings.Replace(w.pick(templates), "createconsumer %stream g bob", "createconsumer %stream g carl", 1)
}

// setting returns a random directive with a value. A master without a log must not replace its snapshot when a replica joins: nobody
// would know what is in the new one.
func (w *generator) setting() (name, value string) {
	for {
		fields := strings.Fields(w.pick(settingChoices))
		if name = fields[0]; w.logs || name != "repl-diskless-sync" {
			return name, fields[1+w.r.IntN(len(fields)-1)]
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

// generateCluster returns the life of a cluster for a seed.
func generateCluster(seed uint64, steps int) script {
	w := &generator{r: rand.New(rand.NewPCG(seed, 28)), era: versionPair{templates: since72 + compatibleTemplates + fieldExpiry + since80}}
	s := script{{"!cluster"}}
	for len(s) < steps {
		if len(s)%stepsPerRest == 0 {
			s = append(s, step{"!rest"})
		}
		w.tag = lab.KeyIn(clusterSlots[w.r.IntN(len(clusterSlots))])
		switch n := w.r.IntN(100); {
		case n < 4:
			s = append(s, w.fill(w.pick(clusterEventTemplates)))
		case n < 8:
			s = append(s, w.fill(w.pick(scriptTemplates)))
		default:
			line := w.template()
			if n < 15 {
				line = w.pick(destructiveTemplates)
			}
			if !severalDatabases.MatchString(line) {
				s = append(s, w.fill(line))
			}
		}
	}
	return s
}

// severalDatabases matches the templates that don't fit a cluster, which has only one database.
var severalDatabases = regexp.MustCompile("^(swapdb|move|flush|select)| db 1")
