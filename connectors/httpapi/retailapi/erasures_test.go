package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/feature"
)

const (
	annsAccount  = `{"type":"account","value":"ann"}`
	bobsAccount  = `{"type":"account","value":"bob"}`
	bobsEmail    = `{"type":"email","value":"bob@mail.de"}`
	familyLaptop = `{"type":"cookie","value":"laptop"}`
	familyPhone  = `{"type":"phone","value":"+8613800138000"}`
)

// household is a shop at which Ann and then Bob have logged in on one laptop.
type household struct{ *indextest.Shop }

func openHousehold(t *testing.T) household {
	h := household{openShop(t, 1, func(*assembly.Config) {})}
	h.SendEvent("location", "'location':'B','kind':'store','channel':'own_store'")
	h.logIn(annsAccount, familyLaptop)
	h.logIn(bobsAccount, familyLaptop)
	return h
}

func (h household) logIn(a, b string) {
	h.SendEvent("identity.linked", "'identifiers':[%s,%s],'authenticated':true,'rule':'login'", a, b)
}

func (h household) sellTo(ids ...string) {
	h.SendEvent("sale.completed", "'receipt':'%d','location':'B','channel':'own_store','currency':'EUR',"+
		"'customer':[%s],'lines':[{'line':1,'sku':'mug','quantity':1,'unit_price':'3'}]",
		h.Events, strings.Join(ids, ","))
}

func (h household) postErasure(path string, ids ...string) string {
	h.Helper()
	h.Events++
	body := fmt.Sprintf(`{"type":"subject.erased","id":"%d","identifiers":[%s]}`, h.Events, strings.Join(ids, ","))
	w := h.Call(http.MethodPost, path, body)
	if w.Code != http.StatusOK {
		h.Fatalf("POST %s %s = %d %s", path, body, w.Code, w.Body)
	}
	return w.Body.String()
}

func (h household) preview(ids ...string) (p retailapi.ErasurePreview) {
	h.Helper()
	h.Check(json.Unmarshal([]byte(h.postErasure("erasure-previews", ids...)), &p))
	return p
}

func (h household) awaitProfile(path, text string) {
	h.Helper()
	h.Await(path+" with "+text, func() bool {
		return strings.Contains(h.Call(http.MethodGet, "customers/"+path, "").Body.String(), text)
	})
}

func TestErasureDoesWhatItsPreviewSays(t *testing.T) {
	h := openHousehold(t)
	h.sellTo(bobsAccount)
	h.awaitProfile("account/bob", `"purchases":1`)
	h.Audited = nil
	p := h.preview(bobsAccount, familyLaptop)
	if len(p.Customers) != 1 || p.Customers[0].Purchases != 1 || len(p.Left) != 1 || p.Refused {
		t.Fatalf("preview = %+v; want Bob erased and the laptop left", p)
	}
	if !slices.Equal(h.Audited, []string{p.Customers[0].Customer}) {
		t.Errorf("audited %q; want Bob", h.Audited)
	}
	if p := h.preview(familyLaptop); len(p.Customers) != 0 || !p.Refused {
		t.Errorf("preview of the laptop = %+v; want it refused", p)
	}
	if got := h.postErasure("events", familyLaptop); !strings.Contains(got, `"refused","code":"nothing_erased"`) {
		t.Errorf("erasure of the laptop = %s; want it refused", got)
	}
	h.awaitProfile("account/bob", `"purchases":1`)

	for range 2 { // the repeat finds Bob's link gone
		got := h.postErasure("events", bobsAccount, familyLaptop)
		if !strings.Contains(got, `"applied"`) || !strings.Contains(got, "not erased: "+p.Left[0].Identifier) {
			t.Errorf("erasure = %s; want it applied, and the laptop left", got)
		}
		h.awaitProfile("account/bob", "person_erased")
		h.awaitProfile("account/ann", p.Left[0].Identifier)
	}
	h.Token = "of-B"
	if w := h.Call(http.MethodPost, "erasure-previews", "{}"); w.Code != http.StatusForbidden {
		t.Errorf("a store's preview = %d %s; want 403", w.Code, w.Body)
	}
}

func TestGrantWithoutSubjectIsRefused(t *testing.T) {
	h := openHousehold(t)
	h.Await("the laptop to be contested", func() bool { return h.preview(familyLaptop).Refused })
	earlier := time.Now().Add(-24 * time.Hour).Format(time.RFC3339) // nobody else had used the laptop by then
	for fields, isRefused := range map[string]bool{
		`"granted":true,"identifiers":[` + familyLaptop + `]`:                          true,
		`"granted":false,"identifiers":[` + familyLaptop + `]`:                         false,
		`"granted":true,"identifiers":[` + familyLaptop + `,` + bobsAccount + `]`:      false,
		`"granted":true,"identifiers":[` + familyLaptop + `],"time":"` + earlier + `"`: false,
	} {
		h.Events++
		body := fmt.Sprintf(`{"type":"consent.changed","id":"%d","purpose":"marketing",%s}`, h.Events, fields)
		want := `"outcome":"applied"`
		if isRefused {
			want = `"refused","code":"no_subject"`
		}
		if got := h.Call(http.MethodPost, "events", body).Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s = %s; want %s", fields, got, want)
		}
	}
}

// A grant without a time has a later one when it is sent again, but it had its effect the first time.
func TestRepeatedGrantIsNotRefused(t *testing.T) {
	h := openHousehold(t)
	const tablet = `{"type":"cookie","value":"tablet"}`
	const grant = `{"type":"consent.changed","id":"grant","purpose":"marketing","granted":true,` +
		`"identifiers":[` + tablet + `]}`
	expectOutcome := func(want string) {
		t.Helper()
		if got := h.Call(http.MethodPost, "events", grant).Body.String(); !strings.Contains(got, `"outcome":"`+want) {
			t.Errorf("grant = %s; want the outcome %s", got, want)
		}
	}
	h.logIn(annsAccount, tablet)
	expectOutcome("applied")
	h.logIn(bobsAccount, tablet)
	h.Await("the tablet to be contested", func() bool { return h.preview(tablet).Refused })
	expectOutcome("duplicate")
}

// beforeSubjects is a cluster whose upgrade is not finished.
type beforeSubjects struct{ connectors.Cluster }

func (beforeSubjects) ReadLevel() int { return feature.Subjects - 1 }

func TestErasurePreviewBeforeAnUpgrade(t *testing.T) {
	h := openHousehold(t)
	n := h.Cluster.Nodes[0]
	api, err := httpapi.New(httpapi.Config{Cluster: beforeSubjects{n}, Plan: n.Plan, Decoder: n.Decoder,
		Encoder: n.Encoder, Features: retailapi.Features(), Tokens: []string{"all"}})
	h.Check(err)
	h.APIs[0] = api
	if p := h.preview(bobsAccount, familyLaptop); len(p.Customers) != 2 || len(p.Left) != 0 {
		t.Errorf("preview = %+v; want both customers erased", p)
	}
}

func TestStoresSaleWithAFamilyPhoneReachesTheBuyer(t *testing.T) {
	h := openHousehold(t)
	h.logIn(annsAccount, familyPhone)
	h.logIn(bobsAccount, bobsEmail)
	h.Token = "of-B"
	h.sellTo(familyPhone, bobsEmail)
	h.Token = "all"
	h.awaitProfile("account/bob", `"purchases":1`)
	h.awaitProfile("account/ann", `"purchases":0`)
}
