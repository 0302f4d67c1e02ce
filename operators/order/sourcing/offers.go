package sourcing

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// siteList is the sites that the SKUs of one market name, in order of location.
//
// The simple way is to look each offer's location up, and to sort what is found. But answers are sorted, and
// mostly name the same places as the answer before. So each site remembers which one followed it, and
// a site that was just listed remembers its position. Then nothing needs to be looked up or sorted.
type siteList struct {
	list  []*Site
	moved []int // a buffer: by former position, the new one
}

// findOffers lists the sites that any SKU names, and links each SKU's availability to them. A search bounds its sites itself.
func (l *siteList) findOffers(r operators.Reader, n *Network, m *Market) []*Site {
	skus := m.SKUs
	n.beginLoad()
	l.list = l.list[:0]
	for i := range skus {
		s, last := &skus[i], &n.first
		available := s.Available
		offers := resizeBuffer(s.Offers, len(available))
		for j := range available {
			at := &available[j]
			if next := last.next; next != nil && next.generation == n.generation && next.Location == at.Location {
				last = next
			} else if j == 0 || last.Location != at.Location {
				last = n.findSite(r, at.Location, last)
			}
			offers[j] = Offer{Place: l.addSite(last, n), At: at}
		}
		s.Offers = offers
		for j := range s.Claimed {
			l.addSite(n.findSite(r, s.Claimed[j].Location, nil), n)
		}
	}
	if named := len(l.list); named > MaxPlaces && m.Frontier == nil {
		m.IsTrimmed = true
		l.trimSites(r, n, skus, m.Destination)
		l.sortSites(skus, named)
	} else if !isByLocation(l.list) {
		l.sortSites(skus, named)
	}
	return l.list
}

// addSite returns a site's position in the list.
func (l *siteList) addSite(s *Site, n *Network) int {
	if s.load != n.loads {
		s.load, s.place, l.list = n.loads, len(l.list), append(l.list, s)
	}
	return s.place
}

func isByLocation(sites []*Site) bool {
	for k := 1; k < len(sites); k++ {
		if before := sites[k-1]; before.next != sites[k] && before.Location > sites[k].Location {
			return false
		}
	}
	return true
}

// sortSites sorts the sites by location and renumbers the offers. Those of a site that is no longer among the
// named ones are dropped.
func (l *siteList) sortSites(skus []SKU, named int) {
	const dropped = -1
	l.moved = resizeBuffer(l.moved, named)
	for k := range l.moved {
		l.moved[k] = dropped
	}
	slices.SortFunc(l.list, func(x, y *Site) int { return strings.Compare(x.Location, y.Location) })
	for k, s := range l.list {
		l.moved[s.place] = k
	}
	for i := range skus {
		kept := skus[i].Offers[:0]
		for _, f := range skus[i].Offers {
			f.Place = l.moved[f.Place]
			if f.Place != dropped {
				kept = append(kept, f)
			}
		}
		skus[i].Offers = kept
	}
}

// claimedCovers counts as the units that a place with claimed parts covers, so that it is never trimmed.
const claimedCovers = 1 << 30

// trimSites keeps [MaxPlaces] of more sites: those that cover most, of equals the nearest.
func (l *siteList) trimSites(r operators.Reader, n *Network, skus []SKU, to *event.Destination) {
	covers, far := make([]int64, len(l.list)), make([]int64, len(l.list))
	for i := range skus {
		s := &skus[i]
		for _, f := range s.Offers {
			covers[f.Place] += event.WholeUnits(min(potentialATP(f.At), s.Quantity), s.Decimals)
		}
		for _, p := range s.Claimed {
			covers[n.findSite(r, p.Location, nil).place] += claimedCovers
		}
	}
	if to != nil {
		around := reference.NewPoint(to.Lat, to.Lon)
		for k, s := range l.list {
			if s.row.Lat != 0 || s.row.Lon != 0 {
				far[k] = around.Rank(s.row.Lat, s.row.Lon)
			}
		}
	}
	slices.SortFunc(l.list, func(x, y *Site) int {
		return cmp.Or(cmp.Compare(covers[y.place], covers[x.place]), cmp.Compare(far[x.place], far[y.place]), strings.Compare(x.Location, y.Location))
	})
	l.list = l.list[:MaxPlaces]
}
