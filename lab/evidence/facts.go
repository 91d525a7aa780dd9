package evidence

import (
	"cmp"
	"maps"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/state"
)

// Facts is what a node says of itself and of others, for package twin. Secrets are stand-ins. [Report.Anonymize]
// doesn't change it.
type Facts struct {
	File, Live                 []carry.Directive // of its configuration file, and of replies
	FileSettings, LiveSettings []Setting         // the same split of Node.Settings, which also have paths and addresses
	HasFile                    bool
	HasReplied                 bool
	LacksConfig                bool                         // it doesn't know the command CONFIG
	Info                       map[string]string            // the fields of INFO and CLUSTER INFO
	Masters                    map[string]map[string]string // the fields of SENTINEL MASTERS, by name
	SeesDown                   map[string]bool              // for each node that its replies list, by Name
}

// Facts returns the facts about one of the report's nodes.
func (r *Report) Facts(n *Node) Facts {
	f := Facts{Info: map[string]string{}, Masters: map[string]map[string]string{}, SeesDown: map[string]bool{}}
	if n.state == nil {
		return f
	}
	reported := n.state.Settings // its own come first
	for _, s := range n.state.Sources {
		reported = reported[min(len(s.Settings), len(reported)):]
	}
	for _, d := range reported {
		kept, ok := new(carry.Filter).Apply(append(strings.Fields(d.Name), d.Args...))
		if ok && lists.Last(d.Args) != secret.Hidden {
			f.Live = append(f.Live, kept)
		}
	}
	for _, s := range n.state.Sources {
		if s.Kind == state.ReplySource {
			r.addReplies(&f, s)
			continue
		}
		f.File, f.HasFile = append(f.File, s.Directives...), f.HasFile || len(s.Settings) > 0
		f.FileSettings = append(f.FileSettings, lists.Map(s.Settings, cloneSetting)...)
	}
	return f
}

func (r *Report) addReplies(f *Facts, s *state.Source) {
	f.LiveSettings = append(f.LiveSettings, lists.Map(s.Settings, cloneSetting)...)
	f.Live, f.HasReplied = append(f.Live, s.Directives...), true
	f.LacksConfig = f.LacksConfig || s.NoConfig.Line > 0
	maps.Copy(f.Info, s.Info)
	for _, m := range s.InfoList("master") {
		f.Masters[m["name"]] = map[string]string{"num-slaves": m["slaves"]}
	}
	byKey := r.state.ByKey
	for _, in := range s.Instances {
		if in.HasFlag("master") {
			f.Masters[in.Master] = in.Fields
		}
		f.SeesDown[r.nameOf(cmp.Or(byKey[in.Fields["runid"]], byKey[in.Addr()]))] = in.HasFlag("s_down")
	}
	if s.Cluster != nil {
		for _, m := range s.Cluster.Members {
			f.SeesDown[r.nameOf(byKey[m.ID])] = state.IsDown(m)
		}
	}
}
