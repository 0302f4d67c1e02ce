package coupon_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/coupons"
)

func newSuite(t *testing.T, groups int) *operatortest.Suite {
	t.Helper()
	suite := storytest.NewSuite(storytest.BuildPlan(t, &coupons.Feature{}), groups)
	suite.Verbs["claim"] = operatortest.Verb{Type: "coupon.claimed", Defaults: map[string]string{"campaign": "K"}}
	suite.Verbs["redeem"] = operatortest.Verb{Type: "coupon.redeemed"}
	suite.Verbs["coupons"] = operatortest.Verb{Type: "policy.published", Defaults: map[string]string{"name": "coupons", "coupons.enabled": "true",
		"coupons.valid_for_us": "30d", "coupons.bundle_size": "2", "coupons.offline": "decline"}}
	answer := []string{"coupon", "reason", "campaign", "channel", "location", "offline"}
	suite.Print = map[string][]string{"customer.value": {}, "action.offered": {}, "action.suppressed": {},
		"customer.merged": {"customer", "loser"}, "customer.split": {"customer", "other"}, "coupon.accepted": answer, "coupon.declined": answer,
		"coupon.granted": {"coupon", "customer", "campaign", "brand"}, "coupon.refused": {"reason", "customer", "campaign"}}
	suite.Print["coupon.returned"] = []string{"coupon", "order", "uses"}
	suite.Print["coupon.retaken"] = suite.Print["coupon.returned"]
	for _, quiet := range []string{"stock.level", "stock.alert", "price.suggested", "worklist.suggested", "order.changed",
		"allocation.decided", "allocation.failed", "allocation.released"} {
		suite.Print[quiet] = []string{}
	}
	return suite
}

// Stories name coupons k-1, k-2 and so on in the order in which they appear, and customers likewise.
// Operators see a granted code as its coupon's id.
func TestStories(t *testing.T) {
	longID, shortID := regexp.MustCompile(`[kc]-[0-9a-f]{24}`), regexp.MustCompile(`^([kc])-(\d)$`)
	for _, groups := range []int{1, 3} {
		datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
			story, err := operatortest.NewStory(newSuite(t, groups))
			if err != nil {
				t.Fatal(err)
			}
			ids := map[string][]string{}
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				for _, arg := range d.CmdArgs {
					if m := shortID.FindStringSubmatch(append(arg.Vals, "")[0]); m != nil {
						n, _ := strconv.Atoi(m[2])
						arg.Vals[0] = ids[m[1]][n-1]
					}
				}
				text, err := story.Tell(d)
				if err != nil {
					d.Fatalf(t, "%s: %v", d.Cmd, err)
				}
				return longID.ReplaceAllStringFunc(text, func(id string) string {
					if !slices.Contains(ids[id[:1]], id) {
						ids[id[:1]] = append(ids[id[:1]], id)
					}
					return fmt.Sprint(id[:2], slices.Index(ids[id[:1]], id)+1)
				})
			})
		})
	}
}

// openCampaign returns a network in which campaign K has a budget.
func openCampaign(t *testing.T, budget int64) *operatortest.Network {
	n, rules := operatortest.NewNetwork(newSuite(t, 1).Plan, 1), event.DefaultCouponsPolicy()
	rules.Enabled = true
	n.Tell("policy.published", &event.PolicyPublished{Name: policy.NameCoupons, Coupons: rules})
	n.Tell("campaign", &event.Campaign{Campaign: "K", Budget: budget, Coupons: true})
	n.Settle()
	return n
}

func device(name string) []event.Identifier { return []event.Identifier{{Type: "device", Value: name}} }

func claim(n *operatortest.Network, who string) {
	n.Tell("coupon.claimed", &event.CouponClaimed{Campaign: "K", Customer: device(who)})
	n.Settle()
}

func wantAnswers(t *testing.T, n *operatortest.Network, want ...string) {
	t.Helper()
	got := slices.Clone(n.Dead)
	for _, r := range n.Records {
		switch e := r.Payload.Value.(type) {
		case *event.CouponGranted:
			got = append(got, "granted")
		case *event.CouponRefused:
			got = append(got, e.Reason)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("answers = %q; want %q", got, want)
	}
}

func TestErasureReleasesAHold(t *testing.T) {
	n := openCampaign(t, 1)
	n.Blocked = "budget/K"
	claim(n, "a")
	n.Tell("subject.erased", &event.SubjectErased{Identifiers: device("a")})
	n.Settle()
	n.Blocked = ""
	n.Settle()
	claim(n, "b")
	wantAnswers(t, n, "erased", "granted")
}

func TestClaimAfterAMergeWaitsForTheAlias(t *testing.T) {
	n := openCampaign(t, 5)
	n.Tell("product.viewed", &event.Click{Customer: device("a"), SKU: "S"})
	n.Settle()
	n.Now += state.Second
	claim(n, "b")
	n.Blocked = "wallet/" + identity.CustomerID("device:b", 0)
	n.Tell("identity.linked", &event.IdentityLinked{Identifiers: append(device("a"), device("b")...), Rule: "login", Authenticated: true})
	n.Settle()
	claim(n, "a")
	wantAnswers(t, n, "granted")
	n.Blocked = ""
	n.Settle()
	wantAnswers(t, n, "granted", "limit")
}

// A recovery can lose an answer. The wallet asks again, and gets the unit that is held for it.
func TestLostAnswerIsAskedForAgain(t *testing.T) {
	n := openCampaign(t, 1)
	n.Lost = []string{"budget.answered"}
	claim(n, "a")
	claim(n, "a")
	wantAnswers(t, n)
	n.Lost, n.Now = nil, n.Now+state.Minute
	n.Settle()
	wantAnswers(t, n, "granted", "limit")
}
