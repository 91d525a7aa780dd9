package clienterror

import (
	"slices"
	"strings"
	"testing"

	"redislab/lab/evidence/kinds"
)

func TestFindsEachClientsErrors(t *testing.T) {
	untested := Kinds()
	for client, list := range messages {
		for _, m := range list {
			if got, ok := Find("2026-01-05T10:00:00Z ERROR " + m.line); !ok || got != m.kind {
				t.Errorf("%s: Find(%q) = %q, want %q", client, m.line, got, m.kind)
			}
			untested = slices.DeleteFunc(untested, func(k kinds.Kind) bool { return k == m.kind })
		}
	}
	if len(untested) > 0 {
		t.Errorf("there is no message for %q", untested)
	}
}

var ordinaryLines = []string{
	`10.0.0.9 - - [05/Jan/2026:10:00:00 +0000] "GET /cart/16379 HTTP/1.1" 200 512 "-" "Mozilla/5.0"`,
	"INFO  [main] o.s.d.r.c.RepositoryConfigurationDelegate : Bootstrapping Spring Data Redis repositories in DEFAULT mode.",
	"INFO archive: moved 12 files to s3://old",
	"upstream replied 301: Moved Permanently",
	"removed 3 keys from redis",
	"java.io.FileNotFoundException: /etc/app/redis.yml",
	"ModuleNotFoundError: No module named 'yaml'",
	"WARN login failed: WrongPasswordException for user 17",
	"worker 3 is already busy, queueing the job",
	"a refund cannot be issued to a closed account",
	"redis options: cache:6379,connectTimeout=5000,abortConnect=false",
	"redis options: { host: 'cache', maxRetriesPerRequest: null }",
	`"OOMKilled": false,`,
	`FATAL: password authentication failed for user "shop"`,
	"psycopg2.OperationalError: connection refused",
	"dial tcp 10.0.0.5:5432: connect: connection refused",
	"org.apache.kafka.common.errors.TimeoutException: connection timed out",
	"payment 1637912: request timed out",
	"urllib3.exceptions.ReadTimeoutError: HTTPSConnectionPool(host='pay.example', port=443)",
	"curl: (7) Failed to connect to pay.example port 443",
	`Error: unknown command "serve" for "shop"`,
	"the customer went away; cart saved in redis",
	`redis: sentinel.go:985: sentinel: discovered new sentinel="10.0.0.2:26379" for master="mymaster"`,
	"cache miss: redis: nil",
	"",
}

func TestIgnoresOrdinaryLines(t *testing.T) {
	for _, line := range ordinaryLines {
		if kind, ok := Find(line); ok {
			t.Errorf("Find(%q) = %q, want no error", line, kind)
		}
	}
}

func TestLocate(t *testing.T) {
	for line, want := range map[string]string{
		"İİİ \xff user alice: NOAUTH Authentication required.":       "NOAUTH",
		"Unable to connect to cache: 拒绝连接":                           "拒绝连接",
		"Connection Refused, then connection refused":                "Connection Refused",
		"mysql is fine, but connection refused and LOADING is not":   "",
		"mysql import: connection refused; EXECABORT Transaction":    "EXECABORT",
		strings.Repeat("x", maxLineBytes) + " CLUSTERDOWN Hash slot": "",
	} {
		if m, _ := Locate(line); line[m.From:m.To] != want {
			t.Errorf("Locate(%.80q) gives %q, want %q", line, line[m.From:m.To], want)
		}
	}
}

func TestMentionsRedis(t *testing.T) {
	for line, want := range map[string]bool{"JedisException": true, "port 6379": true, "connection refused": false} {
		if got := MentionsRedis(line); got != want {
			t.Errorf("MentionsRedis(%q) = %v, want %v", line, got, want)
		}
	}
}

func TestNoTextIsHiddenByAnotherKind(t *testing.T) {
	texts, _ := allTexts()
	for _, text := range texts {
		if got, _ := Find(text.words); text.words != strings.ToLower(text.words) || len(text.conditions) == 0 && got != text.kind {
			t.Errorf("Find(%q) = %q, want %q, and the text in lower case", text.words, got, text.kind)
		}
	}
}

func FuzzFinder(f *testing.F) {
	texts := []string{"abab", "bab", "b", "aab", "ab a"}
	finder := newFinder(texts)
	f.Add("aAaBabAB abxbab")
	f.Fuzz(func(t *testing.T, line string) {
		var got, want [][2]int
		for i, text := range texts {
			for end := len(text); end <= len(line); end++ {
				if strings.EqualFold(line[end-len(text):end], text) {
					want = append(want, [2]int{i, end})
				}
			}
		}
		for i, end := range finder.all(line) {
			got = append(got, [2]int{i, end})
		}
		slices.SortStableFunc(got, func(a, b [2]int) int { return a[0] - b[0] })
		if !slices.Equal(got, want) {
			t.Errorf("texts and their ends in %q = %v, want %v", line, got, want)
		}
	})
}

func BenchmarkFind(b *testing.B) {
	b.SetBytes(int64(len(strings.Join(ordinaryLines, ""))))
	for b.Loop() {
		for _, line := range ordinaryLines {
			Find(line)
		}
	}
}

// Find returns the kind of the error in a line. Of several, it returns the first in Kinds.
func Find(line string) (kinds.Kind, bool) {
	m, ok := Locate(line)
	return m.Kind, ok
}
