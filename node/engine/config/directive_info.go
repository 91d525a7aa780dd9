package config

import "redislab/node/redis/version"

// Info describes a directive.
type Info struct {
	Name    string
	Aliases []string
	Kind    string   // "yes/no", "integer", "memory", "enum", "string", …
	Default string   // as CONFIG GET shows it
	Values  []string // of enums and flags, in Redis's order

	Min, Max int64 // of numbers; of unsigned ones the bits
	Unsigned bool

	Mutable     bool   // CONFIG SET may change it
	Protected   bool   // … but only with enable-protected-configs
	Secret      bool   // its value must not be logged
	Hidden      bool   // CONFIG GET shows it only by its full name
	DenyLoading bool   // CONFIG SET must wait for the data set to be loaded
	FileOnly    bool   // exists in files only; CONFIG does not know it
	Effect      Effect // what it does in this server
}

// Table describes every directive of a version: those that CONFIG knows, then those of files only.
func Table(v version.Version) []Info {
	var out []Info
	s := baseSet()[v]()
	for row, d := range s.directives {
		if _, offered := s.rowByName[d.name]; !offered {
			continue
		}
		i := Info{Name: d.name, Default: d.defaultText, Effect: d.effect,
			Mutable: d.flags&immutable == 0, Protected: d.flags&protected != 0, Secret: d.flags&sensitive != 0,
			Hidden: d.flags&hidden != 0, DenyLoading: d.flags&denyLoading != 0}
		if d.alias != "" {
			i.Aliases = []string{d.alias}
		}
		if name := s.newerNames[row]; name != "" {
			i.Aliases = append(i.Aliases, name)
		}
		d.kind.describe(&i)
		out = append(out, i)
	}
	for _, d := range fileOnlyDirectives() {
		out = append(out, Info{Name: d.name, Kind: "line", FileOnly: true, Effect: d.effect})
	}
	return out
}
