package journal

import (
	"math"
	"testing"

	"anabranch.dev/state"
)

// The days lie around those on which hours gain a digit.
func TestKeyRangeHasEveryKeyOfItsDays(t *testing.T) {
	days := []int64{0, 1, 5, 4_166, 4_168, 20_000, 20_001, 41_666, 41_668}
	for _, written := range days {
		for _, day := range append(days, -400) {
			now := state.Time(written) * state.Day
			key := nameKey(chooseHour(now, day), "orders")
			for _, firstDay := range []int64{day, day - 3, math.MinInt32} {
				for _, since := range []state.Time{now, now - DaysKept*state.Day} {
					if keys := FindKeys(firstDay, since, now); keys.BeginsAfter(key) || key < keys.Start {
						t.Errorf("the keys from day %d on are %+v, and lack %s with an entry of day %d", firstDay, keys, key, day)
					}
				}
			}
		}
	}
}

func TestKeyRangeLeavesEarlierKeysOut(t *testing.T) {
	const day, now = 20_000, 20_100 * state.Day
	key := nameKey(chooseHour(day*state.Day, day), "orders")
	for _, keys := range []KeyRange{FindKeys(day+2, 0, now), FindKeys(math.MinInt32, (day+1)*state.Day, now)} {
		if !keys.BeginsAfter(key) || key >= keys.Start {
			t.Errorf("the keys %+v have %s; want them to begin after it", keys, key)
		}
	}
}
