package retail_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// regularsShop is a story whose customers do too much to write it out. Its directives fail above the budget.
type regularsShop struct {
	*operatortest.Story
	t        *testing.T
	plan     *topology.Plan
	receipts int
}

const (
	annsCard   = "customer.type=loyalty customer.value=ann"
	annsCookie = "customer.type=cookie customer.value=k"
)

func openRegularsShop(t *testing.T, level uint64) *regularsShop {
	story, err := newStory(1, false)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	story.Rig, err = operatortest.NewRigAt(level, 1, plan, story.Now())
	if err != nil {
		t.Fatal(err)
	}
	story.LetIdle()
	s := &regularsShop{Story: story, t: t, plan: plan}
	s.tellDirective("location location=S1 kind=store channel=own_store takes_returns")
	s.tellDirective("staff staff=G7 role=guide location=S1")
	s.tellDirective("count sku=glasses location=S1 quantity=5 document=C1")
	s.tellDirective("consent type=loyalty value=ann")
	return s
}

// tellDirective carries out a directive with its further lines.
func (s *regularsShop) tellDirective(format string, args ...any) string {
	s.t.Helper()
	line, input, _ := strings.Cut(fmt.Sprintf(format, args...), "\n")
	cmd, cmdArgs, err := datadriven.ParseLine(line)
	if err != nil {
		s.t.Fatal(err)
	}
	text, err := s.Tell(&datadriven.TestData{Cmd: cmd, CmdArgs: cmdArgs, Input: input})
	if err != nil || strings.Contains(text, "dead letter") {
		s.t.Fatalf("%s: %v %.500s", line, err, text)
	}
	return text
}

// buyFood sells Ann so many SKUs that she has not had, fifty at a time.
func (s *regularsShop) buyFood(n int) {
	for ; n > 0; n -= 50 {
		var lines strings.Builder
		s.receipts++
		for i := range min(n, 50) {
			fmt.Fprintf(&lines, "\nline=%d sku=food-%d-%d quantity=1 unit_price=2", i+1, s.receipts, i)
		}
		s.tellDirective("sell receipt=F%d location=S2 %s%s", s.receipts, annsCard, &lines)
		s.tellDirective("clock +1s")
	}
}

func (s *regularsShop) browse(who string, skus int) {
	for i := range skus {
		s.tellDirective("view sku=seen-%d %s", i, who)
	}
	s.tellDirective("clock +1s")
}

func (s *regularsShop) ask(stage, query, key string, q state.Visitable) state.Visitable {
	answer, err := s.Query(stage, query, key, q)
	if err != nil {
		s.t.Fatal(err)
	}
	return answer
}

func (s *regularsShop) readAnn() *event.CustomerProfile {
	home := s.ask("identifier", "place", "loyalty:ann", &operators.NoQuestion{}).(*identity.Status).Home
	return &s.ask("customer", "customer", home, &customer.Question{Identifier: "loyalty:ann"}).(*customer.View).Profile
}

func findSKU(list []event.Interest, sku string) event.Interest {
	if i := slices.IndexFunc(list, func(x event.Interest) bool { return x.SKU == sku }); i >= 0 {
		return list[i]
	}
	return event.Interest{}
}

// inBothHomes runs a test with Ann's card and cookie alone, and among so many identifiers that her home keeps an index.
func inBothHomes(t *testing.T, test func(t *testing.T, s *regularsShop)) {
	for _, others := range []int{0, 40} {
		t.Run(fmt.Sprint(others, " other identifiers"), func(t *testing.T) {
			s := openRegularsShop(t, feature.Newest)
			s.tellDirective("link rule=login authenticated\ntype=loyalty value=ann\ntype=cookie value=k")
			for i := range others {
				s.tellDirective("link rule=login authenticated\ntype=loyalty value=ann\ntype=cookie value=k%d", i)
			}
			s.tellDirective("clock +1m")
			test(t, s)
		})
	}
}

func TestGuideHearsOfARegularsCart(t *testing.T) {
	for name, level := range map[string]uint64{"new": feature.Newest, "raised": feature.KeptInterests - 1} {
		t.Run(name, func(t *testing.T) {
			s := openRegularsShop(t, level)
			s.buyFood(1100)
			if err := s.Raise(feature.Newest); err != nil {
				t.Fatal(err)
			}
			s.tellDirective("cart.added sku=glasses quantity=1 channel=own_online %s", annsCard)
			s.buyFood(100)
			s.tellDirective("clock +40m")
			if told := s.tellDirective("code.scanned code=door location=S1 %s", annsCard); !strings.Contains(told, "glasses") {
				t.Errorf("at the door: %s; want an offer that names the glasses", told)
			}
			if s.Forgotten["profile_skus"] == 0 {
				t.Error("no SKU is counted as forgotten")
			}
		})
	}
}

func TestKindsOfInterestLeaveEachOtherRoom(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *regularsShop) {
		s.tellDirective("cart.added sku=glasses quantity=1 channel=own_online %s", annsCookie)
		s.tellDirective("product.favourited sku=hat channel=own_online %s", annsCard)
		s.tellDirective("clock +20d")
		s.browse(annsCookie, 200)
		s.browse(annsCard, 200)
		s.tellDirective("view sku=scarf %s", annsCard)
		s.tellDirective("clock +1s")
		s.buyFood(200)
		p := s.readAnn()
		if findSKU(p.Interests, "glasses").InCart != 1 || !findSKU(p.Interests, "hat").Favourite || findSKU(p.Interests, "scarf").Viewed != 1 {
			t.Errorf("interests = %v; want the glasses, the hat and the scarf", p.Interests)
		}
		if len(p.Bought) != event.MaxInterests {
			t.Errorf("%d purchases; want %d", len(p.Bought), event.MaxInterests)
		}
	})
}

// The cart is the cookie's and the purchase the card's, which has had to drop it since.
func TestWhatARegularHasBoughtRests(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *regularsShop) {
		s.tellDirective("product sku=glasses category=optics")
		s.tellDirective("product sku=case category=optics")
		s.tellDirective("cart.added sku=glasses quantity=1 channel=own_online %s", annsCookie)
		s.tellDirective("clock +1m")
		s.tellDirective("sell receipt=R location=S2 %s\nline=1 sku=glasses quantity=1 unit_price=9\nline=2 sku=case quantity=1 unit_price=9", annsCard)
		s.tellDirective("clock +1m")
		s.buyFood(1100)
		s.browse(annsCard, 100)
		s.tellDirective("view sku=food-1-1 %s", annsCard)
		told := s.tellDirective("clock +2d") + s.tellDirective("code.scanned code=door location=S1 %s", annsCard)
		if strings.Contains(told, "glasses") || strings.Contains(told, "food-") {
			t.Errorf("offers: %s; want none of what was bought", told)
		}
		p := s.readAnn()
		list := s.ask("action", "shortlist", p.Customer, &action.ShortlistQuestion{Profile: *p}).(*action.Shortlist)
		for _, x := range list.Items {
			if !strings.HasPrefix(x.SKU, "seen-") {
				t.Errorf("%s is recommended, as %s; want it to rest", x.SKU, x.Reason)
			}
		}
		list = s.ask("action", "shortlist", p.Customer, &action.ShortlistQuestion{Profile: event.CustomerProfile{Earlier: p.Earlier}, OnlyNew: true}).(*action.Shortlist)
		if len(list.Items) > 0 {
			t.Errorf("new bestsellers = %v; want none, since she has bought them", list.Items)
		}
	})
}

func TestRegularKeepsNewBrandsAndOpenCases(t *testing.T) {
	inBothHomes(t, func(t *testing.T, s *regularsShop) {
		s.tellDirective("contact medium=phone kind=complaint case=open %s", annsCard)
		for i := range 40 {
			s.tellDirective("clock +1m")
			s.tellDirective("product sku=p%d brand=b%d", i, i)
			s.tellDirective("sell receipt=R%d location=S2 %s line=1 sku=p%d quantity=1 unit_price=9", i, annsCard, i)
			s.tellDirective("contact medium=phone case=K%d %s", i, annsCard)
			s.tellDirective("resolve case=K%d", i)
		}
		s.tellDirective("view sku=glasses brand=Lumen %s", annsCard)
		p := s.readAnn()
		if !slices.Contains(p.Stages, event.BrandStage{Brand: "Lumen", Stage: event.StageInterested}) || !slices.Equal(p.Cases, []string{"open"}) {
			t.Errorf("stages %v, open cases %v; want an interest in Lumen, and one case", p.Stages, p.Cases)
		}
	})
}

func TestRegularsReturnsFindTheirPurchases(t *testing.T) {
	const purchases = 2_010
	s := openRegularsShop(t, feature.Newest)
	s.tellDirective("count sku=tea location=S1 quantity=9000 document=C2")
	for i := range purchases {
		s.tellDirective("sell receipt=R%05d location=S1 %s line=1 sku=bun quantity=1 unit_price=2", i, annsCard)
		s.tellDirective("place order=O%05d channel=own_online location=S1 %s line=1 sku=tea quantity=1 unit_price=2", i, annsCard)
	}
	s.tellDirective("return receipt=R%05d receipt_location=S1 receipt_day=2026-06-01 location=S1 document=X1 line=1 sku=bun quantity=1", purchases-1)
	s.tellDirective("order.cancelled order=O%05d", purchases-1)
	s.tellDirective("contact medium=phone kind=complaint case=K %s", annsCard)
	s.tellDirective("resolve case=K at=+1s")
	p := s.readAnn()
	if buns, teas := findSKU(p.Bought, "bun").Bought, findSKU(p.Bought, "tea").Bought; buns != purchases-1 || teas != purchases-1 || len(p.Cases) > 0 {
		t.Errorf("she has %d buns, %d teas and the open cases %v; want %d of each, and none", buns, teas, p.Cases, purchases-1)
	}
	if cases, orders := s.Forgotten["buyer_cases"], s.Forgotten["buyer_orders"]; cases != 11 || orders != 10 {
		t.Errorf("%d cases and %d orders are counted as forgotten; want 11 and 10", cases, orders)
	}

	s.tellDirective("subject.erased type=loyalty value=ann")
	if _, unfinished := s.Erasure(); !unfinished {
		t.Error("the erasure counts as finished after its first step")
	}
	s.tellDirective("clock +1s")
	if _, unfinished := s.Erasure(); unfinished {
		t.Error("the erasure is unfinished after a second")
	}
	err := s.Stored(func(row state.StoredRow) {
		if row.Cell.Key != "loyalty:ann" && strings.Contains(string(row.Value), "loyalty") {
			t.Fatalf("row %q of %v names her after the erasure", row.Row, row.Cell)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestFloodOfAlertsDoesNotSlowAPurchase(t *testing.T) {
	s := openRegularsShop(t, feature.Newest)
	for i := range 600 {
		s.tellDirective("contact medium=phone kind=complaint case=K%d %s", i, annsCard)
	}
	s.buyFood(1)
	s.tellDirective("sell receipt=R location=S1 %s line=1 sku=bun quantity=1 unit_price=2", annsCard)
	if s.Peak.Rows > 500 || s.Forgotten["customer_alerts"] < 600-128 || s.Forgotten["handled_causes"] == 0 {
		t.Errorf("a purchase causes %s, and %v are forgotten; want at most 500 rows, and all but 128 alerts and some causes forgotten", s.Peak.Work, s.Forgotten)
	}
}

func TestFullWalletsMergeAndAreErasedInSteps(t *testing.T) {
	const campaigns = 1_100
	s := openRegularsShop(t, feature.Newest)
	s.tellDirective(couponsOn)
	for i := range campaigns {
		s.tellDirective("campaign campaign=K%d budget=2 coupons", i)
		s.tellDirective("coupon.claimed campaign=K%d %s", i, annsCard)
		s.tellDirective("coupon.claimed campaign=K%d %s", i, annsCookie)
	}
	told := s.tellDirective("link rule=login authenticated\ntype=loyalty value=ann\ntype=cookie value=k") + s.tellDirective("clock +1s")
	if flagged := strings.Count(told, "coupon.flagged"); flagged != campaigns {
		t.Errorf("%d coupons are flagged; want %d", flagged, campaigns)
	}
	id := s.readAnn().Customer
	s.tellDirective("subject.erased type=loyalty value=ann")
	if s.Peak.Rows > 1_500 {
		t.Errorf("the erasure causes %s; want at most 1,500 rows", s.Peak.Work)
	}
	s.tellDirective("clock +1s")
	left := s.tellDirective("show stage=wallet key=%s table=holdings", id)
	if _, unfinished := s.Erasure(); unfinished || strings.Contains(left, "campaign") {
		t.Errorf("after a second the erasure is unfinished: %t, and has left %.200s", unfinished, left)
	}
}

// Each contact that ends frees the agent for another of the same person.
func TestManyContactsAreErasedInSteps(t *testing.T) {
	const contacts = 1_000
	s := openRegularsShop(t, feature.Newest)
	s.tellDirective("route service.max_waiting=5000")
	s.tellDirective("agent staff=A capacity=200")
	for i := range contacts {
		s.tellDirective("chat case=K%04d %s", i, annsCard)
	}
	told := s.tellDirective("subject.erased type=loyalty value=ann") + s.tellDirective("clock +1s")
	if ended := strings.Count(told, "reason=erased"); ended != contacts {
		t.Errorf("%d contacts have ended as erased; want %d", ended, contacts)
	}
}
