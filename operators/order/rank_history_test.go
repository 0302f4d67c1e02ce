package order_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// wait lets a second pass, so that the next event is later than the last decision.
func (s *shelfStory) wait() {
	s.t.Helper()
	if _, err := s.rig.Step(state.Second); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shelfStory) stock(sku, location string, units int64) {
	tell(s.t, s.rig, "stock.counted", &event.StockCounted{SKU: sku, Location: location, Quantity: units})
}

// orderSKUs places or edits the order "old", with one unit of each SKU.
func (s *shelfStory) orderSKUs(pickup *event.Pickup, skus ...string) {
	var lines []event.Line
	for _, sku := range skus {
		lines = append(lines, event.Line{SKU: sku, Quantity: 1})
	}
	order := newOrder("old", lines...)
	order.Pickup, order.Edit = pickup, len(skus) > 1
	s.wait()
	tell(s.t, s.rig, "order.placed", order)
	s.wait()
}

// reportWithClock reports progress of the order "old", with an event time that is off by skew.
func (s *shelfStory) reportWithClock(eventType string, skew state.Time) {
	s.t.Helper()
	envelope := operatortest.Envelope{Time: s.rig.Now() + skew}
	if _, err := s.rig.Tell(eventType, &event.OrderProgress{Order: "old"}, envelope); err != nil {
		s.t.Fatal(err)
	}
}

// addDistantStores adds stores with the SKU A. Only the most distant one can be in a location group.
func (s *shelfStory) addDistantStores(count int, groupOfLast string) {
	for i := range count {
		store := &event.Location{Location: fmt.Sprintf("store%02d", i), Lat: state.One,
			Lon: state.Decimal(i+1) * state.One, ShippingCost: 9 * state.One}
		if i == count-1 && groupOfLast != "" {
			store.Groups = []string{groupOfLast}
		}
		tell(s.t, s.rig, "location", store)
		s.stock("A", store.Location, 1)
	}
}

// orderFromGroup places the order "old" for a location group that has the store "shop".
func (s *shelfStory) orderFromGroup(group string, more ...event.Line) {
	tell(s.t, s.rig, "location", &event.Location{Location: "shop", Lat: state.One, Groups: []string{group}})
	order := newOrder("old", append(more, event.Line{SKU: "A", Quantity: 1})...)
	order.LocationGroup, order.Destination = group, &event.Destination{Lat: state.One}
	tell(s.t, s.rig, "order.placed", order)
}

// In each story, the orders "old" and "rival" each hold one of the shop's two units of A.
func TestOldRanksFollowFromOrderHistory(t *testing.T) {
	atShop := &event.Pickup{Location: "shop"}
	stories := []struct {
		name, loser string
		play        func(s *shelfStory)
	}{
		{"ready pickup whose added units are being picked", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.report("order.ready", "rival")
			s.stock("B", "shop", 1)
			s.orderSKUs(atShop, "A")
			s.report("order.ready", "old")
			s.orderSKUs(atShop, "A", "B")
			s.report("order.picking", "old")
		}},
		{"ready pickup that awaits added units", "rival", func(s *shelfStory) {
			shipped := &event.Pickup{Location: "shop", ShipToStore: true}
			s.place("rival", false)
			s.report("order.ready", "rival")
			s.stock("B", "mall", 1)
			s.orderSKUs(shipped, "A")
			s.report("order.ready", "old")
			s.orderSKUs(shipped, "A", "B")
		}},
		{"ready pickup whose added units are on their way", "rival", func(s *shelfStory) {
			shipped := &event.Pickup{Location: "shop", ShipToStore: true}
			s.place("rival", false)
			s.report("order.ready", "rival")
			s.stock("B", "mall", 1)
			s.orderSKUs(shipped, "A")
			s.report("order.ready", "old")
			s.orderSKUs(shipped, "A", "B")
			tell(s.t, s.rig, "order.shipped", &event.OrderShipped{Order: "old", Location: "mall", Document: "parcel"})
		}},
		{"packed units of a second decision, while a third is picked", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.report("order.picking", "rival")
			s.stock("B", "shop", 1)
			s.stock("C", "shop", 1)
			s.orderSKUs(nil, "B")
			s.orderSKUs(nil, "B", "A")
			s.report("order.ready", "old")
			s.orderSKUs(nil, "B", "A", "C")
			s.report("order.picking", "old")
		}},
		{"units that were added after the report of ready", "old", func(s *shelfStory) {
			s.stock("B", "shop", 1)
			s.orderSKUs(atShop, "B")
			s.report("order.ready", "old")
			s.orderSKUs(atShop, "B", "A")
			s.report("order.picking", "old")
			s.place("rival", false)
			s.report("order.ready", "rival")
		}},
		{"units that were added after a report from a fast clock", "old", func(s *shelfStory) {
			s.stock("B", "shop", 1)
			s.orderSKUs(nil, "B")
			s.reportWithClock("order.ready", state.Minute)
			s.orderSKUs(nil, "B", "A")
			s.report("order.picking", "old")
			s.place("rival", false)
			s.report("order.ready", "rival")
		}},
		{"pickup that was called with a slow clock", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.report("order.ready", "rival")
			s.stock("B", "shop", 1)
			s.stock("C", "shop", 1)
			s.orderSKUs(atShop, "B")
			s.orderSKUs(atShop, "B", "A")
			s.reportWithClock("order.ready", -2*state.Second)
			s.orderSKUs(atShop, "B", "A", "C")
			s.report("order.picking", "old")
		}},
		{"delivery that the other location has rejected", "rival", func(s *shelfStory) {
			s.stock("A", "shop", 1)
			s.place("rival", false)
			s.stockMall(1)
			s.place("old", false)
			s.stock("A", "shop", 2)
			tell(s.t, s.rig, "order.rejected", &event.OrderRejected{Order: "old", Location: "mall", Reason: "busy"})
		}},
		{"delivery that is bound to a location group", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.stockMall(1)
			s.orderFromGroup("north")
		}},
		{"location group in a chain of many stores", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.addDistantStores(50, "")
			s.orderFromGroup("north")
		}},
		{"location group whose other store has only another SKU", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.addDistantStores(50, "north")
			s.stock("A", "store49", 0)
			s.stock("B", "store49", 1)
			s.orderFromGroup("north", event.Line{SKU: "B", Quantity: 1})
		}},
		{"location group whose other store serves a second line of another SKU", "rival", func(s *shelfStory) {
			s.place("rival", false)
			s.addDistantStores(50, "north")
			s.stock("A", "store49", 0)
			for i := range 50 {
				s.stock("B", fmt.Sprintf("store%02d", i), 1)
			}
			s.stock("B", "shop", 1)
			s.orderFromGroup("north", event.Line{SKU: "B", Quantity: 1}, event.Line{SKU: "B", Quantity: 1})
		}},
		{"location group whose other store is the most distant", "old", func(s *shelfStory) {
			s.place("rival", false)
			s.addDistantStores(50, "north")
			s.orderFromGroup("north")
		}},
	}
	plan := buildPlan(t)
	for _, story := range stories {
		for _, level := range []uint64{feature.ShortfallRanks - 1, feature.ShortfallRanks} {
			t.Run(fmt.Sprintf("%s/founded at level %d", story.name, level), func(t *testing.T) {
				s := newShelfStory(t, plan, level, 2, 2)
				story.play(s)
				if level < feature.ShortfallRanks {
					s.upgrade()
				}
				if losers := s.loseUnits(1); !slices.Equal(losers, []string{story.loser}) {
					t.Fatalf("the shortfall takes from %v; want %s", losers, story.loser)
				}
			})
		}
	}
}

// The report of ready came before the mall sent its unit, so that unit is not ready.
func TestOldParcelAfterReportOfReadyIsNotReady(t *testing.T) {
	plan := buildPlan(t)
	for _, level := range []uint64{feature.ShortfallRanks - 1, feature.ShortfallRanks} {
		s := newShelfStory(t, plan, level, 2, 1)
		s.place("rival", false)
		s.report("order.ready", "rival")
		s.stock("B", "shop", 1)
		order := newOrder("old", event.Line{SKU: "B", Quantity: 1}, event.Line{SKU: "A", Quantity: 1})
		order.Pickup = &event.Pickup{Location: "shop", ShipToStore: true}
		tell(t, s.rig, "order.placed", order) // no A is left for it
		s.report("order.ready", "old")
		unit := order.Lines[1:]
		tell(t, s.rig, "order.shipped", &event.OrderShipped{Order: "old", Location: "mall", Document: "P", Lines: unit})
		tell(t, s.rig, "stock.received", &event.StockReceived{SKU: "A", Location: "shop", Quantity: 1,
			Transfer: event.NameConsignment("old", event.ConsignmentClaims+1)})
		if level < feature.ShortfallRanks {
			s.upgrade()
		}
		if losers := s.loseUnits(1); !slices.Equal(losers, []string{"old"}) {
			t.Errorf("founded at level %d: the shortfall takes from %v; want old", level, losers)
		}
	}
}
