package mapping

import (
	"math/big"
	"strings"
	"time"

	"anabranch.dev/connectors/debezium"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/state"
)

var units = map[string]time.Duration{
	"days": 24 * time.Hour, "seconds": time.Second, "milliseconds": time.Millisecond, "microseconds": time.Microsecond, "nanoseconds": time.Nanosecond,
}

var layoutLetters = strings.NewReplacer("yyyy", "2006", "yy", "06", "MMM", "Jan", "MM", "01", "M", "1", "dd", "02", "d", "2",
	"HH", "15", "H", "15", "hh", "03", "h", "3", "mm", "04", "ss", "05", ".SSS", "", "a", "PM", "'", "")

// compileTime reads a time by its unit, layout and zone. A field that is a text, not a time, gets the local date.
func (c *compiler) compileTime(at string, spec object, t *target) converter {
	var unit time.Duration
	zone, layouts := "", []string{"2006-01-02T15:04:05", time.DateTime, "2006-01-02T15:04", "2006-01-02 15:04", time.DateOnly}
	if t.kind != wire.Text {
		c.addFault(at, "unit, layout and zone are for times and dates; a number is converted with multiply or divide")
	}
	if spec["unit"] != nil {
		unit = readChoice(c, at+".unit", spec["unit"], units)
		layouts = append(layouts, "2006-01-02T15:04:05Z") // a schema has turned the number into this, knowing no zone
	}
	if spec["zone"] != nil {
		if zone = timezone.Translate(c.readWord(at+".zone", spec["zone"])); !new(timezone.Zones).HasZone(zone) {
			c.addFault(at+".zone", "%q is not a time zone such as Europe/Berlin or UTC", zone)
		}
	}
	hasLayout := spec["layout"] != nil
	if c.table != nil && !hasLayout && unit == 0 {
		return func(tx *txn, v wire.Value) wire.Value { return tx.readTableTime(v, zone, t) }
	}
	staysLocal := c.table != nil && hasLayout && zone == "" // the table adds its own zone
	if hasLayout {
		layouts = []string{layoutLetters.Replace(c.readWord(at+".layout", spec["layout"]))}
		day := time.Date(2026, 11, 20, 0, 0, 0, 0, time.UTC)
		if again, err := time.Parse(layouts[0], day.Format(layouts[0])); err != nil || !again.Equal(day) || unit != 0 || zone == "" && t.isTime && !staysLocal {
			c.addFault(at+".layout", "write a layout such as dd.MM.yyyy HH:mm:ss, with a zone and without a unit")
		}
	}
	return func(tx *txn, v wire.Value) wire.Value {
		text := strings.TrimSpace(string(tx.readText(v)))
		if !hasLayout && t.isTime && v.IsWrittenWithEnd(debezium.LocalMark) {
			text = strings.TrimSuffix(text, "Z")
		}
		instant, ok := parseLocalTime(text, unit, layouts)
		if !ok && !hasLayout && unit == 0 && t.isTime && numberPattern.MatchString(text) {
			instant, ok = wire.ParseTime(text) // its size tells the unit, and it counts the zone's time as it would with one
		}
		if tx.work += numberWork; ok && instant == 0 {
			return wire.Value{}
		} else if ok {
			instant = tx.zones.TimeAt(zone, int64(instant/state.Day), int64(instant%state.Day/state.Minute)) + instant%state.Minute
		} else if !hasLayout && (unit == 0 || v.Kind == wire.Text) { // it has its own offset
			instant, ok = wire.ParseTime(text)
		}
		switch {
		case !ok:
			return tx.failValue(at, "the value is not a time in this unit or layout")
		case t.isTime && staysLocal:
			return makeText(instant.Wall().Format("2006-01-02T15:04:05.999999"))
		case t.isTime:
			return tx.makeTime(instant)
		}
		return makeText(tx.zones.LocalDate(zone, instant))
	}
}

// parseLocalTime reads a time without an offset as if it were UTC.
func parseLocalTime(text string, unit time.Duration, layouts []string) (state.Time, bool) {
	const year10000 = 253_402_300_800 * state.Second
	if n := new(big.Rat); unit != 0 && parseNumber(n, []byte(text)) {
		n.Mul(n, big.NewRat(int64(unit), int64(time.Microsecond)))
		micros := new(big.Int).Quo(n.Num(), n.Denom())
		return state.Time(micros.Int64()), micros.CmpAbs(big.NewInt(int64(year10000))) < 0
	}
	for _, layout := range layouts {
		if t, err := time.Parse(layout, text); err == nil {
			return state.TimeOf(t), true
		}
	}
	return 0, false
}

// makeTime writes a time in RFC 3339. Producers write 1970 or the year 1 for none, so these are absent.
func (tx *txn) makeTime(t state.Time) wire.Value {
	if t <= 0 {
		return wire.Value{}
	}
	from := len(tx.texts)
	tx.texts = t.Wall().AppendFormat(tx.texts, time.RFC3339Nano)
	return wire.NewValue(wire.Text, tx.texts[from:])
}
