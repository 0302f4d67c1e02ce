package journal

import (
	"math"
	"testing"

	"anabranch.dev/state"
)

// The days lie around those on which hours gain a digit, and around the last hour.
func TestFirstKeyPrecedesEveryKeyOfItsDays(t *testing.T) {
	days := []int64{0, 1, 5, 4_166, 4_168, 20_000, 20_001, 41_666, 41_668}
	for _, written := range days {
		for _, day := range append(days, -400) {
			now := state.Time(written) * state.Day
			key := nameKey(chooseHour(now, day), "orders")
			for _, firstDay := range []int64{day, day - 3, math.MinInt32} {
				for _, since := range []state.Time{now, now - DaysKept*state.Day} {
					if first := FindFirstKey(firstDay, since); key < first {
						t.Errorf("the keys from day %d on begin at %s, and lack %s with an entry of day %d", firstDay, first, key, day)
					}
				}
			}
		}
	}
}

func TestFirstKeyFollowsEarlierKeys(t *testing.T) {
	const day = 20_000
	key := nameKey(chooseHour(day*state.Day, day), "orders")
	for _, first := range []string{FindFirstKey(day+2, 0), FindFirstKey(math.MinInt32, (day+1)*state.Day)} {
		if key >= first {
			t.Errorf("the keys from %s on have %s; want them to begin after it", first, key)
		}
	}
}
