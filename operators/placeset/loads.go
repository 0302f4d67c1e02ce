package placeset

import "math"

// Loads are the parcels that the places have taken on one day, as the [LoadPage.Counts] of each page. A count is a lower bound.
type Loads []string

// LoadPage has the counts of [placesPerLoadPage] places with neighbouring numbers. One parcel rewrites only its page.
type LoadPage struct {
	Page int64 `v:"page"`
	// Counts has two bytes for each place, little endian. Those that are missing at the end are 0.
	Counts string `v:"counts"`
}

const (
	placesPerLoadPage = 256
	// MaxLoadPages is as many pages as an order can keep in one row. Later places count as idle.
	//
	// Limit (orders, times 256): Locations whose used daily capacity is cached for order sourcing.
	// Beyond (forgets place_loads): Sourcing assumes that a further location is idle until it queries that location.
	MaxLoadPages = 96
)

// FindLoadPage returns the page of a place, and whether that is kept.
func FindLoadPage(place int) (page int, isKept bool) {
	page = place / placesPerLoadPage
	return page, page < MaxLoadPages
}

// SetParcels sets the count of a place of this page.
func (p *LoadPage) SetParcels(place int, parcels int64) {
	at, count := 2*(place%placesPerLoadPage), min(parcels, math.MaxUint16)
	counts := make([]byte, max(len(p.Counts), at+2))
	copy(counts, p.Counts)
	counts[at], counts[at+1] = byte(count), byte(count>>8)
	p.Counts = string(counts)
}

// WithPage appends a page. Pages must come in order.
func (l Loads) WithPage(p *LoadPage) Loads {
	for len(l) < int(p.Page) {
		l = append(l, "")
	}
	return append(l, p.Counts)
}

// ParcelsAt returns the count of a place.
func (l Loads) ParcelsAt(place int) int64 {
	page, at := uint(place)/placesPerLoadPage, 2*(uint(place)%placesPerLoadPage)
	if page >= uint(len(l)) || at+1 >= uint(len(l[page])) {
		return 0
	}
	return int64(l[page][at]) | int64(l[page][at+1])<<8
}
