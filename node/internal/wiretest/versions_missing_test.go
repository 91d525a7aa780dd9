package wiretest

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// What Redis 8.8 and Valkey 9.1 show and our node doesn't. DIFFERENCES.md refers its readers to this list.
const (
	missingInfoNames = `(module|active_clients|used_memory_peak_time|mem_clients_normal_\w+|mem_cluster_slot_\w+|total_net_cluster_slot_\w+|` +
		`slot_migration_fork_in_progress|rdb_saves_consecutive_failures|expired_(sub)?keys_active|expired_keys_with_volatile_items_stale_perc|` +
		`eventloop_cycles_with_clients_processing|total_client_processing_events|avg_pipeline_length\w*|slowlog_commands_\w+|` +
		`master_(current|total)_sync_attempts|master_link_up_since_seconds|master_client_io_thread|total_disconnect_time_sec)`
	missingSections = `(TLS|Cluster Info|Scripting Engines|Threads|Hotkeys|Keysizes)`
)

var (
	missingInfoField = regexp.MustCompile(`^` + missingInfoNames + `$`)
	missingText      = regexp.MustCompile(`(?m)^` + missingInfoNames + `:.*\n|(\r\n)# ` + missingSections +
		`\r\n(\w.*\n)*|^# ` + missingSections + `\r\n(\w.*\n)*(\r\n)?|` +
		` read-events=.*-cnt=\d+|,slowlog_count=.*_max=[\d.]+`)
	missingMapKeys = []string{"cluster.slot_import", "cluster.slot_export",
		"clients.normal.shared", "clients.normal.unshared", "script.VMs"}
)

// hideMissingFeatures removes those parts from a reply, and gives the development build of Redis its release's number.
func hideMissingFeatures(argv []string, r *reply) {
	asksConfig := len(argv) > 0 && strings.EqualFold(argv[0], "config")
	r.each(func(r *reply) {
		if len(r.text) < 1<<15 && (r.kind == '$' || r.kind == '=') {
			r.text = strings.ReplaceAll(missingText.ReplaceAllString(r.text, ""), "255.255.255", "8.8.0")
		}
		if r.kind == ':' && r.text == "16777215" { // redis.REDIS_VERSION_NUM
			r.text = "526336"
		}
		for i := len(r.items) - 2; i >= 0 && len(r.items)%2 == 0 && !asksConfig; i -= 2 {
			if r.items[i].text == "modules" && r.items[i+1].kind == '*' { // built into the real servers
				r.items[i+1].items, r.items[i+1].text = nil, "0"
			} else if slices.Contains(missingMapKeys, r.items[i].text) {
				r.items = slices.Delete(r.items, i, i+2)
				r.text = strconv.Itoa(len(r.items) / map[bool]int{true: 2, false: 1}[r.kind == '%'])
			}
		}
	})
}

// differingCases matches the conversations, as "Test/case", in which a real server is known to differ.
var differingCases = map[version.Version]*regexp.Regexp{
	version.Redis88: regexp.MustCompile(differingInBoth + `|^Test(Users.*/transactions|Config.*/hits$)`),
	version.Valkey91: regexp.MustCompile(differingInBoth + `|^Test(Users.*/single rules|Protocol.*/blanks in an inline|ConnectionCommands.*/client$|` +
		`Libraries.*/logging|OtherCommands.*/identity|Memory.*/replies|Debug.*/object$|InfoOfLater.*/disconnections)`),
}

const differingInBoth = `^Test(LaterCommandsAreUnknown|Modules|Users.*/commands$|Debug.*/edges$|ServerOfLater.*/debug$|Debugger)`

// versionsThatAgree returns the versions after 7.0 with which a conversation is compared.
func versionsThatAgree(name string) []version.Version {
	return slices.DeleteFunc(recording.AllLater(), func(v version.Version) bool { return differingCases[v] != nil && differingCases[v].MatchString(name) })
}
