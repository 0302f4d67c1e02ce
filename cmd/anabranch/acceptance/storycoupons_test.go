package acceptance

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/coupons"
)

// rushForCoupons: the leader of the budget is killed while it grants, and the leader of a coupon while codes are redeemed.
func (s *telling) rushForCoupons() {
	k := &couponTelling{telling: s, opens: time.Now().Add(-time.Hour), records: map[string][]couponRecord{}}
	s.topics.take = k.takeCoupon
	k.openCampaign()
	k.claimCoupons()
	k.redeemCodes()
	s.topics.take = s.take
}

// couponTelling is a cluster that the story of campaign K is told to.
type couponTelling struct {
	*telling
	opens   time.Time                 // the campaign's noon
	records map[string][]couponRecord // by type
}

// couponRecord is a record about coupons, or the answer to a till.
type couponRecord struct {
	Type, Reason, Coupon, Code, Customer string
	Accepted                             bool
	Claim, Request                       struct{ ID string }
}

func (s *couponTelling) takeCoupon(topic string, r *connectors.RawRecord) {
	s.take(topic, r)
	var e couponRecord
	if err := json.Unmarshal(r.Value, &e); err != nil {
		s.t.Fatal(err)
	}
	s.records[e.Type] = append(s.records[e.Type], e)
}

// openCampaign waits until the policy and the campaign have reached every group.
func (s *couponTelling) openCampaign() {
	s.nodes[0].Submit(envelope("policy.published", "coupons") + `"name":"coupons","coupons":{"enabled":true}}`)
	s.write(retail.TopicReference, "campaign", "campaign-K", fmt.Sprintf(
		`"campaign":"K","coupons":true,"budget":250,"per_person":1,"brands":["Stride"],"districts":["D1"],"from":%q,"until":%q`,
		s.opens.Format(time.RFC3339Nano), s.opens.Add(10*time.Minute).Format(time.RFC3339Nano)))
	s.quiet()
}

func (s *couponTelling) claim(person, attempt int, after time.Duration) {
	id := fmt.Sprintf("claim-%d-%d", person, attempt)
	text := fmt.Sprintf(`{"id":%q,"source":"app","type":"coupon.claimed","time":%q,"campaign":"K","district":"D1","customer":[{"type":"device","value":"d%d"}]}`,
		id, s.opens.Add(after).Format(time.RFC3339Nano), person)
	if err := s.again(s.t.Context(), retail.TopicInteractions, id, text); err != nil {
		s.t.Fatal(err)
	}
}

// claimCoupons: 1,000 persons claim three times each, and 50 of them once too early.
func (s *couponTelling) claimCoupons() {
	s.apart()
	for person := range 1000 {
		if person == 200 { // so the leader dies with budget left, however fast it is
			s.flush()
			s.strike(coupons.StageBudget, "K", "coupons, first claims", func() bool { return len(s.records["coupon.granted"]) > 0 })
		}
		if person%20 == 0 {
			s.claim(person, 0, -time.Minute)
		}
		for attempt := 1; attempt <= 3; attempt++ {
			s.claim(person, attempt, time.Duration(attempt)*3*time.Minute)
		}
	}
	s.flush()
	s.until("3,050 claims are answered", func() bool { return len(s.records["coupon.granted"])+len(s.records["coupon.refused"]) >= 3050 })
	s.quiet()
	got, claims, customers, codes := map[string]int{}, map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, e := range s.records["coupon.granted"] {
		got["granted"]++
		claims[e.Claim.ID], customers[e.Customer], codes[e.Code] = true, true, true
	}
	for _, e := range s.records["coupon.refused"] {
		got[e.Reason]++
		claims[e.Claim.ID] = true
	}
	got["claims"], got["customers"], got["codes"] = len(claims), len(customers), len(codes)
	want := map[string]int{"granted": 250, "customers": 250, "codes": 250, "not_open": 50, "limit": 500, "budget": 2250, "claims": 3050}
	if !maps.Equal(got, want) {
		s.t.Fatalf("answers = %v; want %v", got, want)
	}
}

// redeemCodes: each of 100 codes is used online, through Kafka, and at a till, through the API.
func (s *couponTelling) redeemCodes() {
	s.apart()
	granted, atTill := s.records["coupon.granted"][:100], map[string]couponRecord{}
	for i, g := range granted {
		s.write(retail.TopicInteractions, "coupon.redeemed", "web-"+g.Coupon, fmt.Sprintf(`"code":%q,"channel":"own_online"`, g.Code))
		if i%2 == 0 { // gives the web shop a head start
			s.flush()
		}
		if i == len(granted)/2 {
			s.strike(coupons.StageCoupon, g.Coupon, "coupons, first redemptions", func() bool { return true })
		}
		atTill["till-"+g.Coupon] = s.askAtTill(i, &g)
	}
	s.quiet()
	for i, g := range granted {
		if again := s.askAtTill(i+1, &g); again != atTill["till-"+g.Coupon] {
			s.t.Errorf("repeated request = %+v; want %+v", again, atTill["till-"+g.Coupon])
		}
	}
	if forged := s.askAtTill(0, &couponRecord{Coupon: "forged", Code: s.records["coupon.granted"][100].Coupon}); forged.Accepted || forged.Reason != "unknown_code" {
		s.t.Errorf("a coupon's id as its code = %+v; want unknown_code", forged)
	}
	s.quiet()
	accepted, declined, coupons := s.records["coupon.accepted"], s.records["coupon.declined"], map[string]bool{}
	for _, e := range append(accepted, declined...) {
		if told, is := atTill[e.Request.ID]; is && told.Accepted != e.Accepted || !e.Accepted && e.Reason != "already_redeemed" {
			s.t.Errorf("record %+v; the till was told %+v", e, told)
		}
		if e.Accepted {
			coupons[e.Coupon] = true
		}
	}
	if len(accepted) != 100 || len(coupons) != 100 || len(declined) != 100 {
		s.t.Errorf("%d redemptions of %d coupons are accepted and %d declined; want 100 each", len(accepted), len(coupons), len(declined))
	}
	var counters struct {
		Left  int
		Total map[string]int
	}
	process.WaitUntil(s.t, process.Timeout, "the campaign's counters", func() bool { return s.nodes[0].Get("/v1/campaigns/K", &counters) == nil })
	if want := map[string]int{"granted": 250, "refused": 2800, "flagged": 0, "redeemed": 100, "declined": 100}; counters.Left != 0 || !maps.Equal(counters.Total, want) {
		s.t.Errorf("counters = %+v; want none left and %v", counters, want)
	}
}

// askAtTill asks a node to redeem a code, and repeats the request until it is answered.
func (s *couponTelling) askAtTill(turn int, g *couponRecord) (answer couponRecord) {
	body := fmt.Sprintf(`{"source":"till","id":"till-%s","code":%q,"location":"S1","customer":[{"type":"card","value":"c-%[1]s"}]}`, g.Coupon, g.Code)
	process.WaitUntil(s.t, process.Timeout, "an answer for the till", func() bool {
		resp, err := http.Post("http://"+s.nodes[turn%len(s.nodes)].HTTP+"/v1/redemptions", "application/json", strings.NewReader(body))
		if err != nil {
			s.t.Fatal(err)
		}
		defer resp.Body.Close()
		if resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusGatewayTimeout {
			return false
		}
		if text, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK || json.Unmarshal(text, &answer) != nil {
			s.t.Fatalf("POST /v1/redemptions = %s %s, %v", resp.Status, text, err)
		}
		return true
	})
	return answer
}
