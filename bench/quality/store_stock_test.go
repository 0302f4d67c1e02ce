package main

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"
	"time"
)

func TestSeedDeterminesStore(t *testing.T) {
	s := noisyStore
	s.days = 1
	if !reflect.DeepEqual(generateStore(1, s).messages, generateStore(1, s).messages) {
		t.Error("one seed gave different messages")
	}
	if reflect.DeepEqual(generateStore(1, s).messages, generateStore(2, s).messages) {
		t.Error("two seeds gave the same messages")
	}
	if !reflect.DeepEqual(generateStore(1, s).journal, generateStore(1, s.withoutPhones()).journal) {
		t.Error("the phones changed what happened to the goods")
	}
	if !reflect.DeepEqual(generateStore(1, s).stays, generateStore(1, s.withPhonesOnly()).stays) {
		t.Error("the goods changed what the phones did")
	}
}

func checkRate(t *testing.T, name string, got fraction, want, tolerance float64) {
	t.Helper()
	if math.Abs(got.share()-want) > tolerance {
		t.Errorf("%s = %v; want %g ± %g", name, got, want, tolerance)
	}
}

func TestNoisyStoreHasItsNoise(t *testing.T) {
	h := generateStore(1, noisyStore.withoutPhones())
	var thefts, missed, faintThefts, strongStrays fraction
	isShown, shownThefts := map[*garment]bool{}, 0
	for _, fact := range h.journal {
		switch fact.kind {
		case stolen, leftPaid, leftLingering, leftDuringOutage:
			thefts.addCase(fact.kind == stolen)
			missed.addCase(len(fact.reads) == 0)
		case strayRead:
			isShown[fact.tag] = true
			strongStrays.addCase(fact.reads[0].rssi > -67)
		}
		if fact.kind == stolen && len(fact.reads) > 0 {
			faintThefts.addCase(fact.reads[0].rssi <= -67)
			if isShown[fact.tag] {
				shownThefts++
			}
		}
	}
	checkRate(t, "thefts", thefts, 0.03, 0.001)
	checkRate(t, "departures that the door missed", missed, noisyDoorMissRate, 0.01)
	if faintThefts.part == 0 || strongStrays.part == 0 || shownThefts == 0 {
		t.Errorf("faint thefts %v, strong strays %v, %d thefts from displays; want some of each",
			faintThefts, strongStrays, shownThefts)
	}
	for d, count := range h.counts {
		var skipped fraction
		for _, isSkipped := range count.isSkipped {
			skipped.addCase(isSkipped)
		}
		checkRate(t, "skipped SKUs", skipped, map[int]float64{incompleteDay: 0.75, lostUploadDay: 0.125}[d], 0.01)
		checkRate(t, "tags that a count read", count.read, handheldReadRate, 0.04)
	}
}

// The truth must follow from the messages, except for the wrong opening figures, the thefts and the losses.
func TestStockFollowsFromMessages(t *testing.T) {
	h := generateStore(1, wrongBookStore)
	book := map[string]int{}
	var prompt fraction
	for _, m := range h.messages {
		var e struct {
			SKU      string
			Quantity int
			Time     time.Time
			Lines    []struct{ SKU string }
		}
		if err := json.Unmarshal(m.text, &e); err != nil {
			t.Fatal(err)
		}
		book[e.SKU] += e.Quantity
		for _, line := range e.Lines {
			book[line.SKU] += map[string]int{"sale.completed": -1, "return.received": 1}[m.typ]
		}
		if m.typ != "sale.completed" {
			continue
		}
		delay := seasonStart.Add(m.arrival).Sub(e.Time)
		inCycle := m.arrival % outageCycle
		isBacklog := inCycle >= outageEnd && inCycle < outageEnd+5*time.Minute
		isInOutage := inCycle >= outageStart && inCycle < outageEnd
		isPrompt := delay < minTillDelay-tillClockLead // only the prompt lane, whose clock is fast, arrives so early
		if !isBacklog {
			prompt.addCase(isPrompt)
		}
		if delay < -tillClockLead || delay > maxTillDelay && !isBacklog || isInOutage {
			t.Errorf("a sale arrives at %s, %v late", formatMoment(m.arrival), delay)
		}
	}
	for _, fact := range h.journal {
		if fact.kind == stolen {
			book[skuName(fact.tag.sku)]--
		}
	}
	var wrong, robbed fraction
	for sku, units := range h.counts[fifthCountDay].units {
		wrong.addCase(h.book[sku] != 0)
		robbed.addCase(h.isRobbed[sku])
		want := units + h.book[sku]
		if h.isRobbed[sku] {
			want++
		}
		if got := book[skuName(sku)]; got != want {
			t.Errorf("%s: the messages add up to %d units; want %d", skuName(sku), got, want)
		}
	}
	checkRate(t, "sales of the prompt lane", prompt, 0.25, 0.04)
	checkRate(t, "SKUs with a wrong book", wrong, 1.0/3, 0.001)
	checkRate(t, "SKUs with a loss", robbed, 0.05, 0.001)
}

func TestPhonesScanAsTheirKind(t *testing.T) {
	h := generateStore(1, scenario{days: 2, hasPhones: true})
	var zeros fraction
	seconds, pings, longestDelay := map[string]int{}, map[string]int{}, map[string]time.Duration{}
	for _, s := range h.stays {
		if s.isPasserBy {
			continue
		}
		seconds[s.kind] += int((s.until - s.from + 2*approach).Seconds())
		pings[s.kind] += len(s.pings)
		for _, p := range s.pings {
			longestDelay[s.kind] = max(longestDelay[s.kind], p.arrival-p.at)
			if s.kind == reportsZero {
				zeros.addCase(p.rssi == 0)
			}
		}
	}
	for kind, want := range map[string]float64{
		scansAlways: 0.9, scansInCycles: 0.3, scansSparsely: 0.027, uploadsLate: 0.9, reportsZero: 0.9,
	} {
		checkRate(t, kind+": pings per second", fraction{pings[kind], seconds[kind]}, want, want/5)
		if isLate := longestDelay[kind] > time.Minute; isLate != (kind == uploadsLate) {
			t.Errorf("%s: the longest delay is %v", kind, longestDelay[kind])
		}
	}
	checkRate(t, "pings with an RSSI of 0", zeros, 0.3, 0.1)
}
