package action

import (
	"math"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// StoredProfile is the profile that reminders are evaluated with. Every fact replaces it and few
// read it, so its lists are ranked only when it is read, or is encoded and can't be packed.
type StoredProfile struct {
	profile   event.CustomerProfile
	ranker    event.Ranker // nil if the profile is complete, or was decoded
	packed    string       // of a decoded one: see [event.Ranker]
	packs     bool         // the stage can unpack it
	mostBytes int
}

func (o *Operator) completeProfile(s *StoredProfile) *event.CustomerProfile {
	p, ranker := s.profile, s.ranker
	if s.packed != "" {
		ranker = o.UnpackRanker(s.packed)
	}
	if ranker != nil {
		ranker.Rank(&p, nil)
	}
	return &p
}

// Visit implements [state.Visitable]. It lists the fields of the profile, and its packed ranker.
func (s *StoredProfile) Visit(v state.Visitor) {
	if s.ranker != nil {
		lazy := s.ranker
		if s = (&StoredProfile{profile: s.profile, packs: s.packs}); s.packs && v.Level() >= feature.PackedRankers {
			s.packed = lazy.Pack()
		}
		if s.packed == "" {
			lazy.Rank(&s.profile, nil)
		}
	}
	if s.profile.Visit(v); v.Level() >= feature.PackedRankers {
		v.String("ranker", &s.packed)
	}
}

// MostBytes implements [operators.Sized].
func (s *StoredProfile) MostBytes() int {
	if s.ranker != nil {
		return s.mostBytes
	}
	size := new(state.SizeBound).Measure(math.MaxUint8, s) // that level omits the recipients
	for _, r := range s.profile.Recipients {
		size += itemBytes + len(r.Type) + len(r.Sealed)
	}
	return size
}

// storeProfile keeps a trigger's profile for reminders. One of a former id never replaces another.
func (o *Operator) storeProfile(c operators.Context, e *event.ActionTriggered) {
	if !isProfileOf(&e.Portrait, c.Key()) && o.profiles.Count(c) > 0 {
		return
	}
	row := &StoredProfile{profile: e.Portrait, ranker: e.Ranker, packs: o.UnpackRanker != nil}
	if e.Ranker != nil {
		row.mostBytes = e.Ranker.MostBytes() + operators.Scratch[txn](c).sizer.Measure(c.Level(), &row.profile)
	}
	if row.mostBytes > maxProfileBytes { // only the lists themselves tell whether they fit
		*row = StoredProfile{profile: *o.completeProfile(row)}
	}
	if fitIntoRow(c, &row.profile, nil) {
		o.profiles.Put(c, "", row)
	}
}

const (
	// maxProfileBytes leaves room for the rest of its row.
	//
	// Limit (customers): SKU data in the copy of a customer profile that is saved for a delayed action.
	// Beyond (forgets stored_profiles): Older purchases are omitted, then the weakest interests. A copy that is still
	// too large is not saved.
	maxProfileBytes = 40 << 10
	itemBytes       = 64 // per item, besides its texts
)

// fitIntoRow shortens a profile, of which it changes no list, until it can be stored with some items. Only names of
// hundreds of bytes make it return false.
func fitIntoRow(c operators.Context, p *event.CustomerProfile, items []event.FactItem) bool {
	size := sizeOf(items) + sizeOfInterests(p.Bought)
	for _, change := range p.UnsettledCart {
		size += itemBytes + len(change.SKU) + len(change.Brand)
	}
	if size+sizeOfInterests(p.Interests)+len(p.Earlier) <= maxProfileBytes {
		return true
	}
	operators.CountForgotten(c, "stored_profiles", 1)
	if c.Level() < feature.KeptInterests {
		return false
	}
	p.Earlier = nil
	if size+sizeOfInterests(p.Interests) > maxProfileBytes {
		p.Interests = p.Interests[:min(len(p.Interests), event.MaxInterests)]
	}
	return size+sizeOfInterests(p.Interests) <= maxProfileBytes
}

func sizeOfInterests(list []event.Interest) (size int) {
	for i := range list {
		size += itemBytes + len(list[i].SKU) + len(list[i].Brand) + len(list[i].Category)
	}
	return size
}
