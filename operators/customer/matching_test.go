package customer_test

import (
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// matchRig sends descriptions and collects the output.
type matchRig struct {
	*testing.T
	rig    *operatortest.Rig
	hour   state.Time
	alerts []string
	value  event.CustomerValue // the last that was published
}

func newMatchRig(t *testing.T) *matchRig {
	t.Helper()
	rig, err := operatortest.NewRigOf(2, planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	d := &matchRig{T: t, rig: rig}
	p := policy.Default(policy.NameIdentity).Identity
	p.Matching = descriptions()
	d.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameIdentity, Identity: p})
	return d
}

func (d *matchRig) sendEvent(typ string, e state.Visitable) {
	d.Helper()
	d.hour += state.Hour
	d.listen(d.rig.Tell(typ, e, operatortest.Envelope{Time: start - 30*state.Day + d.hour}))
	d.listen(d.rig.Step(5 * state.Second))
}

func (d *matchRig) listen(effects *operatortest.Effects, err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
	for _, r := range effects.Records {
		if v, ok := r.Payload.Value.(*event.CustomerValue); ok {
			d.value = *v
		}
		if a, ok := r.Payload.Value.(*event.IdentityAlert); ok {
			d.alerts = append(d.alerts, fmt.Sprint(a.Kind, " ", a.Customer, " ", a.Other))
		}
	}
}

// describe says an identifier's name, day of birth and city as numbers; equal ones agree.
func (d *matchRig) describe(typ, value string, name, born, city uint64) {
	d.Helper()
	say := func(field string, n uint64) event.DescribedField {
		v := matching.Value{Exact: n}
		return event.DescribedField{Field: field, Text: v.Pack()}
	}
	d.sendEvent("identity.described", &event.IdentityDescribed{Identifiers: []event.Identifier{{Type: typ, Value: value}},
		Fields: []event.DescribedField{say("name", name), say("born", born), say("city", city)}})
}

func (d *matchRig) same(a, b string) bool {
	d.Helper()
	return find(d.T, d.rig, a).customer == find(d.T, d.rig, b).customer
}

func (d *matchRig) expect(what string, same bool, alerts ...string) {
	d.Helper()
	if got := d.same("cookie:a", "cookie:b"); got != same || !slices.Equal(d.alerts, alerts) {
		d.Errorf("%s: one person is %v, alerts are %q; want %v, %q", what, got, d.alerts, same, alerts)
	}
	d.alerts = nil
}

// Matching descriptions link two identifiers until a split or a new description.
func TestDescribedAlike(t *testing.T) {
	d := newMatchRig(t)
	d.describe("cookie", "a", 1, 1, 1)
	d.describe("cookie", "b", 1, 1, 1)
	d.expect("the same name, day of birth and city", true)
	both := []event.Identifier{{Type: "cookie", Value: "a"}, {Type: "cookie", Value: "b"}}
	d.sendEvent("identity.split", &event.IdentitySplit{Identifiers: both})
	d.expect("somebody has split them", false)
	d.describe("cookie", "b", 1, 1, 1)
	d.expect("one of them is described anew", true)
	d.describe("cookie", "b", 2, 2, 2)
	d.expect("one of them is described otherwise", false)
	a, b := find(t, d.rig, "cookie:a").customer, find(t, d.rig, "cookie:b").customer
	d.describe("cookie", "b", 1, 1, 2)
	d.expect("he lives elsewhere", false, "alike "+min(a, b)+" "+max(a, b))
}

// Customers with accounts are not merged by a match; one alert is raised instead.
func TestAccountsDescribedAlike(t *testing.T) {
	d := newMatchRig(t)
	d.describe("loyalty", "x", 1, 1, 1)
	d.describe("loyalty", "y", 1, 1, 1)
	x, y := find(t, d.rig, "loyalty:x").customer, find(t, d.rig, "loyalty:y").customer
	if want := []string{"alike " + min(x, y) + " " + max(x, y)}; x == y || !slices.Equal(d.alerts, want) {
		t.Errorf("customers %s and %s, alerts %q; want two, and %q", x, y, d.alerts, want)
	}
	d.alerts = nil
	d.sendEvent("person.told", &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "loyalty", Value: "x"}, {Type: "cookie", Value: "c"}},
		Fact: event.Fact{Kind: "product.viewed", Time: start, ID: "v"}})
	if len(d.alerts) > 0 {
		t.Errorf("alerts %q; want none, it was said before", d.alerts)
	}
}

func (d *matchRig) login(keys ...string) {
	d.Helper()
	e := &event.IdentityLinked{Rule: "login", Authenticated: true}
	for _, key := range keys {
		typ, value, _ := strings.Cut(key, ":")
		e.Identifiers = append(e.Identifiers, event.Identifier{Type: typ, Value: value})
	}
	d.sendEvent("identity.linked", e)
}

// From level 4, logins on one device join no accounts. Those that were joined stay so.
func TestLoginsOnOneDevice(t *testing.T) {
	bothKinds(t, func(t *testing.T, newPlan planMaker, _ int) {
		rig, err := operatortest.NewRigAt(3, 2, newPlan(t), start)
		if err != nil {
			t.Fatal(err)
		}
		d := &matchRig{T: t, rig: rig, hour: state.Day}
		d.login("account:a", "device:old")
		d.login("account:b", "device:old")
		if err := rig.Raise(4); err != nil {
			t.Fatal(err)
		}
		d.hour = 0 // late events, which are better evidence
		d.login("account:c", "device:old")
		d.login("account:b", "device:old")
		d.login("account:d", "cookie:new")
		d.login("account:e", "cookie:new")
		d.login("wechat_openid:f", "cookie:new")
		d.login("account:g", "cookie:new", "phone:p")
		d.login("account:e", "phone:p")
		for pair, want := range map[[2]string]bool{
			{"account:a", "account:b"}: true, {"account:a", "account:c"}: false,
			{"account:d", "cookie:new"}: true, {"account:d", "account:e"}: false,
			{"account:e", "account:g"}: true, {"account:d", "wechat_openid:f"}: false,
		} {
			if got := d.same(pair[0], pair[1]); got != want {
				t.Errorf("%v are one customer: %v; want %v", pair, got, want)
			}
		}
	})
}

// A block that too many agree on says nothing of anybody.
func TestCrowdedBlock(t *testing.T) {
	d := newMatchRig(t)
	d.describe("cookie", "a", 1, 1, 1)
	d.describe("cookie", "b", 1, 1, 1)
	for n := range uint64(matching.MaxInBlock) {
		d.describe("cookie", fmt.Sprint("born-", n), 100+n, 1, 100+n)
		d.describe("cookie", fmt.Sprint("city-", n), 100+n, 300+n, 1)
	}
	d.alerts = nil
	d.expect("they agree on name and city", true)
	for n := range uint64(matching.MaxInBlock) {
		d.describe("cookie", fmt.Sprint("both-", n), 1, 600+n, 1)
	}
	d.alerts = nil
	d.expect("so many do", false)
}

// One tablet that a share of all persons use costs less than a thousandth of the pairs of
// records that are taken for one person's.
func TestSharedTabletCostsNoPrecision(t *testing.T) {
	rows := febrl(t)
	plan := planOf(t)
	for _, percent := range []int{1, 5, 20} {
		rig, err := operatortest.NewRig(plan, start)
		if err != nil {
			t.Fatal(err)
		}
		with := 0
		for i, row := range rows {
			// A record is a contact with a number, which is mistyped in some, from a browser of its own.
			ids := []event.Identifier{{Type: "phone", Value: row[len(row)-1]}, {Type: "cookie", Value: row[0]}}
			if i*percent%100 < percent {
				ids = append(ids, event.Identifier{Type: "device", Value: "tablet"})
				with++
			}
			at := start - 20*state.Day + state.Time(i)*state.Minute
			if _, err := rig.Tell("person.told", &event.ActivityRecorded{Identifiers: ids,
				Fact: event.Fact{Kind: "code.scanned", Time: at, ID: fmt.Sprint(i)}}, operatortest.Envelope{Time: at}); err != nil {
				t.Fatal(err)
			}
		}
		found, right := pairs(t, rig, rows)
		t.Logf("tablet with %d of %d records: %d of %d pairs are right", with, len(rows), right, found)
		if found < 300 || (found-right)*1000 >= found {
			t.Errorf("tablet with %d%% of records: %d of %d pairs are right; want 300 and more, and 99.9%% of them", percent, right, found)
		}
	}
}

// pairs counts pairs of records that have one customer, and those that are one person's.
func pairs(t *testing.T, rig *operatortest.Rig, rows [][]string) (found, right int) {
	t.Helper()
	records, persons := map[string]int{}, map[[2]string]int{}
	for _, row := range rows {
		customer, person := find(t, rig, "cookie:"+row[0]).customer, strings.Split(row[0], "-")[1]
		found += records[customer]
		right += persons[[2]string{customer, person}]
		records[customer]++
		persons[[2]string{customer, person}]++
	}
	return found, right
}

// febrl reads records of persons and their spoiled copies: "rec-223-org, …, number".
func febrl(t *testing.T) [][]string {
	t.Helper()
	f, err := os.Open(dataset.Path(t, "febrl/dataset1.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r := csv.NewReader(f)
	r.TrimLeadingSpace = true
	rows, err := r.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows[1:]
}
