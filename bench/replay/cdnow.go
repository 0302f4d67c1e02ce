package replay

import (
	"fmt"
	"time"

	"anabranch.dev/internal/lib/textfile"
)

// CDNOW reads CDNOW_sample.txt as receipts: the purchases of 2,357 customers of an
// online music shop from January 1997 to June 1998 (Fader and Hardie, "Forecasting
// repeat sales at CDNOW", 2001). Rows name neither the CDs nor the time of day, so all
// are one SKU, sold at noon UTC.
func CDNOW(path string, opts Options) (*Script, error) {
	t, err := textfile.OpenNumbers(findFile(path, "CDNOW_sample.txt"), "id", "sample id", "date", "CDs", "dollars")
	if err != nil {
		return nil, err
	}
	defer t.Close()
	s := &Script{Name: "cdnow"}
	perDay := map[string]int{} // customers may buy more than once on a day
	for t.Next() {
		customer, day := fmt.Sprintf("%05s", t.RequiredID(0)), t.Time(2) // spreadsheets drop the zeros
		key := customer + day.Format("/20060102")
		perDay[key]++
		r := receipt{id: fmt.Sprintf("%s/%d", key, perDay[key]), customer: customer, location: "cdnow", channel: "own_online", at: day.Add(12 * time.Hour)}
		s.Totals.Invoices++
		s.addRow(&r, "cd", t.Int(3), t.Millionths(4))
		if len(r.lines) > 0 {
			s.addSale(&r)
		}
	}
	s.endTable(t)
	return s.finish(opts)
}
