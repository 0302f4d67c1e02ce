package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// A bundle's parts are lines of the order like any other. All that makes them a bundle is that an attempt
// reserves only whole sets of them. A line without stock is no demand at all: it shares the fate of the goods.

// whyBundle is the reason of a part that is there, while another part of its bundle is not.
const whyBundle = "bundle incomplete"

// share is a demand with the units that it may draw on, which others may draw on too.
type share struct {
	demand *orderrow.Demand
	bundle *event.Bundle
	units  *int64
}

func (s *share) senderLine() int64 {
	if s.bundle != nil {
		return s.bundle.Line
	}
	return s.demand.Line
}

// capBundles makes the demands forgo the units that would not make a whole bundle. Before a choice, an
// SKU's lines share what it offers. Once claims are answered, each has what it was granted.
func (a *attempt) capBundles(granted bool) {
	var shares []share
	for i := range a.skus {
		s := &a.skus[i]
		inbound := a.market.UsableInbound(s.SKU)
		units := new(inbound + a.market.UsableTotal(s.SKU))
		for j := range s.lines {
			d := &s.lines[j]
			if granted {
				units = new(d.AssignedUnits() + orderrow.TakeUnits(&inbound, max(0, d.Quantity-d.Forgone-d.AssignedUnits())))
			}
			l, _ := a.rows.ReadLine(d.Line)
			shares = append(shares, share{d, l.Bundle, units})
		}
	}
	slices.SortStableFunc(shares, func(x, y share) int { return cmp.Compare(x.senderLine(), y.senderLine()) })
	a.missingSets = map[int64]int64{}
	for len(shares) > 0 {
		n := 1
		for n < len(shares) && shares[0].bundle != nil && shares[n].bundle != nil && shares[n].bundle.Line == shares[0].bundle.Line {
			n++
		}
		a.capShares(shares[:n])
		shares = shares[n:]
	}
	for i := range a.skus {
		s := &a.skus[i]
		s.Forgone = 0
		for j := range s.lines {
			s.Forgone += s.lines[j].Forgone
		}
	}
}

// capShares serves a line of its own, or the parts of one bundle. A backorder is never taken back.
func (a *attempt) capShares(parts []share) {
	var missing int64
	for _, p := range parts {
		var wanted, each int64
		for _, q := range parts {
			if q.units == p.units && q.bundle != nil && !q.demand.Waited {
				wanted, each = wanted+q.demand.Quantity, each+q.bundle.Each
			}
		}
		if each > 0 {
			missing = max(missing, (wanted-*p.units+each-1)/each)
		}
	}
	for _, p := range parts {
		d, wanted := p.demand, p.demand.Quantity
		if p.bundle != nil {
			wanted, a.missingSets[p.bundle.Line] = max(0, wanted-missing*p.bundle.Each), missing
		}
		d.Forgone = d.Quantity - orderrow.TakeUnits(p.units, wanted)
		if d.Waited {
			d.Forgone = 0
		}
	}
}

// trimBundles gives back the parts of bundles that a refusal or the timeout has left incomplete.
func (d *decision) trimBundles() {
	d.capBundles(true)
	for i := range d.skus {
		s := &d.skus[i]
		var lost []event.HoldPart
		for j := range s.lines {
			l := &s.lines[j]
			over := l.AssignedUnits() + l.Forgone - l.Quantity
			if over <= 0 {
				continue
			}
			l.Parts, l.Kept, d.tallied = slices.Clone(l.Parts), slices.Clone(l.Kept), false
			for k := range l.Parts {
				if p := &l.Parts[k]; over > 0 {
					units := orderrow.TakeUnits(&p.Quantity, over)
					lost, over = append(lost, event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: units}), over-units
				}
			}
			for k := range l.Kept {
				over -= orderrow.TakeUnits(&l.Kept[k].Quantity, over)
			}
			l.Parts = slices.DeleteFunc(l.Parts, func(p event.Part) bool { return p.Quantity == 0 })
			l.Kept = slices.DeleteFunc(l.Kept, func(p orderrow.ReservedPart) bool { return p.Quantity == 0 })
		}
		if len(lost) > 0 {
			d.requester.releaseClaim(orderrow.KindStock+s.Name, reasonReplan, lost)
		}
	}
}

// writeWithoutStock decides the waiting lines that need no stock. They fail only with all the order's goods,
// or with their bundle: nobody owes a shipping fee for nothing.
func (d *decision) writeWithoutStock() {
	lines := d.rows.CopyLines()
	noGoods := len(d.skus) > 0 && !slices.ContainsFunc(lines, func(l orderrow.Line) bool { return !l.WithoutStock && l.Reserved()+l.Backordered+l.Shipped > 0 })
	for i := range lines {
		l := &lines[i]
		if noGoods { // they may have been lost since
			l.Waiting += orderrow.TakeUnits(&l.Unshipped, l.Unshipped)
		}
		if !l.WithoutStock || l.Waiting == 0 {
			continue
		}
		out := event.DecidedLine{Line: l.Line, SKU: l.SKU, Quantity: l.Waiting, Outcome: event.Allocated, WithoutStock: true, Bundle: l.Bundle}
		var failed int64
		if noGoods {
			failed, out.Reason = l.Waiting, "no goods"
		} else if l.Bundle != nil && d.missingSets[l.Bundle.Line] > 0 {
			failed, out.Reason = min(l.Waiting, d.missingSets[l.Bundle.Line]*l.Bundle.Each), whyBundle
		}
		if failed == l.Waiting {
			out.Outcome = event.Failed
		}
		d.servesWithoutStock = d.servesWithoutStock || failed < l.Waiting
		d.sums[0].addLine(l.Waiting-failed, l.UnitPrice, l.Decimals)
		d.sums[2].addLine(failed, l.UnitPrice, l.Decimals)
		if d.head.Attempt > 1 {
			d.lost = l.AppendNotice(d.lost, failed, l.UnitPrice)
		}
		l.Unshipped, l.Failed, l.Waiting = l.Unshipped+l.Waiting-failed, l.Failed+failed, 0
		d.rows.SetLine(l)
		d.lines = append(d.lines, out)
	}
}
