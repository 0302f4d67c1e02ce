package operators

import "anabranch.dev/state"

// Asker is a [Context] that can have a request handled within the call; see [Ask].
type Asker interface {
	Ask(out *OutPort, key string, request state.Visitable) (answer state.Visitable)
}

// Ask emits a request to a port declared with [OnRequest]. If the target key is served by
// this group and no message would be overtaken, the request is handled at once and its answer
// returned, instead of being sent. Otherwise the result is nil and the answer comes as a
// message, so a caller must take both. If the caller then fails, the request is undone too.
// It must not be called during a scan.
func Ask[A, E any](c Context, out Out[E], key string, request *E) *A {
	asker, ok := c.(Asker)
	if !ok {
		out.Emit(c, key, request)
		return nil
	}
	if answer := asker.Ask(out.OutPort, key, any(request).(state.Visitable)); answer != nil {
		return any(answer).(*A)
	}
	return nil
}
