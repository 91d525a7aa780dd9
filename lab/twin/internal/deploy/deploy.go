// Package deploy reads the files that deploy Redis: Compose files, the values of Helm charts, and kubectl's lists of pods and nodes.
//
//	found, err := deploy.Read("docker-compose.yml")
//	for _, p := range found.Processes {
//		fmt.Println(p.Name, p.Master)
//	}
//
// It opens nothing outside its input, runs nothing, and ignores the environment. It refuses by name what it can't know.
package deploy

import (
	"redislab/lab/say"
	"redislab/lab/view"
)

// Deployment is what the deployment files of an input say.
type Deployment struct {
	Source      string     // the Compose or values file; "" if there is none
	IsHelm      bool       // Source has a chart's values
	Processes   []*Process // servers and sentinels
	Pods        []Pod      // from kubectl's output, also without a Source
	Unready     []string   // the pods and hosts that kubectl shows as not ready
	Files       []string   // that Read has used or refused, so that nothing else reads them as nodes
	Assumptions []say.Text
	Flaws       []Flaw
	Unmodelled  []Unmodelled

	HasNoFixedIPs bool // the platform ignores ipv4_address, as a swarm does

	// Refusal names a file that decides what can't be known, such as a start script, and gives the collect command. There are no
	// Processes then. Replies of the running nodes make up for it.
	Refusal error

	// Unknown is like Refusal, for a YAML file that only mentions Redis. It matters if the input has nothing else.
	Unknown error

	editor editor            // set by the reader; nil if it makes no changes
	paths  []string          // that Read got
	edited map[string]string // the files that Apply has changed, by absolute path
}

// Flaw is something that is certainly wrong in the files. A deployment with a flaw never passes.
type Flaw struct {
	Text say.Text // with its services and its fix, such as why a process is left out or among Unreached
	Fix  []Change // for Apply; none if the reader can't make the fix

	// CannotStart has the Names of the processes that exit at their start because of it. They aren't among Processes.
	// If no server is left, the deployment has flaws and no Processes.
	CannotStart []string

	// CannotJoin is like CannotStart, for processes that may well run, but never join the others.
	CannotJoin []string
}

// Unmodelled is a key of the files that may change how failures end or whether processes start, and that the reader doesn't model.
type Unmodelled struct {
	Key     string   // as the user would search for it, such as "master.lifecycleHooks" or "services.redis.stop_signal"
	Why     say.Text // what it may change, in a sentence; may be empty
	BearsOn Failures
	On      []string // the Names of the processes whose failures it bears on; none for all
}

// Failures is a set of kinds of failure.
type Failures uint8

// The kinds of failure, as package twin plays them. A second failover counts as a death and a restart.
const (
	Death Failures = 1 << iota
	Isolation
	Restart
	RollingRestart

	AnyFailure = Death | Isolation | Restart | RollingRestart

	// OnlyStart is for a key that decides whether a process can start afresh. A deployment that runs has met it, so it changes no verdict.
	OnlyStart Failures = 0
)

// Process is a server or a sentinel as it first starts.
type Process struct {
	Name       string   // unique
	Addrs      []string // HOST:PORT under each of its names and fixed IPs
	Version    string   // such as "Redis 7.2" or "Valkey 8.0"; "" if unknown
	IsSentinel bool
	Master     string       // the Name of the process that it replicates
	Slots      []view.Slots // of a cluster's master
	Watches    []Watch
	Pod        string // shared by the processes of one pod
	Host, Zone string // "" if unknown

	// Directives are the words of each line of its configuration, in the order that they apply. They have the real passwords.
	Directives [][]string

	// Platform has the lab's settings for how it is run: names, ips, orchestrator, disk, rejoin, prestop, liveness and readiness.
	Platform map[string]string

	Unreached   []string // the Names of the processes that it can't reach at the addresses that they announce
	IsRestarted bool     // by its restart policy, after a crash
}

// Watch is a master that a sentinel monitors.
type Watch struct {
	Name   string
	Master string // a process's Name
	Quorum int
}

// Pod says where a pod runs. Zone is "" if it is unknown.
type Pod struct{ Name, IP, Host, Zone string }
