package shelf

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Lists implements [operators.Lister].
func (o *Session) Lists() []operators.List {
	return []operators.List{{
		Name: "counts", Help: "Count sessions", Read: o.addCountItem,
		NewItem: func() state.Visitable { return new(Count) },
		Filters: []operators.Filter{{Name: operators.FilterLocation, Help: "counted location"},
			{Name: "status", Help: "session status",
				Values: []string{StatusWaiting, StatusOpen, StatusEnding, StatusComparing, StatusDone, StatusCancelled, StatusAbandoned, StatusEmpty}}},
	}}
}

func (o *Session) addCountItem(r operators.Reader, to operators.Listing) {
	if s := o.count.Stored(r, ""); s != nil {
		to.Add(r.Key(), cmp.Or(s.Started, s.Ended))
		to.Tag(operators.FilterLocation, s.Location)
		to.Tag("status", s.Status)
		to.Show(s)
	}
}
