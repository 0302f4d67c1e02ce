package reference

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// MaxLocationGroups is in how many location groups a location may be.
//
// Limit (stock): Location groups per location.
// Beyond (refusal): The location is rejected with `reference_invalid`.
const MaxLocationGroups = 16

// Member is an entry of the index of location groups. Its row key is [operators.RowKey] of the group, and then the location.
type Member struct {
	Location string `v:"location"`
}

// HasLocationGroup reports whether any location is in a group.
func HasLocationGroup(r operators.Reader, members operators.Broadcast[Member], group string) bool {
	_, first := members.First(r, operators.RowKey(group))
	return first != nil
}

func checkGroups(e *event.Location) error {
	if len(e.Groups) > MaxLocationGroups {
		return rejectInvalid("location %s: %d groups, at most %d", e.Location, len(e.Groups), MaxLocationGroups)
	}
	for i, group := range e.Groups {
		if event.CheckName("group", group) != nil || slices.Contains(e.Groups[:i], group) {
			return rejectInvalid("location %s: group %q has an invalid name, or is listed twice", e.Location, group)
		}
	}
	return nil
}

// indexGroups follows a new version of a location. before is nil if there was none.
func (o *Operator) indexGroups(c operators.Context, before, now *event.Location) {
	var left, joined []string
	if before != nil {
		left = before.Groups
	}
	if !now.Deleted {
		joined = now.Groups
	}
	for _, group := range left {
		if !slices.Contains(joined, group) {
			o.Members.Withdraw(c, operators.RowKey(group)+now.Location)
		}
	}
	for _, group := range joined {
		if !slices.Contains(left, group) {
			o.Members.Publish(c, operators.RowKey(group)+now.Location, Member{Location: now.Location})
		}
	}
}
