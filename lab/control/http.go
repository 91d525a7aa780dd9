package control

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"redislab/lab"
	"redislab/lab/base/secret"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Reply is the JSON that answers a command, and any request that fails.
type Reply struct {
	OK     bool   `json:"ok"`
	Answer any    `json:"answer"`          // a string from the lab, or a node's reply; null after an error
	Error  string `json:"error,omitempty"` // the reason
	Code   string `json:"code,omitempty"`  // the kind of error, for programs

	Node   *Node   `json:"node,omitempty"`   // of find and wait-failover
	Checks *Checks `json:"checks,omitempty"` // of check
	*Info          // of client and announce
}

// requestError is an error with its HTTP status and its code in a Reply.
type requestError struct {
	error
	status int
	code   string
}

func (e requestError) Unwrap() error { return e.error }

func badCommand(err error) error { return requestError{err, http.StatusBadRequest, "bad-command"} }

func forbidden(err error) error { return requestError{err, http.StatusForbidden, "forbidden"} }

// classify returns the status and the code for any error.
func classify(err error) (e requestError) {
	switch {
	case errors.As(err, &e):
		return e
	case errors.Is(err, lab.ErrUnsupported):
		return requestError{err, http.StatusConflict, "unsupported"}
	case errors.Is(err, context.DeadlineExceeded):
		return requestError{err, http.StatusConflict, "timeout"}
	}
	return requestError{err, http.StatusConflict, "failed"}
}

const maxBodyBytes = 64 << 10

func (s *Server) serveHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	var body any
	route, err := s.authorize(r)
	switch get := r.Method == http.MethodGet; {
	case err != nil:
	case route == "" && r.Method == http.MethodPost:
		body, err = s.serveCommand(w, r)
	case route == "" && get:
		body = s.Info()
	case route == "view" && get:
		body = s.view(r.Context())
	case route == "events" && get:
		if err = s.serveEvents(w, r); err == nil {
			return
		}
	default:
		err = requestError{say.Errorf("there is no such route: POST a command to the URL, or GET the URL, URL/view or URL/events",
			"没有这个路由：请向 URL POST 一条命令，或 GET URL、URL/view 或 URL/events"), http.StatusNotFound, "not-found"}
	}
	if err != nil {
		e := classify(err)
		failed, _ := body.(Reply)
		body = Reply{Error: say.In(s.opts.Lang, err), Code: e.code, Checks: failed.Checks}
		w.WriteHeader(e.status)
	}
	_ = newEncoder(w).Encode(body) // fails only if the client is gone
}

func newEncoder(w io.Writer) *json.Encoder {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	return e
}

// authorize returns the path after the secret. It refuses what a web page can make a browser send, also by DNS rebinding.
func (s *Server) authorize(r *http.Request) (route string, err error) {
	given, route, _ := strings.Cut(strings.Trim(r.URL.Path, "/"), "/")
	host := strings.ToLower((&url.URL{Host: r.Host}).Hostname())
	ip, notIP := netip.ParseAddr(host)
	known := host == "localhost" || notIP == nil && (ip.IsLoopback() || s.isExposed()) ||
		slices.ContainsFunc(s.opts.Hosts, func(h string) bool { return strings.EqualFold(h, host) })
	switch site := r.Header.Get("Sec-Fetch-Site"); {
	case subtle.ConstantTimeCompare([]byte(given), []byte(s.opts.Secret)) != 1:
		err = say.Errorf("the secret is missing or wrong: use the whole URL, as in $REDISLAB_URL", "缺少密钥或密钥有误：请使用 $REDISLAB_URL 中的完整 URL")
	case len(r.Header["Origin"]) > 0 || site != "" && site != "none":
		err = say.Errorf("requests from web pages are refused", "不接受来自网页的请求")
	case !known:
		err = say.Errorf("the host %q is unknown: use 127.0.0.1, or start the lab with --host %[1]s", "未知的主机 %q：请使用 127.0.0.1，或启动时加上 --host %[1]s", host)
	default:
		return route, nil
	}
	return "", forbidden(err)
}

func (s *Server) serveCommand(w http.ResponseWriter, r *http.Request) (Reply, error) {
	line, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBodyBytes))
	if tooLarge := new(http.MaxBytesError); errors.As(err, &tooLarge) {
		return Reply{}, requestError{say.Errorf("a command has at most %d bytes", "命令最多 %d 字节", maxBodyBytes), http.StatusRequestEntityTooLarge, "too-large"}
	}
	if err != nil {
		return Reply{}, badCommand(err)
	}
	reply, err := s.exec(r.Context(), string(line))
	return reply, secret.HideError(err, string(line))
}

// view returns the lab's view with the addresses of [Server.Info], and without the process ID of nodes that run in this process: killing it
// would end the lab.
func (s *Server) view(ctx context.Context) view.View {
	v := s.lab.View(ctx)
	for i := range v.Nodes {
		n := &v.Nodes[i]
		if n.PID == os.Getpid() {
			n.PID = 0
		}
		if node := s.lab.Node(n.ID); node != nil {
			n.Addr = s.addressOf(node, lab.ClientEnd).Addr
		}
	}
	if v.Endpoint != nil {
		v.Endpoint.Addr = s.Info().Endpoint.Addr
	}
	return v
}

// serveEvents writes the events after ?after=SEQ, one JSON object a line. With ?follow it goes on until the client or the lab ends.
func (s *Server) serveEvents(w http.ResponseWriter, r *http.Request) (err error) {
	var last uint64
	query := r.URL.Query()
	if query.Has("after") {
		if last, err = strconv.ParseUint(query.Get("after"), 10, 64); err != nil {
			return badCommand(say.Errorf("after must be the seq of an event", "after 应为某个事件的 seq"))
		}
	}
	w.Header().Set("Content-Type", "application/x-ndjson")
	later, cancel := s.lab.Parts().Fleet.Subscribe()
	defer cancel()
	defer context.AfterFunc(r.Context(), cancel)()
	encoder := newEncoder(w)
	write := func(e view.Event) {
		if e.Seq > last {
			last, _ = e.Seq, encoder.Encode(e) // a client that is gone ends the request's context
		}
	}
	for _, e := range s.lab.Events() {
		write(e)
	}
	for query.Has("follow") && http.NewResponseController(w).Flush() == nil {
		e, open := <-later
		if !open {
			break
		}
		write(e)
	}
	return nil
}
