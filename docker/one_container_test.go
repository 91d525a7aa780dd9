package docker_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/moby/moby/api/types/container"
	mobynet "github.com/moby/moby/api/types/network"
	"github.com/redis/go-redis/v9"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/lab/control"
)

// TestOneContainer runs a whole topology in the image of make image, behind random ports. A client on the host must follow a failover.
func TestOneContainer(t *testing.T) {
	skipWithoutEngine(t)
	needImages(t)
	t.Setenv("TESTCONTAINERS_RYUK_DISABLED", "true") // nothing is pulled
	for _, topology := range []string{"sentinel", "cluster", "sentinel requirepass=sesame tls=yes", "cluster requirepass=sesame tls=yes"} {
		t.Run(topology, func(t *testing.T) {
			c := startOneContainer(t, topology)
			client := c.newClient(t)
			if err := client.Set(t.Context(), "before", "failover", 0).Err(); err != nil {
				t.Fatal(err)
			}
			c.send(t, "kill "+c.send(t, "find master-of order").Node.ID)
			heir := c.send(t, "wait-failover").Node.ID
			eventually(t, testTimeout, func() string {
				if cluster, ok := client.(*redis.ClusterClient); ok {
					cluster.ReloadState(t.Context()) // a dead master sends no redirects
				}
				got := client.Set(t.Context(), "order", "tea", 0)
				return problemUnless(got.Err() == nil, got.String())
			})
			if got := c.send(t, "@"+heir+" GET order").Answer; got != "tea" {
				t.Errorf("the new master %s has order = %v, want tea", heir, got)
			}
		})
	}
}

// oneContainer is a lab in a container, as the host sees it.
type oneContainer struct {
	testcontainers.Container
	url    string
	mapped []string // the host's addresses for the container's ports
	info   *control.Info
}

// startOneContainer starts a topology of six nodes, and announces the ports that Docker has chosen.
func startOneContainer(t *testing.T, topology string) *oneContainer {
	secret, bindings := rand.Text(), mobynet.PortMap{}
	var ports []string
	for port := 7000; port <= 7006; port++ {
		ports = append(ports, fmt.Sprint(port))
		bindings[mobynet.MustParsePort(fmt.Sprint(port))] = []mobynet.PortBinding{{HostIP: netip.MustParseAddr("127.0.0.1")}}
	}
	started, err := testcontainers.Run(t.Context(), "redislab",
		testcontainers.WithCmd(strings.Fields("up "+topology+" --listen :7000 --speed 10 --fixture")...),
		testcontainers.WithEnv(map[string]string{"REDISLAB_SECRET": secret}), testcontainers.WithExposedPorts(ports...),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) { h.PortBindings = bindings }),
		testcontainers.WithWaitStrategy(wait.ForLog("REDISLAB_URL")))
	testcontainers.CleanupContainer(t, started)
	c, announce := &oneContainer{Container: must(started, err)(t)}, "announce 127.0.0.1"
	for _, port := range ports {
		mapped := must(c.MappedPort(t.Context(), port))(t).Port()
		c.mapped, announce = append(c.mapped, "127.0.0.1:"+mapped), announce+" "+port+"="+mapped
	}
	c.url = "http://" + c.mapped[0] + "/" + secret
	c.info = c.send(t, announce).Info
	return c
}

func (c *oneContainer) send(t *testing.T, command string) (reply control.Reply) {
	t.Helper()
	response := must(http.Post(c.url, "text/plain", strings.NewReader(command)))(t)
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&reply); err != nil || !reply.OK {
		t.Fatalf("%s: got %+v and error %v, want ok", command, reply, err)
	}
	return reply
}

// newClient returns a client that knows one address. The test fails if the client is sent to an address that isn't mapped.
func (c *oneContainer) newClient(t *testing.T) redis.UniversalClient {
	var config *tls.Config
	dial := (&net.Dialer{}).DialContext
	if c.info.CAFile != "" {
		file, roots := must(c.CopyFileFromContainer(t.Context(), c.info.CAFile))(t), x509.NewCertPool()
		defer file.Close()
		roots.AppendCertsFromPEM(must(io.ReadAll(file))(t))
		config = &tls.Config{RootCAs: roots}
		dial = (&tls.Dialer{Config: config}).DialContext
	}
	options := &redis.UniversalOptions{
		Addrs: []string{slices.Concat(c.info.Sentinels, c.info.Nodes)[0].Addr}, MasterName: c.info.MasterName, IsClusterMode: c.info.MasterName == "",
		Password: c.info.Password, TLSConfig: config, // without it, go-redis ignores tls-port in CLUSTER SHARDS
		Dialer: func(ctx context.Context, network, addr string) (net.Conn, error) {
			if !slices.Contains(c.mapped, addr) {
				t.Errorf("the client was sent to %s, want one of %v", addr, c.mapped)
				return nil, net.ErrClosed
			}
			return dial(ctx, network, addr)
		},
	}
	client := redis.NewUniversalClient(options)
	t.Cleanup(func() { _ = client.Close() })
	return client
}
