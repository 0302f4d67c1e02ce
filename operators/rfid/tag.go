package rfid

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// CodeReaderUnknown is of dead letters that can be tried again when the reader is
// described.
const CodeReaderUnknown = "reader_unknown"

// Tag follows one tag; its key is a [TagKey].
type Tag struct {
	Read operators.In[event.TagRead]

	Tried operators.Out[event.PersonTold] // to the location, of nobody yet

	Readers operators.Broadcast[event.Reader]
	Items   operators.Broadcast[reference.Item]

	tries operators.Table[Tries]
	begun operators.Timer
}

// Tries are the newest times that a tag was in a fitting zone. They are kept so that
// reads which come again are known.
type Tries struct {
	Location string          `v:"location"`
	Zone     string          `v:"zone"`
	SKU      string          `v:"sku"`
	Spans    []activity.Span `v:"spans"`
}

const (
	pause      = 5 * state.Minute // without a read, and it is tried on anew
	maxTries   = 64
	maxZones   = 64
	remembered = 31 * state.Day
)

// TagKey is the key of a tag: what it names, in whatever form the reader says it.
func TagKey(e *event.TagRead) string {
	if code, err := ParseEPC(e.EPC); err == nil {
		return code.Key()
	}
	return "invalid/" + e.Reader
}

// Declare implements operators.Operator.
func (o *Tag) Declare(d *operators.Declaration) {
	o.tries = operators.Keeps[Tries](d, "tries", operators.MaxRows(maxZones), operators.Lifetime(remembered))
	o.Tried = operators.Emits[event.PersonTold](d, "tag.tried")
	o.Readers = operators.Reads[event.Reader](d, "readers")
	o.Items = operators.Reads[reference.Item](d, "items")
	o.Read = operators.On(d, "tag.read", o.read)
	o.begun = operators.OnTimer(d, "begun", operators.LogClock, o.settle)
	operators.ReadsWatermark(d)
}

// read notes that goods of ours are in a fitting zone. Customers come with tags of other
// shops, which are read each second: a dead letter for each would push all others out.
func (o *Tag) read(c operators.Context, e *event.TagRead) error {
	r := o.Readers.Get(c, reference.ReaderRow(e.Reader, e.Antenna))
	if r == nil {
		return operators.Rejectf(CodeReaderUnknown, "antenna %s", reference.ReaderRow(e.Reader, e.Antenna))
	}
	if r.Role != event.RoleFitting {
		return nil
	}
	code, err := ParseEPC(e.EPC)
	if err != nil || !code.IsItem() {
		return nil
	}
	sku := reference.FindItem(c, o.Items, code.GTIN())
	if sku == "" {
		return nil
	}
	row := hold.Key(r.Location, r.Zone)
	t, _ := o.tries.Get(c, row)
	t.Location, t.Zone, t.SKU = r.Location, r.Zone, sku
	s := stretch(c, e)
	for i := range t.Spans {
		if t.Spans[i].From <= s.From && s.Until <= t.Spans[i].Until {
			return operators.ErrDuplicate
		}
	}
	spans, at := activity.AddSpan(t.Spans, s, pause)
	try := &spans[at]
	try.Heard = firstHeard(t.Spans, try)
	t.Spans = spans[max(0, len(spans)-maxTries):]
	o.tries.Set(c, row, t)
	if !try.Told && try.Count == 1 { // it has just begun
		o.begun.Set(c, "", c.LogTime()+activity.SpanPatience)
	}
	return nil
}

// firstHeard is when the first was heard of a span that others have become part of. Goods may
// be left behind and be read for hours: that they were tried on is told when it has begun.
func firstHeard(before []activity.Span, s *activity.Span) state.Time {
	first := s.Heard
	for i := range before {
		if b := &before[i]; s.From <= b.From && b.Until <= s.Until {
			first = min(first, b.Heard)
		}
	}
	return first
}

// stretch is the time that a read stands for, as far as it makes sense.
func stretch(c operators.Context, e *event.TagRead) activity.Span {
	s := activity.Span{From: e.FirstSeen, Until: e.LastSeen, Count: 1, Heard: c.LogTime()}
	if s.From == 0 || s.Until < s.From || s.Until-s.From > state.Hour || s.From > c.EventTime() || c.EventTime()-s.From > state.Day {
		s.From, s.Until = c.EventTime(), c.EventTime()
	}
	return s
}

// settle tells of try-ons whose begin is certain.
func (o *Tag) settle(c operators.Context, _ string) error {
	next := state.Time(0)
	changed := map[string]Tries{}
	var rows []string
	o.tries.Scan(c, "", func(row string, t *Tries) bool {
		spans, news := append([]activity.Span(nil), t.Spans...), false
		for i := range spans {
			s := &spans[i]
			if s.Told {
				continue
			}
			if wait := activity.SpanWait(c, s.From, s.Heard, 0); wait > 0 {
				if next == 0 || wait < next {
					next = wait
				}
				continue
			}
			s.Told, news = true, true
			o.Tried.Emit(c, t.Location, &event.PersonTold{Fact: event.Fact{Kind: event.FactTriedOn, Time: s.From,
				Location: t.Location, Zone: t.Zone, SKU: t.SKU, Source: "presence", ID: c.Key() + "@" + s.From.String()}})
		}
		if news {
			rows = append(rows, row)
			changed[row] = Tries{Location: t.Location, Zone: t.Zone, SKU: t.SKU, Spans: spans}
		}
		return true
	})
	for _, row := range rows {
		o.tries.Set(c, row, changed[row])
	}
	if next != 0 {
		o.begun.Set(c, "", c.LogTime()+next)
	}
	return nil
}
