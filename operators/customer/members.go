package customer

import (
	"anabranch.dev/operators"
)

// Members answers a [Question] with the identifiers under which other stages may know the customer.
type Members struct {
	Keys []string `v:"keys"` // of the identifiers
}

func (o *Operator) queryMembers(r operators.Reader, q *Question) (*Members, error) {
	in := &view{o: o, r: r, large: o.large.Stored(r, "")}
	m, here := o.members.Get(r, q.Identifier)
	if !here || m.Erased || in.inTransition() {
		return nil, nil
	}
	a := &Members{}
	for _, member := range in.appendMembers(nil, m.Customer) {
		a.Keys = append(a.Keys, member.key)
	}
	return a, nil
}
