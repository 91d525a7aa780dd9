package sweep

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/lists"
)

// Option adjusts a sweep.
type Option func(*settings)

type settings struct {
	only, without     []Fault
	losesWrites       bool
	losesMessages     bool
	expiresAndCancels bool
	hasBackgroundWork bool
	keepsGoing        bool
	outage            time.Duration
	timeLimit         time.Duration
	maxCommands       int
	labOptions        []lab.Option

	open    func() (backend.Backend, error) // nil in simulated time
	isShort bool                            // real time saves on outages

	fullTimeLimit time.Duration // in short settings, the time limit that simulated time would have
}

// Only limits the sweep to some faults.
func Only(faults ...Fault) Option { return func(s *settings) { s.only = append(s.only, faults...) } }

// Without leaves some faults out.
func Without(faults ...Fault) Option {
	return func(s *settings) { s.without = append(s.without, faults...) }
}

// WithLostWrites adds the fault [LoseWrites]. Without it, Redis loses no acknowledged write.
func WithLostWrites() Option { return func(s *settings) { s.losesWrites = true } }

// WithLostMessages adds the fault [LoseMessage], at each message that the swept client gets during the operation.
// That covers channels, patterns, shard channels and keyspace notifications, but not subscriptions to sentinels.
// Messages that are already under way are lost with the connection.
//
// Adopt the subscriber, and start it before [Case.Run]. In the operation, publish with another client:
//
//	func TestPriceStaysFresh(t *testing.T) {
//		inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
//			n := l.Master(t)
//			rdb := redis.NewClient(&redis.Options{Addr: n.Addr()})
//			l.Adopt(rdb)
//			prices := watchPrices(rdb) // your service
//			defer prices.Close()
//
//			c.Run(func(ctx context.Context) error {
//				n.Do(ctx, "SET", "price", 4)
//				return n.Do(ctx, "PUBLISH", "prices", "changed").Err()
//			})
//
//			if got := prices.Current(); got != "4" {
//				t.Errorf("the service has the price %q, want 4", got)
//			}
//		}, sweep.Only(sweep.LoseMessage))
//	}
//
// These rules apply:
//
//   - After the fault, [Case.Run] waits until the client has subscribed again, at most for the [Outage], and then
//     gives it a second to catch up. If your service catches up later, as by polling, sleep before your checks.
//   - Only messages that the client reads during the operation count, so keep a goroutine receiving. If a key's
//     expiry sends the message, wait for that inside the operation. A sweep without any message is not judged.
//   - To check that the service still listens, publish again after Case.Run, and sleep for a moment.
//   - Keyspace notifications are off by default. Use lab.Single().With(lab.Set("notify-keyspace-events", "KEA")).
//   - If the library takes no dialer, use [InRealTime] and [Case.Addresses].
func WithLostMessages() Option { return func(s *settings) { s.losesMessages = true } }

// WithExpiryAndCancel adds the faults [ExpireKeys] and [CancelContext]. New tests should use it.
func WithExpiryAndCancel() Option { return func(s *settings) { s.expiresAndCancels = true } }

// WithBackgroundWork says that the swept client polls or reconnects by itself, and that no check uses it. The sweep
// can't always tell these apart, and then doesn't count the cases in which the client dies.
func WithBackgroundWork() Option { return func(s *settings) { s.hasBackgroundWork = true } }

// InRealTime runs each case in real time, on a new backend from open:
//
//	sweep.InRealTime(inproc.Open) // the lab's own nodes
//	sweep.InRealTime(proc.Redis)
//	sweep.InRealTime(docker.Opener(t.Context(), docker.Image("redis:8")))
//
// Any code can run there. An adopted client is the operation's, as in simulated time. Connect any other client with
// [Case.Addresses], or a child process with [Case.Env].
// Give the rival and your checks [Case.OtherAddresses] or [Case.OtherEnv]. Return from the operation only when the
// service has finished its work.
//
// One case can take half a minute, so raise go test -timeout, or call t.Parallel before each sweep.
//
// To save time, outages last 6 s, and a master counts as down after 3 s unless the topology sets another timeout. By
// default, a case doesn't count if it would wait over 12 s for a key's expiry, or for a read timeout of
// a client that is adopted or uses [Case.Dialer].
//
// When go test -run gives one case's whole name, that case gets the same 30 s outage and time limits as in simulated
// time. If the case survives that outage, the sweep also tries a 6 s one.
//
// The lab can stall only such a client, and can't cancel a child process's context. Cases that the
// lab can't play don't count.
func InRealTime[B backend.Backend](open func() (B, error)) Option {
	return func(s *settings) { s.open = func() (backend.Backend, error) { return open() } }
}

// KeepGoing runs all cases. Without it, the sweep stops at the first case that doesn't pass.
func KeepGoing() Option { return func(s *settings) { s.keepsGoing = true } }

// Outage sets how long a lasting fault goes on, unless the operation returns first. The default is 30 seconds,
// and 6 in real time.
func Outage(d time.Duration) Option { return func(s *settings) { s.outage = d } }

// TimeLimit sets after how much time an operation or a rival is not judged. The default is ten minutes, and two
// in real time.
func TimeLimit(d time.Duration) Option { return func(s *settings) { s.timeLimit = d } }

// MaxCommands sets how many commands the operation may send without faults. The default is 100.
// With [WithLostMessages], the messages that it gets count too.
func MaxCommands(n int) Option { return func(s *settings) { s.maxCommands = n } }

// Lab passes options, such as lab.WithPassword, to each case's lab.
func Lab(opts ...lab.Option) Option {
	return func(s *settings) { s.labOptions = append(s.labOptions, opts...) }
}

func fullSettings(opts []Option) settings {
	return settings{outage: 30 * time.Second, timeLimit: 10 * time.Minute, maxCommands: 100}.with(opts)
}

// shortSettings has an outage that still outlasts the usual read timeouts, of up to five seconds.
func shortSettings(opts []Option) settings {
	short := settings{outage: 6 * time.Second, timeLimit: 2 * time.Minute, maxCommands: 100, isShort: true}
	short.fullTimeLimit = fullSettings(opts).timeLimit
	return short.with(opts)
}

func (s settings) with(opts []Option) settings {
	for _, o := range opts {
		o(&s)
	}
	return s
}

func (s settings) inRealTime() bool { return s.open != nil }

// maxShortWait returns how long short settings wait for a client's timeout, or for a key's expiry.
func (s settings) maxShortWait() time.Duration { return max(12*time.Second, s.outage) }

// shortFailureTimeout replaces Redis's defaults in short settings. With less, a busy machine would cause failovers.
const shortFailureTimeout = 3 * time.Second

func (s settings) validate() error {
	for _, f := range slices.Concat(s.only, s.without) {
		if !slices.Contains(allFaults(), f) {
			return fmt.Errorf("the sweep has no fault %q: choose from %v", f, allFaults())
		}
	}
	if s.outage <= 0 || s.timeLimit <= 0 || s.maxCommands <= 0 {
		return errors.New("sweep.Outage, sweep.TimeLimit and sweep.MaxCommands need values above zero")
	}
	return nil
}

func (s settings) strikesMessages() bool {
	return slices.ContainsFunc(s.kinds(), func(k faultKind) bool { return k.name == LoseMessage })
}

// kinds returns the faults that the options have chosen.
func (s settings) kinds() []faultKind {
	return lists.Filter(faultKinds(), func(k faultKind) bool {
		isImplied := len(s.only) == 0
		switch {
		case k.name == LoseWrites:
			isImplied = s.losesWrites
		case k.name == LoseMessage:
			isImplied = s.losesMessages
		case k.name.isExpiryOrCancel():
			isImplied = s.expiresAndCancels
		}
		return (isImplied || slices.Contains(s.only, k.name)) && !slices.Contains(s.without, k.name)
	})
}
