// Package wait lets the parts of a node wait for a change, or for some time, without outliving their context.
//
// A [Notifier] says only that something may have changed, never what: whoever wakes reads the state again.
// So one notifier serves the whole node, and a part need not know who waits for it.
// The package starts no goroutine, and calls nothing while it holds its lock.
//
// Start at [Notifier].
package wait
