package simload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
)

// DownstreamPaths lists what a set of runs of [RunDownstream] must cover.
func DownstreamPaths() []string {
	return append([]string{"move done", "leader crashed", "restored to an earlier time", "record told after the cut",
		"compared: " + retail.TopicStockLevels, "compared: " + retail.TopicFulfilmentOrders,
		"compared: " + retail.TopicCustomerStates, "delivered: fulfilment_order.deleted", "delivered: customer.deleted",
		"delivered: customer.merged", "delivered: customer.split", "delivered: customer.erased"}, sim.RepublishPaths...)
}

// topicContent is a text for each key of a state topic.
type topicContent map[string]string

// checkTopics compares both consumers of each state topic with the state (V24).
func (w *downstream) checkTopics(f *sim.Final) (errs []error) {
	for _, rec := range f.Records {
		f.Counts["delivered: "+rec.Type]++
	}
	for _, topic := range []struct {
		alias    string
		read     func(*sim.Final) (topicContent, error)
		describe func(*sim.Final, *operators.Record) string // "" for a record that the state need not have
	}{
		{retail.TopicStockLevels, readStockLevels, describeStockLevel},
		{retail.TopicFulfilmentOrders, w.readOpenWork, describeFulfilmentOrder},
		{retail.TopicCustomerStates, readCustomers, describeCustomer},
	} {
		if !core.StateTopicStatusOf(f.Groups[0].Core, f.Plan.StateTopic(topic.alias)).IsOn {
			f.Counts["off in the end"]++ // commands may overtake each other, and a restore may lose one
			continue
		}
		want, err := topic.read(f)
		if err != nil {
			return []error{err}
		}
		f.Counts["compared: "+topic.alias] += int64(len(want))
		consumers := f.Consumers[topic.alias]
		for i, latest := range []sim.Latest{consumers.Early, consumers.Late} {
			got := topicContent{}
			for key, rec := range latest {
				got[key] = topic.describe(f, rec)
			}
			if err := compareContent(got, want); err != nil {
				errs = append(errs, fmt.Errorf("V24: %s: the %s consumer: %w", topic.alias, []string{"early", "late"}[i], err))
			}
		}
	}
	return errs
}

func compareContent(got, want topicContent) error {
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got))) {
		if got[key] != want[key] {
			return fmt.Errorf("key %s is %q on the topic, but %q in the state", key, got[key], want[key])
		}
	}
	return nil
}

// lookUp returns nil if the key has nothing.
func lookUp[A any](f *sim.Final, stage, query, key string, question state.Visitable) (*A, error) {
	answer, err := f.Groups[f.GroupOf(f.ShardOf(stage, key))].Core.Query(stage, query, key, question)
	found, _ := any(answer).(*A)
	return found, err
}

func readStockLevels(f *sim.Final) (topicContent, error) {
	all := slices.Concat(looseGoods, guardedGoods, []string{bundleSKU, feeSKU, discountSKU})
	for i := range skus {
		all = append(all, skuName(i))
	}
	content := topicContent{}
	for _, sku := range all {
		stock, err := lookUp[inventory.StockAnswer](f, ordering.StageInventory, "stock", sku, &inventory.StockQuestion{})
		if err != nil {
			return nil, err
		}
		if stock == nil {
			continue
		}
		for _, p := range stock.Places {
			key := inventory.RecordKey(sku, hold.Place{Location: p.Location, Pool: p.Pool})
			content[key] = fmt.Sprint(p.OnHand, p.Reserved, p.Withheld, p.InTransit, p.Confidence)
		}
	}
	return content, nil
}

func describeStockLevel(_ *sim.Final, rec *operators.Record) string {
	l := rec.Payload.Value.(*event.StockLevel)
	return fmt.Sprint(l.OnHand, l.Reserved, l.Withheld, l.InTransit, l.Confidence)
}

// readCustomers asks the customers' homes, which the stage that writes the topic does not read.
func readCustomers(f *sim.Final) (topicContent, error) {
	stage, content := f.Plan.Stage(customers.StageCustomer), topicContent{}
	for shard := range state.Shard(f.Config.Shards) {
		g, homes := f.Groups[f.GroupOf(shard)], map[string]bool{}
		if err := g.View.Rows(shard, func(id state.CellID, _ *state.Table, _ string, _ state.Visitable) bool {
			if id.Stage == stage.ID {
				homes[id.Key] = true
			}
			return true
		}); err != nil {
			return nil, err
		}
		for home := range homes {
			g.Core.ReadKey(stage, home, func(r operators.Reader) {
				for _, s := range stage.Operator.(*customer.Operator).ListStates(r) {
					content[s.Customer] = formatCustomer(s)
				}
			})
		}
	}
	return content, nil
}

func describeCustomer(_ *sim.Final, rec *operators.Record) string {
	return formatCustomer(rec.Payload.Value.(*event.CustomerState))
}

// formatCustomer leaves out the value, which is that of the record's time.
func formatCustomer(s *event.CustomerState) string {
	return fmt.Sprintf("tier %s, phase %s, segments %v, consents %v", s.Tier, s.Stage, s.Segments, s.Consents)
}

// work is what a location must do for an order, in a form that both a lookup and a record give.
type work struct {
	units       map[string]int64 // by line, SKU and pool
	isHeld      bool
	promisedBy  state.Time
	destination event.Destination
	pickupStore string
	firstDue    state.Time
}

func newWork(destination *event.Destination, promisedBy state.Time, isHeld bool) *work {
	w := &work{units: map[string]int64{}, isHeld: isHeld, promisedBy: promisedBy}
	if destination != nil {
		w.destination = *destination
	}
	return w
}

func (w *work) noteDeadline(due state.Time) { w.firstDue = min(cmp.Or(w.firstDue, due), due) }

func (w *downstream) readOpenWork(f *sim.Final) (topicContent, error) {
	content := topicContent{}
	for number := range w.shop.byNumber {
		s, err := lookUp[orderrow.State](f, ordering.StageAllocation, "order", number, &order.Question{})
		if err != nil {
			return nil, err
		}
		if s == nil {
			continue
		}
		for location, work := range listWork(s) {
			content[number+"/"+location] = fmt.Sprintf("%+v", *work)
		}
	}
	return content, nil
}

func listWork(s *orderrow.State) map[string]*work {
	works := map[string]*work{}
	for _, l := range s.Lines {
		for _, p := range l.Parts {
			if works[p.Location] == nil {
				works[p.Location] = newWork(s.Destination, s.PromisedBy, s.Hold != nil)
			}
			works[p.Location].units[fmt.Sprint(l.Line, " ", l.SKU, " ", p.Pool)] += p.Quantity
			if s.Pickup != nil {
				works[p.Location].pickupStore = cmp.Or(s.Pickup.Location, p.Location)
			}
		}
	}
	for _, d := range s.Deadlines {
		works[d.Location].noteDeadline(d.Due)
	}
	return works
}

func describeFulfilmentOrder(f *sim.Final, rec *operators.Record) string {
	e := rec.Payload.Value.(*event.FulfilmentOrder)
	if e.Status == event.FulfilmentClosed || e.Status == event.FulfilmentCancelled {
		return checkFinished(f, rec)
	}
	work := newWork(e.Destination, e.PromisedBy, e.Status == event.FulfilmentOnHold)
	work.pickupStore = e.PickupStore
	for _, l := range e.Lines {
		work.units[fmt.Sprint(l.Line, " ", l.SKU, " ", l.Pool)] += l.Quantity
	}
	for _, d := range e.Deadlines {
		work.noteDeadline(d.Due)
	}
	return fmt.Sprintf("%+v", *work)
}

// checkFinished returns what is wrong with a finished fulfilment order, or "". The order must still know the record,
// because otherwise no tombstone would follow.
func checkFinished(f *sim.Final, rec *operators.Record) string {
	e, topic := rec.Payload.Value.(*event.FulfilmentOrder), f.Plan.StateTopic(rec.Topic)
	c, isKnown := f.Groups[f.GroupOf(f.ShardOf(topic.Stage.Name, e.Order))].Core, false
	c.ReadKey(topic.Stage, e.Order, func(r operators.Reader) { isKnown = topic.HasRecord(r, rec.Key) })
	switch {
	case len(e.Lines) > 0:
		return "finished, with lines"
	case !isKnown:
		return "finished, and never to be deleted"
	case c.LogTime() > rec.Time+keepFinished+state.Second:
		return "finished for too long"
	}
	return ""
}
