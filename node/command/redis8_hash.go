package command

func redis8HashSpecs() []Spec {
	field := Arg{Name: "field", Type: StringArg, Flags: Multiple}
	pair := Arg{Name: "data", Type: BlockArg, Flags: Multiple, Args: []Arg{{Name: "field", Type: StringArg}, {Name: "value", Type: StringArg}}}
	condition := Arg{Name: "condition", Type: OneOf, Flags: Optional, Args: []Arg{
		{Name: "fnx", Type: PureToken, Token: "FNX"}, {Name: "fxx", Type: PureToken, Token: "FXX"},
	}}
	return []Spec{
		hashFieldsSpec(Spec{Name: "hgetdel", Arity: -5}, KeySpec{Flags: KeyAccess | KeyDelete | KeyRW}, field),
		hashFieldsSpec(Spec{Name: "hgetex", Arity: -5}, KeySpec{Flags: KeyAccess | KeyRW | KeyUpdate}, field, fieldExpirationArg("persist", "PERSIST")),
		hashFieldsSpec(Spec{Name: "hsetex", Arity: -6, Flags: DenyOOM}, KeySpec{Flags: KeyRW | KeyUpdate}, pair, condition, fieldExpirationArg("keepttl", "KEEPTTL")),
	}
}

// hashFieldsSpec completes the row of a command that changes one hash: its key, options, FIELDS with a count, and that many times each.
func hashFieldsSpec(s Spec, key KeySpec, each Arg, options ...Arg) Spec {
	key.Begin, key.Find = Begin{Kind: AtIndex, Index: 1}, Find{Kind: Range, KeyStep: 1}
	s.Flags, s.ACL = s.Flags|Fast|Write, []string{"write", "hash", "fast"}
	s.FirstKey, s.LastKey, s.Step, s.KeySpecs = 1, 1, 1, []KeySpec{key}
	s.Group, s.Since, s.Complexity = "hash", "8.0.0", "O(N)"
	s.Args = append([]Arg{{Name: "key", Type: KeyArg, Key: 1}}, options...)
	s.Args = append(s.Args, Arg{Name: "fields", Type: BlockArg, Token: "FIELDS", Args: []Arg{{Name: "numfields", Type: IntegerArg}, each}})
	return s
}

// fieldExpirationArg returns the choice between the four forms of a time and one more word.
func fieldExpirationArg(name, token string) Arg {
	return Arg{Name: "expiration", Type: OneOf, Flags: Optional, Args: []Arg{
		{Name: "seconds", Type: IntegerArg, Token: "EX"},
		{Name: "milliseconds", Type: IntegerArg, Token: "PX"},
		{Name: "unix-time-seconds", Type: UnixTimeArg, Token: "EXAT"},
		{Name: "unix-time-milliseconds", Type: UnixTimeArg, Token: "PXAT"},
		{Name: name, Type: PureToken, Token: token},
	}}
}
