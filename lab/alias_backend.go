package lab

import (
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/view/rule"
)

// The types in this file save a user's test the import of package backend. Our own code uses the names there.

// The parts of a topology, and what can go wrong with a node. Package [backend] documents these types.
type (
	NodeSpec  = backend.NodeSpec  // one node of a topology
	Directive = backend.Directive // one line of its configuration file
	Answer    = backend.Answer    // see Lab.Answer; its fields are To, Key, Error, Cut, Late and Times
)

// Where nodes run, and what that place can do. Package [backend] documents these types.
type (
	Backend      = backend.Backend
	Capability   = backend.Capability
	Capabilities = backend.Capabilities
)

// The capabilities of backends.
const (
	CanAnswer, CanClock      = backend.CanAnswer, backend.CanClock
	CanCluster, CanDelay     = backend.CanCluster, backend.CanDelay
	CanEvents, CanFault      = backend.CanEvents, backend.CanFault
	CanHosts, CanOneWay      = backend.CanHosts, backend.CanOneWay
	CanPause, CanRealRedis   = backend.CanPause, backend.CanRealRedis
	CanRecord, CanShareFiles = backend.CanRecord, backend.CanShareFiles
	CanLoseReply             = backend.CanLoseReply
	CanShell, CanSim         = backend.CanShell, backend.CanSim
	CanChangeIP, CanResolve  = backend.CanChangeIP, backend.CanResolve
	CanDataSet, CanPowerOff  = backend.CanDataSet, backend.CanPowerOff
)

// ErrUnsupported is wrapped in the errors for requests that the backend cannot fulfil.
var ErrUnsupported = backend.ErrUnsupported

// ControlClock is a clock with the methods Pause, Resume, Step(d) and SetSpeed(x).
type ControlClock = clock.Control

// The ends of links that are not nodes.
const (
	ClientEnd = rule.ClientEnd     // every client: programs, redis-cli and the lab's own, with or without a name
	RemoteEnd = netfault.RemoteEnd // a client that Redis before 7.2 takes for one on another machine
	LabEnd    = netfault.LabEnd    // the lab itself, which no fault affects
)
