package sentinel

import (
	"cmp"
	"errors"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"redislab/node/redis/version"
)

// Config is what a machine gets from its surroundings. The machine never changes it.
type Config struct {
	Speaks      version.Version
	LogLevel    string // loglevel at the start, "" for notice
	Port        int    // port that this sentinel listens on; announced unless announce-port is set
	RequirePass string // requirepass: also sent to other sentinels if sentinel-pass is not set

	// Timing holds the initial intervals. Its zero value stands for DefaultTiming.
	Timing Timing
	// Age is how long the sentinel is assumed to have been running when it starts: its first connections and PINGs count as that old.
	// Sentinels that start at the same moment with the same age keep asking at the same moments. They notice a dead master together, and
	// each votes for itself.
	Age time.Duration
	// Tried says when a failover of each master was last tried, by the name of the master. Sentinels don't save that.
	Tried map[string]time.Time
	// Resolve returns the IP address of a host name. It is called only with resolve-hostnames yes, and nothing else happens while it runs.
	// If it is nil, no name can be resolved.
	Resolve func(host string) (ip string, err error)
	// Now returns the time after a call of Resolve, which may have been slow. If it is nil, look-ups take no time.
	Now func() time.Time
	// Executable reports whether a script can be executed. If it is nil, every script can.
	Executable func(path string) bool
}

func (c *Config) timing() Timing {
	return cmp.Or(c.Timing, DefaultTiming())
}

func (c *Config) isExecutable(path string) bool { return c.Executable == nil || c.Executable(path) }

// Addr is the address of an instance: the host as it was given, and its IP address.
type Addr struct {
	Host string
	IP   string // "" until the host can be resolved
	Port int
}

// same reports whether two addresses belong to the same server. A server with the same name is the same one, even if its IP address has
// changed or is unknown now. Unlike Redis, same does not assume that all servers without an IP address
// are the same one.
func (a Addr) same(b Addr) bool {
	return a.Port == b.Port && (a.IP != "" && a.IP == b.IP || strings.EqualFold(a.Host, b.Host))
}

var (
	errInvalidPort = errors.New("Invalid port number.")
	errResolve     = errors.New("Can't resolve instance hostname.")
)

// resolveAddr returns an address. With lenient, it accepts a host that cannot be resolved now, if names allows host names at all.
func (c *Config) resolveAddr(names bool, host string, port int, lenient bool) (Addr, error) {
	if port < 0 || port > 65535 {
		return Addr{}, errInvalidPort
	}
	ip, err := c.resolve(names, host)
	if !isValidHost(host) || err != nil && (!names || !lenient) {
		return Addr{}, errResolve
	}
	return Addr{Host: host, IP: ip, Port: port}, nil
}

func (c *Config) resolve(names bool, host string) (string, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.String(), nil // the usual one of the many ways to write an IPv6 address
	}
	if ip, ok := parseShortIPv4(host); ok {
		return ip, nil
	}
	if !names || c.Resolve == nil {
		return "", errResolve
	}
	return c.Resolve(host)
}

// parseShortIPv4 parses the unusual forms of an IPv4 address that C's inet_aton accepts: fewer than four numbers, where the last one fills the
// remaining bytes ("127.1"), and octal and hexadecimal numbers.
func parseShortIPv4(host string) (string, bool) {
	parts := strings.Split(host, ".")
	if len(parts) > 4 {
		return "", false
	}
	var ip [4]byte
	last := len(parts) - 1
	for i, p := range parts {
		bits := 8
		if i == last {
			bits = 8 * (4 - last)
		}
		n, err := strconv.ParseUint(p, 0, bits)
		if err != nil || strings.ContainsAny(p, "_oO") || len(p) > 1 && (p[1] == 'b' || p[1] == 'B') { // forms that only Go accepts
			return "", false
		}
		for j := range bits / 8 {
			ip[i+j] = byte(n >> (bits - 8 - 8*j))
		}
	}
	return netip.AddrFrom4(ip).String(), true
}

// joinHostPort returns "host:port", with brackets around an IPv6 address.
func joinHostPort(host string, port int) string {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + strconv.Itoa(port)
}

// atoi parses the number at the beginning of s, and returns 0 if there is none. This is C's atoi, which Redis uses for most of Sentinel's
// numbers.
func atoi(s string) int { return int(int32(atol(s))) }

func atol(s string) int64 {
	n, _ := strconv.ParseInt(leadingIntText(s), 10, 64)
	return n
}

// maxDuration stands for all times longer than 18 years. Ten times as much still fits into a Duration.
const maxDuration = time.Duration(math.MaxInt64 / 16)

func durationFromMillis(n int64) time.Duration {
	return time.Duration(min(n, maxDuration.Milliseconds()+1)) * time.Millisecond
}

func toMillis(d time.Duration) int64 {
	if d > maxDuration {
		return math.MaxInt64
	}
	return d.Milliseconds()
}

func parseEpoch(s string) uint64 {
	n, _ := strconv.ParseUint(strings.TrimPrefix(leadingIntText(s), "+"), 10, 64)
	return n
}

func leadingIntText(s string) string {
	s = strings.TrimLeft(s, " \t")
	end := 0
	for end < len(s) && (s[end] >= '0' && s[end] <= '9' || end == 0 && (s[end] == '-' || s[end] == '+')) {
		end++
	}
	return s[:end]
}
