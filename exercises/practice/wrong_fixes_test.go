package practice_test

import (
	"strings"
	"testing"

	"redislab/exercises/practice"
)

// edit turns a starter or a solution into a plausible wrong fix.
type edit struct {
	base    func(*testing.T, practice.Exercise) attempt
	changes []string // pairs of old and new text
	failure string
}

func wrongFix(t *testing.T, ex practice.Exercise) attempt {
	e, ok := wrongFixes[ex.ID]
	if !ok {
		t.Fatalf("%s has no wrong fix", ex.ID)
	}
	return e.apply(t, ex)
}

// nearMiss returns a fix that only a race shows to be wrong. For the other exercises, it returns the starter.
func nearMiss(t *testing.T, ex practice.Exercise) attempt {
	if e, ok := nearMisses[ex.ID]; ok {
		return e.apply(t, ex)
	}
	return starter(t, ex)
}

func (e edit) apply(t *testing.T, ex practice.Exercise) attempt {
	source := e.base(t, ex).source
	for i := 0; i < len(e.changes); i += 2 {
		if !strings.Contains(source, e.changes[i]) {
			t.Fatalf("%s has no %q", ex.File, e.changes[i])
		}
		source = strings.Replace(source, e.changes[i], e.changes[i+1], 1)
	}
	return attempt{source, e.failure}
}

const dialer = "Dialer: env.Dialer"

var wrongFixes = map[string]edit{
	"pipeline": {starter, []string{ // ignores every error
		"return nil, err", "_ = err",
		"prices[sku], _ = reply.Int()", "if cents, err := reply.Int(); err == nil { prices[sku] = cents }",
	}, "isn't a number"},
	"deadline": {starter, []string{dialer, dialer + ", ReadTimeout: 400e6, MaxRetries: -1"}, "a round trip takes 2s"},
	"retry":    {starter, []string{dialer, dialer + ", MaxRetries: -1"}, "the balance is 700, want 800"},
	"leak":     {solution, []string{"sub.Close()", "sub.Unsubscribe(ctx)"}, "connections open"},
	"lock": {solution, []string{ // compares and deletes in two commands
		"return deleteIfOurs.Run(ctx, k.rdb, []string{key}, token).Err()",
		"if k.rdb.Get(ctx, key).Val() != token { return nil }; return k.rdb.Del(ctx, key).Err()",
	}, "in the middle of its unlock"},
	"own-write": {starter, []string{"p.replica.HGet", "p.master.HGet"}, "with current replicas and no master"},
	"wait-connection": {solution, []string{ // MULTI makes WAIT return at once
		"o.rdb.Pipeline()", "o.rdb.TxPipeline()",
	}, "Place "},
	"wait-reply": {solution, []string{"return AtRisk", "return NotStored"}, `Record = "not stored", want "at risk"`},
	"failover": {starter, []string{ // asks again after a network error, but not after READONLY
		"struct{ rdb *redis.Client }", "struct{ rdb *redis.Client; env Env }",
		"&Visits{rdb}", "&Visits{rdb, env}",
		`return v.rdb.Incr(ctx, "visits").Err()`, `err := v.rdb.Incr(ctx, "visits").Err()
			if _, isReply := err.(redis.Error); err != nil && !isReply {
				if again, err := OpenVisits(ctx, v.env); err == nil { *v = *again }
			}
			return err`,
	}, "READONLY"},
	"sentinel-down": {starter, []string{"Sentinels[:1]", "Sentinels[1:]"}, "starting while only sentinel-1 is up"},
	"silent-master": {starter, []string{ // go-redis ignores this deadline
		"reply, err :=", "ctx, cancel := context.WithTimeout(ctx, 30e9); defer cancel(); reply, err :=",
	}, "Next after a failover"},
	"noscript": {starter, []string{ // in a pipeline, Run can't fall back to EVAL
		"pipe.EvalSha(ctx, s.sha,", "redis.NewScript(takeOne).Run(ctx, pipe,",
	}, "NOSCRIPT"},
	"resubscribe": {starter, []string{ // reconnects, but doesn't read the key again
		"for {", "for msg := range sub.Channel() { show(msg.Payload) }\nfor {",
	}, "after a change"},
	"jobs": {solution, []string{`own := "mails:" + name`, `own := "mails:sending"`}, "have sent the same mail"},
	"hash-tags": {starter, []string{
		`"cart:" + user`, `"{shop}cart:" + user`, `"last-order:" + user`, `"{shop}last-order:" + user`,
	}, "use 1 of the cluster's slots"},
	"mget":     {solution, []string{"pipe.Get(", "c.rdb.Get("}, "with round trips of 100ms"},
	"scan":     {solution, []string{"return keys.Err()", "return nil"}, "a master is dead"},
	"slot-map": {starter, []string{dialer, dialer + ", MaxRedirects: 10"}, "Rate after the election"},
	"reshard":  {solution, []string{"MaxRedirects: -1", "MaxRedirects: 3"}, "50 points and 50 credit"},
	"search":   {solution, []string{`"WAIT", 2`, `"WAIT", 1`, "replicas < 2", "replicas < 1"}, "acknowledged writes"},
	"your-test": {solution, []string{ // takes a refused order for a lost one
		"return false //", "return true //",
	}, "losesOrders = true, want false"},
}

var nearMisses = map[string]edit{
	"resubscribe": {starter, []string{ // reads the key first, and subscribes second
		`sub := b.rdb.Subscribe(ctx, "banner")`, `for ctx.Err() == nil { b.follow(ctx, show) } }
			func (b *Banner) follow(ctx context.Context, show func(text string)) {
			text, err := b.rdb.Get(ctx, "banner").Result()
			if err != nil { wait, cancel := context.WithTimeout(ctx, 1e8); <-wait.Done(); cancel(); return }
			sub := b.rdb.Subscribe(ctx, "banner"); defer sub.Close()`,
		`show(b.rdb.Get(ctx, "banner").Val())`, "show(text)",
	}, "just before its SUBSCRIBE"},
	"jobs": {solution, []string{ // looks at its own list only when it starts
		"for ctx.Err() == nil {", "for isStarting := true; ctx.Err() == nil; {",
		"if errors.Is(err, redis.Nil) {", "if !isStarting || errors.Is(err, redis.Nil) { isStarting = false",
	}, "want hal too"},
}
