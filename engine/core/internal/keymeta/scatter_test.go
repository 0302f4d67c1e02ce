package keymeta

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// One visit serves all rows that expire within a grain of the first, and comes no later than that.
func TestStaggeredExpiryKeepsItsGrain(t *testing.T) {
	for lifetime, grain := range map[state.Time]state.Time{state.Minute: state.Hour, 400 * state.Day: 300 * state.Hour} {
		m := openMeta()
		m.IsStaggered = true
		first := start + lifetime + 7*state.Second + 1
		for _, expires := range []state.Time{first, first + state.Second, first + grain - state.Second} {
			m.ScheduleExpiry(expires, lifetime)
			if got, want := m.LoadRow().Expiry, first+grain-1; got != want || IsScattered(got, feature.Newest) {
				t.Errorf("expiry after a row of %s = %s; want %s, and not as if scattered", expires, got, want)
			}
		}
	}
}

// Otherwise an import that goes on writing to a cell would go on putting its first rows off.
func TestImportIsNotStaggered(t *testing.T) {
	rounded, staggered := openMeta(), openMeta()
	staggered.IsStaggered = true
	rounded.ScatterExpiry(start+state.Day, state.Day)
	for i := range state.Time(3) {
		staggered.ScatterExpiry(start+state.Day+i*state.Second, state.Day)
	}
	if got, want := staggered.LoadRow().Expiry, rounded.LoadRow().Expiry; got != want {
		t.Errorf("expiry = %s; want %s", got, want)
	}
}
