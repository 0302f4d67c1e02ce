package customer

import (
	"slices"

	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// A home tells package customerstats only what has changed: a founder remembers the stages that are counted for
// their customer, and a payment token whether its orders are counted as identified.

// updateStages sets and counts a founder's brand stages. It reports whether any changed.
func (rp *reporter) updateStages(m *resident, now []event.BrandStage) bool {
	if slices.Equal(m.Stages, now) {
		return false
	}
	rp.emitStageMoves(m.Stages, now)
	m.Stages = now
	return true
}

func (rp *reporter) emitStageMoves(before, now []event.BrandStage) {
	moves := StageMoves(before, now)
	for i := range moves {
		rp.stageMoved.Emit(rp.c, customerstats.BrandKey(moves[i].Brand), &moves[i])
	}
}

// StageMoves returns the differences between two lists of stages, both sorted by brand.
func StageMoves(before, now []event.BrandStage) (moves []event.StageMoved) {
	for len(before) > 0 || len(now) > 0 {
		switch {
		case len(before) > 0 && len(now) > 0 && before[0].Brand == now[0].Brand:
			if before[0].Stage != now[0].Stage {
				moves = append(moves, event.StageMoved{Brand: now[0].Brand, From: before[0].Stage, To: now[0].Stage})
			}
			before, now = before[1:], now[1:]
		case len(now) == 0 || len(before) > 0 && before[0].Brand < now[0].Brand:
			moves = append(moves, event.StageMoved{Brand: before[0].Brand, From: before[0].Stage})
			before = before[1:]
		default:
			moves = append(moves, event.StageMoved{Brand: now[0].Brand, To: now[0].Stage})
			now = now[1:]
		}
	}
	return moves
}

// setIdentified records whether a payment token's holder is known, and corrects the counts of
// its anonymous orders.
func (rp *reporter) setIdentified(r *resident, known bool) {
	if identity.TypeOf(r.key) != identity.PaymentToken || r.Identified == known {
		return
	}
	r.Identified = known
	if part := rp.histories.readPartial(r.key); part != nil {
		rp.emitIdentifiedOrders(part, !known)
	}
}

// emitIdentifiedOrders sends the correction to each order's location, if it has one.
func (rp *reporter) emitIdentifiedOrders(part *profile.PartialProfile, lost bool) {
	for _, n := range part.IdentifiedOrders(lost) {
		if n.Location != "" {
			rp.counted.Emit(rp.c, n.Location, &n)
		}
	}
}
