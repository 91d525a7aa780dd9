package sweep

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"redislab/lab"
	"redislab/lab/internal/lists"
)

// Option adjusts a sweep.
type Option func(*settings)

type settings struct {
	only, without []Fault
	losesWrites   bool
	keepsGoing    bool
	outage        time.Duration
	timeLimit     time.Duration
	maxCommands   int
	labOptions    []lab.Option
}

// Only limits the sweep to some faults.
func Only(faults ...Fault) Option { return func(s *settings) { s.only = append(s.only, faults...) } }

// Without leaves some faults out.
func Without(faults ...Fault) Option {
	return func(s *settings) { s.without = append(s.without, faults...) }
}

// WithLostWrites adds the fault [LoseWrites]. Without it, Redis loses no acknowledged write.
func WithLostWrites() Option { return func(s *settings) { s.losesWrites = true } }

// KeepGoing runs all cases. Without it, the sweep stops at the first case that doesn't pass.
func KeepGoing() Option { return func(s *settings) { s.keepsGoing = true } }

// Outage sets how long a lasting fault goes on, unless the operation returns first. The default is 30 seconds.
func Outage(d time.Duration) Option { return func(s *settings) { s.outage = d } }

// TimeLimit sets after how much simulated time an operation or a rival is not judged. The default is ten minutes.
func TimeLimit(d time.Duration) Option { return func(s *settings) { s.timeLimit = d } }

// MaxCommands sets how many commands the operation may send without faults. The default is 100.
func MaxCommands(n int) Option { return func(s *settings) { s.maxCommands = n } }

// Lab passes options, such as lab.WithPassword, to each case's lab.
func Lab(opts ...lab.Option) Option {
	return func(s *settings) { s.labOptions = append(s.labOptions, opts...) }
}

func newSettings(opts []Option) (settings, error) {
	s := settings{outage: 30 * time.Second, timeLimit: 10 * time.Minute, maxCommands: 100}
	for _, o := range opts {
		o(&s)
	}
	for _, f := range slices.Concat(s.only, s.without) {
		if !slices.Contains(Faults(), f) {
			return s, fmt.Errorf("the sweep has no fault %q: choose from %v", f, Faults())
		}
	}
	if s.outage <= 0 || s.timeLimit <= 0 || s.maxCommands <= 0 {
		return s, errors.New("sweep.Outage, sweep.TimeLimit and sweep.MaxCommands need values above zero")
	}
	return s, nil
}

// kinds returns the faults that the options have chosen.
func (s settings) kinds() []faultKind {
	return lists.Filter(faultKinds(), func(k faultKind) bool {
		isImplied := len(s.only) == 0
		if k.name == LoseWrites {
			isImplied = s.losesWrites
		}
		return (isImplied || slices.Contains(s.only, k.name)) && !slices.Contains(s.without, k.name)
	})
}
