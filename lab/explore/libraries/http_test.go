package libraries

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"redislab/lab"
)

// shopHandler serves the orders in a store.
func shopHandler(s store) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{id}", func(w http.ResponseWriter, r *http.Request) {
		replicas, _ := strconv.Atoi(r.FormValue("replicas"))
		if err := s.put(r.Context(), r.PathValue("id"), replicas); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	mux.HandleFunc("GET /{id}", func(w http.ResponseWriter, r *http.Request) {
		if found, err := s.has(r.Context(), r.PathValue("id")); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		} else if !found {
			http.NotFound(w, r)
		}
	})
	return mux
}

// newHTTPStore starts the shop, and returns a client for it.
func newHTTPStore(t *testing.T, l *lab.Lab) store {
	handler := shopHandler(goRedisStore(newGoRedis(t, l, "client-shop")))
	ln, err := l.Listen("shop")
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: ln, Config: &http.Server{Handler: handler}}
	server.Start()
	t.Cleanup(server.Close)
	client := &http.Client{Transport: &http.Transport{DialContext: l.Dialer("client-web")}}

	call := func(ctx context.Context, method, id string) (ok bool, err error) {
		request, err := http.NewRequestWithContext(ctx, method, server.URL+"/"+id, nil)
		if err != nil {
			return false, err
		}
		response, err := client.Do(request)
		if err != nil {
			return false, err
		}
		defer response.Body.Close()
		if response.StatusCode == http.StatusOK || method == http.MethodGet && response.StatusCode == http.StatusNotFound {
			return response.StatusCode == http.StatusOK, nil
		}
		return false, fmt.Errorf("%s %s: %s", method, id, response.Status)
	}
	return store{
		put: func(ctx context.Context, id string, replicas int) error {
			_, err := call(ctx, http.MethodPut, fmt.Sprint(id, "?replicas=", replicas))
			return err
		},
		has: func(ctx context.Context, id string) (bool, error) { return call(ctx, http.MethodGet, id) },
	}
}

func httpOrders(t *testing.T, l *lab.Lab) { placeOrders(t, l, newHTTPStore(t, l)) }

func TestHTTPService(t *testing.T) { survives(t, sentinelTopology(), httpOrders) }
