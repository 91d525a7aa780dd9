package teacher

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

	"redislab/lab/say"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/ui/i18n"
)

//go:embed page.html page.css page.js
var assets embed.FS

// Class is what the page needs of a [roster.Roster].
type Class interface {
	Overview(say.Lang) roster.Overview
	AddLoginProblem(say.Text)
}

type site struct {
	roster       Class
	lang         say.Lang
	password     string
	cookie       http.Cookie // that a browser gets for the password
	pageTemplate *template.Template

	mu                   sync.Mutex
	wrongPasswordsByAddr map[string]int // passwords by address, in the minute that began at since
	windowStart          time.Time
}

// maxWrongPasswords is how many wrong passwords an address may try in a minute.
const maxWrongPasswords = 10

// NewWebPage returns the page's handler.
func NewWebPage(r Class, lang say.Lang, password string) http.Handler {
	needs := [...]string{roster.Stuck: "stuck", roster.Idle: "quiet", roster.Working: "working", roster.Done: "done", roster.Gone: "gone"}
	s := &site{
		roster: r, lang: lang, password: password,
		// Browsers share cookies between ports, so each class has a name of its own.
		cookie:       http.Cookie{Name: "redislab-" + rand.Text()[:6], Value: rand.Text(), HttpOnly: true, SameSite: http.SameSiteLaxMode},
		pageTemplate: template.Must(template.New("").Option("missingkey=error").Funcs(template.FuncMap{"class": func(n roster.HelpNeed) string { return needs[n] }}).ParseFS(assets, "page.html")),
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", s.serveOverview)
	mux.HandleFunc("POST /{$}", s.login)
	mux.Handle("GET /page.css", http.FileServerFS(assets))
	mux.Handle("GET /page.js", http.FileServerFS(assets))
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
		s.roster.AddLoginProblem(say.Textf("Rejected a browser from %s: wrong password", "已拒绝浏览器（%s）：密码错误", from))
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
		s.wrongPasswordsByAddr, s.windowStart = map[string]int{}, time.Now()
	}
	may := s.wrongPasswordsByAddr[from] < maxWrongPasswords
	if !right {
		s.wrongPasswordsByAddr[from]++
	}
	return may
}

// render sends the overview, or the form for the password if class is nil.
func (s *site) render(w http.ResponseWriter, status int, class *roster.Overview, problem string) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	data := map[string]any{"Lang": s.lang, "S": texts(s.lang), "Class": class, "Problem": problem}
	_ = s.pageTemplate.ExecuteTemplate(w, "page.html", data) // an error means that the browser has gone
}

// texts returns the texts that page.html uses, by name.
func texts(lang say.Lang) map[string]string {
	out := map[string]string{}
	for name, text := range map[string]say.Text{
		"ReportLesson": i18n.ReportLesson, "ReportStep": i18n.ReportStep, "ReportStudent": i18n.ReportStudent,
		"TeacherConnectionColumn": i18n.TeacherConnectionColumn, "TeacherNoLoginProblems": i18n.TeacherNoLoginProblems, "TeacherScreensPaused": i18n.TeacherScreensPaused,
		"TeacherStuckCount": i18n.TeacherStuckCount, "TeacherTitle": i18n.TeacherTitle, "TeacherTriesColumn": i18n.TeacherTriesColumn,
		"TeacherAnsweredCount": i18n.TeacherAnsweredCount, "WebPresentCount": i18n.WebPresentCount, "WebConnectionLost": i18n.WebConnectionLost,
		"WebLoginProblems": i18n.WebLoginProblems, "WebNobodyLoggedIn": i18n.WebNobodyLoggedIn, "WebLoginButton": i18n.WebLoginButton,
		"WebPasswordLabel": i18n.WebPasswordLabel, "WebPredictionsTitle": i18n.WebPredictionsTitle, "WebLastProgressColumn": i18n.WebLastProgressColumn,
	} {
		out[name] = text.In(lang)
	}
	return out
}
