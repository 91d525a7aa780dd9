package command

func documentedHashes() []Spec { return nil }
