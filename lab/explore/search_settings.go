package explore

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
)

// Settings say what a search may do. Tests change them with options.
type Settings struct {
	Topology   lab.Topology
	Lab        []lab.Option
	Budget     Budget
	Faults     []Fault // those that schedules are made of
	Schedules  int
	Seed       uint64
	Workers    int           // processes that play schedules
	Speed      float64       // of the labs' clocks in real time; 0 for simulated time
	HangAfter  time.Duration // see [HangAfter]; 0 derives it from the run without faults
	KeepsGoing bool          // see [KeepGoing]

	ProcessTime bool // see InProcessTime

	excludedFaults []Fault // kept to find misspelled names
}

// Option changes the settings of a search.
type Option func(*Settings)

// Within limits the damage that a schedule does at a time. The default is [OneNode].
func Within(b Budget) Option { return func(s *Settings) { s.Budget = b } }

// Only makes schedules of the given faults only.
func Only(faults ...Fault) Option { return func(s *Settings) { s.Faults = slices.Clone(faults) } }

// Without leaves faults out.
func Without(faults ...Fault) Option {
	return func(s *Settings) {
		s.Faults = slices.DeleteFunc(s.Faults, func(f Fault) bool { return slices.Contains(faults, f) })
		s.excludedFaults = append(s.excludedFaults, faults...)
	}
}

// Schedules sets how many schedules are tried. The default is 300. REDISLAB_SCHEDULES takes precedence.
func Schedules(n int) Option { return func(s *Settings) { s.Schedules = n } }

// Seed makes a search try the same schedules each time. By default each search has a new seed. REDISLAB_SEED takes precedence.
//
// In simulated time, the same seed also gives the same math/rand numbers. A few runs still differ, because the seed
// doesn't control goroutine scheduling, map order or math/rand/v2.
func Seed(seed uint64) Option { return func(s *Settings) { s.Seed = seed } }

// Workers sets how many processes play schedules. The default is one for each core, up to 16. The number doesn't change which schedules are tried.
func Workers(n int) Option { return func(s *Settings) { s.Workers = n } }

// InRealTime runs the program in real time, for programs that simulated time can't run: they hold a mutex while they wait, use real
// sockets, or can't be given the lab's dialer. The nodes' clock runs speed times as fast, so the program must divide its own timeouts by
// speed, and sleep with the lab's Clock. InRealTime also sets [Workers] to eight for each core, up to 64, since runs mostly wait.
//
// In a test, sleep with l.Clock().Sleep, and divide timeouts by l.Speed(). Use InRealTime(1) if your library
// compares its own clock with TTLs.
func InRealTime(speed float64) Option {
	return func(s *Settings) { s.Speed, s.Workers = cmp.Or(speed, -1), min(8*runtime.GOMAXPROCS(0), 64) }
}

// HangAfter sets how long the program may go on, on its own clock, once the faults are over and Redis serves. A longer run fails. The
// default is twice the run without faults, plus 20 simulated minutes or, in real time, a minute on the lab's clock and 15 s.
func HangAfter(d time.Duration) Option { return func(s *Settings) { s.HangAfter = d } }

// KeepGoing makes a search try all its schedules, and report each distinct failure instead of only the first.
func KeepGoing() Option { return func(s *Settings) { s.KeepsGoing = true } }

// On replaces the topology. It is for replaying a scenario on a topology that the scenario's first line can't describe.
func On(t lab.Topology) Option { return func(s *Settings) { s.Topology = t } }

// LabOptions passes options to each lab, such as lab.WithPassword.
func LabOptions(opts ...lab.Option) Option {
	return func(s *Settings) { s.Lab = append(s.Lab, opts...) }
}

// The environment variables that change a search without a change of its test.
const (
	seedEnvVar      = "REDISLAB_SEED"
	schedulesEnvVar = "REDISLAB_SCHEDULES"
)

// NewSettings returns the settings for a topology, as options and the environment change them. Its error says what is wrong with them.
func NewSettings(t lab.Topology, opts ...Option) (Settings, error) {
	s := Settings{
		Topology: t, Budget: OneNode, Faults: Faults(), Schedules: 300, Workers: min(runtime.GOMAXPROCS(0), maxSchedulesInFlight),
		Seed: uint64(time.Now().UnixNano()) / 1000 % 1_000_000_000,
	}
	s.Faults = append(s.Faults, s.faultsOfTopology()...)
	for _, o := range opts {
		o(&s)
	}
	count := uint64(max(0, s.Schedules))
	if err := cmp.Or(uintFromEnv(seedEnvVar, &s.Seed), uintFromEnv(schedulesEnvVar, &count)); err != nil {
		return s, err
	}
	s.Schedules = int(min(count, 1<<30))
	return s, s.validate()
}

func uintFromEnv(variable string, to *uint64) (err error) {
	text := os.Getenv(variable)
	if text == "" {
		return nil
	}
	if *to, err = strconv.ParseUint(text, 10, 64); err != nil {
		return say.Errorf("%s=%s: give a whole number, or unset it", "%s=%s：请给出整数，或取消该变量", variable, text)
	}
	return nil
}

func (s Settings) validate() error {
	for _, f := range slices.Concat(s.Faults, s.excludedFaults) {
		if all := namesOf(faultKinds()); !slices.Contains(all, f) {
			return say.Errorf("there is no fault %q: use one of %v", "没有故障 %q：可用 %v", f, all)
		}
	}
	switch {
	case !slices.Contains(Budgets(), s.Budget):
		return say.Errorf("there is no budget %q: use one of %v", "没有破坏范围 %q：可用 %v", s.Budget, Budgets())
	case s.Schedules < 1 || s.Workers < 1:
		return say.Errorf("a search needs at least one schedule and one worker", "搜索至少需要一个故障计划和一个工作进程")
	case s.Speed != 0 && !(s.Speed >= clock.MinSpeed && s.Speed <= clock.MaxSpeed):
		return say.Errorf("the speed must be from %v to %v", "速度应在 %v 到 %v 之间", clock.MinSpeed, clock.MaxSpeed)
	case s.HangAfter < 0:
		return say.Errorf("the limit for a hang must be positive, such as 30s", "判定卡住的时限必须为正数，例如 30s")
	case s.Topology.TLS:
		return say.Errorf("leave out TLS: the search must see what clients send, and TLS changes nothing about failures",
			"请去掉 TLS：搜索需要看到客户端发送的内容，而 TLS 不影响故障的结果")
	case len(s.possibleFaultKinds()) == 0:
		return say.Errorf("none of the faults %v is possible in this topology within the budget %s",
			"在这个拓扑中，破坏范围 %[2]s 内无法制造 %[1]v 中的任何故障", s.Faults, s.Budget)
	}
	if err := s.Topology.Validate(); err != nil {
		return fmt.Errorf("topology %s: %w", s.Topology.Name, err)
	}
	return nil
}

// possibleFaultKinds returns the kinds of faults that are wanted and make sense here.
func (s Settings) possibleFaultKinds() []faultKind {
	return slices.DeleteFunc(faultKinds(), func(k faultKind) bool { return !slices.Contains(s.Faults, k.name) || k.needs != nil && !k.needs(s) })
}

func (s Settings) hasNode(is func(backend.NodeSpec) bool) bool {
	return slices.ContainsFunc(s.Topology.Nodes, is)
}

func (s Settings) hasSentinels() bool {
	return s.hasNode(func(n backend.NodeSpec) bool { return n.Sentinel })
}

func (s Settings) isCluster() bool {
	return s.hasNode(func(n backend.NodeSpec) bool { return n.Cluster })
}

// lastSettingValue returns the last value that a node or sentinel is given for a setting; "" for none.
func lastSettingValue(n backend.NodeSpec, name string) (value string) {
	all := n.Directives
	for _, w := range n.Watches {
		all = slices.Concat(all, w.Settings)
	}
	for _, d := range all {
		if strings.EqualFold(d.Name, name) {
			value = strings.Trim(d.Value, `"`)
		}
	}
	return value
}

// failureTimeout returns how long a master must be gone until the others consider it down. Faults that are shorter and longer than this end differently.
func (s Settings) failureTimeout() time.Duration {
	_, d := topology.Plan(s.Topology).FailureTimeout()
	return cmp.Or(d, 5*time.Second)
}
