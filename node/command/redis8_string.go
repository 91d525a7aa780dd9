package command

import (
	"slices"

	"redislab/node/version"
)

// The releases that added options to commands on strings.
const (
	SetIfEqual    = version.Redis84 | version.Valkey81 // SET … IFEQ
	SetIfOthers   = version.Redis84                    // SET … IFNE, IFDEQ and IFDNE
	BitopSetLogic = version.Redis82                    // BITOP DIFF, DIFF1, ANDOR and ONE
)

func redis8StringSpecs() []Spec {
	key := Arg{Name: "key", Type: KeyArg, Key: 1}
	return []Spec{
		withOneKey(KeyRW|KeyDelete, Spec{
			Name: "delex", Arity: -2, Flags: Fast | Write, ACL: []string{"write", "string", "fast"},
			Group: "string", Since: "8.4.0", Complexity: "O(N)",
			Args: []Arg{key, {Name: "condition", Type: OneOf, Flags: Optional, Args: comparisonArgs("")}},
		}),
		withOneKey(KeyRW|KeyAccess|KeyDelete, Spec{
			Name: "delifeq", Arity: 3, Flags: Fast | Write, ACL: []string{"write", "string", "fast"},
			Group: "string", Since: "9.0.0", Complexity: "O(1)",
			Args: []Arg{key, {Name: "value", Type: StringArg}},
		}),
		withOneKey(readKeyFlags, Spec{
			Name: "digest", Arity: 2, Flags: Fast | ReadOnly, ACL: []string{"read", "string", "fast"},
			Group: "string", Since: "8.4.0", Complexity: "O(N)",
			Args: []Arg{key},
		}),
		{
			Name: "msetex", Arity: -4, Flags: DenyOOM | MovableKeys | Write,
			ACL: []string{"write", "string", "slow"}, Tips: []string{"request_policy:multi_shard", "response_policy:all_succeeded"},
			GetKeys:  msetexKeys,
			KeySpecs: []KeySpec{{Flags: writeKeyFlags, Begin: Begin{Kind: AtIndex, Index: 1}, Find: Find{Kind: KeyNum, FirstKey: 1, KeyStep: 2}}},
			Group:    "string", Since: "8.4.0", Complexity: "O(N)",
			Args: []Arg{
				{Name: "numkeys", Type: IntegerArg},
				{Name: "data", Type: BlockArg, Flags: Multiple, Args: []Arg{key, {Name: "value", Type: StringArg}}},
				{Name: "condition", Type: OneOf, Flags: Optional, Args: tokenArgs("", "NX", "XX")},
				{Name: "expiration", Type: OneOf, Flags: Optional, Args: []Arg{
					{Name: "seconds", Type: IntegerArg, Token: "EX"},
					{Name: "milliseconds", Type: IntegerArg, Token: "PX"},
					{Name: "unix-time-seconds", Type: UnixTimeArg, Token: "EXAT"},
					{Name: "unix-time-milliseconds", Type: UnixTimeArg, Token: "PXAT"},
					{Name: "keepttl", Type: PureToken, Token: "KEEPTTL"},
				}},
			},
		},
	}
}

// comparisonArgs returns the conditions on a key's value, IFEQ first.
func comparisonArgs(since string) []Arg {
	return []Arg{
		{Name: "ifeq-value", Type: StringArg, Token: "IFEQ", Since: since},
		{Name: "ifne-value", Type: StringArg, Token: "IFNE", Since: since},
		{Name: "ifdeq-digest", Type: StringArg, Token: "IFDEQ", Since: since},
		{Name: "ifdne-digest", Type: StringArg, Token: "IFDNE", Since: since},
	}
}

func documentedStringOptions() []addedOption {
	return []addedOption{
		{"set", SetIfEqual, func(s *Spec) {
			s.GetKeys = conditionalSetKeys
			s.History = append(slices.Clip(s.History), "8.4.0")
			s.extendArg("condition", comparisonArgs("8.4.0")[:1]...)
		}},
		{"set", SetIfOthers, func(s *Spec) { s.extendArg("condition", comparisonArgs("8.4.0")[1:]...) }},
		{"bitop", BitopSetLogic, func(s *Spec) {
			s.History = append(slices.Clip(s.History), "8.2.0")
			s.extendArg("operation", tokenArgs("8.2.0", "DIFF", "DIFF1", "ANDOR", "ONE")...)
		}},
	}
}
