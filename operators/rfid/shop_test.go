package rfid_test

import (
	"cmp"
	"fmt"
	"maps"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// publisher broadcasts policies unchecked.
type publisher struct {
	out operators.Publication[event.Policy]
}

func (o *publisher) Declare(d *operators.Declaration) {
	o.out = operators.Publishes[event.Policy](d, "policies")
	operators.On(d, "policy", func(c operators.Context, e *event.Policy) error {
		o.out.Publish(c, e.Name, *e)
		return nil
	})
}

const (
	opening   = state.Time(1_780_308_000_000_000)
	caseTag   = "urn:epc:tag:sgtin-96:2.0614141.812345.9000000"
	palletTag = "urn:epc:id:sscc:0614141.1234567890"
)

func encodeShoe(n int) string { return fmt.Sprintf("3034257BF7194E40%08X", n) }

func listShoes(from, to int) (codes []string) {
	for n := from; n < to; n++ {
		codes = append(codes, encodeShoe(n))
	}
	return codes
}

// shop runs in two groups, and has a reader for each zone with the zone's name.
type shop struct {
	*operatortest.Rig
	t       *testing.T
	counts  map[event.PresenceChanged]int64
	changes int
	passed  []*event.TagPassed
	counted []*event.TagCounted
	letters []*operators.DeadLetter
}

func openShop(t *testing.T) *shop { return openShopWith(t, plan(t)) }

func openShopWith(t *testing.T, stages *topology.Plan) *shop {
	rig, err := operatortest.NewRigOf(2, stages, opening)
	if err != nil {
		t.Fatal(err)
	}
	s := &shop{Rig: rig, t: t, counts: map[event.PresenceChanged]int64{}}
	rig.Emitted = s.noteRecord
	for _, r := range [][3]string{{"S1", "front", "shelf"}, {"S1", "back", ""}, {"S1", "mirror", "fitting"}, {"S1", "door", "exit"}, {"S2", "far", "shelf"}} {
		s.sendEvent("reader", &event.Reader{Reader: r[1], Antenna: 1, Location: r[0], Zone: r[1], Role: r[2]})
	}
	s.sendEvent("product", &event.Product{SKU: "SHOE-42", GTIN: "80614141123458"})
	t.Cleanup(func() {
		for _, l := range s.letters {
			t.Errorf("dead letter %+v", l)
		}
	})
	return s
}

func (s *shop) noteRecord(r *operators.Record) {
	switch e := r.Payload.Value.(type) {
	case *event.PresenceChanged:
		key := *e
		key.Tags, key.Role = 0, ""
		s.counts[key] = e.Tags
		s.changes++
	case *event.TagPassed:
		s.passed = append(s.passed, e)
	case *event.TagCounted:
		s.counted = append(s.counted, e)
	case *operators.DeadLetter:
		s.letters = append(s.letters, e)
	}
}

func (s *shop) sendEvent(name string, e state.Visitable) {
	s.t.Helper()
	if _, err := s.Tell(name, e, operatortest.Envelope{}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) passTime(d state.Time) {
	s.t.Helper()
	if _, err := s.Step(d); err != nil {
		s.t.Fatal(err)
	}
}

func makeBatch(reader string, at state.Time, codes ...string) *event.TagsRead {
	e := &event.TagsRead{Reader: reader}
	for _, code := range codes {
		e.Reads = append(e.Reads, event.EpochRead{EPC: code, Antenna: 1, Epoch: int64(at / event.Epoch), Count: 1})
	}
	return e
}

// readTags has a reader see tags in each of so many epochs.
func (s *shop) readTags(epochs int, reader string, codes ...string) {
	for range epochs {
		s.sendEvent("tags.read", makeBatch(reader, s.Now(), codes...))
		s.passTime(event.Epoch)
	}
}

// counts are tags by zone or, if a fact names one, by SKU.
type counts map[string]int64

func (s *shop) checkCounts(want counts) {
	s.t.Helper()
	got := counts{}
	for key, n := range s.counts {
		if n != 0 {
			got[cmp.Or(key.SKU, key.Zone)] += n
		}
	}
	if !maps.Equal(got, want) {
		s.t.Errorf("counts = %v; want %v", got, want)
	}
}

func (s *shop) checkStatus(code, zone string, present bool) {
	s.t.Helper()
	answer, err := s.Query("tag", "status", rfid.IdentifyTag(code).EPC, &operators.NoQuestion{})
	if got, ok := answer.(*rfid.TagStatus); !ok || got.Zone != zone || got.Present != present || got.SKU != "SHOE-42" {
		s.t.Errorf("status = %+v, %v; want a shoe in %q, present %v", answer, err, zone, present)
	}
}
