// Package expect builds the checks that most lessons need. They query nodes through go-redis, have
// names in both languages and say what they saw.
//
//	expect.Get("node-2", "name", "king").For(12)
//	expect.Refused("node-2", "READONLY").For(16)
//	expect.Info("node-2", "replication", "master_link_status", "down")
//
// The function That builds any other check, with a name in each language:
//
//	expect.That("the master is idle", "主节点空闲", func(ctx context.Context, r *kit.Run) (string, error) {
//		n, err := expect.Number(ctx, r, "node-1", "stats", "instantaneous_ops_per_sec")
//		if err == nil && n > 0 {
//			err = r.Errorf("not idle yet", "还没有空闲")
//		}
//		return r.Say("%d commands a second", "每秒 %d 条命令", n), err
//	}).In(5 * time.Second)
//
// Checks that compare with an earlier value (Refused, Called, Rises) store it just before the
// learner's turn.
package expect
