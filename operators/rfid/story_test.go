package rfid_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/stores"
)

// plan is the stages that locate people and goods, with reference data. Topics stand in for
// sales, identities, gates, shelves and count sessions.
func plan(t testing.TB) *topology.Plan {
	stages := []string{"reference", "visit", "tag", "fitting", "trail", "case", "reader", "bucket", "tagfact"}
	return storytest.CutPlan(t, &stores.Feature{}, stages, func(b *topology.Builder) {
		topology.FeedPort(b, "sales", "trail<sale.told", func(e *event.SaleCompleted) string {
			return activity.PersonKey(identity.BuyerIdentifiers(e.Customer, e.PaymentToken), e.Receipt)
		})
		topology.FeedPort(b, "sales", "trail<order.told", func(e *event.OrderDecided) string {
			return activity.PersonKey(identity.BuyerIdentifiers(e.Customer, e.PaymentToken), e.Order)
		})
		topology.FeedPort(b, "sales", "trail<receipt.kept", func(e *event.ActivityRecorded) string { return activity.PersonKey(e.Identifiers, e.Fact.Case) })
		topology.FeedPort(b, "sales", "case<order.happened", func(e *event.ActivityRecorded) string { return event.OrderKey(e.Fact.Order) })
		topology.FeedPort(b, "rfid", "reader<reader.assigned", func(*event.ReaderAssigned) string { return "hand" })
		topology.FeedPort(b, "rfid", "reader<antenna.missed", func(e *rfid.AntennaMissed) string { return e.Reader })
		topology.FeedPort(b, "rfid", "tag<tag.marked", func(*event.TagMarked) string { return rfid.IdentifyTag(encodeShoe(0)).EPC })
		topology.FeedPort(b, "rfid", "tag<tag.sighted", func(e *event.TagSighted) string { return e.Tag.EPC })

		topology.Add(b, "policy", &publisher{})
		topology.FeedPort(b, "reference", "policy<policy", func(e *event.Policy) string { return e.Name })

		// What identity says when a person is erased; here of one.
		topology.Add(b, "erase", &eraser{})
		topology.FeedPort(b, "identities", "erase<erase", func(*event.IdentifierErased) string { return "phone:p7" })
		topology.ConnectPorts(b, "erase>identifier.erased", "visit<identifier.erased")
		topology.ConnectPorts(b, "erase>identifier.erased", "trail<identifier.erased")

		topology.ShowPorts(b, "visits", "visit>person.told")
		topology.ShowPorts(b, "tries", "fitting>person.told")
		topology.ShowPorts(b, "trails", "trail>person.told")
		topology.ShowPorts(b, "cases", "case>person.told")
		topology.ShowPorts(b, "counts", "visit>orders.counted")
		topology.ShowPorts(b, "buyers", "trail>buyer.forgotten")
		topology.ShowPorts(b, "stock", "trail>stock.asked", "trail>demand.searched")
		topology.ShowPorts(b, "products", "reference>product.described")
		topology.ShowPorts(b, "shelves", "bucket>presence.changed")
		topology.ShowPorts(b, "gates", "tag>tag.passed")
		topology.ShowPorts(b, "sessions", "tag>tag.counted")
	})
}

// eraser passes an erasure on under the key it came with.
type eraser struct {
	out operators.Out[event.IdentifierErased]
}

func (o *eraser) Declare(d *operators.Declaration) {
	o.out = operators.Emits[event.IdentifierErased](d, "identifier.erased")
	operators.On(d, "erase", func(c operators.Context, e *event.IdentifierErased) error {
		o.out.Emit(c, c.Key(), e)
		return nil
	})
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
