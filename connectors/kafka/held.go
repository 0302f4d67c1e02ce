package kafka

import (
	"context"
	"slices"
)

// maxHeldResults bounds the responses that are kept for paused partitions. A reader that is behind
// pauses after every other response, and would otherwise fetch most records twice.
const maxHeldResults = 4

// holdResult keeps a response for the requested partitions that were paused meanwhile.
func (f *Fetcher) holdResult(a *fetchResult, paused []requestedPartition) {
	if len(paused) == 0 {
		return
	}
	if len(f.held) == maxHeldResults {
		f.held = slices.Delete(f.held, 0, 1)
	}
	f.held = append(f.held, *a)
	f.held[len(f.held)-1].requested = paused
}

// releaseHeld readies what is held for resumed partitions, and drops what is stale.
func (f *Fetcher) releaseHeld(ctx context.Context) {
	held := f.held
	f.held = nil
	for i := range held {
		f.ready = append(f.ready, f.handleResult(ctx, &held[i])...)
	}
}
