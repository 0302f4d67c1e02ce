package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// PurchaseLog keeps an identifier's purchases and refunds after they have left its timeline.
//
// A timeline has the newest facts, and an evening of browsing fills it. Reports that look back need the older purchases
// too. They are kept as they came and are added up only when a report asks, so an order pays for no sum, and a merge, a
// split or another segment needs no correction. An identifier with a short timeline has no row here.
type PurchaseLog struct {
	pages operators.Table[PurchasePage] `name:"purchase_log" rows:"maxPages" erase:"by_handler"` // row: identifier's key, position
}

// PurchasePage is a part of an identifier's log. Positions count the bytes that the log has ever been given.
type PurchasePage struct {
	Facts    string `v:"facts"` // see [profile.PackPurchases]
	Position int64  `v:"position"`

	// Only the last page is still added to. It knows where the log begins, so that no other needs to be read.
	IsLast bool  `v:"last"`
	Oldest int64 `v:"oldest"` // the position of the first page
}

// MostBytes implements operators.Sized.
func (p *PurchasePage) MostBytes() int { return len(p.Facts) + 48 }

const (
	// MaxPurchaseLogBytes is the size of a full log.
	//
	// Limit (customers): Size of the older purchases and refunds that are kept per customer identifier after they drop
	// out of the profile's timeline. A one-line order takes about 100 bytes, and each further line 35.
	// Beyond (forgets purchase_log_bytes): The oldest are dropped. The `segment-sales` and `worth` reports show a
	// warning.
	MaxPurchaseLogBytes = 128 << 10

	// fullPageBytes weighs rewriting the last page against the number of rows.
	fullPageBytes = 2 << 10

	// No limit: it is the room of the table, for the full logs of the largest home.
	maxPages = 2_000_000
)

// findRow sorts the last page after all others.
func (p *PurchasePage) findRow(key string) string {
	if p.IsLast {
		return operators.RowKey(key, "last")
	}
	return operators.RowKey(key, operators.RowNumber(uint64(p.Position)))
}

// KeepPurchases appends the purchases and refunds among the facts of a [profile.FactBlock].
func (s *PurchaseLog) KeepPurchases(c operators.Context, key, facts string) {
	more := profile.PackPurchases(facts)
	if len(more) == 0 {
		return
	}
	last := PurchasePage{IsLast: true}
	row := last.findRow(key)
	if stored := s.pages.Stored(c, row); stored != nil {
		last = *stored
	}
	if last.Facts != "" && len(last.Facts)+len(more) > fullPageBytes {
		full := PurchasePage{Facts: last.Facts, Position: last.Position}
		s.pages.Put(c, full.findRow(key), &full)
		last.Facts, last.Position = "", last.Position+int64(len(last.Facts))
	}
	last.Facts += string(more)
	for last.Position+int64(len(last.Facts))-last.Oldest > MaxPurchaseLogBytes {
		last.Oldest += s.dropPage(c, (&PurchasePage{Position: last.Oldest}).findRow(key))
	}
	s.pages.Put(c, row, &last)
}

// dropPage returns how many bytes it has dropped.
func (s *PurchaseLog) dropPage(c operators.Context, row string) int64 {
	size := len(s.pages.Stored(c, row).Facts)
	s.pages.Delete(c, row)
	operators.CountForgotten(c, "purchase_log_bytes", size)
	return int64(size)
}

// AppendFacts appends those of an identifier's log to a list.
func (s *PurchaseLog) AppendFacts(r operators.Reader, facts []event.Fact, key string) []event.Fact {
	s.pages.Each(r, operators.RowKey(key), func(_ string, p *PurchasePage) { facts = profile.AppendFacts(facts, p.Facts) })
	return facts
}

// TakePages deletes and returns an identifier's log.
func (s *PurchaseLog) TakePages(c operators.Context, key string) []PurchasePage {
	if s.pages.Count(c) == 0 { // unlike a read, this is not work in a large home
		return nil
	}
	return s.pages.TakePrefix(c, operators.RowKey(key))
}

// StorePages stores what TakePages has returned.
func (s *PurchaseLog) StorePages(c operators.Context, key string, pages []PurchasePage) {
	for _, p := range pages {
		s.pages.Set(c, p.findRow(key), p)
	}
}
