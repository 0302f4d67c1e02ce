package notation

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"anabranch.dev/state"
)

func TestParseTime(t *testing.T) {
	for text, want := range map[string]state.Time{
		"1970-01-01T00:00:00.000001Z": 1, "2026-11-21T09:00:00Z": 1795251600_000000, "2026-11-21T17:00:00.5+08:00": 1795251600_500000,
		"2026-11-21T09:00:00.1234567Z": 1795251600_123456, "9999-12-31T23:59:59Z": 253402300799_000000,
		"2026-11-21 12:00:00 +0300 +03": 1795251600_000000, "2026-11-21 17:00:00 GMT+08:00": 1795251600_000000, "1.7952516E9": 1795251600_000000,
	} {
		if got, ok := ParseTime([]byte(text)); !ok || got != want {
			t.Errorf("ParseTime(%q) = %d, %v; want %d", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "1970-01-01T00:00:00Z", "1969-12-31T23:59:59Z", "9999-12-31T23:59:59-01:00", "2026-11-21", "2026-11-21 09:00:00 CST",
		"2026-11-21T09:00:00", "2026-11-21T9:00:00Z", "20261121090000", "2026-11-21T24:00:00Z", "2026-02-30T00:00:00Z", "20261121", "202611210900", "46347.375", "9795251600",
		"1.79525E+12", "1.8E+09"} {
		if got, ok := ParseTime([]byte(text)); ok || got != 0 {
			t.Errorf("ParseTime(%q) = %d, %v; want none", text, got, ok)
		}
	}
}

func TestAppendWallWritesWhatGoDoes(t *testing.T) {
	const year10000 = 253402300800 * state.Second
	times := []state.Time{math.MinInt64, -1, 0, 1, 10, 100_000, 999_999, state.Day - 1, year10000 - 1, year10000, math.MaxInt64}
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		at := state.Time(random.Int64N(int64(year10000)))
		times = append(times, at, at-at%1000, at-at%state.Second)
	}
	for _, at := range times {
		if got, want := AppendWall([]byte("at "), at), "at "+at.Wall().Format(time.RFC3339Nano); string(got) != want {
			t.Errorf("AppendWall(%d) = %s; want %s", int64(at), got, want)
		}
	}
}
