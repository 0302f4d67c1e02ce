package acceptance

import (
	"encoding/json"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/topology/retail"
)

// visitEndsWithin is the age at which a visit must have ended. That takes four and a half minutes.
const visitEndsWithin = 6 * time.Minute

// published is what the output topics have said, but for allocations and dead letters.
type published struct {
	numbers     map[[2]string]uint64 // the latest, by topic and key
	records     map[string]int       // by topic
	onHand      map[string]int       // by the key of a stock level
	countAlerts int                  // discrepancies of SKU C
}

// followOutputs reads every output topic but the allocations.
func (s *soak) followOutputs() {
	s.t.Helper()
	s.published = published{numbers: map[[2]string]uint64{}, records: map[string]int{}, onHand: map[string]int{}}
	names := retail.DefaultTopics()
	s.outputs = newTail(s.t, s.broker.address(), s.checkOutput,
		names[retail.TopicDeadLetters], names[retail.TopicAlerts], names[retail.TopicCustomers], names[retail.TopicStockLevels])
}

// checkOutput wants the records of each key numbered without repeats or gaps. Stock levels may
// have gaps: timers send some while no input comes, which may be deleted unread with their topic.
func (s *soak) checkOutput(topic string, r *connectors.RawRecord) {
	if topic == retail.DefaultTopics()[retail.TopicDeadLetters] {
		s.countDeadLetter(r)
		return
	}
	var e struct {
		Type, Key, Kind, SKU string
		Number               uint64
		OnHand               int `json:"on_hand"`
	}
	if err := json.Unmarshal(r.Value, &e); err != nil {
		s.t.Fatal(err)
	}
	p, key, isLevel := &s.published, [2]string{topic, e.Key}, e.Type == "stock.level"
	if last := p.numbers[key]; e.Number <= last || e.Number > last+1 && !isLevel {
		s.t.Fatalf("%s has lost or doubled a record: after number %d comes %s", topic, last, r.Value)
	}
	p.numbers[key] = e.Number
	p.records[topic]++
	if isLevel {
		p.onHand[e.Key] = e.OnHand
	} else if e.Kind == "discrepancy" && e.SKU == "C" {
		p.countAlerts++
	}
}

// checkStreams looks for the trace of each of the shoppers' events, once the load has ended.
func (s *soak) checkStreams() {
	s.t.Helper()
	n := len(s.load.shoppers)
	left := openingUnits + n*(deliveredUnits-soldUnits)
	s.checkOnHand("B", left)
	s.checkOnHand("C", n)
	s.awaitEqual("alerts of counts", n, func() any {
		s.outputs.toEnd()
		return s.published.countAlerts
	})
	sold := total{Outcome: "sold", Documents: int64(n), Lines: int64(n), Units: int64(n * soldUnits), Amount: fmt.Sprint(n*soldUnits*10, ".00")}
	awaitAnswer(s, "/v1/totals/CNY", sold, func(a *struct{ Outcomes []total }) any {
		for _, o := range a.Outcomes {
			if o.Outcome == sold.Outcome {
				return o
			}
		}
		return nil
	})
	s.checkTags()
	s.awaitFirstVisitEnd()
	for i, came := range s.load.shoppers {
		s.checkShopper(i, time.Since(came) > visitEndsWithin)
	}
	s.t.Logf("%d shoppers on all streams; records without a double: %v", n, s.published.records)
}

// awaitFirstVisitEnd lets even a short soak check the end of one visit.
func (s *soak) awaitFirstVisitEnd() {
	s.t.Helper()
	usual := s.patience
	s.patience += max(0, visitEndsWithin-time.Since(s.load.shoppers[0]))
	s.checkShopper(0, true)
	s.patience = usual
}

// checkOnHand asks the API and the topic of stock levels about an SKU that only the kiosk has.
func (s *soak) checkOnHand(sku string, want int) {
	s.t.Helper()
	type place struct {
		Location string
		OnHand   int `json:"on_hand"`
	}
	awaitAnswer(s, "/v1/stock/"+sku, []place{{"kiosk", want}}, func(a *struct{ Places []place }) any { return a.Places })
	s.awaitEqual("the last stock level of "+sku, want, func() any {
		s.outputs.toEnd()
		return s.published.onHand[sku+"/kiosk/store"]
	})
}

// checkTags wants each tag where it was read, and the shelf to count those that are present.
// In a long run the older ones are not, since they are never read again.
func (s *soak) checkTags() {
	s.t.Helper()
	type tag struct {
		SKU, Location, Zone string
		Present             bool
	}
	type zone struct {
		Zone string
		Tags int
	}
	var shelf struct {
		Page struct{ Items []struct{ Zones []zone } }
	}
	present := map[string]int{}
	// Both sides are read again, because the last reads can make tags vanish a minute later.
	s.awaitEqual("tags that the shelf counts, less those present", map[string]int{"table": 0, "wall": 0}, func() any {
		clear(present)
		surplus := map[string]int{}
		for n := range s.load.shoppers {
			for i, name := range kioskZones {
				var found tag
				awaitAnswer(s, "/v1/tags/"+shopperTag(n, i+1), "T kiosk "+name, func(a *tag) any {
					found = *a
					return a.SKU + " " + a.Location + " " + a.Zone
				})
				if found.Present {
					present[name]++
					surplus[name]--
				}
			}
		}
		shelf.Page.Items = nil
		if err := s.nextNode().Get("/v1/shelves/kiosk", &shelf); err != nil {
			return err
		}
		for _, item := range shelf.Page.Items {
			for _, z := range item.Zones {
				surplus[z.Zone] += z.Tags
			}
		}
		return surplus
	})
	s.t.Logf("%d tags are where they were read; still present: %v", len(s.load.shoppers)*len(kioskZones), present)
}

// checkShopper asks by one of a shopper's identifiers for what came by all three.
func (s *soak) checkShopper(n int, visitEnded bool) {
	s.t.Helper()
	type profile struct {
		Identifiers       []string
		Consents          []struct{ Granted bool }
		Interests, Bought []struct {
			SKU            string
			Viewed, Bought int
		}
		Timeline []struct{ Kind, Reason string }
	}
	want := map[string]int{"identifiers": 3, "consents": 1, "viewed A": 1, "viewed C": 1, "bought B": soldUnits, "visits": 1}
	path := fmt.Sprintf("/v1/customers/%s/shopper-%d", []string{"cookie", "device", "loyalty"}[n%3], n)
	awaitAnswer(s, path, want, func(p *profile) any {
		got := map[string]int{"identifiers": len(p.Identifiers)}
		for _, c := range p.Consents {
			if c.Granted {
				got["consents"]++
			}
		}
		for _, x := range p.Interests {
			got["viewed "+x.SKU] = x.Viewed
		}
		for _, x := range p.Bought {
			got["bought "+x.SKU] = x.Bought
		}
		for _, f := range p.Timeline {
			// A visit with a reason is inferred from the sale, and would hide lost pings.
			if f.Reason == "" && (f.Kind == "visit.ended" || f.Kind == "visit.started" && !visitEnded) {
				got["visits"]++
			}
		}
		return got
	})
}

// awaitAnswer waits until a part of the API's answer is as wanted.
func awaitAnswer[A any](s *soak, path string, want any, part func(*A) any) {
	s.t.Helper()
	s.awaitEqual("GET "+path, want, func() any {
		var answer A
		if err := s.nextNode().Get(path, &answer); err != nil {
			return err
		}
		return part(&answer)
	})
}

// awaitEqual waits until a value prints as the wanted one: timers still run in a settled
// cluster, and a node may be unable to answer for a moment.
func (s *soak) awaitEqual(what string, want any, get func() any) {
	s.t.Helper()
	got, wanted := "", fmt.Sprint(want)
	defer func() {
		if got != wanted {
			s.t.Logf("%s = %s; want %s", what, got, wanted)
		}
	}()
	s.await(what+" as expected", func() bool {
		got = fmt.Sprint(get())
		return got == wanted
	})
}
