package wiretest

import "testing"

// BenchmarkScript carries out EVAL as it comes from a client, without the connection.
func BenchmarkScript(b *testing.B) {
	for _, s := range []struct{ name, text string }{
		{"one call", "return redis.call('get',KEYS[1])"},
		{"1000 calls", "for i=1,1000 do redis.call('get',KEYS[1]) end"},
	} {
		b.Run(s.name, func(b *testing.B) {
			n := testNode(b)
			parts(n).Enter()
			defer parts(n).Leave()
			c := parts(n).Clients.NewClient(nil, "", "")
			argv := [][]byte{[]byte("eval"), []byte(s.text), []byte("1"), []byte("key")}
			b.ReportAllocs()
			for b.Loop() {
				parts(n).ProcessCommand(c, argv)
				c.W.Reset()
			}
		})
	}
}

// BenchmarkFunction is the same for FCALL.
func BenchmarkFunction(b *testing.B) {
	n := testNode(b)
	dialCompat(b, n.Addr().String()).step(b, functionLoadCommand(
		"a",
		"one",
		"return redis.call('get', keys[1])",
		"many",
		"for i = 1, 1000 do redis.call('get', keys[1]) end",
	), nil)
	for _, name := range []string{"one", "many"} {
		b.Run(name, func(b *testing.B) {
			parts(n).Enter()
			defer parts(n).Leave()
			c := parts(n).Clients.NewClient(nil, "", "")
			argv := [][]byte{[]byte("fcall"), []byte(name), []byte("1"), []byte("key")}
			b.ReportAllocs()
			for b.Loop() {
				parts(n).ProcessCommand(c, argv)
				c.W.Reset()
			}
		})
	}
}
