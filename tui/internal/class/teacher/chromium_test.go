//go:build unix

package teacher_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/class/roster/rostertest"
	"redislab/tui/internal/class/teacher"
	"redislab/tui/internal/saved/state"
)

// TestInChromium logs in, and sees the page follow the class without a reload. The steps are in testdata/driver.html.
func TestInChromium(t *testing.T) {
	browser := testset.Peer(t, "chromium")
	const name = `zoe <b>"O'Neil"</b>`
	r := rostertest.New()
	rostertest.Join(r, "anna")
	zoe := rostertest.Join(r, name)
	r.AddLoginProblem(say.Text{En: "Rejected " + name})

	var ended atomic.Bool
	site, mux, seen := teacher.NewWebPage(r, kit.En, "secret"), http.NewServeMux(), make(chan string, 1)
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	mux.HandleFunc("/", func(w http.ResponseWriter, req *http.Request) {
		if ended.Load() {
			panic(http.ErrAbortHandler)
		}
		site.ServeHTTP(w, req)
	})
	mux.Handle("/testdata/", http.FileServer(http.Dir(".")))
	mux.HandleFunc("/test/stuck", func(http.ResponseWriter, *http.Request) { zoe.RecordAttempt(state.Attempt{Guess: "both", Failed: 3}) })
	mux.HandleFunc("/test/end", func(http.ResponseWriter, *http.Request) { ended.Store(true) })
	mux.HandleFunc("/test/seen", func(_ http.ResponseWriter, req *http.Request) {
		text, _ := io.ReadAll(req.Body)
		seen <- string(text)
		stop()
	})
	server := httptest.NewServer(mux)
	defer server.Close()

	home := t.TempDir()
	cmd := exec.CommandContext(ctx, browser, "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--user-data-dir="+home,
		"--disable-background-networking", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", server.URL+"/testdata/driver.html")
	cmd.Env = append(cmd.Environ(), "HOME="+home, "TMPDIR="+home)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // with its children
	out, err := cmd.CombinedOutput()
	if len(seen) == 0 {
		t.Fatalf("the browser did not get through: %v\n%s", err, out)
	}
	const want = "first: anna\nstuck: " + name + "\nmarkup: false\n360: fits, cards\n768: fits, table\n1280: fits, table\n" +
		"No connection to the class: this page is out of date."
	if got := <-seen; got != want {
		t.Errorf("the browser saw\n%s\nwant\n%s", got, want)
	}
}
