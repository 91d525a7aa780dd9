package acl

// Call is a command that a user wants to run, with its keys and channels.
type Call struct {
	Command int  // its ID in the Catalog
	Public  bool // allowed without a login
	Args    [][]byte
	Keys    []Key // may be left out if User.NeedsKeys is false

	Databases []Database // may be left out if User.NeedsDatabases is false

	// FirstChannel and LastChannel are the positions of the arguments that are channels, 0 for none. Patterns reports whether they are
	// patterns.
	FirstChannel, LastChannel int
	Patterns                  bool
}

// Key is the position of an argument that is a key, with what is done to the key.
type Key struct {
	At     int
	Access Access
}

// Reason says what was refused.
type Reason uint8

// The reasons. If several selectors refuse a command, the most specific of their reasons is reported.
const (
	Allowed Reason = iota
	DeniedCommand
	DeniedKey
	DeniedAuth
	DeniedChannel
	DeniedDatabase
)

// specificity orders the reasons: DeniedDatabase comes first, then the others as they are declared.
func (r Reason) specificity() int {
	if r == DeniedDatabase {
		return 0
	}
	return int(r)
}

// String returns the name of the reason in ACL LOG.
func (r Reason) String() string {
	return [...]string{"allowed", "command", "key", "auth", "channel", "database"}[r]
}

// Denial says why a command may not run. At is the position of the refused argument. The zero value means that the command may run.
type Denial struct {
	Reason Reason
	At     int
}

// NeedsKeys reports whether Check needs the keys of a Call.
func (u *User) NeedsKeys() bool {
	for i := range u.selectors {
		if !u.selectors[i].allKeys {
			return true
		}
	}
	return false
}

// Check returns why the user may not run a command, if that is so. To be allowed, a command must be allowed completely by one selector.
func (u *User) Check(call *Call) Denial {
	if u.Unlimited() {
		return Denial{}
	}
	worst := Denial{Reason: DeniedDatabase}
	for i := range u.selectors {
		d := u.selectors[i].check(call)
		if d.Reason == Allowed {
			return d
		}
		if d.Reason.specificity() > worst.Reason.specificity() || d.Reason == worst.Reason && d.At > worst.At {
			worst = d
		}
	}
	return worst
}

func (s *selector) check(call *Call) Denial {
	for _, db := range call.Databases {
		if !s.databases.has(db.Number) {
			return Denial{DeniedDatabase, db.At}
		}
	}
	if !call.Public && !s.commands.has(call.Command) && (len(call.Args) < 2 || !s.allowsFirstArg(call.Command, string(call.Args[1]))) {
		return Denial{Reason: DeniedCommand}
	}
	for _, key := range call.Keys {
		if !s.allowsKey(string(call.Args[key.At]), key.Access) {
			return Denial{DeniedKey, key.At}
		}
	}
	if call.FirstChannel == 0 || s.allChannels {
		return Denial{}
	}
	for at := call.FirstChannel; at <= call.LastChannel; at++ {
		if !s.allowsChannel(string(call.Args[at]), call.Patterns) {
			return Denial{DeniedChannel, at}
		}
	}
	return Denial{}
}

// ReadsEverything reports whether the user may run a command and read all keys with it, even those that it does not name.
func (u *User) ReadsEverything(call *Call) bool {
	if u.Unlimited() {
		return true
	}
	for i := range u.selectors {
		s := &u.selectors[i]
		if s.check(call).Reason == Allowed && (s.allKeys || s.hasKeyRule("*", Read)) {
			return true
		}
	}
	return false
}

func (s *selector) hasKeyRule(pattern string, access Access) bool {
	for _, k := range s.keys {
		if k.pattern == pattern && k.access&access == access {
			return true
		}
	}
	return false
}

// HasChannels reports whether the user may use any channel at all.
func (u *User) HasChannels() bool {
	for i := range u.selectors {
		if u.selectors[i].allChannels || len(u.selectors[i].channels) > 0 {
			return true
		}
	}
	return false
}

// MaySubscribe reports whether the user may subscribe to a channel, or to a pattern of channels.
func (u *User) MaySubscribe(name string, isPattern bool) bool {
	if u.Unlimited() {
		return true
	}
	for i := range u.selectors {
		if u.selectors[i].allowsChannel(name, isPattern) {
			return true
		}
	}
	return false
}
