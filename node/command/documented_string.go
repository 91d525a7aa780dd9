package command

func documentedStrings() []Spec { return nil }

func documentedStringOptions() []option { return nil }
