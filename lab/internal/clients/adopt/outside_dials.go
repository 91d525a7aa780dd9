package adopt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http/httptrace"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
)

// dialRecord is what the dials of one client have reached.
type dialRecord struct {
	hasDialedLab atomic.Bool
	hasFoundLab  atomic.Bool            // at an address that belongs to the lab
	unknownAddr  atomic.Pointer[string] // the first one that doesn't
	mistake      atomic.Pointer[string] // the first one that fails the test
	hasFailed    atomic.Bool            // a dial has
	hasGivenUp   atomic.Bool            // asking the sentinels has failed, and not for lack of time
	refusal      atomic.Pointer[string] // a sentinel's answer that names no master
	hasMaster    atomic.Bool            // a sentinel has named one
	lacksTLS     atomic.Bool            // the lab has done a handshake that its options don't ask for
}

// finderKey is the context key of the finder whose client dials.
type finderKey struct{}

// finderOfDial returns the finder of the client that dials with ctx, or nil.
func (cs *Clients) finderOfDial(ctx context.Context) *masterFinder {
	if f, ok := ctx.Value(finderKey{}).(*masterFinder); ok {
		return f
	}
	return cs.callersFinder()
}

// NoteDial must precede each dial of a client. Call the result afterwards, with whether the address is the lab's.
func (cs *Clients) NoteDial(ctx context.Context, addr string) (noteResult func(isKnown bool)) {
	f := cs.finderOfDial(ctx)
	if f == nil {
		return func(bool) {}
	}
	f.dials.hasDialedLab.Store(true)
	return func(isKnown bool) {
		if isKnown {
			f.dials.hasFoundLab.Store(true)
		} else {
			f.dials.unknownAddr.CompareAndSwap(nil, &addr)
		}
	}
}

// dialHook tells the lab whose dial it gets, and keeps the client from real sockets.
type dialHook struct {
	noHook
	finder  *masterFinder
	standIn Dialer // replaces the later hooks and the client's dialer; may be nil
}

func (h dialHook) DialHook(next redis.DialHook) redis.DialHook {
	if h.standIn != nil {
		next = h.standIn
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		ctx = context.WithValue(ctx, finderKey{}, h.finder)
		dial := func(ctx context.Context) (net.Conn, error) { return next(ctx, network, addr) }
		if !h.finder.network.ForbidsSockets {
			return dial(ctx)
		}
		return h.finder.dialWithoutSockets(ctx, dial)
	}
}

// dialWithoutSockets fails a dial that opens a real socket, before the client can send a command there. A dialer may
// wrap its connection or drop its context, so both are watched.
func (f *masterFinder) dialWithoutSockets(ctx context.Context, dial DialFunc) (net.Conn, error) {
	var hasConnected atomic.Bool
	trace := &httptrace.ClientTrace{ConnectStart: func(string, string) { hasConnected.Store(true) }}
	conn, err := dial(httptrace.WithClientTrace(ctx, trace))
	hasLookedUp := errors.As(err, new(*net.DNSError)) && !f.dials.hasDialedLab.Load()
	isReal := err == nil && goredis.IsRealSocket(conn)
	if hasConnected.Load() || hasLookedUp || isReal {
		if err == nil {
			_ = conn.Close() // nothing was sent
		}
		return nil, f.leaveLab()
	}
	if err != nil {
		f.dials.hasFailed.Store(true)
	}
	return conn, err
}

// leaveLab records that the client dials outside the lab, and returns the error for that dial.
func (f *masterFinder) leaveLab() error {
	text := f.leftLabText()
	f.dials.mistake.CompareAndSwap(nil, &text)
	return errors.New(text)
}

// NoteMistake records that the lab has refused a dial for the way in which the test has set the client up.
func (cs *Clients) NoteMistake(ctx context.Context, err error) {
	f := cs.finderOfDial(ctx)
	if f == nil {
		return
	}
	text := "the adopted client can't dial: " + err.Error()
	f.dials.hasDialedLab.Store(true)
	f.dials.mistake.CompareAndSwap(nil, &text)
}

// noteAnswer records the result of asking the sentinels.
func (f *masterFinder) noteAnswer(ctx context.Context, err error) {
	isClosing := errors.Is(err, redis.ErrClosed) || errors.Is(err, lifetime.ErrClosed)
	reply, isReply := errors.AsType[redis.Error](err)
	switch {
	case err == nil:
		f.dials.hasDialedLab.Store(true) // its dialer may be the backend's; dialHook sees a real socket
		f.dials.hasMaster.Store(true)
	case isReply:
		f.dials.refusal.Store(new(reply.Error()))
	case ctx.Err() == nil && !isClosing && !errors.Is(err, ErrKilled):
		f.dials.hasGivenUp.Store(true)
	}
}

// lacksDialer reports whether a failover client has asked the sentinels past the lab. go-redis keeps such a client's
// options and its clients of the sentinels to itself, so Adopt can neither connect nor watch those.
func (f *masterFinder) lacksDialer() bool {
	return f.failover != nil && f.dials.hasGivenUp.Load() && !f.dials.hasDialedLab.Load()
}

// missingDialerHook explains the errors of a failover client that dials past the lab.
type missingDialerHook struct {
	noHook
	finder *masterFinder
}

func (h missingDialerHook) explain(err error) error {
	if err == nil || !h.finder.lacksDialer() {
		return err
	}
	return say.Errorf("%w (in simulated time, a failover client needs the option Dialer: %s)",
		"%w（在模拟时间中，故障转移客户端需要设置 Dialer: %s）", err, h.finder.network.DialerName)
}

func (h missingDialerHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error { return h.explain(next(ctx, cmd)) }
}

func (h missingDialerHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error { return h.explain(next(ctx, cmds)) }
}

func (f *masterFinder) leftLabText() string {
	const problem = "the adopted client dials outside the simulated network. "
	switch {
	case f.failover != nil:
		return problem + "A failover client needs the option Dialer: " + f.network.DialerName
	case f.network.Dial == nil:
		return problem + "Give it the option Dialer: " + f.network.DialerName
	}
	return problem + "Give it a TCP address and no Dialer, or the option Dialer: " + f.network.DialerName
}

// Findings are what a test must know about its adopted clients. Each begins with the position of its call of Adopt.
type Findings struct {
	Failures []string
	Warnings []string
	Hints    []string // for a test that has failed
}

// TakeFindings returns the findings about the clients that were adopted since the last call.
func (cs *Clients) TakeFindings() (found Findings) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for _, f := range cs.finders[cs.judged:] {
		if f.network.Caller != "" { // not one of the lab's own
			f.addFindings(&found)
		}
	}
	cs.judged = len(cs.finders)
	return found
}

func (f *masterFinder) addFindings(found *Findings) {
	at := f.network.Caller + ": "
	mistake, unknownAddr := f.dials.mistake.Load(), f.dials.unknownAddr.Load()
	switch {
	case mistake != nil:
		found.Failures = append(found.Failures, at+*mistake)
	case f.network.ForbidsSockets && f.lacksDialer():
		found.Failures = append(found.Failures, at+f.leftLabText())
	case unknownAddr != nil:
		// A client of sentinels or of a cluster can do without one of its addresses. A ring needs each.
		needsIt := f.isRing || !f.dials.hasFoundLab.Load()
		text := at + fmt.Sprintf(unknownAddrFormat, *unknownAddr)
		lacksPort := !strings.Contains(*unknownAddr, ":")
		if lacksPort || (needsIt && hasUsualPort(*unknownAddr)) {
			found.Failures = append(found.Failures, text)
		} else {
			found.Warnings = append(found.Warnings, text) // the test may want an address where nobody listens
		}
	}
	refusal := f.dials.refusal.Load()
	if f.failover != nil && refusal != nil && !f.dials.hasMaster.Load() {
		found.Warnings = append(found.Warnings, at+fmt.Sprintf(noMasterFormat, *refusal))
	}
	if f.dials.lacksTLS.Load() {
		found.Warnings = append(found.Warnings, at+missingTLSText)
	}
	if f.isClusterWithDialer && f.dials.hasFailed.Load() {
		found.Hints = append(found.Hints, at+clusterDialerText)
	}
}

// usualPort matches the ports that servers have by default or by habit, as in production's configuration.
var usualPort = regexp.MustCompile(`:(2?63(79|8\d)|700\d)$`)

func hasUsualPort(addr string) bool { return usualPort.MatchString(addr) }

// WarningInRealTime returns a warning if a client has a usual address of Redis that isn't the lab's, or else "".
// Any other address may be that of the test's own proxy.
func WarningInRealTime(client redis.UniversalClient, isOurs func(addr string) bool) string {
	var addrs []string
	switch c := unwrap(reflect.ValueOf(client), maxWrappers).(type) {
	case *redis.Client:
		if goredis.IsDefaultDialer(c.Options().Dialer) {
			addrs = []string{c.Options().Addr}
		}
	case *redis.ClusterClient:
		if c.Options().Dialer == nil {
			addrs = c.Options().Addrs
		}
	case *redis.Ring:
		if c.Options().Dialer == nil {
			addrs = slices.Sorted(maps.Values(c.Options().Addrs))
		}
	}
	for _, addr := range addrs {
		if hasUsualPort(addr) && !isOurs(strings.Replace(addr, "localhost:", "127.0.0.1:", 1)) {
			return fmt.Sprintf(unknownAddrFormat, addr)
		}
	}
	return ""
}

const (
	unknownAddrFormat = "the adopted client dials %s, which is none of the lab's addresses. " +
		"Give it a node's Addr, or l.UnusedAddr for an address where nobody listens"
	noMasterFormat = "the failover client has never found a master, because its sentinels answered %.80q. " +
		"Check its MasterName (usually lab.MyMaster), SentinelAddrs and SentinelPassword"
	missingTLSText = "the failover client has no TLSConfig, so the lab's dialer has done TLS for it. " +
		"Give it TLSConfig: l.TLSConfig(), as it needs one in production"
	clusterDialerText = "this cluster client has a Dialer, with which go-redis stays with a dead master for about a " +
		"minute. If it has no Dialer in production, remove the option: Adopt connects the client"
)
