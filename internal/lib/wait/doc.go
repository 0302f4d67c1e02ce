// Package wait waits for some time, or for a change, without outliving a context.
//
// A [Notifier] says only that something may have changed, never what: whoever wakes reads the state again.
// So one notifier serves a whole node, and a part need not know who waits for it.
// The package starts no goroutine, and calls nothing while it holds its lock.
//
// Start at [Sleep] and [Notifier].
package wait
