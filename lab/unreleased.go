package lab

import "redislab/lab/view"

// These names are in package [view] now.
type (
	Suspect   = view.Suspect
	Condition = view.Condition
)

// Likewise.
const (
	EventRefused                      = view.EventRefused
	ConditionRunning, ConditionCutOff = view.ConditionRunning, view.ConditionCutOff
	ConditionSilent, ConditionDown    = view.ConditionSilent, view.ConditionDown
)
