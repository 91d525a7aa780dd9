package session

// Completions returns candidates for the last word of a program line that is typed at a node.
func (s *Session) Completions(node, line string) []string {
	return s.Lab().Parts().Commands.Shell().Completions(node, line)
}
