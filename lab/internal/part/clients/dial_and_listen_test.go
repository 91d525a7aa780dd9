package clients_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestSubscriberReconnectsInSimulatedTime(t *testing.T) {
	for name, silence := range map[string]func(*lab.Lab, *lab.Node) error{
		"cut": func(l *lab.Lab, n *lab.Node) error { return l.Cut(n.ID(), "client-a") },
		"cut one way": func(l *lab.Lab, n *lab.Node) error {
			return l.Parts().Faults.CutOneWay(t.Context(), n.ID(), lab.ClientEnd)
		},
		"paused": func(_ *lab.Lab, n *lab.Node) error { return n.Pause() },
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
				n := l.MustNode("node-1")
				c := redis.NewClient(&redis.Options{Addr: n.Addr(), Dialer: l.Dialer("client-a")})
				defer c.Close()
				subscription := c.Subscribe(t.Context(), "news")
				defer subscription.Close()
				messages := subscription.Channel()
				time.Sleep(time.Second)
				n.Kill()
				time.Sleep(50 * time.Millisecond) // between two of the subscriber's dials
				if err := errors.Join(n.Restart(t.Context()), silence(l, n)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(10 * time.Second)
				l.Settle(t)
				time.Sleep(time.Second)
				if got, err := c.Publish(t.Context(), "news", "back").Result(); got != 1 {
					t.Fatalf("got %d subscribers, %v; want 1", got, err)
				}
				if got := (<-messages).Payload; got != "back" {
					t.Errorf("got %q, want %q", got, "back")
				}
			})
		})
	}
}

func TestOtherDialsOverACutLinkStillHang(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		addr, began := l.MustNode("node-1").Addr(), time.Now()
		l.Cut("node-1", "client-a")
		if a, b := l.Parts().Fleet.IsSilent("client-a", addr), l.Parts().Fleet.IsSilent("client-b", addr); !a || b {
			t.Errorf("IsSilent = %t for client-a and %t for client-b, want true and false", a, b)
		}
		if _, err := l.Dialer("client-a")(t.Context(), "tcp", addr); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != 5*time.Second {
			t.Errorf("got %v after %s, want a timeout after 5s", err, time.Since(began))
		}
	})
}

func TestHTTPServerInSimulatedTime(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ln, err := l.Listen("shop")
		if err != nil {
			t.Fatal(err)
		}
		server := &httptest.Server{Listener: ln, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(time.Minute)
			io.WriteString(w, l.MustNode("node-1").Client().Ping(r.Context()).Val())
		})}}
		server.Start()
		defer server.Close()
		client := &http.Client{Transport: &http.Transport{DialContext: l.Dialer("client-web")}}
		response, err := client.Get(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if got, err := io.ReadAll(response.Body); string(got) != "PONG" {
			t.Errorf("got %q, %v; want PONG", got, err)
		}
	})
}
