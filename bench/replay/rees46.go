package replay

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/state"
)

// rees46Header is the first line of REES46's monthly clickstream files.
const rees46Header = "event_time,event_type,product_id,category_id,category_code,brand,price,user_id,user_session"

const rees46Time = "2006-01-02 15:04:05.999999 UTC"

var rees46Types = []string{"view", "cart", "remove_from_cart", "purchase"}

// REES46 reads a clickstream file. Rows are sent in their published form, which nodes
// decode. A month has tens of millions, so the options are applied while reading.
//
// A row is one unit, so equal rows all count. Nodes would take them for retries: each
// repeat is therefore dated a microsecond later.
func REES46(path string, opts Options) (*Script, error) {
	t, err := textfile.OpenTable(findFile(path, "2019-Oct.csv"), strings.Split(rees46Header, ",")...)
	if err != nil {
		return nil, err
	}
	defer t.Close()
	s := &Script{Name: "rees46"}
	repeats := map[xxh3.Uint128]time.Duration{}
	var line bytes.Buffer
	w := csv.NewWriter(&line)
	for t.Next() {
		s.Totals.Rows++
		at := t.Time(0)
		if at.Before(opts.From) || !opts.To.IsZero() && !at.Before(opts.To) {
			s.LeaveOut(rowsOutsidePeriod, 1)
			continue
		}
		kind, price, user := strings.ToLower(t.Text(1)), "", t.ID(7)
		if !slices.Contains(rees46Types, kind) {
			s.addFault(path, t.Line(), "event_type is none of "+strings.Join(rees46Types, ", "))
		}
		if t.Text(6) != "" {
			price = state.Decimal(t.Millionths(6)).String()
		}
		if kind == "purchase" {
			s.Totals.Amount += t.Millionths(6)
		}
		row := []string{at.Format(rees46Time), kind, t.ID(2), t.ID(3), t.Text(4), t.Text(5), price, user, t.Text(8)}
		hash := xxh3.HashString128(strings.Join(row, "\x00"))
		at = at.Add(repeats[hash])
		repeats[hash] += time.Microsecond
		row[0] = at.Format(rees46Time)
		line.Reset()
		if err := w.WriteAll([][]string{row}); err != nil {
			return nil, err
		}
		s.Events = append(s.Events, Event{Topic: "clicks", Key: user, Time: at, Value: bytes.Clone(bytes.TrimSpace(line.Bytes()))})
	}
	s.endTable(t)
	return s.finish(opts)
}
