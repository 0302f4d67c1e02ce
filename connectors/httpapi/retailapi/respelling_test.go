package retailapi_test

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const capitals = "E621E1F8-C36C-495A-93FC-0C247A3E6E5F"

// upgradedShop stores some events with the pseudonyms of release 0.4.0, and is then upgraded.
type upgradedShop struct{ *liveShop }

func newUpgradedShop(t *testing.T, before func(s upgradedShop)) upgradedShop {
	s := upgradedShop{newLiveShop(t, feature.Subjects-1, time.Minute)}
	s.api = newHandler(t, nil, func(c *httpapi.Config) {
		c.Cluster = s.liveShop
		c.Decoder.(*wire.Decoder).FollowLevel(s.ReadLevel)
		c.Decoder.(*wire.Decoder).FollowFoundingLevel(func() int { return feature.Subjects - 1 })
	})
	s.sendNext("location", "'location':'shop','kind':'store'")
	s.sendNext("beacon", "'beacon':'b/1/7','location':'shop'")
	before(s)
	s.level = feature.Subjects
	s.check(s.rig.Raise(feature.Subjects))
	return s
}

func (s upgradedShop) sendNext(typ, fields string) {
	s.t.Helper()
	_, err := s.rig.Step(state.Second)
	s.check(err)
	s.send(vary("'type':'"+typ+"',"+fields, "'", `"`))
}

func (s upgradedShop) view(who ...string) {
	s.sendNext("product.viewed", "'sku':'A','customer':"+listIdentifiers(who...))
}

func (s upgradedShop) visit() { s.visitWith(capitals) }

func (s upgradedShop) visitWith(device string) {
	for range 6 {
		s.sendNext("beacon.ping", "'device':'"+device+"','rssi_dbm':-58,'beacon':{'uuid':'b','major':1,'minor':7}")
	}
}

func (s upgradedShop) wantProfile(who string, texts ...string) {
	s.t.Helper()
	got := call(s.t, s.api, "GET", "/v1/customers/"+who, "").Body.String()
	for _, text := range texts {
		if !strings.Contains(got, text) {
			s.t.Errorf("customer %s = %s; want %s", who, got, text)
		}
	}
}

// listIdentifiers takes each as type/value.
func listIdentifiers(who ...string) string {
	var items []string
	for _, one := range who {
		items = append(items, "{'type':'"+strings.Replace(one, "/", "','value':'", 1)+"'}")
	}
	return "[" + strings.Join(items, ",") + "]"
}

func TestCustomerUnderCapitalsOutlastsTheUpgrade(t *testing.T) {
	for _, typ := range []string{"loyalty", "account", "device"} {
		who := typ + "/" + capitals
		s := newUpgradedShop(t, func(s upgradedShop) {
			s.sendNext("consent.changed", "'purpose':'marketing','granted':false,'identifiers':"+listIdentifiers(who))
		})
		s.wantProfile(strings.ToLower(who), `"granted":false`)
		s.view(strings.ToLower(who), "cookie/new")
		if typ == "device" {
			s.visit()
		} else {
			s.view(who)
		}
		s.wantProfile("cookie/new", `"granted":false`)
	}
}

func TestExclusionUnderCapitalsOutlastsTheUpgrade(t *testing.T) {
	const device = "device/" + capitals
	for reason, exclude := range map[string]func(upgradedShop){
		"erased": func(s upgradedShop) { s.sendNext("subject.erased", "'identifiers':"+listIdentifiers(device)) },
		"staff":  func(s upgradedShop) { s.sendNext("staff", "'staff':'eve','own':"+listIdentifiers(device)) },
		"shared": func(s upgradedShop) {
			for i := range 9 {
				s.view(device, fmt.Sprint("account/a", i))
			}
		},
	} {
		for _, use := range []func(upgradedShop){upgradedShop.visit, func(s upgradedShop) { s.view(device) }} {
			s := newUpgradedShop(t, exclude)
			use(s)
			s.wantProfile(device, `"status":404`, reason)
		}
	}
}

func TestUUIDIsSentInTheOtherCase(t *testing.T) {
	lower := strings.ToLower(capitals)
	for stored, sent := range map[string]string{capitals: lower, lower: capitals} {
		before, after := "device/"+stored, "device/"+sent
		for _, use := range []func(upgradedShop){
			func(upgradedShop) {},
			func(s upgradedShop) { s.view(after) },
			func(s upgradedShop) { s.visitWith(sent) },
		} {
			s := newUpgradedShop(t, func(s upgradedShop) { s.consent(false, before) })
			use(s)
			s.wantProfile(after, hasWithdrawn)
			s.erase(after)
			s.wantProfile(before, isErased)

			s = newUpgradedShop(t, func(s upgradedShop) { s.erase(before) })
			use(s)
			s.wantProfile(after, isErased)
		}
	}
}

func TestRetryOutlastsARespelling(t *testing.T) {
	buyer := vary("'customer':"+listIdentifiers("account/"+capitals)+",", "'", `"`)
	s := newUpgradedShop(t, func(s upgradedShop) { s.place(buyer, 200) })
	s.requests-- // the same key
	s.place(buyer, 200)
	s.place(buyer, 200)
	s.place(byBob, 409)
}

func TestRepeatedImportOutlastsARespelling(t *testing.T) {
	s := openShop(t, 1, func(*assembly.Config) {})
	n, decoder, level := s.Cluster.Nodes[0], wire.NewKeylessDecoder(), feature.Subjects-1
	decoder.FollowLevel(func() int { return level })
	var err error
	s.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: decoder, Encoder: n.Encoder,
		Features: retailapi.Features(), Timeout: time.Minute, Tokens: []string{"all"}})
	s.Check(err)
	var cases []importCase
	for i, who := range []string{"account/" + capitals, "phone/+13145550100 x12", "email/deleted@site.invalid"} {
		row := vary(pastOrder, "W1", fmt.Sprint("W", i), annBuys, "'customer':"+listIdentifiers(who)+",")
		cases = append(cases, importCase{"duplicate", row})
	}
	sendImport(s, "imports", false, cases)
	level++
	cases = append(cases, importCase{"import_conflict", vary(cases[0].row, "E621", "F621")})
	for _, path := range []string{"imports/check", "imports"} {
		for i, got := range sendImport(s, path, path != "imports", cases) {
			if !strings.Contains(got, cases[i].want) {
				t.Errorf("%s of %s = %s; want %s", path, cases[i].row, got, cases[i].want)
			}
		}
	}
}

func TestBrandCannotSendARespelling(t *testing.T) {
	s := openShopFor(t, []access.Token{{Secret: "b", Roles: []access.Role{access.RoleAct}, Brands: []string{"Alder"}}})
	s.Token = "b"
	for rule, want := range map[string]bool{event.RuleRespelled: true, "login": false} {
		body := "{'id':'" + rule + "','type':'identity.linked','authenticated':true,'rule':'" + rule +
			"','identifiers':" + listIdentifiers("account/"+capitals, "cookie/c1") + "}"
		w := s.Call(http.MethodPost, "events", vary(body, "'", `"`))
		if w.Code >= 300 || strings.Contains(w.Body.String(), `"rule"`) != want {
			t.Errorf("link by %s = %d: %s; want its rule dropped: %t", rule, w.Code, w.Body, want)
		}
	}
}

func TestBrandsEventsPassBelowTheirLevel(t *testing.T) {
	for _, in := range newPlan(t).Inputs {
		e := operators.Event{Type: in.Type, Payload: state.Nested{Value: in.Port.New()}}
		if !retailapi.MaySend(e.Payload.Value) {
			continue
		}
		branded := reflect.ValueOf([]event.Identifier{{Type: "email", Value: "a", Brand: "Alder"}})
		for _, field := range reflect.ValueOf(e.Payload.Value).Elem().Fields() {
			if field.Type() == branded.Type() {
				field.Set(branded)
			}
		}
		leader.RejectAboveLevel(&e, feature.Subjects-1, nil, new(state.LevelCheck))
		if e.Reject != nil {
			t.Errorf("%s is rejected: %+v; want its brands trimmed", in.Type, e.Reject)
		}
	}
}
