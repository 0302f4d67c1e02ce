package operators

import (
	"strings"

	"anabranch.dev/state"
)

// TryAsk is [Ask] for a request in memory that the caller reuses, such as its [Scratch]. It never
// sends the request: unless handled, nothing has happened, and the caller must emit a copy. The
// answer to a handled request is nil if it follows as a message.
func TryAsk[A, E any](c Context, out Out[E], key string, request *E) (answer *A, handled bool) {
	asker, ok := c.(AskShortcuts)
	if !ok {
		return nil, false
	}
	a, handled := asker.TryAsk(out.OutPort, key, any(request).(state.Visitable))
	answer, _ = any(a).(*A)
	return answer, handled
}

// Numbering extends the engine's [Context] for [EmitNumbered]. A type that wraps a context must pass it on.
type Numbering interface {
	EmitNumbered(out *OutPort, key string, e state.Visitable, last uint64) (number uint64)
}

// EmitNumbered is [Out.Emit] for an operator that has a row for each of thousands of record keys. It keeps a key's last sequence
// number in that row, which spares the engine a row of its own. last is 0 for the first record, and the result is to be kept for
// the next. The result is last again if the record replaces a conflated one that still waits, or if the context numbers no records.
//
// The engine knows nothing of these numbers, so all records of a key must be emitted in the same way. It needs feature level 7.
func EmitNumbered[E any](c Context, out Out[E], key string, e *E, last uint64) (number uint64) {
	if numbering, ok := c.(Numbering); ok {
		return numbering.EmitNumbered(out.OutPort, key, any(e).(state.Visitable), last)
	}
	out.Emit(c, key, e)
	return last
}

// TryRead returns the answer that a request would get, without sending it: whatever its handler
// changes or emits is dropped. Unlike [Ask] it works while messages wait for other keys, or for the
// port that is being handled. It returns nil if the answer can't be had at once; the caller must then use messages.
func TryRead[A, E any](c Context, out Out[E], key string, request *E) (answer *A) {
	if reader, ok := c.(AskShortcuts); ok {
		answer, _ = any(reader.TryRead(out.OutPort, key, any(request).(state.Visitable))).(*A)
	}
	return answer
}

// BroadcastVersion lets an operator keep in its [Scratch] what it has read of broadcast tables.
type BroadcastVersion struct{ seen uint64 }

// Update reports whether any broadcast table may have changed since the last Update. The first
// always does.
func (v *BroadcastVersion) Update(r Reader) (changed bool) {
	return updateVersion(&v.seen, EngineOf(r).BroadcastChanges())
}

// TableVersion is a [BroadcastVersion] of one table, for what is costly to derive from it.
type TableVersion struct{ seen uint64 }

// Update reports whether a broadcast table may have changed since the last Update. The first always does.
func (v *TableVersion) Update(r Reader, table *ReadPort) (changed bool) {
	return updateVersion(&v.seen, EngineOf(r).TableChanges(table.Table))
}

func updateVersion(seen *uint64, now uint64) (changed bool) {
	changed = now != *seen || now == 0
	*seen = now
	return changed
}

// Slab allocates small values of short-lived events and rows several at a time, which is cheaper.
// Keep it in [Scratch]. What it returns is zeroed and never reused, but keeps its neighbours alive.
type Slab[T any] struct{ free []T }

const slabValues = 32

// New is new(T).
func (s *Slab[T]) New() *T { return &s.Make(1)[0] }

// Make is make([]T, n).
func (s *Slab[T]) Make(n int) []T {
	if n > len(s.free) {
		if n > slabValues/8 {
			return make([]T, n)
		}
		s.free = make([]T, slabValues)
	}
	values := s.free[:n:n]
	s.free = s.free[n:]
	return values
}

// TextSlab is a [Slab] for strings.
type TextSlab struct{ b strings.Builder }

const textSlabBytes = 512

// New is string(text).
func (s *TextSlab) New(text []byte) string {
	if len(text) > s.b.Cap()-s.b.Len() {
		s.b.Reset()
		s.b.Grow(max(len(text), textSlabBytes))
	}
	from := s.b.Len()
	s.b.Write(text)
	return s.b.String()[from:]
}
