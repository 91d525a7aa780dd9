package twin

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
	"redislab/lab/view"
)

// Options say what the evidence can't.
type Options struct {
	// Zones has a line for each place: ZONE, ZONE/HOST or /HOST, and then the hosts, addresses or nodes that are there.
	Zones string

	// Master chooses a deployment if the input has several: by the name that sentinels use, or else by the master's node.
	Master string

	// Anonymize numbers nodes, hosts and zones, and leaves their names out.
	Anonymize bool
}

// Load returns the twin of the deployment that files and folders describe: a Compose file, Helm values, or what package evidence reads.
func Load(o Options, paths ...string) (*Twin, error) {
	return LoadWith(new(evidence.Input), o, paths...)
}

// LoadWith is Load with more evidence, such as standard input.
func LoadWith(in *evidence.Input, o Options, paths ...string) (*Twin, error) {
	found, err := deploy.Read(paths...)
	if err != nil {
		return nil, err
	}
	isDeployed := len(found.Processes)+len(found.Flaws) > 0 || found.Refusal != nil
	in.Skip = func(path string) bool {
		return slices.Contains(found.Files, filepath.Clean(path)) || isDeployed && evidence.IsDocument(path)
	}
	if err = in.AddPaths(paths...); err != nil {
		return nil, err
	}
	report, err := in.Explain()
	b := newBuilder(o)
	b.deployment, b.paths = *found, paths
	b.doubtUnread(paths, report)
	switch isLive := err == nil && slices.ContainsFunc(report.Nodes, func(n *evidence.Node) bool { return report.Facts(n).HasReplied }); {
	case isLive, !isDeployed && err == nil:
		return b.buildFromReport(report)
	case found.Refusal != nil, !isDeployed:
		return nil, cmp.Or(found.Refusal, found.Unknown, err)
	}
	return b.buildFromFiles()
}

// doubtUnread finds files that the caller has named in vain. report may be nil.
func (b *builder) doubtUnread(paths []string, report *evidence.Report) {
	for _, path := range paths {
		info, _ := os.Stat(path) // deploy.Read has reported a missing one
		isUnread := report == nil || slices.ContainsFunc(report.Files, func(f evidence.File) bool { return f.Name == path && f.NotUnderstood > 0 }) &&
			!slices.ContainsFunc(report.Nodes, func(n *evidence.Node) bool { return slices.Contains(n.Files, path) })
		if info != nil && !info.IsDir() && isUnread && !slices.Contains(b.deployment.Files, filepath.Clean(path)) &&
			!evidence.IsDocument(path) && b.Zones == "" {
			b.doubt(b.deploymentText(say.Textf("The twin has nothing from %s. If that is a zones file, put --zones before it.",
				"孪生环境没有用到 %s。如果它是可用区文件，请在前面加上 --zones。", path)))
		}
	}
}

// Build returns the twin of the deployment in a report.
func Build(r *evidence.Report, o Options) (*Twin, error) { return newBuilder(o).buildFromReport(r) }

func (b *builder) buildFromReport(r *evidence.Report) (*Twin, error) {
	if f := lists.First(r.Unknowns, func(f evidence.Finding) bool { return f.Kind == kinds.Managed }); f.Kind != "" {
		return nil, say.Errorf("a managed service has no twin. %s Test its own failover, and check it with `redislab collect` and `redislab explain`",
			"托管服务没有孪生环境。%s请测试它自己的故障转移，并用 `redislab collect` 和 `redislab explain` 检查", say.Text(f.Text))
	}
	b.report, b.all = r, originalsOf(r)
	return b.build()
}

// originalsOf leaves out the nodes that only old logs and files know.
func originalsOf(r *evidence.Report) (all []*original) {
	members := lists.Filter(r.Nodes, func(n *evidence.Node) bool { return !n.IsRetired })
	return lists.Map(members, func(n *evidence.Node) *original { return &original{Node: *n, Facts: r.Facts(n)} })
}

// deployed returns the nodes of the deployment files.
func (b *builder) deployed() (all []*original) {
	var secrets carry.Filter
	for _, p := range b.deployment.Processes {
		n := &original{zone: p.Zone, pod: p.Pod, unreached: p.Unreached, platform: maps.Clone(p.Platform), Facts: evidence.Facts{HasFile: true}, Node: evidence.Node{
			Name: p.Name, IDs: []string{p.Name}, Role: view.Master, Master: p.Master, Addrs: p.Addrs, Host: p.Host, Version: p.Version,
			Slots: p.Slots, Files: []string{b.deployment.Source},
		}}
		n.directives = p.Directives
		if p.IsSentinel {
			n.Role = view.SentinelRole
		} else if p.Master != "" {
			n.Role = view.Replica
		}
		for _, w := range p.Watches {
			n.Watches = append(n.Watches, evidence.Watch{Name: w.Name, Master: w.Master, Quorum: w.Quorum})
		}
		for _, words := range p.Directives {
			if d, ok := secrets.Apply(words); ok {
				n.File = append(n.File, d)
			}
		}
		all = append(all, n)
	}
	return all
}

// addPlatform adds what the deployment files and kubectl say about the members.
func (b *builder) addPlatform() {
	d := b.deployment
	if b.report != nil && len(d.Processes) > 0 {
		b.joinDeployed()
	}
	for _, n := range b.members {
		shortHost, _, _ := strings.Cut(n.Host, ".")
		for _, pod := range d.Pods {
			if pod.IP != "" && isCalled(n, pod.IP) || isCalled(n, pod.Name, shortHost) {
				n.Host, n.zone = cmp.Or(pod.Host, n.Host), cmp.Or(pod.Zone, n.zone)
				if slices.Contains(d.Unready, pod.Name) || slices.Contains(d.Unready, pod.Host) {
					b.doubt(b.deploymentText(say.Textf("kubectl shows that %s or its host isn't ready, but it runs in the twin.",
						"kubectl 显示 %s 或它的主机未就绪，而它在孪生环境里正常运行。", pod.Name)))
				}
			}
		}
		if n.pod != "" && n.platform != nil {
			n.platform["pod"] = b.label("pod", "pod-"+n.pod)
			n.Host = cmp.Or(n.Host, n.pod+"-host")
		}
		b.DropsNames = b.DropsNames || !d.IsHelm && isSentinel(n) && n.platform[backend.NamesSetting] != ""
	}
	if slices.ContainsFunc(d.Processes, func(p *deploy.Process) bool { return !p.IsRestarted }) {
		b.assume(textf("Some containers have no restart policy. For them a crash is a death, and a restart is one by hand.",
			"有些容器没有重启策略。对它们来说崩溃就是宕机，重启指的是手动重启。"))
	}
	if !d.IsHelm && slices.ContainsFunc(d.Processes, func(p *deploy.Process) bool { return !p.IsSentinel && p.Platform["disk"] == "emptydir" }) {
		b.unseen("whether you recreate containers: some have no volume, and keep their data only in a restart", "你是否会重建容器：有些容器没有卷，数据只在重启时保留")
	}
	for _, text := range d.Assumptions {
		b.assume(b.deploymentText(text))
	}
}

// deploymentText returns a sentence of package deploy, unless its names must be left out.
func (b *builder) deploymentText(text say.Text) evidence.Text {
	if b.Anonymize {
		return textf("Without --anonymize, this is a remark on the deployment files.", "不加 --anonymize 时，这里是关于部署文件的说明。")
	}
	return evidence.Text(text)
}

// joinDeployed gives running nodes the files that they were deployed with. Stand-ins of two origins can't be compared, so it does so
// for all members or for none.
func (b *builder) joinDeployed() {
	left, matches := b.deployed(), map[*original]*original{}
	isSameAddr := func(n, p *original) bool {
		return isSentinel(n) == isSentinel(p) && n.Host != "" && isCalled(p, n.Host)
	}
	isSameRole := func(n, p *original) bool { return n.Role == p.Role }
	isSameKind := func(n, p *original) bool { return isSentinel(n) == isSentinel(p) }
	for _, fits := range []func(n, p *original) bool{isSameAddr, isSameRole, isSameKind} {
		for _, n := range b.members {
			if i := slices.IndexFunc(left, func(p *original) bool { return fits(n, p) }); i >= 0 && matches[n] == nil {
				matches[n] = left[i]
				left = slices.Delete(left, i, i+1)
			}
		}
	}
	if len(matches) < len(b.members) || len(left) > 0 {
		b.doubt(textf("The deployment files have %d nodes, and the replies show %d. The twin follows the replies alone.",
			"部署文件里有 %d 个节点，回复里有 %d 个。孪生环境只依据回复。", len(b.deployment.Processes), len(b.members)))
		return
	}
	for n, p := range matches {
		n.File, n.HasFile, n.platform, n.directives = p.File, true, p.platform, p.directives
		if p.pod != "" {
			n.pod = n.Host
		}
	}
	b.assume(textf("The running nodes were matched with the deployment files by address, or else by role.", "运行中的节点按地址与部署文件对应，对应不上时按角色。"))
}
