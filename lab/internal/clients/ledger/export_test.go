package ledger

// Tracked returns how many writes the account keeps in memory.
func (a *Account) Tracked() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.writes)
}
