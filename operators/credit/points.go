package credit

import (
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Effort is something that an employee has done for a customer. Of the efforts of one kind, employee
// and day, only one earns points.
type Effort struct {
	Kind       string `v:"kind"`
	Staff      string `v:"staff"`
	Department string `v:"department"`
	Day        string `v:"day"`
	Sale       string `v:"sale"`
	Worth      int64  `v:"worth"` // in points, by the policy of its day
	Paid       bool   `v:"paid"`
}

// Kinds of efforts.
const (
	effortCaptured = "contact_captured"
	effortSaved    = "sale_saved"
	effortSold     = "sold" // any other sale; it earns nothing, but the contact was then not without one
)

// findEffort returns the kind of effort that a sale is for its originator, or "".
func (s *Sale) findEffort() string {
	isElsewhere := func(p Party) bool { return p.Role == event.CreditFulfiller && p.Account != locationPrefix+s.Location }
	switch originator := &s.Parties[0]; {
	case s.worth() <= 0 || !strings.HasPrefix(originator.Account, staffPrefix):
		return ""
	case originator.Target == targetOffline && s.Location != "" && slices.ContainsFunc(s.Parties, isElsewhere):
		return effortSaved
	}
	return effortSold
}

// isSettled reports whether an effort is too old to change. All efforts of a day get so together.
func (u *Customer) isSettled(e Effort) bool {
	return e.Day < reference.FormatDay(int64((u.Context.LogTime()-openFor)/state.Day))
}

// recordEffort adds an effort, in place of an earlier one for the same sale. Without a kind it only withdraws that.
func (u *Customer) recordEffort(key string, e Effort, location string, at state.Time) {
	e.Day = u.calendar.DateAtLocation(u.Context, u.Reference.Locations, location, at)
	e.Department = u.Reference.findDepartment(u.Context, e.Staff)
	if u.isSettled(e) {
		return
	}
	j := u.editJourney(key)
	if i := slices.IndexFunc(j.Efforts, func(x Effort) bool { return x.Sale == e.Sale && (e.Sale != "" || x.sharesDay(&e)) }); i >= 0 {
		if j.Efforts[i].Kind == e.Kind {
			return
		}
		u.payEffort(j, i, false, "the order was cancelled or returned, or its own store now serves it")
		j.Efforts = slices.Delete(j.Efforts, i, i+1)
	}
	switch e.Kind {
	case effortCaptured:
		e.Worth = u.Policy.ContactPoints
	case effortSaved:
		e.Worth = u.Policy.SavedPoints
	}
	// Spares stand in for a sale that is cancelled. More of them could push the day's paid effort out of the list.
	const maxAlike = 4
	if e.Kind != "" && len(slices.DeleteFunc(slices.Clone(j.Efforts), func(x Effort) bool { return x.Kind != e.Kind || !x.sharesDay(&e) })) < maxAlike {
		j.Efforts = append(j.Efforts, e)
	}
	u.settlePoints()
}

func (e *Effort) sharesDay(other *Effort) bool { return e.Day == other.Day && e.Staff == other.Staff }

// settlePoints pays the efforts that earn points now, and takes back the points of those that no longer do.
func (u *Customer) settlePoints() {
	type occasion struct{ staff, day, kind string }
	seen := map[occasion]bool{}
	for _, j := range u.journeys {
		for _, e := range j.Efforts {
			if e.Sale != "" {
				seen[occasion{e.Staff, e.Day, effortSold}] = true
			}
		}
	}
	for _, paid := range [...]bool{true, false} { // an effort that is paid keeps its points if any does
		for _, j := range u.journeys {
			for i, e := range j.Efforts {
				switch once := (occasion{e.Staff, e.Day, e.Kind}); {
				case e.Paid != paid || e.Worth == 0 || u.isSettled(e):
				case seen[once]:
					u.payEffort(j, i, false, "two customers have turned out to be one")
				case e.Kind == effortCaptured && seen[occasion{e.Staff, e.Day, effortSold}]:
					u.payEffort(j, i, false, "the employee has sold to this customer on the same day")
				default:
					seen[once] = true
					u.payEffort(j, i, true, "the first of its kind for this customer and day")
				}
			}
		}
	}
}

// payEffort books an effort's points or takes them back, unless that is done already.
func (u *Customer) payEffort(j *journey, i int, paid bool, because string) {
	e := j.Efforts[i]
	if e.Paid == paid {
		return
	}
	if j.edit().Efforts[i].Paid = paid; !paid {
		e.Worth = -e.Worth
	}
	u.Ports.Award.Emit(u.Context, staffPrefix+e.Staff,
		&event.PointsBooked{Staff: e.Staff, Department: e.Department, Kind: e.Kind, Points: e.Worth, Day: e.Day, Sale: e.Sale, Because: because})
}
