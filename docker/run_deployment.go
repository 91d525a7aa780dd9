package docker

import (
	"context"
	"errors"
	"net"
	"net/url"
	"testing"
	"time"

	"github.com/testcontainers/testcontainers-go"

	"redislab/lab"
)

// Deployment is a running topology. Its Lab can kill, stop and restart nodes, break links, and find the current master.
type Deployment struct {
	*lab.Lab
	backend  *Backend
	stopLogs *func() // nil without WithLogs; a pointer keeps Deployment comparable
}

// RunSingle runs one server.
func RunSingle(ctx context.Context, opts ...Option) (*Deployment, error) {
	return runDeployment(ctx, opts, func(s settings) lab.Topology { return lab.Single().With(s.directives...) })
}

// RunReplicated runs a master with its replicas.
func RunReplicated(ctx context.Context, opts ...Option) (*Deployment, error) {
	return runDeployment(ctx, opts, func(s settings) lab.Topology { return lab.OneToMany(s.replicas).With(s.directives...) })
}

// RunSentinel runs a master with its replicas, and the sentinels that watch them under the name [lab.MyMaster].
func RunSentinel(ctx context.Context, opts ...Option) (*Deployment, error) {
	return runDeployment(ctx, opts, func(s settings) lab.Topology {
		return lab.Sentinel(s.sentinels, s.replicas, s.watchConfig...).With(s.directives...)
	})
}

// RunCluster runs a cluster with all its slots served.
func RunCluster(ctx context.Context, opts ...Option) (*Deployment, error) {
	return runDeployment(ctx, opts, func(s settings) lab.Topology { return lab.Cluster(s.masters, s.replicas, s.directives...) })
}

// startTimeout is how long a start may take if its context has no deadline. The first start may have to compile the lab's programs.
const startTimeout = 5 * time.Minute

func runDeployment(ctx context.Context, opts []Option, topology func(settings) lab.Topology) (*Deployment, error) {
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, startTimeout)
		defer cancel()
	}
	s := settings{masters: 3, replicas: 1, sentinels: 3}
	for _, o := range opts {
		o(&s)
	}
	if s.err != nil {
		return nil, s.err
	}
	ctx, end := logSlowStart(ctx)
	defer end()
	b, err := openBackend(ctx, s)
	if err != nil {
		return nil, err
	}
	t := topology(s)
	if n := b.pod.userNetwork; n != nil {
		hosts := []string{n.relayIP}
		for _, spec := range t.Nodes {
			host, _ := n.aliasOf(spec)
			hosts = append(hosts, host)
		}
		s.labOpts = append(s.labOpts, lab.CertifiedAs(hosts...))
	}
	l, err := lab.Start(ctx, t, b, append(s.labOpts, lab.HoldFailoversUntilReady())...)
	if err != nil {
		return nil, err
	}
	d := &Deployment{Lab: l, backend: b}
	if s.logWriter != nil {
		d.stopLogs = new(copyLogs(l, s.logWriter))
	}
	noteStep(ctx, "waiting until the nodes are ready")
	if err := l.WaitReady(ctx); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// ConnectionString returns a URL for go-redis: for redis.ParseURL, with sentinels for redis.ParseFailoverURL, and with a cluster for
// redis.ParseClusterURL. If the topology has an endpoint, the URL leads there, and is for redis.ParseURL. Like a service's configuration, it
// also lists nodes that are down.
func (d *Deployment) ConnectionString(context.Context) (string, error) {
	return d.connectionURL(d.backend.pod.userNetwork.toLocalAddr)
}

// NetworkConnectionString is like ConnectionString, for a client in the network of [WithNetwork]. It names the nodes by their aliases.
func (d *Deployment) NetworkConnectionString(context.Context) (string, error) {
	outer := d.backend.pod.userNetwork
	if outer == nil {
		return "", errors.New("the deployment is in no Docker network: run it with docker.WithNetwork")
	}
	aliases := map[string]string{d.EndpointAddr(): outer.toNetworkAddr(d.EndpointAddr())}
	for _, n := range d.Nodes() {
		aliases[n.Addr()] = net.JoinHostPort(outer.aliasOf(n.Spec()))
	}
	return d.connectionURL(func(addr string) string { return aliases[addr] })
}

// connectionURL returns a connection string. rename turns a node's address into the one that the client must dial.
func (d *Deployment) connectionURL(rename func(addr string) string) (string, error) {
	var addrs []string
	query, password := url.Values{}, ""
	switch nodes := d.Nodes(); {
	case d.EndpointAddr() != "":
		addrs, password = []string{d.EndpointAddr()}, nodes[0].Spec().Password()
	case len(d.Sentinels()) > 0:
		o := d.FailoverOptions(lab.ClientEnd, lab.MyMaster)
		addrs = d.AllSentinelAddrs()
		query.Set("master_name", lab.MyMaster)
		if o.Password != "" {
			query.Set("password", o.Password) // a password before the host would be that of the sentinels
		}
	case nodes[0].Spec().Cluster:
		password = d.Parts().Clients.ClusterOptions(lab.ClientEnd).Password
		for _, n := range nodes {
			addrs = append(addrs, n.Addr())
		}
	default:
		o := nodes[0].ClientOptions(lab.ClientEnd)
		addrs, password = []string{o.Addr}, o.Password
	}
	for _, addr := range addrs[1:] {
		query.Add("addr", rename(addr))
	}
	u := url.URL{Scheme: "redis", Host: rename(addrs[0]), RawQuery: query.Encode()}
	if d.TLSConfig() != nil {
		u.Scheme = "rediss"
	}
	if password != "" {
		u.User = url.UserPassword("", password)
	}
	return u.String(), nil
}

// NetworkMode returns the network mode for containers that must reach the nodes. See [Backend.NetworkMode].
func (d *Deployment) NetworkMode(ctx context.Context) (string, error) {
	return d.backend.NetworkMode(ctx)
}

// Close is like Terminate.
func (d *Deployment) Close() error {
	if d.stopLogs != nil {
		(*d.stopLogs)()
	}
	return d.Lab.Close()
}

// Terminate ends and removes all containers. It may be called more than once. It takes options only to fit the interface of
// testcontainers-go, and ignores them.
func (d *Deployment) Terminate(context.Context, ...testcontainers.TerminateOption) error {
	if d == nil {
		return nil
	}
	return d.Close()
}

// Bind is [lab.Lab.Bind], and also ends [WithLogs] with the test.
func (d *Deployment) Bind(t testing.TB) {
	t.Helper()
	d.Lab.Bind(t)
	if d.stopLogs != nil {
		t.Cleanup(*d.stopLogs) // it runs first, while the logs still exist
	}
}

// CleanupContainer terminates a deployment when the test ends, as testcontainers.CleanupContainer does with a
// container. It also ties the lab to the test, as [lab.Lab.Bind] describes. Call it before you check the error of the
// start.
func CleanupContainer(t testing.TB, d *Deployment) {
	t.Helper()
	if d != nil {
		d.Bind(t)
	}
}
