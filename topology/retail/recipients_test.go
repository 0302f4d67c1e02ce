package retail_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// newRecipientShop has the topic of customer states on, and identifiers of every type as recipients.
func newRecipientShop(t *testing.T, groups int) *erasureShop {
	s := newErasureShop(t, core.Level, groups)
	s.decoder.SealRecipients(erasuretest.Types, func() bool { return true })
	s.send(erasuretest.Sample{Type: "policy.published", Fields: `"name":"outputs","outputs":{"customer_states":true}`})
	return s
}

// findSealedTables returns the tables that hold an encrypted value of the person, except for undelivered records.
func (s *erasureShop) findSealedTables() (tables []string) {
	all := strings.Join(erasuretest.Types, ":gone ") + ":gone"
	link := s.decodeSample(erasuretest.Sample{Type: "identity.linked",
		Fields: `"identifiers":` + erasuretest.ListIdentifiers(all, false)}).Payload.Value.(*event.IdentityLinked)
	names := map[state.TableID]string{}
	for _, t := range core.Tables(s.plan) {
		names[t.ID] = t.String()
	}
	s.must(nil, s.rig.Stored(func(r state.StoredRow) {
		isHeld := func(id event.Identifier) bool { return bytes.Contains(r.Value, []byte(id.Sealed)) }
		if !strings.HasPrefix(names[r.Table], "!outbox/") && slices.ContainsFunc(link.Identifiers, isHeld) {
			tables = append(tables, names[r.Table])
		}
	}))
	slices.Sort(tables)
	return slices.Compact(tables)
}

func TestErasureLeavesNoRecipientAndNoState(t *testing.T) {
	for _, groups := range []int{1, 3} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			s := newRecipientShop(t, groups)
			s.sendRound(erasuretest.Before)
			s.wait(state.Minute)
			if tables := s.findSealedTables(); !slices.Contains(tables, "customer/recipients") {
				t.Fatalf("before the erasure the values are in %q; want customer/recipients among them", tables)
			}
			s.send(erasuretest.Erasure)
			for _, cast := range erasuretest.Absent {
				s.sendRound(cast)
				s.requireListed(cast.Round, 0)
				isWaitingHeader := func(table string) bool { return table == "order_rows/buyers" } // the docs list it
				if tables := slices.DeleteFunc(s.findSealedTables(), isWaitingHeader); len(tables) > 0 {
					t.Errorf("%s: the values are still in %q", cast.Round, tables)
				}
			}
			s.requireNoLetters()
			s.wait(3 * state.Day)
			s.requireListed("after three days", 3*state.Day)
			if tables := s.findSealedTables(); len(tables) > 0 {
				t.Errorf("after three days the values are still in %q", tables)
			}
		})
	}
}

func TestRecordsAboutACustomerNameRecipients(t *testing.T) {
	s := newRecipientShop(t, 3)
	s.send(erasuretest.Before.Fill(erasuretest.Sale)...) // of the brand
	s.send(erasuretest.Sample{Type: "beacon", Fields: `"beacon":"f7826da6-4fa2-4e98-8024-bc5b71e0893e/2/1","district":"D1"`},
		erasuretest.Sample{Type: "campaign",
			Fields: `"campaign":"mall","brands":["Halda"],"districts":["D1"],"budget":9,"coupons":true`})
	for range 90 { // a stay in the district earns a coupon set
		s.send(erasuretest.Sample{Type: "beacon.ping",
			Fields: `"device":"gone","beacon":{"uuid":"f7826da6-4fa2-4e98-8024-bc5b71e0893e","major":2,"minor":1},"rssi_dbm":-50`})
	}
	s.sendRound(erasuretest.Cast{Round: "later", Customer: "loyalty:gone", Referrer: "loyalty:friend", Others: erasuretest.Gone})
	s.wait(state.Day)
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "test", Topics: retail.DefaultTopics(),
		Privacy: s.pseudonyms, RecipientTypes: []string{"loyalty"}})
	s.must(nil, err)
	var naming []string
	for _, r := range s.records {
		out, err := encoder.Encode(r)
		s.must(nil, err)
		if !bytes.Contains(out.Value, []byte(`"recipients":[{"type":"loyalty","value":"gone"}]`)) {
			continue
		}
		naming = append(naming, r.Type)
		if offer, isOffer := r.Payload.Value.(*event.ActionOffered); isOffer && offer.To.Role != "" {
			t.Errorf("an offer to the role %s names a recipient", offer.To.Role)
		}
	}
	for _, typ := range []string{"coupon.bundled", "coupon.granted", "customer.state", "segment.entered"} {
		if !slices.Contains(naming, typ) {
			t.Errorf("no %s names the loyalty number; these do: %q", typ, naming)
		}
	}
}
