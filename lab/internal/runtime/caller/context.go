package caller

import "context"

type callKey struct{}

// Enter returns a context that carries the call that is under way. Each method of package lab that can cause a fault
// begins with it.
func Enter(ctx context.Context) context.Context { return context.WithValue(ctx, callKey{}, find()) }

// Of returns the call that a context carries. When our own programs call a part directly, it has none, and Of finds it.
func Of(ctx context.Context) Call {
	if c, ok := ctx.Value(callKey{}).(Call); ok {
		return c
	}
	return find()
}

// Nested returns the context for the steps of a call. Their errors go to that call, and not to its caller.
func Nested(ctx context.Context) context.Context {
	c, ok := ctx.Value(callKey{}).(Call)
	if !ok {
		c = find()
	}
	c.IsNested = true
	return context.WithValue(ctx, callKey{}, c)
}
