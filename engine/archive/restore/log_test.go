package restore

import (
	"errors"
	"testing"

	"anabranch.dev/engine/archive"
)

func TestOnlyMissingObjectsAreSkipped(t *testing.T) {
	for fault, want := range map[error]error{
		archive.ErrMissing: nil,
		archive.ErrDamaged: archive.ErrDamaged,
		// The faults of all erasures come as one error.
		errors.Join(archive.ErrMissing, archive.ErrDamaged): archive.ErrDamaged,
	} {
		r := &restorer{Request: Request{SkipDamage: true}}
		if got := r.skipDamage(fault); !errors.Is(got, want) {
			t.Errorf("skipDamage(%q) = %v; want %v", fault, got, want)
		}
	}
}
