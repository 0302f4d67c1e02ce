package rfid_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/topology"
)

// plan wires the stages that locate people and goods, with reference data. Facts go to a
// topic.
func plan(t testing.TB) *topology.Plan {
	t.Helper()
	b := topology.New("presence test")
	ref := topology.Add(b, "reference", &reference.Operator{})
	v := topology.Add(b, "visit", &activity.Visits{})
	tag := topology.Add(b, "tag", &rfid.Tag{})
	fitting := topology.Add(b, "fitting", &rfid.Fitting{})
	tr := topology.Add(b, "trail", &activity.Interactions{})
	cases := topology.Add(b, "case", &activity.Cases{})

	topology.InputTopic(b, "reference", true)
	topology.Source(b, "reference", ref.Location, reference.LocationKey)
	topology.Source(b, "reference", ref.Product, reference.ProductKey)
	topology.Source(b, "reference", ref.Price, reference.PriceKey)
	topology.Source(b, "reference", ref.Staff, reference.StaffKey)
	topology.Source(b, "reference", ref.Reader, reference.ReaderKey)
	topology.Source(b, "reference", ref.Beacon, reference.BeaconKey)
	topology.Source(b, "reference", ref.District, reference.DistrictKey)
	topology.Source(b, "reference", ref.Survey, reference.SurveyKey)
	topology.Broadcast(b, ref.Beacons, v.Beacons)
	topology.Broadcast(b, ref.Surveys, v.Surveys)
	topology.Broadcast(b, ref.Locations, v.Locations)
	topology.Broadcast(b, ref.StaffIndex, v.StaffIndex)
	topology.Broadcast(b, ref.Readers, tag.Readers)
	topology.Broadcast(b, ref.Items, tag.Items)
	topology.Broadcast(b, ref.Products, tr.Products)

	topology.Source(b, "beacons", v.Pinged, activity.PingKey, topology.Idempotent())
	topology.Source(b, "rfid", tag.Read, rfid.TagKey, topology.Idempotent())
	for _, in := range tr.Clicked {
		topology.Source(b, "clicks", in, activity.ClickKey)
	}
	interactions(b, tr, cases)
	topology.Connect(b, tr.VisitEvidence, v.Evidence)
	topology.Connect(b, tr.Assistance, fitting.Assisted)
	topology.Connect(b, v.Present, fitting.Present)
	topology.Sink(b, v.Counted, "counts")
	topology.Source(b, "sales", cases.Happened, func(e *event.ActivityRecorded) string { return event.OrderKey(e.Fact.Order) })
	topology.Connect(b, tag.Tried, fitting.Tried)
	// What identity says when a person is erased; here of one.
	erase := topology.Add(b, "erase", &eraser{})
	topology.Source(b, "identities", erase.in, func(*event.IdentifierErased) string { return "phone:p7" })
	topology.Connect(b, erase.out, v.Erased)
	topology.Connect(b, erase.out, tr.Erased)
	topology.Connect(b, v.ForgetVisitor, fitting.Erased)
	topology.Connect(b, tr.ForgetVisitor, fitting.Erased)
	topology.Connect(b, tr.Forget, cases.Forget)
	topology.Sink(b, tr.ForgetBuyer, "buyers")
	topology.Sink(b, v.Activity, "visits")
	topology.Sink(b, ref.Described, "products")
	topology.Sink(b, fitting.Activity, "tries")
	topology.Sink(b, tr.Activity, "trails")
	topology.Sink(b, cases.Activity, "cases")
	topology.Sink(b, tr.AskStock, "stock")
	wirePresence(b, ref, tag)
	topology.Sink(b, tr.Demand, "stock")
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// eraser passes an erasure on under the key it came with.
type eraser struct {
	in  operators.In[event.IdentifierErased]
	out operators.Out[event.IdentifierErased]
}

func (o *eraser) Declare(d *operators.Declaration) {
	o.out = operators.Emits[event.IdentifierErased](d, "identifier.erased")
	o.in = operators.On(d, "erase", func(c operators.Context, e *event.IdentifierErased) error {
		o.out.Emit(c, c.Key(), e)
		return nil
	})
}

func interactions(b *topology.Builder, tr *activity.Interactions, cases *activity.Cases) {
	const topic = "interactions"
	topology.Source(b, topic, tr.Assisted, func(e *event.StaffAssisted) string { return activity.PersonKey(e.Customer, e.Staff) })
	topology.Source(b, topic, tr.Scanned, func(e *event.CodeScanned) string { return activity.PersonKey(e.Customer, e.Code) })
	topology.Source(b, topic, tr.Shown, func(e *event.AdShown) string { return activity.PersonKey(e.Customer, e.Campaign) })
	topology.Source(b, topic, tr.Feedback, func(e *event.FeedbackGiven) string { return activity.PersonKey(e.Customer, e.SKU) })
	topology.Source(b, topic, tr.Claimed, func(e *event.CouponClaimed) string { return activity.PersonKey(e.Customer, e.Campaign) })
	topology.Source(b, topic, tr.Redeemed, func(e *event.CouponRedeemed) string { return activity.PersonKey(e.Customer, e.Code) })
	topology.Source(b, topic, tr.Called, func(e *event.ServiceContacted) string { return activity.PersonKey(e.Customer, e.Case) })
	topology.Source(b, topic, tr.Posted, func(e *event.SocialPosted) string { return activity.PersonKey(e.Customer, e.Post) })
	topology.Source(b, topic, tr.Followed, func(e *event.SocialFollowed) string { return activity.PersonKey(e.Customer, e.Brand) })
	topology.Source(b, topic, tr.Shared, func(e *event.SocialShared) string { return activity.PersonKey(e.Customer, e.Post) })
	topology.Source(b, topic, tr.Asked, func(e *event.StockAsked) string { return activity.PersonKey(e.Customer, e.SKU) })
	topology.Source(b, topic, cases.Resolved, func(e *event.ServiceResolved) string { return e.Case })
	topology.Source(b, "sales", tr.Sold, func(e *event.SaleCompleted) string {
		return activity.PersonKey(identity.BuyerIdentifiers(e.Customer, e.PaymentToken), e.Receipt)
	})
	topology.Source(b, "sales", tr.Ordered, func(e *event.OrderDecided) string {
		return activity.PersonKey(identity.BuyerIdentifiers(e.Customer, e.PaymentToken), e.Order)
	})
	topology.Source(b, "sales", tr.Receipt, func(e *event.ActivityRecorded) string { return activity.PersonKey(e.Identifiers, e.Fact.Case) })
	topology.Connect(b, tr.CaseOpen, cases.Opened)
}

// Stories come out the same in one group and in more.
func TestStories(t *testing.T) {
	for _, groups := range []int{1, 2} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) { operatortest.Run(t, path, suite(t, groups)) })
		})
	}
}

func suite(t *testing.T, groups int) *operatortest.Suite {
	return &operatortest.Suite{Plan: plan(t), Groups: groups, Idles: true, Sorted: true, Verbs: map[string]operatortest.Verb{
		"ping": {Type: "beacon.ping", Defaults: map[string]string{"device": "d2", "beacon.uuid": "B1", "rssi_dbm": "-60"}},
		"read": {Type: "tag.read", Defaults: map[string]string{"epc": "3034257BF7194E4000001A85", "reader": "RM", "antenna": "1"}},
		"sell": {Type: "sale.told", Defaults: map[string]string{"channel": "own_store", "location": "S1", "currency": "CNY"}},
		"view": {Type: "product.viewed", Defaults: map[string]string{"channel": "own_online", "sku": "SHOE-42"}},
	}, Print: map[string][]string{
		"product.described": {},
		"person.told": {"identifiers.type", "identifiers.value", "fact.kind", "fact.time", "fact.until", "fact.channel", "fact.location", "fact.zone",
			"fact.sku", "fact.brand", "fact.category", "fact.quantity", "fact.amount", "fact.items", "fact.case", "fact.reason"},
		"stock.asked": {}, "presence.changed": {}, "tag.passed": {}, "orders.counted": {},
	}}
}
