package reading

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/view"
)

// State returns what the input shows, or an error if it has nothing from Redis. The Reader must not be used again.
func (in *Reader) State(c state.Circumstances) (*state.State, error) {
	if err := in.checkUsable(); err != nil && len(c.Observations) == 0 { // a watcher may know of nodes without any reply
		return nil, err
	}
	in.attachUsers()
	in.addYears()
	e := state.Evidence{Files: in.files, Unanswered: in.unanswered, Errors: in.relevantErrors(), Circumstances: c}
	if in.zone != nil {
		e.StatedZone = time.Duration(*in.zone) * time.Minute
	}
	e.HostZone = in.hostZone

	in.foldSamples()
	for _, s := range in.sources {
		s.parseEntries(in.Lines)
		s.parseSnapshots()
		s.findManagedService()
		e.Sources = append(e.Sources, s.Source)
	}
	st := state.New(e)
	st.Warnings = in.listWarnings(st)
	st.Refused = in.findRefusedLines()
	return st, nil
}

// checkUsable returns an error if the input has nothing from Redis.
func (in *Reader) checkUsable() error {
	isAlarming := in.errors.mentionRedis && len(in.warnings.groups) > 0 && in.template.Line == 0
	if len(in.sources)+len(in.unanswered)+len(in.relevantErrors()) > 0 || isAlarming {
		return nil
	}
	if q := in.template; q.Line > 0 {
		return say.Errorf("%s:%d has a placeholder, like a template or a script: give logs or rendered files, "+
			"or run `redislab collect` on the live nodes",
			"%s:%d 含有占位符，像是模板或脚本：请提供日志或渲染后的文件，或对运行中的节点执行 `redislab collect`", q.File, q.Line)
	}
	for _, f := range in.files {
		if f.Error.En != "" {
			return say.Errorf("%s", "%s", say.Text(f.Error))
		}
	}
	return say.Errorf("found nothing from Redis that it can judge: run `redislab collect`, or give logs, redis.conf, "+
		"sentinel.conf, nodes.conf, or the output of INFO, ROLE, CLUSTER NODES or SENTINEL MASTERS",
		"输入里没有可以分析的 Redis 内容：请运行 `redislab collect`，或提供日志、redis.conf、sentinel.conf、nodes.conf，或 INFO、ROLE、CLUSTER "+
			"NODES、SENTINEL MASTERS 的输出")
}

// attachUsers replaces the directive aclfile by the users in that file, if the input has it beside the configuration.
func (in *Reader) attachUsers() {
	users := map[string][]carry.Directive{}
	for _, s := range in.aclFiles {
		users[filepath.Clean(s.File)] = s.Directives
	}
	for _, s := range in.sources {
		if own := users[filepath.Join(filepath.Dir(s.File), s.aclFile)]; own != nil {
			s.Directives = append(slices.DeleteFunc(s.Directives, func(d carry.Directive) bool { return d.Name == "aclfile" }),
				own...)
		}
	}
}

// parseSnapshots parses CLUSTER NODES, and finds the address that a configuration gives its node.
func (s *rawSource) parseSnapshots() {
	if len(s.memberLines) > 0 {
		s.Cluster = view.ParseCluster("", strings.Join(s.memberLines, "\n"))
		for i := range s.Cluster.Members {
			m := &s.Cluster.Members[i]
			if m.Addr = address.Join(address.Split(m.Addr)); address.IsMasked(m.Addr) {
				m.Addr = ""
			}
		}
	}
	value := func(names ...string) string {
		for _, name := range names {
			if d, ok := s.Setting(name); ok && len(d.Args) == 1 && d.Args[0] != "0" {
				return d.Args[0]
			}
		}
		return ""
	}
	host := value("sentinel announce-ip", "replica-announce-ip", "slave-announce-ip", "cluster-announce-ip")
	if bind := value("bind"); host == "" && !strings.ContainsAny(bind, "*-") && strings.Trim(bind, "0.:") != "" &&
		!address.IsOnEveryHost(bind+":0") {
		host = bind
	}
	addr := address.Join(host, cmp.Or(value("sentinel announce-port", "replica-announce-port", "slave-announce-port",
		"cluster-announce-port"), s.Port))
	if !address.IsMasked(addr) && host != value("bind") {
		s.Announced = addr
	}
	if s.Addr == "" && !address.IsMasked(addr) && (host == value("bind") || !slices.Contains(s.Others(), addr)) {
		s.Addr, s.IsAnnounced = addr, addr != ""
	}
}

// managedServices are recognized by a part of a node's address, of its os field, or of its line in CLUSTER NODES.
var managedServices = [][2]string{
	{".memorydb.", "Amazon MemoryDB"}, {"Amazon MemoryDB", "Amazon MemoryDB"},
	{".cache.amazonaws.com", "Amazon ElastiCache"}, {"Amazon ElastiCache", "Amazon ElastiCache"},
	{"@1122 ", "Amazon ElastiCache"},
	{".redis.cache.windows.net", "Azure Cache for Redis"}, {".redis.azure.net", "Azure Managed Redis"},
	{".redisenterprise.cache.azure.net", "Azure Cache for Redis"},
	{".redislabs.com", "Redis Cloud"}, {".redis-cloud.com", "Redis Cloud"}, {".aivencloud.com", "Aiven"},
	{".upstash.io", "Upstash"},
	{".redis.rds.aliyuncs.com", "Alibaba Cloud Tair"}, {".db.ondigitalocean.com", "DigitalOcean"},
	{".memorystore.", "Google Memorystore"},
}

func (s *rawSource) findManagedService() {
	places := []state.Quote{s.InfoQuotes["os"], s.InfoQuotes["master_host"], s.IDQuote, state.NewQuote("", 0, s.Addr)}
	for _, service := range managedServices {
		for _, q := range places {
			if strings.Contains(q.LineText, service[0]) {
				s.Service = state.ManagedService{Name: service[1], Quote: q}
				return
			}
		}
	}
}
