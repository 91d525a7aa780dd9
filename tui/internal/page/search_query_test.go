package page_test

import (
	"slices"
	"testing"

	"redislab/exercises"
	"redislab/tui/internal/page"
)

// matchingLessons returns the lessons whose titles and summaries match a search.
func matchingLessons(text string, matches func(page.SearchQuery, ...string) bool) (ids []string) {
	for _, ex := range exercises.All() {
		if matches(page.SearchQuery{Text: text}, ex.ID, ex.Title.En, ex.Title.Zh, ex.Summary.En, ex.Summary.Zh) {
			ids = append(ids, ex.ID)
		}
	}
	return ids
}

// People search with the words that they know.
func TestSearchKnowsSynonyms(t *testing.T) {
	for text, want := range map[string]string{
		"split brain": "sentinel/lost-writes", "data loss": "sentinel/bounded-loss", "latency": "replication/first-write", "failover time": "sentinel/failover-timeout",
		"从库": "replication/first-write", "脑裂": "sentinel/lost-writes", "网络分区": "clusterwork/partition", "哈希槽": "cluster/slots", "主从切换": "sentinel/failover",
		"持久化": "single/append-only", "primary standby": "replication/master-dies",
	} {
		if got := matchingLessons(text, page.SearchQuery.Matches); !slices.Contains(got, want) {
			t.Errorf("%s finds %v, not %s", text, got, want)
		}
	}
}

func TestSearchToleratesTypos(t *testing.T) {
	for text, want := range map[string]string{"sentinal": "sentinel/failover", "replicaton": "replication/backup", "clsuter": "cluster/slots"} {
		if got := matchingLessons(text, page.SearchQuery.MatchesWithTypo); !slices.Contains(got, want) {
			t.Errorf("%s resembles %v, not %s", text, got, want)
		}
	}
	if got := matchingLessons("xyzzy", page.SearchQuery.MatchesWithTypo); got != nil {
		t.Errorf("xyzzy resembles %v, want nil", got)
	}
}
