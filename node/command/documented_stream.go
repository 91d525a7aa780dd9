package command

func documentedStreams() []Spec { return nil }

func documentedStreamOptions() []option { return nil }
