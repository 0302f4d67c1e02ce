package retailapi

import (
	"context"
	"slices"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators/event"
)

// readWithBareNumbers returns the standings that an erasure's survey would. A bare number has no customer there,
// unless that customer may have been stored with an extension.
func (h *homeFinder) readWithBareNumbers(ctx context.Context, named, bare []string) ([]event.Standing, error) {
	read := func(ctx context.Context, key string) (event.Standing, error) {
		if slices.Contains(bare, key) {
			if place, err := h.readPlace(ctx, key); err != nil || place == nil || !place.HoldsExtensions() {
				return event.Standing{Identifier: key}, err
			}
		}
		return h.readStanding(ctx, key)
	}
	return backend.ReadEach(ctx, slices.Concat(named, bare), read)
}
