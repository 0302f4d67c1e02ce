package inventory_test

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// oddDays are days on which some of oddZones change their clocks.
var (
	oddDays = []string{"2026-03-08", "2026-03-29", "2026-04-05", "2026-09-06", "2026-09-27", "2026-10-04", "2026-10-25", "2026-11-01",
		"2028-12-31", "2011-12-30", "2010-11-07"}
	oddZones = []string{"UTC", "Europe/Berlin", "America/New_York", "America/Santiago", "America/Havana", "America/St_Johns", "Asia/Kathmandu",
		"Australia/Lord_Howe", "Pacific/Chatham", "Pacific/Kiritimati", "Pacific/Pago_Pago", "Pacific/Apia", "Antarctica/Troll"}
	oddClocks = []string{"", "00:00", "00:30", "01:45", "02:00", "02:15", "02:30", "03:00", "09:00", "18:00", "23:30", "23:59", "24:00"}
)

// shop is a location as the oracle sees it, which uses only package time and floating-point numbers.
type shop struct {
	event.Location
	clocks *time.Location
	units  int64
}

func (s *shop) isOpen(t time.Time) bool {
	local := t.In(s.clocks)
	clock, day := local.Format("15:04"), time.Date(local.Year(), local.Month(), local.Day(), 0, 0, 0, 0, time.UTC)
	switch {
	case s.Opens == "" || s.Closes == "" || s.Opens == s.Closes:
	case s.Opens > s.Closes && clock < s.Closes:
		day = day.AddDate(0, 0, -1)
	case clock < s.Opens, s.Opens < s.Closes && clock >= s.Closes:
		return false
	}
	return !slices.Contains(s.Closed, day.Format(time.DateOnly)) && !slices.Contains(s.Closed, strings.ToLower(day.Format("Mon")))
}

// findChange tries every minute of 10 days, which is longer than any of the shops stays as it is before a change.
func (s *shop) findChange(from time.Time) state.Time {
	open := s.isOpen(from)
	for t := from.Truncate(time.Minute).Add(time.Minute); t.Sub(from) < 10*24*time.Hour; t = t.Add(time.Minute) {
		if s.isOpen(t) != open {
			return state.TimeOf(t)
		}
	}
	return 0
}

func (s *shop) measureMetres(to *inventory.Position) float64 {
	radians := func(d state.Decimal) float64 { return float64(d) / float64(state.One) * math.Pi / 180 }
	h := math.Pow(math.Sin(radians(s.Lat-to.Lat)/2), 2) + math.Cos(radians(s.Lat))*math.Cos(radians(to.Lat))*math.Pow(math.Sin(radians(s.Lon-to.Lon)/2), 2)
	return 2 * 6_371_000 * math.Asin(math.Sqrt(h))
}

func pickOne[T any](random *rand.Rand, list []T) T { return list[random.IntN(len(list))] }

// randomPosition is anywhere on earth, or close to the date line.
func randomPosition(random *rand.Rand) *inventory.Position {
	if random.IntN(2) == 0 {
		return &inventory.Position{Lat: state.Decimal(random.Int64N(180e6) - 90e6), Lon: state.Decimal(random.Int64N(360e6) - 180e6)}
	}
	return &inventory.Position{Lat: state.Decimal(random.Int64N(1e6)), Lon: state.Decimal((180e6 - random.Int64N(1e6)) * (1 - 2*random.Int64N(2)))}
}

func randomShop(t *testing.T, random *rand.Rand, zones fs.FS, name string, day time.Time) *shop {
	at := randomPosition(random)
	s := &shop{units: random.Int64N(4), Location: event.Location{Location: name, Lat: at.Lat, Lon: at.Lon, Timezone: pickOne(random, oddZones),
		Kind: pickOne(random, []string{"store", "store", "store", "", "web", "warehouse"}), Opens: pickOne(random, oddClocks), Closes: pickOne(random, oddClocks)}}
	for range random.IntN(4) {
		closed := day.AddDate(0, 0, random.IntN(7)-3)
		s.Closed = append(s.Closed, strings.ToLower(closed.Format(pickOne(random, []string{"Mon", time.DateOnly}))))
	}
	data, err := fs.ReadFile(zones, s.Timezone)
	if err == nil {
		s.clocks, err = time.LoadLocationFromTZData(s.Timezone, data)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestNearestOpenPlaceEqualsBruteForce(t *testing.T) {
	tier.Require(t, tier.Full)
	zones, err := zip.OpenReader("../../internal/lib/timezone/zoneinfo.zip") // the host's may be of another year
	if err != nil {
		t.Fatal(err)
	}
	defer zones.Close()
	listed := 0
	for seed := range 2 * len(oddDays) {
		random, rig, shops := rand.New(rand.NewPCG(uint64(seed), 37)), newRigAt(t, 6), map[string]*shop{}
		day, err := time.Parse(time.DateOnly, oddDays[seed%len(oddDays)])
		if err != nil {
			t.Fatal(err)
		}
		for i := range 40 {
			s := randomShop(t, random, zones, fmt.Sprint("shop-", i), day)
			shops[s.Location.Location] = s
			bookEvent(t, rig, "location", &s.Location, 0, 0)
			bookEvent(t, rig, "stock.counted", &event.StockCounted{SKU: sku, Location: s.Location.Location, Quantity: s.units}, 0, 0)
		}
		bookEvent(t, rig, "stock.counted", &event.StockCounted{SKU: sku, Location: "undescribed", Quantity: 9}, 0, 0)
		for i := range 60 {
			at := day.Add(time.Duration(random.IntN(4*36)-4*18)*15*time.Minute + time.Duration(random.IntN(3)-1)*time.Microsecond)
			q := &inventory.StockQuestion{Near: randomPosition(random), Open: i > 0, Quantity: random.Int64N(4), At: state.TimeOf(at)}
			answer, err := rig.Query("inventory", "stock", sku, q)
			if err != nil {
				t.Fatal(err)
			}
			if places := answer.(*inventory.StockAnswer).Places; q.Open {
				checkOpenPlaces(t, places, shops, q)
				listed += len(places)
			} else {
				checkHours(t, places, shops, at)
			}
			if t.Failed() {
				t.Fatalf("seed %d, question %+v", seed, q)
			}
		}
	}
	if listed < 5000 {
		t.Errorf("only %d open places were listed", listed)
	}
}

func checkOpenPlaces(t *testing.T, places []inventory.StockPlace, shops map[string]*shop, q *inventory.StockQuestion) {
	var got, want []*shop
	for _, s := range shops {
		if s.units >= max(1, q.Quantity) && s.Kind != "web" && s.Kind != "warehouse" && s.isOpen(q.At.Wall()) {
			want = append(want, s)
		}
	}
	slices.SortFunc(want, func(a, b *shop) int { return int(a.measureMetres(q.Near) - b.measureMetres(q.Near)) })
	for _, p := range places {
		got = append(got, shops[p.Location])
	}
	// Distances are whole metres, so two places may swap if they are all but equally far.
	if !slices.EqualFunc(got, want, func(a, b *shop) bool {
		return slices.Contains(want, a) && math.Abs(a.measureMetres(q.Near)-b.measureMetres(q.Near)) < 3
	}) {
		t.Errorf("open places = %+v; want %+v", places, want)
	}
}

func checkHours(t *testing.T, places []inventory.StockPlace, shops map[string]*shop, at time.Time) {
	for _, p := range places {
		s := shops[p.Location]
		if s == nil {
			continue
		}
		want := inventory.PlaceHours{Open: s.isOpen(at), Timezone: s.Timezone, LocalTime: at.In(s.clocks).Format("2006-01-02T15:04-07:00"), OpensAt: s.findChange(at)}
		if want.Open {
			want.OpensAt, want.ClosesAt = 0, want.OpensAt
		}
		if *p.Hours != want {
			t.Errorf("hours of %+v = %+v; want %+v", s.Location, *p.Hours, want)
		}
		checkChanges(t, s, at.Add(-24*time.Hour))
	}
}

// checkChanges walks through the days around a change of the clocks, minute by minute.
func checkChanges(t *testing.T, s *shop, from time.Time) {
	var zones reference.TimeZones
	var change state.Time
	for at := from.Truncate(time.Minute); at.Sub(from) < 48*time.Hour; at = at.Add(time.Minute) {
		now, open := state.TimeOf(at), s.isOpen(at)
		if now == change || at.Equal(from.Truncate(time.Minute)) {
			change = s.findChange(at)
		} else if at.Minute()%15 != 0 {
			continue
		}
		opens, closes := zones.NextHours(&s.Location, now)
		if got := zones.NextChange(&s.Location, now); got != change || zones.IsOpen(&s.Location, now) != open || (opens <= now) != open || closes <= now {
			t.Errorf("%+v at %s: hours %s to %s, next change %s; want open=%t until %s", s.Location, now, opens, closes, got, open, change)
			return
		}
	}
}

// The log time of a quiet group stands still, and an asker's clock may be slow.
func TestHoursFollowTheLaterClock(t *testing.T) {
	rig := newRigAt(t, 6)
	bookEvent(t, rig, "stock.counted", &event.StockCounted{SKU: sku, Location: "a", Quantity: 1}, 0, 0)
	for _, ahead := range []state.Time{-state.Hour, state.Hour} {
		answer, err := rig.Query("inventory", "stock", sku, &inventory.StockQuestion{Open: true, Now: rig.Now() + ahead})
		if err != nil {
			t.Fatal(err)
		}
		if got, want := answer.(*inventory.StockAnswer).At, rig.Now()+max(0, ahead); got != want {
			t.Errorf("hours are told for %s; want %s", got, want)
		}
	}
}

// Each location differs from the first in one field, and they are more than an answer remembers.
func TestEachPlaceOfAnAnswerHasItsOwnHours(t *testing.T) {
	rig, at := newRigAt(t, 7), state.TimeOf(time.Date(2026, 11, 20, 12, 0, 0, 0, time.UTC)) // a Friday
	locations := []event.Location{
		{Opens: "09:00", Closes: "18:00", Timezone: "UTC"},
		{Opens: "13:00", Closes: "18:00", Timezone: "UTC"},
		{Opens: "09:00", Closes: "18:00", Timezone: "Europe/Berlin"},
		{Opens: "09:00", Closes: "18:00", Timezone: "UTC", Closed: []string{"fri"}},
	}
	for minute := range 10 {
		locations = append(locations, event.Location{Opens: "09:00", Closes: fmt.Sprint("19:0", minute), Timezone: "UTC"})
	}
	locations = append(locations, locations...)
	for i := range locations {
		l := &locations[i]
		l.Location, l.Kind, l.Groups = fmt.Sprintf("shop-%02d", i), "store", []string{fmt.Sprint("only-", i)}
		bookEvent(t, rig, "location", l, 0, 0)
		bookEvent(t, rig, "stock.counted", &event.StockCounted{SKU: sku, Location: l.Location, Quantity: 1}, 0, 0)
	}
	listPlaces := func(group string) []inventory.StockPlace {
		answer, err := rig.Query("inventory", "stock", sku, &inventory.StockQuestion{At: at, LocationGroup: group})
		if err != nil {
			t.Fatal(err)
		}
		return answer.(*inventory.StockAnswer).Places
	}
	all := listPlaces("")
	for i, l := range locations {
		got, want := *all[i].Hours, *listPlaces(l.Groups[0])[0].Hours
		if got != want {
			t.Errorf("hours of %s = %+v among all; want %+v, as by itself", l.Location, got, want)
		}
	}
}
