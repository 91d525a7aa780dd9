package teacher_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/internal/class/roster/rostertest"
	"redislab/tui/internal/class/teacher"
)

func TestSaveAlertIsShown(t *testing.T) {
	r := rostertest.New()
	r.SetAlert(say.Textf("the disk is full", "磁盘已满"))
	site, login, page := teacher.NewWebPage(r, kit.Zh, "secret"), httptest.NewRecorder(), httptest.NewRecorder()
	req := httptest.NewRequest("POST", "/", strings.NewReader("password=secret"))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	site.ServeHTTP(login, req)
	req = httptest.NewRequest("GET", "/", nil)
	req.AddCookie(login.Result().Cookies()[0])
	if site.ServeHTTP(page, req); !strings.Contains(page.Body.String(), `role="alert">磁盘已满`) {
		t.Errorf("the page has no alert:\n%s", page.Body)
	}
}
