package lab

import (
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/internal/nodes/recorder"
)

// Option adjusts a lab.
type Option func(*Lab)

// Dir puts the nodes' folders below dir instead of into a temporary folder, and Close leaves them there. Before that,
// Close lets running and paused nodes save their data as their save points say, while the faults are still in force.
// Another lab that starts in dir finds the data again, and its masters are those that this lab had last. If it asks for
// the same nodes, it has what new-node and remove-node made of them. It can't start while a running lab uses the folder
// of one of its nodes.
//
// A start first copies the nodes' data files to the subfolder before-start. It keeps those whose data the masters
// don't have afterwards. A master that is only behind its replica starts with the replica's data. In both cases, an
// event of the kind [view.EventKeptData] says so.
//
// To start with data, copy a snapshot to dir/node-1/dump.rdb first: see lab/docs/TESTS.md#start-with-data.
func Dir(dir string) Option { return func(l *Lab) { l.settings.Dir = dir } }

// WithPassword protects every node that keeps data. Clients need the password there; replicas, sentinels and the lab's
// own clients have it.
func WithPassword(password string) Option { return func(l *Lab) { l.password = password } }

// CAFile is the name of the file with the certificate of the lab's authority. It is in the lab's folder and in each
// node's.
const CAFile = certs.CAFile

// WithTLS secures all connections: those of clients, between nodes, and of sentinels. The lab creates the certificates.
// Its own clients and its Dialer connect with TLS; a client that dials the nodes itself needs [Lab.TLSConfig]:
//
//	l := lab.Run(t, lab.Cluster(3, 1), inproc.New(), lab.WithTLS())
//	c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{l.MustNode("node-1").Addr()}, TLSConfig: l.TLSConfig()})
//
// Programs outside of the test find ca.crt, redis.crt and redis.key in the folder of [Lab.Dir]. Nodes also accept
// clients without a certificate, unless tls-auth-clients says otherwise.
func WithTLS() Option { return func(l *Lab) { l.parts.Fleet.Roster.SetTLS(true) } }

// CertifiedAs adds host names or IP addresses to the certificate of [WithTLS], for clients that reach the nodes under
// other names than localhost and 127.0.0.1.
func CertifiedAs(hosts ...string) Option {
	return func(l *Lab) { l.settings.CertHosts = append(l.settings.CertHosts, hosts...) }
}

// From makes the lab begin at a moment of another lab, which must be closed. The lab's topology is then that of the
// other.
func From(m *Moment) Option { return func(l *Lab) { l.from = m } }

// HoldFailoversUntilReady makes the lab's start last until [Lab.WaitReady] first succeeds, instead of until [Start]
// returns. Call WaitReady before any fault. It then also checks that the masters are those of the topology. [Run] does
// all this by itself.
//
// During the start, the failure timeout is ten minutes: see lab/docs/TESTS.md#on-a-busy-machine.
func HoldFailoversUntilReady() Option { return func(l *Lab) { l.settings.UntilReady = true } }

// Strict makes a test fail if one of its faults or repairs has met nothing, or was refused and the test has discarded
// the error. The failure names the line. Without Strict, that is a warning on standard error, and only the mistakes
// that [Lab.Bind] lists fail the test.
//
//	l := inproc.Run(t, lab.OneToMany(2), lab.Strict())
//	l.Cut("node-2", "node-3") // fails the test: two replicas never talk
//
// Strict doesn't know what a test means to do. A kill always strikes, even on the wrong shard or after the call that it
// should disturb. So also assert that your client has met the fault, as TESTS.md shows.
//
// A deferred repair may be empty if its fault has been ended already. A fault that is sent with [Node.Do] only gives a
// warning. Without the test's source, as after go test -c, the lab can't see a discarded error. It then prints each
// refused fault on standard error.
//
// A strict test also fails if a method such as [Node.Get] misses a key that is in another database.
// Without a test, [Lab.Reset] and [Lab.Close] return these failures.
// In go test, REDISLAB_STRICT=1 makes every lab strict.
// See [Lab.FaultRecord] for what each fault has met, and [Lab.MayBeEmpty] for exceptions.
func Strict() Option { return func(l *Lab) { l.parts.Audit.MakeStrict() } }

// RecordMessages makes the lab follow each connection between nodes from its first byte, for [Lab.HearMessages]. It
// does nothing on a backend without [backend.CanRecord].
func RecordMessages() Option {
	return func(l *Lab) {
		if wire, err := l.wiretap(); err == nil && l.recorder == nil {
			l.recorder = recorder.FromStart(wire)
		}
	}
}
