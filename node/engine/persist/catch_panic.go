package persist

import "runtime/debug"

// Panic carries a panic from a goroutine that reads ahead to the goroutine that waits for the data. That one panics with it, which ends the
// node that the file is for.
type Panic struct {
	Value any
	Stack string // of the first panic
}

func (p *Panic) Error() string { return "a panic while reading ahead" }

// catchPanic calls f. If f panics, it returns the panic as a *Panic.
func catchPanic(f func() error) (err error) {
	defer func() {
		if panicValue := recover(); panicValue != nil {
			err = &Panic{panicValue, string(debug.Stack())}
		}
	}()
	return f()
}

// rethrowIfPanic panics if err is a *Panic, and otherwise returns it.
func rethrowIfPanic(err error) error {
	if p, ok := err.(*Panic); ok {
		panic(p)
	}
	return err
}
