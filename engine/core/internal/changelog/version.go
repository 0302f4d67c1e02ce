package changelog

import (
	"cmp"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Version says when a row was last written.
type Version struct {
	Position   string     `v:"position"`
	Written    state.Time `v:"written"`
	Committed  state.Time `v:"committed"`
	Dated      state.Time `v:"dated"` // the time in the row, if it has one
	IsSnapshot bool       `v:"snapshot"`

	Shared *Shared `v:"shared" since:"feature.SharedPositions" rare:"true"`
}

// Shared orders the changes at one position of MySQL's binary log; see [operators.Binlog].
type Shared struct {
	Position  string     `v:"position"`
	Partition int64      `v:"partition"`
	Offset    int64      `v:"offset"`
	Sent      state.Time `v:"sent"`
	Number    int64      `v:"number"`
}

func (s *Shared) compare(other *Shared) int {
	// The time comes first, because a connector that restarts numbers the remaining changes differently.
	order := cmp.Or(cmp.Compare(s.Sent, other.Sent), cmp.Compare(s.Number, other.Number))
	if order == 0 && s.Partition == other.Partition {
		return cmp.Compare(s.Offset, other.Offset)
	}
	return order
}

// NewVersion describes a change with the given event time.
func NewVersion(ch *operators.Change, cause *operators.Cause, at state.Time) Version {
	v := Version{Position: ch.Position, Written: ch.Written, Committed: ch.Committed, IsSnapshot: ch.IsSnapshot}
	if ch.IsDated {
		v.Dated = at
	}
	if b := ch.Binlog; b != nil {
		v.Shared = &Shared{Position: b.Position, Partition: cause.Partition, Offset: ch.OrderOf(cause), Sent: b.Sent, Number: b.Number}
	}
	return v
}

// IsLaterPosition reports whether a position belongs to a later statement or transaction than a change.
func IsLaterPosition(position string, b *operators.Binlog) bool {
	return position > b.Position && !strings.HasPrefix(position, b.Position)
}

// maxDisorder is how far apart two records may have been written for their positions to count by themselves. Positions begin
// anew when a database is restored or replaced.
const maxDisorder = state.Minute

// sharesLog reports whether the positions of two versions can be compared.
func (v Version) sharesLog(last Version) bool {
	if v.Position == "" || last.Position == "" {
		return false
	}
	if max(v.Written-last.Written, last.Written-v.Written) <= maxDisorder {
		return true
	}
	// A connector that was down writes old changes late. Unlike those of a restored database, their times agree with their positions.
	timesAgree := v.Committed == last.Committed || (v.Committed < last.Committed) == (v.Position < last.Position)
	return timesAgree && !v.IsSnapshot && !last.IsSnapshot
}

// IsBefore compares the versions of two rows.
func (v Version) IsBefore(last Version) bool {
	switch {
	case v.Dated != 0 && v.Dated < last.Dated: // the table is a history, and has a row for each time
		return true
	case v.Shared != nil && last.Shared != nil && v.Shared.Position == last.Shared.Position:
		return cmp.Or(v.Shared.compare(last.Shared), cmp.Compare(v.Position, last.Position)) < 0
	case !v.sharesLog(last) && v.Written == last.Written: // a row that is newer than a change has been streamed too
		return v.IsSnapshot && !last.IsSnapshot
	case !v.sharesLog(last):
		return v.Written < last.Written
	case last.IsSnapshot && v.Written >= last.Written: // a transaction that was open during the snapshot has lower positions
		return false
	case v.IsSnapshot && v.Written < last.Written: // the same two, read in the other order
		return true
	}
	return v.Position < last.Position
}
