package retail_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/epcis"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/stores"
)

// epcisShop has ten glasses, and books the events of the source wms.
type epcisShop struct {
	t       *testing.T
	rig     *operatortest.Rig
	dead    []string
	details []string
}

var epcisStart = state.TimeOf(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))

func openEPCISShop(t *testing.T) *epcisShop { return openEPCISShopAt(t, core.Level) }

func openEPCISShopAt(t *testing.T, level uint64) *epcisShop {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	rig, err := operatortest.NewRigAt(level, 2, plan, epcisStart)
	if err != nil {
		t.Fatal(err)
	}
	s, rules, early := &epcisShop{t: t, rig: rig}, event.DefaultStockPolicy(), operatortest.Envelope{Time: epcisStart - state.Day}
	rules.EPCIS.Sources = []string{"wms"}
	s.collectEffects(rig.Tell("policy.published", &event.PolicyPublished{Name: "stock", Stock: rules}, early))
	s.collectEffects(rig.Tell("location", &event.Location{Location: "shop", GLN: "4012345000115",
		Sublocations: []event.Sublocation{{GLN: "urn:epc:id:sgln:4012345.00011.1", Zone: "floor"}}}, early))
	if level >= 6 {
		s.collectEffects(rig.Tell("location", &event.Location{Location: "kiosk", GLN: "https://example.org/places/kiosk",
			Sublocations: []event.Sublocation{{GLN: "geo:53.5,10.0", Zone: "window"}}}, early))
	}
	s.collectEffects(rig.Tell("product", &event.Product{SKU: "glasses", GTIN: "4012345111118"}, early))
	s.collectEffects(rig.Tell("product", &event.Product{SKU: "tea", GTIN: "4012345222227", Decimals: event.Weighed}, early))
	s.collectEffects(rig.Tell("stock.counted", &event.StockCounted{SKU: "glasses", Location: "shop", Quantity: 10}, early))
	return s
}

func (s *epcisShop) collectEffects(effects *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if l := operatortest.DeadLetterOf(r); l != nil {
			s.dead = append(s.dead, l.Code)
			for _, f := range l.Fields {
				if f.Name == operators.FieldDetail {
					s.details = append(s.details, f.Value)
				}
			}
		}
	}
}

var epcisNames = strings.NewReplacer("GLASSES", "urn:epc:id:sgtin:4012345.011111", "UNITS", "urn:epc:idpat:sgtin:4012345.011111.*",
	"TEA", "urn:epc:class:lgtin:4012345.022222.L1", "PALLET", "urn:epc:id:sscc:4012345.0000000001", "BOX", "urn:epc:id:sscc:4012345.0000000002",
	"SHOP", "urn:epc:id:sgln:4012345.00011")

// captureEvent takes an event's members, of which the later overrides the earlier.
func (s *epcisShop) captureEvent(members string) {
	events, fault := epcis.Parse([]byte(epcisNames.Replace(
		`{"sender":"wms","type":"ObjectEvent","action":"OBSERVE","eventTimeZoneOffset":"+00:00",` + members + `}`)))
	if fault != nil {
		s.t.Fatal(fault)
	}
	e, fault := events[0].Translate()
	if fault != nil {
		s.t.Fatal(fault)
	}
	s.collectEffects(s.rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time}))
}

func (s *epcisShop) countOnHand(sku string) (units int64) {
	answer, err := s.rig.Query(ordering.StageInventory, "stock", sku, &inventory.StockQuestion{})
	if err != nil {
		s.t.Fatal(err)
	}
	if stock, ok := answer.(*inventory.StockAnswer); ok {
		for _, p := range stock.Places {
			units += p.OnHand
		}
	}
	return units
}

// describeTag says where the first pair of glasses is counted, or that it is sold.
func (s *epcisShop) describeTag() string {
	answer, err := s.rig.Query(stores.StageTag, "status", "(01)04012345111118(21)1", &operators.NoQuestion{})
	if err != nil {
		s.t.Fatal(err)
	}
	if tag, ok := answer.(*rfid.TagStatus); ok && tag.Sold {
		return "sold"
	} else if ok && tag.Present {
		return tag.Zone
	}
	return ""
}

func TestEPCISInAnyOrder(t *testing.T) {
	move := func(hour int, step, epcs string) string {
		return fmt.Sprintf(`"eventTime":"2026-03-01T%02d:00:00Z","bizStep":%q,"epcList":[%s],"readPoint":{"id":"SHOP.1"}`, hour, step, epcs)
	}
	pack := func(hour int, action, parent, epcs string) string {
		return fmt.Sprintf(`"type":"AggregationEvent","eventTime":"2026-03-01T%02d:00:00Z","action":%q,"parentID":%q,"childEPCs":[%s]`, hour, action, parent, epcs)
	}
	const (
		two      = `"GLASSES.1","GLASSES.2"`
		wrong    = `,"errorDeclaration":{"declarationTime":"2026-03-01T11:00:00Z"}`
		stranger = `,"sender":"other"`
		five     = `,"childQuantityList":[{"epcClass":"UNITS","quantity":5}]`
		id1, id2 = `,"eventID":"urn:uuid:1"`, `,"eventID":"urn:uuid:2"`
		later    = `,"eventTime":"2026-03-01T05:01:00Z"`
		old      = `,"eventTime":"2025-12-01T00:00:00Z"`
	)
	many := `"GLASSES.1"`
	for i := 2; i <= 60; i++ {
		many += fmt.Sprintf(`,"GLASSES.%d"`, i)
	}
	receipt, delivery, packing := move(5, "receiving", two), move(5, "receiving", `"PALLET"`), pack(1, "ADD", "PALLET", two)
	sale := move(6, "retail_selling", `"GLASSES.1"`)
	units := move(5, "receiving", "") + `,"quantityList":[{"epcClass":"UNITS","quantity":5}]`
	gtin := `"https://id.gs1.org/01/04012345111118"`
	for name, c := range map[string]struct {
		events       []string
		glasses, tea int64
		tag, dead    string
	}{
		"unnamed source":    {events: []string{receipt + stranger}, glasses: 10, tag: "floor"},
		"copies":            {events: []string{receipt, receipt, receipt + stranger}, glasses: 12, tag: "floor"},
		"declared":          {events: []string{receipt, receipt + wrong, receipt + strings.Replace(wrong, "T11", "T10", 1)}, glasses: 10},
		"stranger declares": {events: []string{receipt, receipt + wrong + stranger}, glasses: 12, tag: "floor"},
		"corrected":         {events: []string{receipt, receipt + wrong, move(4, "receiving", `"GLASSES.1"`)}, glasses: 11, tag: "floor"},
		"sold":              {events: []string{receipt, sale}, glasses: 11, tag: "sold"},
		"not sold":          {events: []string{receipt, sale, sale + wrong}, glasses: 12, tag: "floor"},
		"nested":            {events: []string{pack(1, "ADD", "BOX", many) + old, pack(2, "ADD", "PALLET", `"BOX"`) + five, delivery}, glasses: 75, tag: "floor"},
		"pallet and items":  {events: []string{packing, move(5, "receiving", `"PALLET",`+two), move(6, "receiving", two)}, glasses: 12, tag: "floor"},
		"wrong delivery":    {events: []string{packing + five, delivery, delivery + wrong}, glasses: 10},
		"wrong packing":     {events: []string{packing, packing + wrong, delivery}, glasses: 10, dead: "epcis_not_booked"},
		"one taken out":     {events: []string{packing, pack(2, "DELETE", "PALLET", `"GLASSES.1"`), delivery}, glasses: 11},
		"leaves empty":      {events: []string{packing, delivery, pack(5, "DELETE", "PALLET", ""), move(7, "shipping", `"PALLET"`)}, glasses: 12, tag: "floor"},
		"quantities":        {events: []string{pack(1, "ADD", "PALLET", "") + five, pack(2, "OBSERVE", "PALLET", "") + five, pack(3, "ADD", "PALLET", "") + five, delivery}, glasses: 20},
		"inside itself":     {events: []string{pack(1, "ADD", "BOX", `"PALLET",`+two), pack(2, "ADD", "PALLET", `"BOX"`), delivery, delivery + wrong}, glasses: 10},
		"transformed": {events: []string{move(5, "assembling", "") + `,"type":"TransformationEvent","inputEPCList":[` + two + `],
			"outputQuantityList":[{"epcClass":"TEA","quantity":1.5,"uom":"KGM"}]`}, glasses: 8, tea: 1500},
		"unknown extension": {events: []string{receipt + `,"readPoint":{"id":"SHOP.9"}`}, glasses: 12},
		"unknown place":     {events: []string{receipt + `,"readPoint":{"id":"geo:1,2"}`}, glasses: 10, dead: "epcis_not_booked"},
		"wrong unit":        {events: []string{units + `,"quantityList":[{"epcClass":"UNITS","quantity":2,"uom":"KGM"}]`}, glasses: 10, dead: "epcis_not_booked"},
		"too old":           {events: []string{sale + old}, glasses: 10, tag: "sold", dead: "late"},

		"two ids":                 {events: []string{units + id1, units + id2, units + id2 + stranger, units}, glasses: 20},
		"two hashes as ids":       {events: []string{units + `,"eventID":"ni:///sha-256;ab"`, units + `,"eventID":"ni:///sha-256;cd"`}, glasses: 15},
		"two ids of one item":     {events: []string{receipt + id1, receipt + id2}, glasses: 12, tag: "floor"},
		"entered again":           {events: []string{units + id1, units + id1 + wrong, units + id2}, glasses: 15},
		"both declared":           {events: []string{units + id1, units + id1 + wrong, units + id2, units + id2 + wrong}, glasses: 10},
		"one id":                  {events: []string{units + id1, units + id1 + later}, glasses: 15, dead: "epcis_id_taken"},
		"declared by id":          {events: []string{receipt + id1, move(7, "other", "") + id1 + wrong}, glasses: 10},
		"stranger declares by id": {events: []string{units + id1, units + id1 + later + wrong + stranger}, glasses: 15},
		"declared as corrected":   {events: []string{receipt + id1, units + id1 + wrong, units + id2}, glasses: 15},
		"declared without id":     {events: []string{units + id1, units + wrong}, glasses: 10},
		"declared with a new id":  {events: []string{units + id1, units + id2 + wrong}, glasses: 10},
		"packing declared by id":  {events: []string{packing + id1, packing + later + id1 + wrong, pack(2, "ADD", "PALLET", `"GLASSES.2"`), delivery}, glasses: 11},

		"repacked":              {events: []string{packing, pack(2, "ADD", "BOX", `"GLASSES.1"`), delivery}, glasses: 11},
		"repacked and shipped":  {events: []string{packing, pack(2, "OBSERVE", "BOX", `"GLASSES.1"`), move(5, "shipping", `"PALLET"`)}, glasses: 9},
		"packed back":           {events: []string{packing, pack(2, "ADD", "BOX", two), pack(3, "ADD", "PALLET", `"GLASSES.1"`), delivery}, glasses: 11, tag: "floor"},
		"repacked and unpacked": {events: []string{packing, pack(2, "ADD", "BOX", two), pack(3, "DELETE", "BOX", ""), delivery}, glasses: 10},
		"repacked on receipt":   {events: []string{packing, pack(5, "ADD", "BOX", two), delivery}, glasses: 12, tag: "floor"},
		"wrong repacking":       {events: []string{packing, pack(2, "ADD", "BOX", two), pack(2, "ADD", "BOX", two) + wrong, delivery}, glasses: 12, tag: "floor"},
		"box on another pallet": {events: []string{pack(1, "ADD", "BOX", two), pack(2, "ADD", "PALLET", `"BOX"`) + five, pack(3, "ADD", "urn:pallet:2", `"BOX"`), delivery}, glasses: 15},

		"class among items":      {events: []string{move(5, "retail_selling", gtin+","+gtin), move(6, "retail_selling", gtin)}, glasses: 7},
		"class declared":         {events: []string{move(5, "receiving", gtin), move(6, "receiving", gtin), move(6, "receiving", gtin) + wrong}, glasses: 11},
		"class in both lists":    {events: []string{units + `,"epcList":[` + gtin + `]`}, glasses: 15},
		"class in a pallet":      {events: []string{pack(1, "ADD", "PALLET", gtin), pack(2, "ADD", "BOX", gtin), delivery}, glasses: 11},
		"notations":              {events: []string{move(5, "Receiving", `"urn:epc:tag:sgtin-96:1.4012345.011111.1","01040123451111182102"`), move(6, "receiving", `"GLASSES.1"`)}, glasses: 12, tag: "floor"},
		"own place":              {events: []string{receipt + `,"readPoint":{"id":"geo:53.5,10.0"}`}, glasses: 12, tag: "window"},
		"own place before a GLN": {events: []string{receipt + `,"bizLocation":{"id":"geo:53.5,10.0"},"readPoint":{"id":"SHOP.0"}`}, glasses: 12, tag: "window"},
		"unknown step":           {events: []string{move(5, "received", two), move(6, "checked", two) + stranger}, glasses: 10, tag: "floor", dead: "epcis_not_booked"},
		"second own place": {events: []string{move(5, "shipping", two) + `,"readPoint":{"id":"urn:dock:1"},"bizLocation":{"id":"SHOP.0"}`,
			units + `,"bizLocation":{"id":"urn:room:1"},"readPoint":{"id":"https://example.org/places/kiosk"}`}, glasses: 13},
	} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			for round := range 2*len(c.events) - 1 {
				s := openEPCISShop(t)
				for _, e := range c.events {
					s.captureEvent(e)
				}
				s.collectEffects(s.rig.Step(state.Second))
				got := fmt.Sprintln(s.countOnHand("glasses"), s.countOnHand("tea"), s.describeTag(), strings.Join(s.dead, " "))
				if want := fmt.Sprintln(c.glasses, c.tea, c.tag, c.dead); got != want {
					t.Fatalf("glasses, tea, tag, dead letters = %q; want %q after\n%s", got, want, strings.Join(c.events, "\n"))
				}
				if slices.Reverse(c.events); round%2 == 1 {
					random.Shuffle(len(c.events), func(i, j int) { c.events[i], c.events[j] = c.events[j], c.events[i] })
				}
			}
		})
	}
}

// Nesting and breadth beyond the bounds of one message take timers.
func TestEPCISDeliveryInSteps(t *testing.T) {
	const (
		packing = `"type":"AggregationEvent","eventTime":"2026-03-01T01:00:00Z","parentID":"urn:box:%d","childEPCs":[%s]`
		receipt = `"eventTime":"2026-03-01T02:00:00Z","bizStep":"receiving","epcList":["urn:box:0"],"readPoint":{"id":"SHOP.0"}`
	)
	s := openEPCISShop(t)
	for i := range 40 {
		s.captureEvent(fmt.Sprintf(packing, i, fmt.Sprintf(`"urn:box:%d"`, i+1)))
	}
	var content []string
	for i := range 8_300 {
		content = append(content, fmt.Sprintf(`"GLASSES.%d"`, i))
	}
	s.captureEvent(fmt.Sprintf(packing, 40, strings.Join(content, ",")))
	s.captureEvent(receipt)
	s.collectEffects(s.rig.Step(state.Second))
	if got := s.countOnHand("glasses"); got != 8_310 || s.dead != nil {
		t.Errorf("%d on hand, dead letters %v; want 8310 and none", got, s.dead)
	}
}

func TestEPCISNamesWhatItCannotBook(t *testing.T) {
	const receipt = `"eventTime":"2026-03-01T05:00:00Z","bizStep":"receiving","readPoint":{"id":"SHOP.0"},"epcList":["GLASSES.1"],`
	for members, want := range map[string]string{
		`"epcList":["urn:epc:id:sgtin:4012345.11111.7"]`:                                  "urn:epc:id:sgtin:4012345.11111.7 is no GTIN, and nothing is known to be packed in it",
		`"epcList":["BOX","PALLET","GLASSES.1"]`:                                          "(00)040123450000000016 is no GTIN, and nothing is known to be packed in it; 2 objects of the event are not booked",
		`"quantityList":[{"epcClass":"https://example.org/products/shirt","quantity":5}]`: "https://example.org/products/shirt is no GTIN",
		`"quantityList":[{"epcClass":"UNITS"}]`:                                           "(01)04012345111118 has no quantity",
		`"quantityList":[{"epcClass":"UNITS","quantity":0}]`:                              "",
		`"epcList":[]`:     "the EPCIS event is kept, but names no goods",
		`"readPoint":null`: "the event has neither bizLocation nor readPoint",
		`"readPoint":{"id":"geo:1,2"},"bizLocation":{"id":"urn:example:site:4"}`: "no location has the gln urn:example:site:4 or geo:1,2",
		`"epcList":["BOX"],"sender":"other"`:                                     "",
	} {
		s := openEPCISShop(t)
		s.captureEvent(receipt + members)
		s.collectEffects(s.rig.Step(state.Second))
		if got := strings.Join(s.details, "\n"); got != want {
			t.Errorf("dead letters of %s = %q; want %q", members, got, want)
		}
	}
}

func TestEPCISOfLevel5(t *testing.T) {
	const (
		receipt = `"eventTime":"2026-03-01T05:00:00Z","bizStep":"receiving","readPoint":{"id":"SHOP.0"},"eventID":"urn:uuid:1",
			"epcList":["https://id.gs1.org/01/04012345111118"]`
		wrong = `,"errorDeclaration":{"declarationTime":"2026-03-01T11:00:00Z"}`
		later = `,"eventTime":"2026-03-01T06:00:00Z"`
	)
	for _, c := range []struct {
		before, after []string
		glasses       int64
		dead          string
	}{
		{[]string{receipt}, []string{receipt}, 11, ""},
		{[]string{receipt}, []string{receipt + wrong, receipt}, 10, ""},
		{[]string{receipt}, []string{receipt + later}, 11, "epcis_id_taken"},
		{[]string{receipt}, []string{receipt + later + wrong}, 11, "late"},
		{[]string{receipt, receipt + later}, []string{receipt + later, receipt}, 11, ""},
		{[]string{receipt + wrong}, []string{receipt}, 10, ""},
		{[]string{receipt, receipt + wrong}, []string{receipt}, 10, ""},
		{[]string{receipt, receipt + wrong}, []string{receipt + `,"eventID":"urn:uuid:2"`, receipt}, 11, ""},
	} {
		s := openEPCISShopAt(t, 5)
		for _, e := range c.before {
			s.captureEvent(e)
		}
		if err := s.rig.Raise(core.Level); err != nil {
			t.Fatal(err)
		}
		s.collectEffects(s.rig.Step(3 * state.Day)) // the engine forgets ids
		for _, e := range c.after {
			s.captureEvent(e)
		}
		if got, dead := s.countOnHand("glasses"), strings.Join(s.dead, " "); got != c.glasses || dead != c.dead {
			t.Errorf("%d on hand, dead letters %q; want %d and %q after %q, the upgrade and %q", got, dead, c.glasses, c.dead, c.before, c.after)
		}
	}
}
