package cmdline

// Words returns the program and arguments of a line that runs one program without pipes. Otherwise it returns nil.
func Words(line string) []string {
	calls, err := Parse(line)
	if err != nil || len(calls) != 1 || calls[0].Input != "" || calls[0].Filters != nil {
		return nil
	}
	return append([]string{calls[0].Program}, calls[0].Args...)
}
