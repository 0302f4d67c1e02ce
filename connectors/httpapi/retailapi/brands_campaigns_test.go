package retailapi_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var indexText = regexp.MustCompile(`"index":\d+|at index \d+ \(\S+\)`)

// awaitAnswer reads a path until its answer has a text.
func (c *client) awaitAnswer(path, text string) {
	c.Helper()
	c.Await(text+" in "+path, func() bool { return strings.Contains(c.read(path).answer, strings.ReplaceAll(text, "'", `"`)) })
}

// claimCoupons has a new person claim a coupon in each channel. An empty brand names none.
func (c *client) claimCoupons(campaign, brand string, channels ...string) {
	c.Helper()
	for _, channel := range channels {
		person := fmt.Sprintf("'customer':[{'type':'loyalty','value':'%d'}]", 8000+c.events)
		c.send("coupon.claimed", fmt.Sprintf("'campaign':'%s','brand':'%s','channel':'%s',%s", campaign, brand, channel, person))
	}
}

// readCouponsAfterHandover returns what our brand is told of campaigns that were another's too.
func readCouponsAfterHandover(m *mall) (transcript []string) {
	m.furnish()
	ours, all := m.newClient(ourBrand), m.newClient(retailer)
	all.events = 100
	all.send("campaign", "'campaign':'fair','brands':['acme','rival0'],'coupons':true,'budget':20")
	all.send("campaign", "'campaign':'closed','brands':['rival0'],'coupons':true,'budget':20")
	all.awaitAnswer("campaigns/closed", "'budget':20")
	all.claimCoupons("fair", ourBrand, "own_online", "own_store", "social")
	for _, brand := range m.others {
		all.claimCoupons("fair", brand, "marketplace", "own_online", "own_store", "social")
		all.claimCoupons("closed", brand, "marketplace")
		all.awaitAnswer("campaigns/fair", "'total':{'granted':7")
		all.awaitAnswer("campaigns/closed", "'total':{'granted':1")
		all.send("campaign", "'campaign':'closed','deleted':true")
		all.awaitAnswer("campaigns/closed", "'budget':0")
		all.claimCoupons("closed", "", "marketplace") // its refusal is counted under no brand
		all.awaitAnswer("campaigns/closed", "'refused':1")
	}
	all.awaitAnswer("campaigns/fair", "'brand':'acme','counts':{'granted':3")
	all.send("campaign", "'campaign':'closed','brands':['acme']")
	all.send("campaign", "'campaign':'fair','brands':['acme'],'coupons':true,'budget':20")
	all.awaitAnswer("campaigns/fair", "'owner':'acme'")

	ours.read("campaigns/fair", "'left':17", "'total':{'granted':3", hasNoOthers)
	ours.readPages("campaigns/fair?")
	ours.read("campaigns/fair?place=social&limit=1", "'place':'social'", "'next':''")
	ours.read("campaigns/fair?brands=rival0", hasNoOthers)
	ours.read("campaigns/closed", isNotFound)
	for _, x := range ours.exchanges {
		transcript = append(transcript, indexText.ReplaceAllString(x.String(), "")) // a cursor names a row, so it must be equal too
	}
	for _, brand := range m.others {
		all.read("campaigns/fair", "'left':13", "'total':{'granted':7")
		m.newClient(brand).read("campaigns/fair", isNotFound)
		m.newClient(twoBrands).read("campaigns/fair", "'left':13", "'total':{'granted':7")
	}
	return transcript
}

func TestBrandCountsOnlyItsCouponsAfterAHandover(t *testing.T) {
	key := createKey(t)
	alone, amongOthers := readCouponsAfterHandover(openMall(t, key, 0)), readCouponsAfterHandover(openMall(t, key, 1))
	if !slices.Equal(alone, amongOthers) {
		t.Errorf("alone:\n%s\namong others:\n%s", strings.Join(alone, "\n"), strings.Join(amongOthers, "\n"))
	}
}

func TestBrandReadsTheCouponsOfItsDeletedCampaign(t *testing.T) {
	m := openMall(t, createKey(t), 1)
	m.furnish()
	ours, all := m.newClient(ourBrand), m.newClient(retailer)
	all.events = 100
	ours.send("campaign", "'campaign':'spring','coupons':true,'budget':5")
	all.send("campaign", "'campaign':'acme:sale','coupons':true,'budget':5") // the retailer's, in spite of its name
	for _, campaign := range []string{"acme:spring", "acme:sale"} {
		all.awaitAnswer("campaigns/"+campaign, "'budget':5")
		all.claimCoupons(campaign, "", "own_online")
		all.awaitAnswer("campaigns/"+campaign, "'total':{'granted':1")
	}
	ours.read("campaigns/sale", isNotFound)

	ours.events = 200
	ours.send("campaign", "'campaign':'spring','deleted':true")
	all.send("campaign", "'campaign':'acme:sale','deleted':true")
	all.awaitAnswer("campaigns/acme:spring", "'budget':0")
	all.awaitAnswer("campaigns/acme:sale", "'budget':0")
	ours.read("campaigns/spring", "'budget':0", "'total':{'granted':1")
	ours.read("campaigns/sale", isNotFound)
	ours.read("campaigns/never", isNotFound)
	m.newClient("rival0").read("campaigns/acme:spring", isNotFound)
}

// Neither campaign has a record, so only the event can say whose each is.
func TestClickNamesCampaignsOfTwoBrands(t *testing.T) {
	m := openMall(t, createKey(t), 1)
	m.furnish()
	ours, rival, both := m.newClient(ourBrand), m.newClient("rival0"), m.newClient(twoBrands)
	both.send("promotion.clicked", "'campaign':'acme:banner','utm':{'campaign':'rival0:mail'}")
	both.send("promotion.clicked", "'source':'acme:web','campaign':'rival0:banner','utm':{'campaign':'acme:mail'}")
	// A source of that form gives a token of one brand nothing of the other's.
	ours.send("promotion.clicked", "'source':'acme:+rival0:web','campaign':'rival0:forged'")
	ours.awaitAnswer("reports/campaigns?", "forged")
	ours.read("reports/campaigns?", "'acme:banner'", "'acme:mail'", "'acme:rival0:forged'", "!'rival0:")
	rival.read("reports/campaigns?", "'rival0:banner'", "'rival0:mail'", "!acme", "!forged")
}
