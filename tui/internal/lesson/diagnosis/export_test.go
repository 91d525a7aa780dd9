package diagnosis

// AsInProgram makes d treat a panic as it does outside tests.
func (d *Diagnoser) AsInProgram() { d.isProgram = true }
