package reference_test

import (
	"math"
	"math/rand/v2"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

const degree = 1_000_000

// haversine is the haversine formula in floating point.
func haversine(lat1, lon1, lat2, lon2 state.Decimal) float64 {
	rad := func(d state.Decimal) float64 { return float64(d) / 1e6 * math.Pi / 180 }
	sin2 := func(x float64) float64 { return math.Sin(x) * math.Sin(x) }
	h := sin2((rad(lat2)-rad(lat1))/2) + math.Cos(rad(lat1))*math.Cos(rad(lat2))*sin2((rad(lon2)-rad(lon1))/2)
	return 2 * reference.EarthRadius * math.Asin(math.Sqrt(min(1, h)))
}

func TestMetresIsTheHaversineFormula(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lat := rapid.Int64Range(-90*degree, 90*degree)
		lon := rapid.Int64Range(-180*degree, 180*degree)
		a, b := state.Decimal(lat.Draw(t, "lat1")), state.Decimal(lon.Draw(t, "lon1"))
		c, d := state.Decimal(lat.Draw(t, "lat2")), state.Decimal(lon.Draw(t, "lon2"))
		if rapid.Bool().Draw(t, "near") {
			c = max(-90*degree, min(90*degree, a+c/100_000))
			d = b + d/100_000
		}
		got, want := reference.Metres(a, b, c, d), haversine(a, b, c, d)
		// Floating point itself loses metres close to the antipode.
		limit := 0.51
		if want > 20_000_000 {
			limit = 20
		}
		if diff := math.Abs(float64(got) - want); diff > limit {
			t.Fatalf("Metres(%v, %v, %v, %v) = %d; want %.2f", a, b, c, d, got, want)
		}
		if back := reference.Metres(c, d, a, b); back != got {
			t.Fatalf("Metres is %d one way and %d the other", got, back)
		}
	})
}

func TestMetresOfKnownPlaces(t *testing.T) {
	for _, c := range []struct {
		name                   string
		lat1, lon1, lat2, lon2 state.Decimal
		want                   int64
	}{
		{"the same point", 39_930_000, 116_450_000, 39_930_000, 116_450_000, 0},
		{"one millionth of a degree north", 0, 0, 1, 0, 0},
		{"ten metres north", 0, 0, 90, 0, 10},
		{"a degree on the equator", 0, 0, 0, 1_000_000, 111_195},
		{"pole to pole", 90_000_000, 0, -90_000_000, 50_000_000, 20_015_115},
		{"over the date line", 0, 179_500_000, 0, -179_500_000, 111_195},
		{"a longitude that wraps", 0, 539_500_000, 0, -179_500_000, 111_195},
		{"a latitude beyond the pole", 95_000_000, 0, 90_000_000, 0, 0},
	} {
		if got := reference.Metres(c.lat1, c.lon1, c.lat2, c.lon2); got != c.want {
			t.Errorf("%s: Metres = %d; want %d", c.name, got, c.want)
		}
	}
}

func FuzzMetres(f *testing.F) {
	f.Add(int64(math.MinInt64), int64(math.MaxInt64), int64(0), int64(math.MinInt64))
	f.Fuzz(func(t *testing.T, a, b, c, d int64) {
		m := reference.Metres(state.Decimal(a), state.Decimal(b), state.Decimal(c), state.Decimal(d))
		if m < 0 || m > 20_015_115 {
			t.Fatalf("Metres(%d, %d, %d, %d) = %d", a, b, c, d, m)
		}
	})
}

func BenchmarkMetres(b *testing.B) {
	for b.Loop() {
		reference.Metres(39_930_000, 116_450_000, 31_230_400, 121_473_700)
	}
}

// Of two points some hundred kilometres around another, what is ranked first is nearer, or
// hardly farther.
func TestRank(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		lat, lon := rapid.Int64Range(-60e6, 60e6).Draw(t, "lat"), rapid.Int64Range(-180e6, 180e6).Draw(t, "lon")
		away := rapid.Int64Range(-3e6, 3e6)
		from := reference.NewPoint(state.Decimal(lat), state.Decimal(lon))
		var metres, rank [2]int64
		for i := range rank {
			there, east := state.Decimal(lat+away.Draw(t, "north")), state.Decimal(lon+away.Draw(t, "east"))
			metres[i], rank[i] = reference.Metres(state.Decimal(lat), state.Decimal(lon), there, east), from.Rank(there, east)
		}
		if rank[0] < rank[1] && metres[0] > metres[1]+metres[1]/10+30 {
			t.Fatalf("%d m is ranked before %d m", metres[0], metres[1])
		}
	})
}

// Stored decisions rest on both giving the same metres.
func TestPositionsAreAsFarAsPoints(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 300_000 {
		lat, lon := state.Decimal(random.Int64N(182*degree)-91*degree), state.Decimal(random.Int64N(362*degree)-181*degree)
		reach := int64(2) << (i % 28) // from 20 cm to half the globe
		lat2, lon2 := lat+state.Decimal(random.Int64N(reach)-reach/2), lon+state.Decimal(random.Int64N(reach)-reach/2)
		p, q := reference.NewPosition(lat, lon), reference.NewPosition(lat2, lon2)
		if got, want := p.MetresTo(&q), reference.Metres(lat, lon, lat2, lon2); got != want {
			t.Fatalf("MetresTo from %v, %v to %v, %v = %d; want %d", lat, lon, lat2, lon2, got, want)
		}
	}
}

func TestDistancesAgreeWithMetres(t *testing.T) {
	var d reference.Distances
	known := reflect.ValueOf(&d).Elem().FieldByName("known")
	random := rand.New(rand.NewPCG(1, 2))
	for range 3 * reference.MaxDistances {
		draw := func() state.Decimal { return state.Decimal(random.IntN(14)) * state.One }
		a, b, c, e := draw(), draw(), draw(), draw()
		if got, want := d.Metres(a, b, c, e), reference.Metres(a, b, c, e); got != want || known.Len() > reference.MaxDistances {
			t.Fatalf("Metres(%s, %s, %s, %s) = %d with %d known; want %d", a, b, c, e, got, known.Len(), want)
		}
	}
}
