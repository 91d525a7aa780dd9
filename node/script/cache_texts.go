package script

// Texts returns the text of each loaded script by its digest.
func (c *Cache) Texts() map[string]string {
	texts := make(map[string]string, len(c.bySHA))
	for sha, s := range c.bySHA {
		texts[sha] = s.body
	}
	return texts
}
