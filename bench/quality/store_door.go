package main

import (
	"fmt"
	"math"
	"slices"
	"time"
)

const (
	noisyDoorMissRate  = 0.03
	cleanDoorMissRate  = 0.02
	shieldedRate       = 0.05 // of departing tags, which a bag or a body makes as faint as a stray
	secondSightingRate = 0.50
	decimalCommaRate   = 0.05 // of RSSI values

	displayPlaces      = 70
	exchangedPerDay    = 14
	minStraysPerDay    = 5 // per garment on display
	maxStraysPerDay    = 45
	carriedPastPercent = 4 // of departures
)

// signal is a distribution of sightings. A tag draws its level once, and each sighting varies around the level.
type signal struct {
	level, levelSpread, readSpread float64 // dBm, and standard deviations in dB
	counts                         []int
}

var (
	departureSignal = signal{-54, 5, 2, []int{1, 2, 3, 4, 5, 6, 6, 7, 8, 9, 10, 12}}
	shieldedSignal  = signal{-68, 4, 2, []int{1, 1, 2, 3}}
	carriedSignal   = signal{-69, 4, 2, []int{1, 1, 2, 3}}
	displaySignal   = signal{-73, 3, 2.5, []int{1, 1, 1, 1, 1, 1, 1, 1, 2, 3}}
)

func (s signal) drawLevel(r random) float64 { return s.level + s.levelSpread*r.NormFloat64() }

func (s signal) drawSighting(r random, level float64) sighting {
	return sighting{int(math.Round(level + s.readSpread*r.NormFloat64())), drawFrom(r, s.counts)}
}

func (s sighting) buildJSON(tag *garment) object {
	return object{"epc": tag.epc, "rssi_dbm": s.rssi, "count": s.count}
}

func (g *storeGenerator) doorMissRate() float64 {
	if g.isNoisy {
		return noisyDoorMissRate
	}
	return cleanDoorMissRate
}

// passDoor carries goods through the door.
func (g *storeGenerator) passDoor(at time.Duration, kind string, missRate float64, goods []*garment) {
	var passages []happening
	for _, tag := range goods {
		h := happening{at: at, kind: kind, tag: tag}
		switch {
		case g.happens(missRate):
			h.detail = "missed by the door"
		case g.happens(shieldedRate):
			h.detail, h.reads = "shielded", g.drawPassage(shieldedSignal)
		default:
			h.reads = g.drawPassage(departureSignal)
		}
		passages = append(passages, h)
	}
	g.reportAtDoor(passages...)
}

func (g *storeGenerator) drawPassage(s signal) []sighting {
	level := s.drawLevel(g.random)
	reads := []sighting{s.drawSighting(g.random, level)}
	if g.happens(secondSightingRate) {
		reads = append(reads, s.drawSighting(g.random, level))
	}
	return reads
}

// reportAtDoor records happenings of one time. The reader sends one report for each second.
func (g *storeGenerator) reportAtDoor(together ...happening) {
	g.journal = append(g.journal, together...)
	for second := 0; ; second++ {
		at := together[0].at + time.Duration(second)*time.Second
		var reads []object
		for _, h := range together {
			if second < len(h.reads) {
				read := h.reads[second].buildJSON(h.tag)
				read["time"] = seasonStart.Add(at)
				if g.isNoisy && g.happens(decimalCommaRate) {
					read["rssi_dbm"] = fmt.Sprint(h.reads[second].rssi, ",00")
				}
				reads = append(reads, read)
			}
		}
		if len(reads) == 0 {
			return
		}
		g.addPromptMessage(at, "tags.read", object{"reader": "door", "reads": reads})
	}
}

// display is a garment that hangs near the exit. It is ordinary stock, so it can be bought or stolen.
type display struct {
	tag    *garment
	level  float64
	perDay int           // stray reads
	until  time.Duration // when it was taken
}

func (g *storeGenerator) findDisplay(tag *garment) *display {
	if i := slices.IndexFunc(g.displays, func(d *display) bool { return d.tag == tag }); i >= 0 {
		return g.displays[i]
	}
	return nil
}

func (g *storeGenerator) planStrays(d int) {
	g.schedule(dayStart(d)+opensAt-time.Hour, g.arrangeDisplays)
	for range g.departures * carriedPastPercent / 100 {
		g.schedule(g.drawOpenTime(d), func(at time.Duration) {
			tag := drawFrom(g.random, g.floor)
			g.reportAtDoor(happening{at: at, kind: carriedPast, tag: tag, reads: g.drawPassage(carriedSignal)})
		})
	}
}

// arrangeDisplays exchanges some garments, fills the empty places, and plans the day's stray reads.
func (g *storeGenerator) arrangeDisplays(at time.Duration) {
	g.displays = slices.DeleteFunc(g.displays, func(d *display) bool { return d.until <= at })
	g.Shuffle(len(g.displays), func(i, j int) { g.displays[i], g.displays[j] = g.displays[j], g.displays[i] })
	g.displays = g.displays[min(exchangedPerDay, len(g.displays)):]
	for len(g.displays) < displayPlaces {
		if tag := drawFrom(g.random, g.floor); g.findDisplay(tag) == nil {
			perDay := minStraysPerDay + g.IntN(maxStraysPerDay-minStraysPerDay+1)
			g.displays = append(g.displays, &display{tag, displaySignal.drawLevel(g.random), perDay, never})
			g.noteFact(at, putOnDisplay, tag, "")
		}
	}
	for _, d := range g.displays {
		for range d.perDay {
			g.schedule(g.drawOpenTime(int(at/day)), func(at time.Duration) { g.readDisplay(at, d) })
		}
	}
}

func (g *storeGenerator) readDisplay(at time.Duration, d *display) {
	if at < d.until {
		reads := []sighting{displaySignal.drawSighting(g.random, d.level)}
		g.reportAtDoor(happening{at: at, kind: strayRead, tag: d.tag, reads: reads})
	}
}
