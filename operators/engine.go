package operators

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Engine is what the engine offers an operator beyond [Reader] and [Context], which can gain no method because users
// implement them. Get it with [EngineOf]. Most methods are documented at the function that they serve.
//
// Engine never reads or writes a key's rows and never emits, so a [Wrapper] still sees all of that work.
// Later releases may add methods. To change a fact in a test, embed the result of [EngineOf].
type Engine interface {
	Level() uint8        // see [LevelOf]
	FoundedAt() uint64   // see [IsFoundedSince]
	Present() state.Time // see [Present]
	Backlog() state.Time // see [Backlog]
	IsReplay() bool      // see [IsReplay]

	// BroadcastChanges and TableChanges serve [BroadcastVersion] and [TableVersion]. They return 0 if changes are
	// not counted.
	BroadcastChanges() uint64
	TableChanges(t *state.Table) uint64
	// QueryScratch is the memory of a [DryRun]. It is separate from the memory of the stage's calls, because a query
	// runs on only one replica and must not change what calls compute.
	QueryScratch() *any

	// The other methods concern a handler's call. [NoCall] says what they do elsewhere.
	Change() *Change                    // see [ChangeOf]
	IsDelayed() bool                    // see [IsDelayed]
	IsRepeatedErasure() bool            // see [IsRepeatedErasure]
	CountForgotten(limit string, n int) // see [CountForgotten]
	ForgetNumbers()                     // see [ForgetNumbers]
	Deferring
	Queuing
	KeyLister
	Releaser
}

// Wrapper is a [Reader] or [Context] that is built on another one, for example to count row accesses.
type Wrapper interface{ Unwrap() Reader }

// EngineOf returns the engine behind a reader or context, through any number of wrappers.
func EngineOf(r Reader) Engine {
	for {
		if engine, ok := r.(Engine); ok {
			return engine
		}
		wrapper, ok := r.(Wrapper)
		if !ok {
			return detached{Reader: r}
		}
		r = wrapper.Unwrap()
	}
}

// detached is the [Engine] of a reader that has none, such as a test's fake. It describes an upgraded cluster
// that follows the wall clock and has no backlog.
type detached struct {
	NoCall
	Reader Reader
}

// Level is the reader's own level if it has one, and otherwise the newest level.
func (d detached) Level() uint8 {
	if own, ok := d.Reader.(interface{ Level() uint8 }); ok {
		return own.Level()
	}
	return feature.Newest
}

// RestoreCause reaches a context that implements only [Deferring].
func (d detached) RestoreCause(cause Cause) {
	if own, ok := d.Reader.(Deferring); ok {
		own.RestoreCause(cause)
	}
}

func (d detached) Present() state.Time            { return d.Reader.LogTime() }
func (detached) FoundedAt() uint64                { return 0 }
func (detached) Backlog() state.Time              { return 0 }
func (detached) IsReplay() bool                   { return false }
func (detached) BroadcastChanges() uint64         { return 0 }
func (detached) TableChanges(*state.Table) uint64 { return 0 }
func (detached) QueryScratch() *any               { return new(any) }

// NoCall implements the part of [Engine] that concerns a handler's call, for queries and dry runs.
// It has no outside event and no timer queue, sees no other key, and drops effects.
type NoCall struct{}

func (NoCall) Change() *Change                       { return nil }
func (NoCall) IsDelayed() bool                       { return false }
func (NoCall) IsRepeatedErasure() bool               { return false }
func (NoCall) CountForgotten(string, int)            {}
func (NoCall) ForgetNumbers()                        {}
func (NoCall) RestoreCause(Cause)                    {}
func (NoCall) SetErasing(bool)                       {}
func (NoCall) HasTiedTimer() bool                    { return false }
func (NoCall) ReadTimerEvent(state.Visitable)        {}
func (NoCall) Release(*Held)                         {}
func (NoCall) CountShards() int                      { return 1 }
func (NoCall) ListKeys(string, string, int) []string { return nil }

func (NoCall) EnqueueTimer(*TimerPort, string, state.Time, state.Visitable) bool { return false }

// RowShortcuts are faster ways to read rows. Only the core has them. They are never looked for
// behind a [Wrapper], which would then miss the work. Without them, the plain methods give the same results.
type RowShortcuts interface {
	ListRows(t *state.Table, prefix string) []ListedRow                     // see [Table.Each]
	FirstBroadcast(t *state.Table, prefix string) (string, state.Visitable) // see [Broadcast.First]
}

// AskShortcuts are like [RowShortcuts], but for requests to other keys. Without them, a request travels as a message.
type AskShortcuts interface {
	TryAsk(out *OutPort, key string, request state.Visitable) (answer state.Visitable, handled bool) // see [TryAsk]
	TryRead(out *OutPort, key string, request state.Visitable) state.Visitable                       // see [TryRead]
}
