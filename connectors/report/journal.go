package report

import (
	"math"

	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics/journal"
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

// journalScan turns the lines of a journal into the facts of one scan. A year has millions, so it reuses one fact for all of them.
type journalScan struct {
	*scan
	stage    string
	isWanted [math.MaxUint8 + 1]bool // by kind
	texts    journal.Texts           // of products, that the question needs
	addEntry func(j *journalScan, e *journal.Entry, lines []journal.Line)
	flush    func() // if set, follows the last entry

	canCountTotals bool  // addEntry also counts in [row.total], which saves the totals a scan of the journal
	totals         *scan // that has those rows, if the totals are not the sums of the rows

	fact    fact
	entries int64        // read so far
	area    journal.Area // of the entry

	firstDay, lastDay int64 // that an entry's origin can have if a line is in the period
	dates             map[int64]string
	day               int64 // of the fact
	isInPeriod        bool  // whether that day is in the question's period
}

// addJournalScan has a scan call addEntry for some kinds of one journal. Whoever keeps a text of an entry or a line must clone it.
func (s *scan) addJournalScan(addEntry func(j *journalScan, e *journal.Entry, lines []journal.Line), kinds ...journal.Kind) {
	const zonesApart = 2 // days
	j := &journalScan{scan: s, stage: findStage(kinds[0]), addEntry: addEntry, texts: s.listProductTexts(),
		day: math.MinInt64, firstDay: math.MinInt32, lastDay: math.MaxInt32, dates: map[int64]string{}}
	if day, isSet := reference.ParseDay(s.From); isSet {
		j.firstDay = day - zonesApart
	}
	if day, isSet := reference.ParseDay(s.To); isSet {
		j.lastDay = day + zonesApart
	}
	for _, kind := range kinds {
		j.isWanted[kind] = true
	}
	s.journal = j
}

// listProductTexts returns what the question and the token need to know of a product.
func (q *query) listProductTexts() (texts journal.Texts) {
	for d, text := range productTexts {
		if q.uses(d) {
			texts |= text
		}
	}
	if q.Brands != nil {
		texts |= journal.TextBrand
	}
	return texts
}

func (j *journalScan) wantsEntry(e *journal.Entry) bool {
	return j.isWanted[e.Kind] && j.firstDay <= e.Day && e.Day <= j.lastDay
}

func (j *journalScan) readEntry(e *journal.Entry, lines []journal.Line) {
	j.entries++
	j.area = e.Area
	j.fact[byOrigin], j.fact[byChannel], j.fact[byCurrency] = e.Origin, e.Channel, e.Currency
	j.addEntry(j, e, lines)
}

// describePlaceAndDay gives the fact the place and the day of a line. place is [byOrigin] or [byFulfiller].
func (j *journalScan) describePlaceAndDay(e *journal.Entry, l *journal.Line, place dimension) {
	j.fact[byFulfiller] = l.Location
	j.fact[byPlace] = j.fact[place]
	if place == byOrigin {
		j.setDay(e.Day)
	} else {
		j.setDay(l.Day)
	}
}

// productTexts has the dimensions that [journalScan.describeProduct] sets.
var productTexts = map[dimension]journal.Texts{
	bySKU: journal.TextSKU, byBrand: journal.TextBrand, byCategory: journal.TextCategory, byStyle: journal.TextStyle,
}

func (j *journalScan) describeProduct(l *journal.Line) {
	f := &j.fact
	f[bySKU], f[byBrand], f[byCategory], f[byStyle] = l.SKU, l.Brand, l.Category, l.Style
}

// describeLine completes the fact of a line.
func (j *journalScan) describeLine(e *journal.Entry, l *journal.Line, place dimension) *fact {
	j.describePlaceAndDay(e, l, place)
	if j.texts != 0 {
		j.describeProduct(l)
	}
	return &j.fact
}

// ensureRowOfLine is [scan.ensureRow] for the line that was described last, whose day has been checked already.
func (j *journalScan) ensureRowOfLine() *row {
	j.deriveDimensions(&j.fact)
	if !j.isInPeriod || !j.passesFilters(&j.fact, nil) || j.isTooLarge() {
		return nil
	}
	x := j.openRow(&j.fact)
	if j.totals != nil && x.total == nil {
		x.total = j.totals.openRow(&j.fact)
	}
	return x
}

func (j *journalScan) setDay(day int64) {
	if day != j.day {
		j.changeDay(day)
	}
}

func (j *journalScan) changeDay(day int64) {
	date, isKnown := j.dates[day]
	if !isKnown {
		date = reference.FormatDay(day)
		j.dates[day] = date
	}
	j.day, j.fact[byDay] = day, date
	j.isInPeriod = j.hasDay(date)
}
