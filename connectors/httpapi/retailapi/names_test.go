package retailapi_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// openNamedShop has the stores A and B, an employee at each, and a manager of both.
func openNamedShop(t *testing.T) *guidedShop {
	all := access.ListRoles()
	s := openShopFor(t, []access.Token{
		{Secret: "store", Roles: all, Locations: []string{"B"}},
		{Secret: "brand", Roles: all, Brands: []string{"acme"}},
		{Secret: "brand-in-B", Roles: all, Brands: []string{"acme"}, Locations: []string{"B"}},
		{Secret: "guide", Roles: []access.Role{access.RoleGuide}, Locations: []string{"B"}, Staff: "at-A"},
		{Secret: "agent", Roles: []access.Role{access.RoleAgent}, Staff: "boss"},
	})
	s.SendEvent("location", "'location':'A','kind':'store','name':'Airport 机场店'")
	s.SendEvent("location", "'location':'B','kind':'store','name':'Bay Street'")
	s.SendEvent("staff", "'staff':'at-A','location':'A','manager':'boss','name':'Airport associate'")
	s.SendEvent("staff", "'staff':'at-B','location':'B','manager':'boss','name':'Bay associate'")
	s.SendEvent("staff", "'staff':'boss','name':'Area manager'")
	return s
}

// wantDisplayNames reads until a response has just these names, such as "B=Bay Street".
func (s *guidedShop) wantDisplayNames(token, path string, want ...string) {
	s.Helper()
	s.Token = token
	defer func() { s.Token = "all" }()
	w := s.Call(http.MethodGet, path, "")
	s.Await(path, func() bool {
		if w.Code == http.StatusAccepted {
			w = s.Call(http.MethodGet, path, "")
		}
		return w.Code != http.StatusAccepted
	})
	var names route.DisplayNames
	s.Check(json.Unmarshal(w.Body.Bytes(), &names))
	var got []string
	for _, byID := range []map[string]string{names.LocationNames, names.StaffNames} {
		for _, id := range slices.Sorted(maps.Keys(byID)) {
			got = append(got, id+"="+byID[id])
		}
	}
	if w.Code != http.StatusOK || names.NamesError != "" || !slices.Equal(got, want) {
		s.Errorf("as %s: %s = %d with the names %q; want %q in %s", token, path, w.Code, got, want, w.Body)
	}
}

func TestLocationsAndStaffAreNamedAndFound(t *testing.T) {
	s := openNamedShop(t)
	s.WantList("locations?words="+url.QueryEscape("机场"), "location name", "A Airport 机场店")
	s.WantList("staff?words=ASSOC", "staff", "at-A", "at-B")
	s.wantDisplayNames("all", "stock/mug", "B=Bay Street")
	s.wantDisplayNames("all", "staff?prefix=at-B", "B=Bay Street", "at-B=Bay associate", "boss=Area manager")

	s.SendEvent("product.reviewed", "'sku':'mug','location':'B','channel':'own_store','score':4")
	s.wantDisplayNames("all", "reports/reviews?by=place", "B=Bay Street")

	s.SendEvent("staff", "'staff':'at-B','location':'B','manager':'boss'")
	s.SendEvent("staff", "'staff':'boss','deleted':true")
	s.WantList("staff?words=associate", "staff", "at-A")
	s.wantDisplayNames("all", "staff?prefix=at-B", "B=Bay Street")
}

func TestTokensSeeTheNamesOfTheirOwnStaff(t *testing.T) {
	s := openNamedShop(t)
	s.SendEvent("product", "'sku':'cap','brand':'acme'")
	s.SendEvent("stock.counted", "'sku':'cap','location':'B','quantity':9")
	for _, staff := range []string{"at-A", "at-B", "boss"} {
		s.SendEvent("order.placed", "'order':'%s','staff':'%[1]s','location':'B','channel':'own_store','currency':'EUR',"+
			"'lines':[{'line':1,'sku':'cap','quantity':1,'unit_price':'2'}]", staff)
	}
	s.AwaitDecisions()
	names := map[string]string{"at-A": "Airport associate", "at-B": "Bay associate", "boss": "Area manager"}
	for token, seen := range map[string][]string{
		"all": {"at-A", "at-B", "boss"}, "store": {"at-B", "boss"}, "brand-in-B": {"at-B"}, "brand": nil,
	} {
		for staff, name := range names {
			want := []string{"B=Bay Street"}
			if slices.Contains(seen, staff) {
				want = append(want, staff+"="+name)
			}
			s.wantDisplayNames(token, "orders/"+staff, want...)
		}
	}
	s.wantDisplayNames("guide", "token", "B=Bay Street", "at-A=Airport associate")
	s.wantDisplayNames("agent", "token", "boss=Area manager")
	s.Token = "store"
	s.WantList("staff?words=associate", "staff", "at-B")
}

func TestLongNameIsRejectedWithoutBeingQuoted(t *testing.T) {
	s := openNamedShop(t)
	longest := strings.Repeat("n", event.MaxDisplayNameBytes)
	for _, kind := range []string{"location", "staff"} {
		s.SendEvent(kind, "'%s':'X','name':'%s'", kind, longest)
		w := s.Call(http.MethodPost, "events", fmt.Sprintf(`{"id":"long","type":%q,%[1]q:"X","name":"n%s"}`, kind, longest))
		want := kind + " X: its name has 1025 bytes, at most 1024; shorten the name"
		if answer := w.Body.String(); !strings.Contains(answer, want) || strings.Contains(answer, longest) {
			t.Errorf("a %s with a long name = %d %s; want %q", kind, w.Code, answer, want)
		}
	}
}

func TestNameIsDroppedDuringAnUpgrade(t *testing.T) {
	long := strings.Repeat("n", event.MaxDisplayNameBytes+1)
	for _, record := range []state.Visitable{&event.Location{Location: "X", Name: long}, &event.Staff{Staff: "X", Name: long}} {
		e := operators.Event{Payload: state.Nested{Value: record}}
		leader.RejectAboveLevel(&e, feature.DisplayNames-1, nil, new(state.LevelCheck))
		if kept := fmt.Sprint(e.Payload.Value); e.Reject != nil || !strings.Contains(kept, "X") || strings.Contains(kept, long) {
			t.Errorf("a %T becomes %.80s, reject %v; want it without the name", record, kept, e.Reject)
		}
	}
}

func TestDisplayNamesImportedAfterTheUpgradeAreNoRepeat(t *testing.T) {
	for _, kind := range []string{"location", "staff"} {
		cluster := new(idRecorder)
		api := newHandler(t, nil, func(c *httpapi.Config) { c.Cluster = cluster })
		row := fmt.Sprintf(`{"rows":[{"event":{"id":"1","source":"s","time":"2020-01-01T00:00:00Z","type":%q,%[1]q:"X","name":"N"}}]}`, kind)
		for _, level := range []int{feature.DisplayNames - 1, feature.DisplayNames} {
			cluster.level = level
			call(t, api, "POST", "/v1/imports", row)
		}
		if ids := cluster.ids; len(ids) != 2 || ids[0] == ids[1] {
			t.Errorf("ids of a %s = %q; want the name to count only after the upgrade", kind, ids)
		}
	}
}
