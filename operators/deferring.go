package operators

// Deferring is what the engine's [Context] offers to operators that put work off to later calls.
type Deferring interface {
	// RestoreCause attributes a timer's call, and all that follows from it, to an earlier event.
	RestoreCause(cause Cause)
	// SetErasing says whether this key has an unfinished erasure. Its group sweeps no files
	// meanwhile, and all groups do afterwards.
	SetErasing(unfinished bool)
}
