package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/outline"
)

const (
	currentLevel  = feature.Newest
	baselineLevel = 7
)

// product is this build's decoder and the shipped operators, as a new cluster with default policies.
type product struct {
	rig        *operatortest.Rig
	pseudonyms *wire.Pseudonymiser
	decoder    *wire.Decoder
	deadLetter error // the first
}

func newProduct(level uint64) (*product, error) {
	plan, err := outline.BuildPart(&customers.Feature{})
	if err != nil {
		return nil, err
	}
	return newProductOf(level, 1, plan)
}

func newProductOf(level uint64, raftGroups int, plan *topology.Plan, formats ...wire.Format) (*product, error) {
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	if err != nil {
		return nil, err
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		return nil, err
	}
	rig, err := operatortest.NewRigAt(level, raftGroups, plan, state.TimeOf(seasonStart))
	if err != nil {
		return nil, err
	}
	p := &product{rig: rig, pseudonyms: pseudonyms, decoder: wire.NewDecoder(pseudonyms, formats...)}
	rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil && p.deadLetter == nil {
			p.deadLetter = fmt.Errorf("dead letter: %+v", d)
		}
	}
	return p, rig.MarkNewCluster()
}

func (p *product) advanceClock(to time.Duration) error {
	_, err := p.rig.Step(state.TimeOf(seasonStart.Add(to)) - p.rig.Now())
	return cmp.Or(err, p.deadLetter)
}

func (p *product) sendJSON(body object) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	var decoded []operators.Event
	p.decoder.Decode("", &connectors.RawRecord{Value: text}, func(e operators.Event) { decoded = append(decoded, e) })
	for _, e := range decoded {
		if e.Reject != nil {
			return fmt.Errorf("decode %s: %+v", text, e.Reject)
		}
		_, err := p.rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time})
		if err = cmp.Or(err, p.deadLetter); err != nil {
			return fmt.Errorf("apply %s: %w", text, err)
		}
	}
	return nil
}

// openWarehouse provides the stock for all orders.
func (p *product) openWarehouse() error {
	location := newEnvelope("warehouse", "location", 0)
	maps.Copy(location, object{"location": "central", "kind": "warehouse", "channel": "own_online"})
	if err := p.sendJSON(location); err != nil {
		return err
	}
	count := newEnvelope("stock", "stock.counted", 0)
	maps.Copy(count, object{"location": "central", "sku": sku, "quantity": event.MaxQuantity})
	return p.sendJSON(count)
}

// shipOrder closes an order, whose deadlines would otherwise take most of the run's time.
func (p *product) shipOrder(e *personEvent) error {
	shipment := newEnvelope(e.id+"-shipped", "order.shipped", e.arrival)
	maps.Copy(shipment, object{"order": e.id, "location": "central"})
	return p.sendJSON(shipment)
}

// findCustomer looks an identifier up in the same two steps as the API. It returns nil for nobody.
func (p *product) findCustomer(id identifier) (*customer.View, error) {
	pseudonym, ok := p.pseudonyms.Pseudonym(id.typ, id.value)
	if !ok {
		return nil, nil
	}
	key := event.IdentifierKey(event.Identifier{Type: id.typ, Value: pseudonym})
	answer, err := p.rig.Query(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	if err != nil {
		return nil, err
	}
	status, _ := answer.(*identity.Status)
	if status == nil || status.Excluded != "" || status.Home == "" {
		return nil, nil
	}
	answer, err = p.rig.Query(customers.StageCustomer, "customer", status.Home, &customer.Question{Identifier: key})
	if err != nil {
		return nil, err
	}
	view, _ := answer.(*customer.View)
	if view == nil || view.Moved != "" {
		return nil, fmt.Errorf("not at its home %s", status.Home)
	}
	return view, nil
}

// readResolution reads purchases from timelines. A purchase that has dropped out of a full timeline counts as lost.
func (p *product) readResolution(ids []identifier) (*resolution, error) {
	r := newResolution()
	isRead := map[string]bool{}
	for _, id := range ids {
		view, err := p.findCustomer(id)
		if err != nil {
			return nil, fmt.Errorf("look up %s %s: %w", id.typ, id.value, err)
		}
		if view == nil {
			continue
		}
		profile := view.Profile.Customer
		r.profileOf[id] = profile
		if isRead[profile] {
			continue
		}
		isRead[profile] = true
		for _, fact := range view.Timeline {
			if fact.Kind == eventOrder || fact.Kind == eventSale {
				r.purchases[fact.ID] = append(r.purchases[fact.ID], profile)
			}
		}
	}
	return r, nil
}

func resolveWithProduct(level uint64, events []*personEvent) (*resolution, error) {
	p, err := newProduct(level)
	if err != nil {
		return nil, err
	}
	if err := p.openWarehouse(); err != nil {
		return nil, err
	}
	for _, e := range events {
		if err := p.advanceClock(e.arrival); err != nil {
			return nil, err
		}
		if err := p.sendJSON(e.buildJSON()); err != nil {
			return nil, err
		}
		if e.typ == eventOrder {
			if err := p.shipOrder(e); err != nil {
				return nil, err
			}
		}
	}
	// The extra hour lets work in steps finish.
	if err := p.advanceClock(season + maxDelay + time.Hour); err != nil {
		return nil, err
	}
	return p.readResolution(listIdentifiers(events))
}
