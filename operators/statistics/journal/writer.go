package journal

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Ports are what a stage lends its [Writer].
type Ports struct {
	Sender string // differs from that of every other stage

	Journal    operators.Out[Batch]
	Fulfilment operators.Out[Batch]                // for the kinds that say [Kind.IsAboutFulfilment]
	Sums       operators.Out[event.StatisticAdded] // for what the journal can't take
	Locations  operators.Broadcast[event.Location]
	Products   operators.Broadcast[event.Product]
}

// Writer packs entries and sends them. Keep it in [operators.Scratch].
type Writer struct {
	Ports

	// Memory that calls reuse.
	zones   reference.TimeZones
	place   struct{ location, zone string } // that was looked up last
	lines   []Line
	last    lastHead
	head    []byte
	free    []byte // empty, with room for the next batches
	batches operators.Slab[Batch]
	hour    int64
	key     string // of that hour
}

// lastHead is the head of the last entry. Finding a day and packing a head is a third of the work for an order of one
// line, and under load most entries have the origin and the second of the one before.
type lastHead struct {
	origin, channel, currency string
	from                      state.Time // the start of its second
	locations                 operators.BroadcastVersion

	zone   string
	day    int64
	packed []byte // as a text
}

// CountSales counts what has left a location. Below feature.TradeJournal, it goes to the daily sums instead. So
// does a recount, since only those know whether it is needed.
func (w *Writer) CountSales(c operators.Context, s *event.Statistic, at state.Time, items []event.StatisticItem) {
	w.CountSalesIn(c, s, 0, at, items)
}

// CountSalesIn is [Writer.CountSales] for an order that goes to an area.
func (w *Writer) CountSalesIn(c operators.Context, s *event.Statistic, area Area, at state.Time,
	items []event.StatisticItem) {
	if c.Level() < feature.TradeJournal || s.Kind == event.KindRecount {
		w.addToSums(c, s, at, items)
		return
	}
	e := Entry{Kind: Sold, Origin: s.Origin, Channel: s.Channel, Currency: s.Currency, Area: area}
	w.writeItems(c, &e, s.Location, at, items)
}

// Sale says what a return is subtracted from.
type Sale struct {
	Origin, Channel string
	Area            Area
	IsCounted       bool // live sales are
}

// CountReturn counts what has come back, where and as s says.
func (w *Writer) CountReturn(c operators.Context, s *event.Statistic, of Sale, at state.Time, items []event.StatisticItem) {
	if c.Level() < feature.TradeJournal {
		w.addToSums(c, s, at, items)
		return
	}
	e := Entry{Kind: Returned, Origin: of.Origin, Channel: of.Channel, Currency: s.Currency, Reason: s.Reason, ReturnChannel: s.Channel}
	e.Area = of.Area
	if e.Channel == "" {
		if l := w.Locations.Get(c, of.Origin); l != nil {
			e.Channel = l.Channel
		}
	}
	if !of.IsCounted && !operators.IsImport(c) {
		e.Marks = Unmatched
	}
	w.writeItems(c, &e, s.Location, at, items)
}

func (w *Writer) addToSums(c operators.Context, s *event.Statistic, at state.Time, items []event.StatisticItem) {
	sent := make([]event.StatisticItem, len(items)) // the caller may reuse its own
	copy(sent, items)
	for i := 0; i < len(sent) && c.Level() < feature.TradeJournal; i++ {
		sent[i].Discount = 0
	}
	s.EmitItems(c, w.Sums, at, sent...)
}

func (w *Writer) writeItems(c operators.Context, e *Entry, location string, at state.Time, items []event.StatisticItem) {
	if operators.IsImport(c) {
		e.Marks |= Imported
	}
	w.lines = w.lines[:0]
	for i := range items {
		item := &items[i]
		w.lines = append(w.lines, Line{Location: location, Units: item.Count})
		l := &w.lines[i]
		l.SKU = item.SKU
		if p := w.Products.Get(c, item.SKU); p != nil {
			l.Brand, l.Category, l.Style = p.Brand, p.Category, p.Style
		}
		if e.Currency != "" {
			l.Amount, l.Discount = item.Amount, item.Discount
		}
	}
	w.Write(c, e, at, w.lines)
}

// FindBrand returns the brand of an SKU.
func (w *Writer) FindBrand(c operators.Context, sku string) string {
	if p := w.Products.Get(c, sku); p != nil {
		return p.Brand
	}
	return ""
}

// Write sends an entry that has happened at some time, unless it has no lines. It sets the days of both.
func (w *Writer) Write(c operators.Context, e *Entry, at state.Time, lines []Line) {
	if len(lines) == 0 {
		return
	}
	if mayHaveMoved := w.last.locations.Update(c); mayHaveMoved || !w.last.fits(e, at) {
		w.packHead(c, e, at, mayHaveMoved)
	}
	e.Day = w.last.day
	w.setDays(c, e, at, lines)
	for len(lines) > 0 {
		entry, packed := w.packEntry(e, lines)
		if packed < len(lines) && e.Serial == 0 {
			e.Serial = max(1, event.HashContent([]int64{int64(c.LogTime()), int64(at)}, c.Key(), string(entry)))
			continue
		}
		w.emitEntry(c, e.Kind, entry)
		lines = lines[packed:]
	}
}

// fits reports whether an entry has this head, as long as no location has changed.
func (h *lastHead) fits(e *Entry, at state.Time) bool {
	return at >= h.from && at < h.from+state.Second && e.Origin == h.origin && e.Channel == h.channel && e.Currency == h.currency
}

// packHead makes the entry's head the last.
func (w *Writer) packHead(c operators.Context, e *Entry, at state.Time, mayHaveMoved bool) {
	if mayHaveMoved {
		w.place.location, w.place.zone = "", "" // no location has that name
	}
	h := &w.last
	h.origin, h.channel, h.currency = e.Origin, e.Channel, e.Currency
	h.from = at - (at%state.Second+state.Second)%state.Second
	h.zone = w.findZone(c, e.Origin)
	w.zones.UseLevel(c.Level())
	h.day, _ = w.zones.LocalTime(h.zone, at)
	w.head = appendHead(w.head[:0], e, h.day)
	h.packed = appendText(h.packed[:0], w.head)
}

func (w *Writer) setDays(c operators.Context, e *Entry, at state.Time, lines []Line) {
	day := e.Day
	for i := range lines {
		if l := &lines[i]; l.Location == "" {
			day = e.Day
		} else if i == 0 || l.Location != lines[i-1].Location {
			day = e.Day
			if zone := w.findZone(c, l.Location); zone != w.last.zone {
				day, _ = w.zones.LocalTime(zone, at)
			}
		}
		lines[i].Day = day
	}
}

func (w *Writer) findZone(c operators.Context, location string) string {
	if location != w.place.location {
		w.place.location, w.place.zone = location, ""
		if l := w.Locations.Get(c, location); l != nil {
			w.place.zone = l.Timezone
		}
	}
	return w.place.zone
}

// slabBytes are allocated at a time, for the batches of some dozens of orders.
const slabBytes = 4 << 10

// packEntry packs the last head and a body, in the free memory if they fit. It returns how many of the lines it had room for.
func (w *Writer) packEntry(e *Entry, lines []Line) (entry []byte, packed int) {
	const usualBytes = 256 // of an entry. One that outgrows the slab gets memory of its own
	if cap(w.free) < usualBytes {
		w.free = make([]byte, 0, slabBytes)
	}
	b := append(append(w.free, w.last.packed...), 0) // most bodies have a length of one byte
	bodyAt := len(b)
	b = beginBody(b, e)
	for before := (*Line)(nil); packed < len(lines) && len(b)-bodyAt < entryBytes; packed++ {
		b = appendLine(b, &lines[packed], before, e.Day)
		before = &lines[packed]
	}
	if length := len(b) - bodyAt; length < 0x80 {
		b[bodyAt-1] = byte(length)
	} else {
		b = slices.Replace(b, bodyAt-1, bodyAt, binary.AppendUvarint(make([]byte, 0, binary.MaxVarintLen32), uint64(length))...)
	}
	return b, packed
}

// emitEntry sends what [Writer.packEntry] has just returned.
func (w *Writer) emitEntry(c operators.Context, kind Kind, entry []byte) {
	taken := min(len(entry), cap(w.free)) // an entry that has outgrown the slab has moved, and leaves its room there unused
	w.free = w.free[taken:taken]
	if hour := chooseHour(c.LogTime(), w.last.day); hour != w.hour || w.key == "" {
		w.hour, w.key = hour, nameKey(hour, w.Sender)
	}
	b := w.batches.New()
	b.Packed = slices.Clip(entry)
	if kind.IsAboutFulfilment() {
		w.Fulfilment.Emit(c, w.key, b)
	} else {
		w.Journal.Emit(c, w.key, b)
	}
}
