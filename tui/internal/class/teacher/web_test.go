package teacher_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/class/roster/rostertest"
	"redislab/tui/internal/class/teacher"
)

func TestPassword(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rostertest.New()
		rostertest.Join(r, "anna")
		site := teacher.NewWebPage(r, kit.En, "secret")
		var cookie *http.Cookie
		ask := func(method, password string, status int) {
			t.Helper()
			req, w := httptest.NewRequest(method, "/", strings.NewReader("password="+password)), httptest.NewRecorder()
			if req.Header.Set("Content-Type", "application/x-www-form-urlencoded"); cookie != nil {
				req.AddCookie(cookie)
			}
			site.ServeHTTP(w, req)
			for _, cookie = range w.Result().Cookies() {
			}
			page := w.Body.String()
			if w.Code != status || strings.Contains(page, "anna") != (status == http.StatusOK) || page != "" && !strings.HasSuffix(page, "</html>\n") {
				t.Fatalf("%s %q: status %d, want %d\n%s", method, password, w.Code, status, page)
			}
		}
		const maxWrongPasswords = 10
		for range maxWrongPasswords {
			ask("POST", "guess", http.StatusUnauthorized)
		}
		ask("POST", "secret", http.StatusTooManyRequests)
		ask("GET", "", http.StatusUnauthorized)
		time.Sleep(time.Minute)
		ask("POST", "secret", http.StatusSeeOther)
		ask("GET", "", http.StatusOK)
		cookie.Value = "made-up"
		ask("GET", "", http.StatusUnauthorized)
	})
}
