package sentinelio

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"
)

// systemResolveTimeout limits how long the operating system's resolver may hold up a sentinel.
const systemResolveTimeout = 5 * time.Second

// resolveForSentinel returns the IP address of a host name to the state machine, which is in the middle of a step. The caller holds the lock.
func (sh *Shell) resolveForSentinel(host string) (string, error) {
	switch {
	case sh.Config.Resolve != nil:
		ip, takes, err := sh.Config.Resolve(host)
		if takes > 0 {
			sh.stallSentinel(takes)
		}
		return ip, err
	case sh.Config.Bounds != nil:
		return resolveWithoutDNS(host)
	}
	ctx, cancel := context.WithTimeout(sh.Host.Context(), systemResolveTimeout)
	defer cancel()
	list, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	sh.OnEnter(sh.Host.Now())
	if err != nil {
		return "", fmt.Errorf("resolving %s: %w", host, err)
	}
	return list[0].Unmap().String(), nil
}

// How long, and how many, look-ups may keep a sentinel's timer waiting. Redis runs its timer in every round of its loop. Here the timer competes
// with the links for the lock, and could lose every time: the sentinel would not notice a long delay, or take many short ones for a long one.
const (
	maxStallWithoutTick  = 2 * time.Second
	maxStallsWithoutTick = 16 // about one round over the links to three nodes and two sentinels
)

// stallSentinel lets d pass in the middle of a step. It waits without the lock, so that the node can be watched, paused and killed, and so that
// simulated time advances.
func (sh *Shell) stallSentinel(d time.Duration) {
	sh.stalledSinceTick += d
	sh.stallsSinceTick++
	sh.Host.BeginLongCommand()
	sh.runSentinelOutputs() // what happened before the look-up is logged before it; messages wait for the thaw
	sh.Transport.WhileUnlocked(func() { sh.Host.RunUnlocked(func() { sh.Host.Wait(d, nil) }) })
	sh.Host.EndLongCommand()
	sh.Transport.Wake()
}

var errNoDNS = errors.New("a node with bounds takes addresses only")

// resolveWithoutDNS returns an IP address unchanged, and the address of localhost. It refuses all other names.
func resolveWithoutDNS(host string) (string, error) {
	if strings.EqualFold(host, "localhost") {
		return "127.0.0.1", nil
	}
	if _, err := netip.ParseAddr(host); err != nil {
		return "", fmt.Errorf("resolving %s: %w", host, errNoDNS)
	}
	return host, nil
}
