package report

import (
	"math"
	"unsafe"

	"anabranch.dev/operators"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// The stages of the two journals.
const (
	stageOfTrade      = "trade"
	stageOfFulfilment = "fulfilment"
)

// findStage returns the stage whose journal has the entries of a kind.
func findStage(kind journal.Kind) string {
	if kind.IsAboutFulfilment() {
		return stageOfFulfilment
	}
	return stageOfTrade
}

// journalScan reads the lines of the journal of trade. A year has millions, so it reuses one fact for all of them,
// and skips whole entries where it can.
type journalScan struct {
	*scan
	fact    fact
	entries int64 // read so far

	firstDay, lastDay int64 // that an entry's origin can have if a line is in the period
	dates             map[int64]string
	day               int64 // of the fact
	isInPeriod        bool  // whether that day is in the question's period

	queue salesQueue
}

// readJournal returns the function that calls fn for some kinds of one journal. fn moves the reader through their lines.
func readJournal(s *scan, fn func(j *journalScan, r *journal.Reader), kinds ...journal.Kind) readKey {
	const zonesApart = 2 // days
	j := &journalScan{scan: s, firstDay: math.MinInt64, lastDay: math.MaxInt64, dates: map[int64]string{}}
	if day, isSet := reference.ParseDay(s.From); isSet {
		j.firstDay = day - zonesApart
	}
	if day, isSet := reference.ParseDay(s.To); isSet {
		j.lastDay = day + zonesApart
	}
	var isWanted [math.MaxUint8 + 1]bool
	for _, kind := range kinds {
		isWanted[kind] = true
	}
	r := new(journal.Reader)
	read := readRowsOf(s.plan, findStage(kinds[0]), "pages", func(_ operators.Reader, page *journal.Page) {
		// A copy would cost a year's report a tenth of its time. The page's memory is reused afterwards, so whoever
		// keeps one of its texts must clone it.
		packed := unsafe.String(unsafe.SliceData(page.Packed), len(page.Packed))
		for *r = *journal.NewReader(packed); r.NextEntry(); {
			if e := &r.Entry; isWanted[e.Kind] && j.firstDay <= e.Day && e.Day <= j.lastDay {
				j.entries++
				j.fact[byOrigin], j.fact[byChannel], j.fact[byCurrency] = e.Origin, e.Channel, e.Currency
				fn(j, r)
			}
		}
		j.queue.addToRows(s)
	})
	keptSince := s.view.Positions()[0].LogTime - state.Time(s.measure.daysKept)*state.Day
	return func(r operators.Reader) error {
		if journal.IsWrittenBefore(r.Key(), keptSince) { // the measure keeps fewer days than the journal
			return nil
		}
		return read(r)
	}
}

// addJournalPass is [readJournal] for a measure that reads another stage first.
func addJournalPass(s *scan, fn func(j *journalScan, r *journal.Reader), kinds ...journal.Kind) {
	s.laterPasses = append(s.laterPasses, pass{findStage(kinds[0]), readJournal(s, fn, kinds...)})
}

// describeLine completes the fact of the reader's line. place is [byOrigin] or [byFulfiller].
func (j *journalScan) describeLine(r *journal.Reader, place dimension) *fact {
	f, l := &j.fact, &r.Line
	f[byFulfiller], f[bySKU], f[byBrand], f[byCategory], f[byStyle] = l.Location, l.SKU, l.Brand, l.Category, l.Style
	f[byPlace] = f[place]
	if place == byOrigin {
		j.setDay(r.Entry.Day)
	} else {
		j.setDay(l.Day)
	}
	return f
}

func (j *journalScan) setDay(day int64) {
	if day == j.day && j.fact[byDay] != "" {
		return
	}
	date, isKnown := j.dates[day]
	if !isKnown {
		date = reference.FormatDay(day)
		j.dates[day] = date
	}
	j.day, j.fact[byDay] = day, date
	j.isInPeriod = j.hasDay(date)
}
