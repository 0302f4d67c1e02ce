package main

import (
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/tagreport"
	"anabranch.dev/engine/leader"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/stores"
)

// storeRun sends one store's messages to the product, and notes what comes out.
type storeRun struct {
	*product
	plan       *topology.Plan
	level      uint64
	levelCheck state.LevelCheck
	devices    map[string]string // by the key of their identifier
	sending    string            // the type of the current message, if any
	seen       *observations
}

func observeStore(level uint64, h *storeHistory) (*observations, error) {
	r, err := newStoreRun(level, h)
	if err != nil {
		return nil, err
	}
	messages := h.messages
	sendUntil := func(until time.Duration) error {
		for ; len(messages) > 0 && messages[0].arrival <= until; messages = messages[1:] {
			if err := r.sendMessage(messages[0]); err != nil {
				return fmt.Errorf("send %.300s: %w", messages[0].text, err)
			}
		}
		return r.advanceClock(until)
	}
	readStockAt := func(at time.Duration) ([]int, error) {
		if err := sendUntil(at); err != nil {
			return nil, err
		}
		return r.readPromisedStock(h.skus)
	}
	for d := range h.days {
		var stock promisedStock
		if stock.before, err = readStockAt(dayStart(d) + countedAt - time.Second); err != nil {
			return nil, err
		}
		if stock.after, err = readStockAt(dayStart(d) + checkedAt); err != nil {
			return nil, err
		}
		r.seen.stock = append(r.seen.stock, stock)
	}
	return r.seen, sendUntil(dayStart(h.days) + opensAt)
}

func newStoreRun(level uint64, h *storeHistory) (*storeRun, error) {
	plan, err := outline.BuildPart(&stores.Feature{})
	if err != nil {
		return nil, err
	}
	r := &storeRun{plan: plan, level: level, devices: map[string]string{}, seen: newObservations()}
	r.watchVisits()
	if r.product, err = newProductOf(level, 1, plan, tagreport.Format()); err != nil {
		return nil, err
	}
	r.rig.LetIdle()
	r.rig.Emitted = r.noteRecord
	for _, s := range h.stays {
		pseudonym, _ := r.pseudonyms.Pseudonym(typeDevice, s.device)
		r.devices[event.IdentifierKey(event.Identifier{Type: typeDevice, Value: pseudonym})] = s.device
	}
	return r, nil
}

func sinceSeasonStart(t state.Time) time.Duration {
	return time.Duration(t-state.TimeOf(seasonStart)) * (time.Second / time.Duration(state.Second))
}

// sendMessage counts rejections, and does not fail for them.
func (r *storeRun) sendMessage(m message) error {
	if m.arrival > sinceSeasonStart(r.rig.Now()) {
		if err := r.advanceClock(m.arrival); err != nil {
			return err
		}
	}
	r.sending = m.typ
	defer func() { r.sending = "" }()
	var decoded []operators.Event
	record := &connectors.RawRecord{Value: m.text, Time: r.rig.Now()}
	r.decoder.Decode("", record, func(e operators.Event) { decoded = append(decoded, e) })
	for _, e := range decoded {
		leader.RejectAboveLevel(&e, r.level, r.plan, &r.levelCheck)
		if e.Reject != nil {
			r.seen.rejections[rejection{m.typ, e.Reject.Code}]++
			continue
		}
		envelope := operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time}
		if _, err := r.rig.Tell(e.Type, e.Payload.Value, envelope); err != nil {
			return err
		}
	}
	return nil
}

func (r *storeRun) noteRecord(record *operators.Record) {
	at := sinceSeasonStart(record.Time)
	switch e := record.Payload.Value.(type) {
	case *operators.DeadLetter:
		r.seen.rejections[rejection{r.sending, e.Code}]++
	case *event.StockAlert:
		if e.Kind == event.AlertUnsoldExit {
			r.seen.raiseTags(at, record.ID, listEPCs(e.Gate.Tags))
		} else {
			r.seen.stockAlerts = append(r.seen.stockAlerts, stockAlert{at, e.Kind, e.SKU})
		}
	case *event.AlertRevised:
		switch {
		case e.Kind != event.AlertUnsoldExit:
		case record.Type == "alert.extended":
			r.seen.raiseTags(at, e.Alert, listEPCs(e.Tags))
		default:
			r.seen.withdrawTags(at, e.Alert, listEPCs(e.Tags))
		}
	}
}

func listEPCs(tags []event.Tag) (epcs []string) {
	for _, tag := range tags {
		epcs = append(epcs, tag.EPC)
	}
	return epcs
}

// watchVisits notes the visit events on their way to the profile, where they trigger greetings and farewells.
// No output record says when they happen.
func (r *storeRun) watchVisits() {
	for _, in := range r.plan.Stage(customers.StageIdentifier).Decl.Ins {
		if _, isActivity := in.New().(*event.ActivityRecorded); !isActivity {
			continue
		}
		handle := in.Handle
		in.Handle = func(c operators.Context, e state.Visitable) error {
			device, at := r.devices[c.Key()], sinceSeasonStart(c.LogTime())
			switch e.(*event.ActivityRecorded).Fact.Kind {
			case event.FactVisitStarted:
				r.seen.arrivals[device] = append(r.seen.arrivals[device], at)
			case event.FactVisitEnded:
				r.seen.ends[device] = append(r.seen.ends[device], at)
			}
			return handle(c, e)
		}
	}
}

func (r *storeRun) readPromisedStock(skus int) ([]int, error) {
	units := make([]int, skus)
	for n := range units {
		answer, err := r.rig.Query(ordering.StageInventory, "stock", skuName(n), &inventory.StockQuestion{})
		if err != nil {
			return nil, fmt.Errorf("look up the stock of %s: %w", skuName(n), err)
		}
		if stock, _ := answer.(*inventory.StockAnswer); stock != nil {
			for _, place := range stock.Places {
				units[n] += int(place.ATP)
			}
		}
	}
	return units, nil
}
