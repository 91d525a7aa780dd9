package command

// Errors about users and scripts since Redis 7.2. A refusal by ACL rules is one of the Denied texts behind ErrDeniedPrefix or
// RefusedByRules; ACL DRYRUN replies it alone.
const (
	ErrDeniedPrefix = "NOPERM "
	RefusedByRules  = "ACL failure in script: "
	DeniedCommandF  = "User %s has no permissions to run the '%s' command"
	DeniedNamedF    = "User %s has no permissions to access the '%s' %s"
	DeniedUnnamedF  = "No permissions to access a %s"
)

// Why a script may not use keys in a cluster, since Redis 7.4 and Valkey 8.0.
const (
	RefusedCrossSlotF = "Command '%s' in script attempted to access keys that don't hash to the same slot"
	RefusedMovingF    = "Unable to execute command '%s' in script because undeclared keys were accessed during rehashing of the slot"
	RefusedUnserved   = "Script attempted to access a slot not served"
)

// Errors about users and scripts in the words of Valkey 8.0.
const (
	ErrNoACLFileValkey   = "ERR This instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a configuration file set) in order to store users in the configuration."
	ErrNoScriptValkey    = "NOSCRIPT No matching script."
	RefusedUnknownValkey = "Unknown command called from script"
	RefusedArityValkey   = "Wrong number of args calling command from script"
)
