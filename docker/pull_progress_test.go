package docker

import (
	"strings"
	"testing"
)

func TestPullProgressAddsUpLayers(t *testing.T) {
	const messages = `{"status":"Pulling from library/redis","id":"8"}
		{"status":"Already exists","id":"a"}
		{"status":"Downloading","id":"b","progressDetail":{"current":1000,"total":2000000}}
		{"status":"Downloading","id":"c","progressDetail":{"current":500000,"total":9000000}}
		{"status":"Download complete","id":"b"}
		{"status":"Extracting","id":"b","progressDetail":{"current":5,"total":2000000}}
		{"status":"Pull complete","id":"b"}
		{"status":"a remark"}`
	var last PullProgress
	tracker := pullTracker{image: "redis:8", layers: map[string]pulledLayer{}}
	tracker.report = func(p PullProgress) { last = p }
	if err := readMessages(strings.NewReader(messages), tracker.add); err != nil {
		t.Fatal(err)
	}
	const want = "pulling redis:8: 2.5 MB, 2/3 layers done"
	if last.Text().En != want {
		t.Errorf("progress = %q, want %q", last.Text().En, want)
	}
}
