package activity

import (
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/state"
)

// sortAndTrim is the trimmed mean as it is defined, of the beacons that count, over at least n seconds.
func sortAndTrim(p *site, heard []Reading, floor state.Decimal, n int, counts func(*Beacon) bool) state.Decimal {
	bySecond := map[state.Time]state.Decimal{}
	for _, r := range heard {
		if best, known := bySecond[r.At]; counts(&p.beacons[r.Beacon]) && (!known || p.scaledStrength(&r) > best) {
			bySecond[r.At] = max(floor, p.scaledStrength(&r))
		}
	}
	values := slices.Repeat([]state.Decimal{floor}, max(0, n-len(bySecond)))
	for _, v := range bySecond {
		values = append(values, v)
	}
	slices.Sort(values)
	values = values[len(values)/5 : len(values)-len(values)/5]
	var sum state.Decimal
	for _, v := range values {
		sum += v
	}
	return sum / state.Decimal(len(values))
}

// drawWindow has up to ten beacons in four zones, each heard for a part of the time.
func drawWindow(random *rand.Rand) (p *site, heard []Reading, ranges []signalRange) {
	p = &site{lossy: random.IntN(4) > 0}
	for b := range 1 + random.IntN(1+random.IntN(10)) {
		p.beacons = append(p.beacons, Beacon{Zone: "abcd"[random.IntN(4):][:1], Enter: state.Decimal(-72+random.IntN(5)) * state.One, Exit: -76 * state.One})
		ranges = append(ranges, signalRange{})
		loud, noise, from := -95+random.IntN(40), 1+random.IntN(12), random.IntN(windowSeconds)*random.IntN(2)
		for second := from; second < windowSeconds && (second == from || random.IntN(30) > 0); second++ {
			r := Reading{At: state.Time(second) * state.Second, Beacon: int64(b), RSSI: state.Decimal(loud+random.IntN(noise)) * state.One}
			heard = append(heard, r)
			ranges[b].count++
		}
	}
	slices.SortStableFunc(heard, func(a, b Reading) int { return int(a.At - b.At) })
	return p, heard, ranges
}

func TestShortcutsAgreeWithSorting(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		p, heard, ranges := drawWindow(random)
		strength := sortAndTrim(p, heard, -1000*state.One, 0, func(*Beacon) bool { return true })
		for _, threshold := range []state.Decimal{0, state.One, strength, strength + 1} {
			if got := p.reachesStrength(heard, threshold); got != (strength >= threshold) {
				t.Fatalf("reachesStrength(%v, %s) = %t; the strength is %s", heard, threshold, got, strength)
			}
		}
		if got := p.staysAboveExit(heard, p.measureRanges(nil, heard)); got != (strength >= 0) {
			t.Fatalf("staysAboveExit(%v) = %t; the strength is %s", heard, got, strength)
		}
		means, want := map[string]state.Decimal{}, p.beacons[0].Zone
		for _, b := range p.beacons {
			means[b.Zone] = sortAndTrim(p, heard, unheardStrength, p.expectedReadings(heard, ranges), func(o *Beacon) bool { return o.Zone == b.Zone })
			if means[b.Zone] > means[want] || means[b.Zone] == means[want] && b.Zone < want {
				want = b.Zone
			}
		}
		current := "abcd"[random.IntN(4):][:1]
		if here, known := means[current]; known && here > unheardStrength && means[want] < here+zoneHysteresis {
			want = current
		}
		if got := p.strongestZone(heard, p.measureRanges(nil, heard), current); got != want {
			t.Fatalf("strongestZone(%v, %s) = %s; want %s of %v", heard, current, got, want, means)
		}
	}
}
