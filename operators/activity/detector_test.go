package activity

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// walk is what a device heard, and where it really was at each reading.
type walk struct {
	Track
	survey reference.Survey
	zones  []string
}

func (w *walk) hearBeacon(at state.Time, beacon int, rssi state.Decimal, zone string) {
	w.Readings, w.zones = append(w.Readings, Reading{At: at, Beacon: int64(beacon), RSSI: rssi}), append(w.zones, zone)
}

func (w *walk) siteAt(level uint8, surveyed bool) *site {
	if surveyed {
		return w.newSite(&w.survey, level)
	}
	return w.newSite(nil, level)
}

// shareRight is the share of the seconds with a ping in which the right zone is chosen.
func shareRight(walks []*walk, level uint8, surveyed bool) float64 {
	var right, all float64
	for _, w := range walks {
		at, m := w.siteAt(level, surveyed), Detector{}
		for i, r := range w.Readings {
			if i+1 < len(w.Readings) && w.Readings[i+1].At == r.At {
				continue
			}
			if r.At-m.Last > exitDelay {
				m = Detector{Began: r.At}
			}
			m.Last = r.At
			heard := w.Readings[firstReadingAt(w.Readings, max(m.Began, r.At-smoothingWindow+1)) : i+1]
			m.Zone = m.chooseZone(at, heard, at.measureRanges(nil, heard))
			if all++; m.Zone == w.zones[i] {
				right++
			}
		}
	}
	return right / all
}

// The simulated shop has 3 by 2 zones of 6 by 6 m, with a beacon above the middle of each.
const shopZones = 6

// shopSignal is a beacon's mean strength at an offset from the middle of a zone.
func shopSignal(beacon, zone int, x, y float64) state.Decimal {
	x, y = x+6*float64(zone%3-beacon%3), y+6*float64(zone/3-beacon/3)
	return state.Decimal((-50 - 11*math.Log10(x*x+y*y+4)) * float64(state.One))
}

func newShop() *walk {
	w, e := &walk{}, &event.Survey{}
	for zone := range shopZones {
		w.addBeacon(reference.BeaconRow(fmt.Sprint("b", zone)), &event.Beacon{Zone: fmt.Sprint(zone)})
		for _, at := range [][2]float64{{-1.5, -1.5}, {-1.5, 1.5}, {1.5, -1.5}, {1.5, 1.5}} {
			spot := event.SurveySpot{Zone: fmt.Sprint(zone)}
			for b := range shopZones {
				spot.Heard = append(spot.Heard, event.BeaconHeard{Beacon: fmt.Sprint("b", b), RSSI: shopSignal(b, zone, at[0], at[1])})
			}
			e.Spots = append(e.Spots, spot)
		}
	}
	w.survey = reference.CompileSurvey(e)
	return w
}

// walkShop stands at 60 places for a minute each. A share of the pings arrives, with noise of 5 dB.
func walkShop(share float64) []*walk {
	w, r := newShop(), rand.New(rand.NewPCG(1, 0))
	for minute := range state.Time(60) {
		zone, x, y := r.IntN(shopZones), 5*r.Float64()-2.5, 5*r.Float64()-2.5
		for i := range 60 * shopZones {
			if b := i % shopZones; r.Float64() < share {
				noise := state.Decimal(5 * r.NormFloat64() * float64(state.One))
				w.hearBeacon((1+minute)*state.Minute+state.Time(i/shopZones)*state.Second, b, shopSignal(b, zone, x, y)+noise, fmt.Sprint(zone))
			}
		}
	}
	return []*walk{w}
}

// walkLibrary turns each fold of TestZonesOverTime into pings, of which a share arrives.
func walkLibrary(rows []row, share float64) (walks []*walk) {
	of, r := folds(rows), rand.New(rand.NewPCG(1, 0))
	for fold := range 10 {
		survey, mostly := train(rows, of, fold)
		w := &walk{survey: survey}
		for b, name := range survey.Beacons {
			w.addBeacon(name, &event.Beacon{Zone: mostly[b]})
		}
		for i, one := range rows {
			if of[i] != fold || i > 0 && one.at.Equal(rows[i-1].at) {
				continue
			}
			for b, rssi := range one.rssi {
				if rssi > -maxAttenuation && r.Float64() < share {
					w.hearBeacon(state.TimeOf(one.at), b, rssi, one.zone)
				}
			}
		}
		walks = append(walks, w)
	}
	return walks
}

type zoneCase struct {
	name  string
	walks []*walk
}

func zoneCases(t *testing.T) []zoneCase {
	t.Helper()
	rows := library(t)
	return []zoneCase{
		{"library, all pings", walkLibrary(rows, 1)}, {"library, half", walkLibrary(rows, 0.5)},
		{"shop, all pings", walkShop(1)}, {"shop, half", walkShop(0.5)}, {"shop, a fifth", walkShop(0.2)},
	}
}

func TestSurveyHelpsWithSparsePings(t *testing.T) {
	for _, c := range zoneCases(t) {
		plain, surveyed := shareRight(c.walks, feature.LossyPings, false), shareRight(c.walks, feature.LossyPings, true)
		t.Logf("%s: without a survey %.3f (level 3: %.3f), with one %.3f (%.3f)", c.name,
			plain, shareRight(c.walks, 3, false), surveyed, shareRight(c.walks, 3, true))
		if surveyed <= plain || surveyed < 0.65 {
			t.Errorf("%s: want at least 0.65 with a survey, and more than without", c.name)
		}
	}
}

// movedByOneLoss lists the cases in which a device that stands still changes its zone because
// one ping of the nearest beacon is lost. Beacons send together or one after the other.
func movedByOneLoss(level uint8, surveyed bool) (cases []string) {
	for _, period := range []int{1, 2, 3, 5, 6, 9} {
		for stagger := range 2 {
			for lost := 1; lost < 8; lost++ {
				w := newShop()
				for i := range 12 * period * shopZones {
					if s, b := i/shopZones, i%shopZones; s%period == b*stagger%period && (b != 0 || s != lost*period) {
						w.hearBeacon(state.Time(1+s)*state.Second, b, shopSignal(b, 0, 1.5, 1.5), "0")
					}
				}
				stays := w.Detector.consumeReadings(w.siteAt(level, surveyed), w.Readings, w.lastHeard(), nil)
				if len(stays) != 2 || stays[1].Zone != "0" {
					cases = append(cases, fmt.Sprintf("every %d s, %d s apart, ping %d", period, stagger, lost))
				}
			}
		}
	}
	return cases
}

func TestOneLostPingMovesNobody(t *testing.T) {
	for _, surveyed := range []bool{false, true} {
		t.Logf("survey %v: moved in %d cases at level 3", surveyed, len(movedByOneLoss(3, surveyed)))
		if cases := movedByOneLoss(feature.LossyPings, surveyed); len(cases) > 0 {
			t.Errorf("survey %v: moved in %q", surveyed, cases)
		}
	}
}
