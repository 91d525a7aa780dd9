package command

import (
	"slices"

	"redislab/node/version"
)

// The releases that added options to commands on streams.
const (
	TrimReferences = version.Redis82 // KEEPREF, DELREF and ACKED of XADD and XTRIM
	ReadGroupClaim = version.Redis84 // XREADGROUP … CLAIM
)

func redis8StreamSpecs() []Spec {
	key := Arg{Name: "key", Type: KeyArg, Key: 1}
	ids := Arg{Name: "ids", Type: BlockArg, Token: "IDS", Args: []Arg{{Name: "numids", Type: IntegerArg}, {Name: "id", Type: StringArg, Flags: Multiple}}}
	return []Spec{
		withOneKey(KeyRW|KeyUpdate|KeyDelete, Spec{
			Name: "xackdel", Arity: -6, Flags: Fast | Write, ACL: []string{"write", "stream", "fast"},
			Group: "stream", Since: "8.2.0", Complexity: "O(1)",
			Args: []Arg{key, {Name: "group", Type: StringArg}, referencesArg(""), ids},
		}),
		withOneKey(KeyRW|KeyDelete, Spec{
			Name: "xdelex", Arity: -5, Flags: Fast | Write, ACL: []string{"write", "stream", "fast"},
			Group: "stream", Since: "8.2.0", Complexity: "O(1)",
			Args: []Arg{key, referencesArg(""), ids},
		}),
	}
}

func referencesArg(since string) Arg {
	return Arg{Name: "condition", Type: OneOf, Since: since, Flags: Optional, Args: tokenArgs("", "KEEPREF", "DELREF", "ACKED")}
}

func documentedStreamOptions() []addedOption {
	referencesAfter := func(arg string) func(*Spec) {
		return func(s *Spec) {
			s.History = append(slices.Clip(s.History), "8.2.0")
			s.insertArg(arg, referencesArg("8.2.0"))
		}
	}
	return []addedOption{
		{"xadd", TrimReferences, referencesAfter("nomkstream")},
		{"xtrim", TrimReferences, referencesAfter("trim")},
		{"xreadgroup", ReadGroupClaim, func(s *Spec) {
			s.GetKeys = xreadClaimKeys
			s.History = append(slices.Clip(s.History), "8.4.0")
			s.insertArg("milliseconds", Arg{Name: "min-idle-time", Type: IntegerArg, Token: "CLAIM", Since: "8.4.0", Flags: Optional})
		}},
	}
}
