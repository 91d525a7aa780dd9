package shop

import (
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

func TestKeySlot(t *testing.T) {
	withLab(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		env, oracle := labEnv(t, l, "client-shop"), l.MustNode("node-1").Client()
		everydayKeys := []string{"banner", "stock:tea", "cart:{ann}", "points:{ann}", "cart:{bob}"}
		for i, key := range append(everydayKeys, unusualSlotKeys()...) {
			want, err := oracle.ClusterKeySlot(t.Context(), key).Result()
			noError(t, "CLUSTER KEYSLOT", err)
			got := KeySlot(key)
			isWrong := got != int(want)
			if isWrong || i < len(everydayKeys) {
				showWriteToSlot(t, l, env, key, got)
			}
			if isWrong {
				t.Fatalf("KeySlot(%q) = %d, but CLUSTER KEYSLOT says %d", key, got, want)
			}
		}
	})
}

// showWriteToSlot sends a key to the owner of a slot, so that the story shows where a client would end up.
func showWriteToSlot(t *testing.T, l *lab.Lab, env Env, key string, slot int) {
	owner, err := l.FindOwner(t.Context(), slot)
	if err != nil {
		note(l, "KeySlot(%q) is %d, which no master owns", key, slot)
		return
	}
	note(l, "KeySlot(%q) is %d, so the test writes to %s", key, slot, owner.ID())
	rdb := redis.NewClient(&redis.Options{Addr: owner.Addr(), Dialer: env.Dialer})
	env.CloseAtExit(rdb)
	rdb.Set(t.Context(), key, 1, 0)
}

// unusualSlotKeys returns some readable keys, then keys with each byte, and then all short patterns of braces.
func unusualSlotKeys() []string {
	keys := []string{
		"cart:{ann}:{tea}", "cart:{}", "cart:{}:{ann}", "cart:{{ann}}", "cart:}{ann}", "cart:{ann", "cart:ann}",
		"cart:{ Ann }", "购物车", "购物车:{小安}", "café:{ann}", strings.Repeat("long:", 60) + "{ann}",
	}
	for b := range 256 {
		text := string([]byte{byte(b)})
		keys = append(keys, text, "id:{"+text+"}", text+"{ann}")
	}
	patterns := []string{""}
	for i := 0; len(patterns[i]) < 6; i++ {
		patterns = append(patterns, patterns[i]+"{", patterns[i]+"}", patterns[i]+"a")
	}
	return append(keys, patterns...)
}
