package twin_test

import (
	"testing"

	"redislab/lab/twin"
)

func TestSaveLinesAfterAnInclude(t *testing.T) {
	const compose = `services:
  db:
    image: redis:7.0
    working_dir: /conf
    command: redis-server /conf/redis.conf
    volumes: ["./:/conf"]
`
	expect := func(input files, want string) {
		t.Helper()
		got := load(t, input, twin.Options{}).Nodes[0].Settings["save"]
		if got != want {
			t.Errorf("%q: save = %q, want %q", input, got, want)
		}
	}
	for text, want := range map[string]string{
		"include empty\nsave 8 8\nsave 9 9":                "9 9",
		"save 7 7\nsave 8 8\ninclude empty":                "7 7 8 8",
		"save 7 7\ninclude saves":                          "7 7 1 1 2 2",
		"include saves\nsave 8 8":                          "8 8",
		"include empty\nsave 8 8\ninclude saves":           "1 1 2 2",
		"save 7 7\ninclude empty\nsave 8 8\ninclude saves": "8 8 1 1 2 2",
		"aclfile empty\nsave 8 8\nsave 9 9":                "8 8 9 9",
	} {
		expect(files{"compose.yaml": compose, "redis.conf": text, "empty": "#", "saves": "save 1 1\nsave 2 2"}, want)
	}
	expect(files{"redis.conf": "port 6379\nbind 10.0.0.1\ninclude /common.conf\nsave 8 8\nsave 9 9\n"}, "9 9")
	expect(files{"values.yaml": "# bitnami/redis\nmaster:\n  extraFlags: [--save 8 8, --save 9 9]\n"}, "9 9")
}
