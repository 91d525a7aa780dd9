// Package web shows the overview of a class as a web page, for a second monitor or a phone. The page is read-only and needs a password.
//
//	err := http.Serve(listener, web.New(r, kit.En, password))
package web

import (
	"crypto/rand"
	"crypto/subtle"
	"embed"
	"html/template"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/roster"
)

//go:embed page.html page.css page.js
var files embed.FS

type site struct {
	roster   *roster.Roster
	lang     kit.Lang
	password string
	cookie   http.Cookie // that a browser gets for the password
	page     *template.Template

	mu          sync.Mutex
	failures    map[string]int // passwords by address, in the minute that began at since
	windowStart time.Time
}

// maxWrongPasswords is how many wrong passwords an address may try in a minute.
const maxWrongPasswords = 10

// New returns the page's handler.
func New(r *roster.Roster, lang kit.Lang, password string) http.Handler {
	needs := [...]string{roster.Stuck: "stuck", roster.Quiet: "quiet", roster.Working: "working", roster.Done: "done", roster.Gone: "gone"}
	s := &site{
		roster: r, lang: lang, password: password,
		// Browsers share cookies between ports, so each class has a name of its own.
		cookie: http.Cookie{Name: "redislab-" + rand.Text()[:6], Value: rand.Text(), HttpOnly: true, SameSite: http.SameSiteLaxMode},
		page:   template.Must(template.New("").Option("missingkey=error").Funcs(template.FuncMap{"class": func(n roster.Need) string { return needs[n] }}).ParseFS(files, "page.html")),
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", s.serveOverview)
	mux.HandleFunc("POST /{$}", s.login)
	mux.Handle("GET /page.css", http.FileServerFS(files))
	mux.Handle("GET /page.js", http.FileServerFS(files))
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'self'")
		w.Header().Set("Cache-Control", "no-store")
		req.Body = http.MaxBytesReader(w, req.Body, 4096)
		mux.ServeHTTP(w, req)
	})
}

func constantTimeEqual(a, b string) bool {
	return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

func (s *site) serveOverview(w http.ResponseWriter, req *http.Request) {
	if c, err := req.Cookie(s.cookie.Name); err != nil || !constantTimeEqual(c.Value, s.cookie.Value) {
		s.render(w, http.StatusUnauthorized, nil, "")
		return
	}
	class := s.roster.Overview(s.lang)
	s.render(w, http.StatusOK, &class, "")
}

func (s *site) login(w http.ResponseWriter, req *http.Request) {
	from, _, _ := net.SplitHostPort(req.RemoteAddr)
	right := constantTimeEqual(strings.TrimSpace(req.PostFormValue("password")), s.password)
	switch {
	case !s.allowAttempt(from, right):
		s.render(w, http.StatusTooManyRequests, nil, i18n.WebTooManyTries.In(s.lang))
	case !right:
		s.roster.Tell(say.Textf("Rejected a browser from %s: wrong password", "已拒绝浏览器（%s）：密码错误", from))
		s.render(w, http.StatusUnauthorized, nil, i18n.WebWrongPassword.In(s.lang))
	default:
		http.SetCookie(w, &s.cookie)
		http.Redirect(w, req, "./", http.StatusSeeOther)
	}
}

// allowAttempt reports whether an address has a try left, and uses it up if the password is wrong.
func (s *site) allowAttempt(from string, right bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.windowStart) >= time.Minute {
		s.failures, s.windowStart = map[string]int{}, time.Now()
	}
	may := s.failures[from] < maxWrongPasswords
	if !right {
		s.failures[from]++
	}
	return may
}

// render sends the overview, or the form for the password if class is nil.
func (s *site) render(w http.ResponseWriter, status int, class *roster.Overview, problem string) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	data := map[string]any{"Lang": s.lang, "S": texts(s.lang), "Class": class, "Problem": problem}
	_ = s.page.ExecuteTemplate(w, "page.html", data) // an error means that the browser has gone
}

// texts returns the texts that page.html uses, by name.
func texts(lang kit.Lang) map[string]string {
	out := map[string]string{}
	for name, text := range map[string]say.Text{
		"ReportLesson": i18n.ReportLesson, "ReportStep": i18n.ReportStep, "ReportStudent": i18n.ReportStudent,
		"TeachLink": i18n.TeachLink, "TeachNoLoginProblems": i18n.TeachNoLoginProblems, "TeachPaused": i18n.TeachPaused,
		"TeachStuck": i18n.TeachStuck, "TeachTitle": i18n.TeachTitle, "TeachTries": i18n.TeachTries,
		"TeachVotes": i18n.TeachVotes, "WebOnline": i18n.WebOnline, "WebConnectionLost": i18n.WebConnectionLost,
		"WebLoginProblems": i18n.WebLoginProblems, "WebNobody": i18n.WebNobody, "WebOpen": i18n.WebOpen,
		"WebPassword": i18n.WebPassword, "WebPoll": i18n.WebPoll, "WebWaiting": i18n.WebWaiting,
	} {
		out[name] = text.In(lang)
	}
	return out
}
