package retailapi_test

import (
	"encoding/json"
	"strings"
	"testing"
)

func writeDraft(t *testing.T, text string) string {
	body, err := json.Marshal(map[string]string{"text": text})
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

func TestDraftFaultsHaveLines(t *testing.T) {
	h := newHandler(t, running(), nil)
	for text, patterns := range map[string][]string{
		"name: coupons\nauthor: eve\nshadow: true\ncoupons:\n  valid_for_us: 14d": {
			`'faults':\[\]`, "'document':{'coupons':{'valid_for_us':1209600000000},'name':'coupons'}", "valid_for_us: 14d"},
		"name: coupons\ncoupons:\n  valid_for_us: soon": {"'line':3,'message':'coupons.valid_for_us: ", "!'document'"},
		"name: coupons\ncoupons:\n  valid_for_us: 91d":  {"'line':3,'message':'valid_for_us: 91d is not", "'formatted'"},
		"name: coupons\ncoupons:\n\n  colour: red":      {"'line':4,'message':'coupons.colour is unknown"},
		"name: stock\nstock:\n  gates: [1]":             {"'line':3,'message':'stock.gates: wrong data type"},
		"name: stock\nstock: [":                         {"'line':[23],'message':'invalid YAML"},
		"":                                              {"'message':'is empty'"},
	} {
		w := call(t, h, "POST", "/v1/policy-drafts", writeDraft(t, text))
		wantPatterns(t, text, w.Body.String(), patterns...)
	}
}

// It takes the console's steps for each policy: format the active version, check the text, and publish the result.
func TestUnchangedDraftChangesNothing(t *testing.T) {
	s := openMarketedShop(t, 1, 4)
	read := func(method, path, body string, into any) {
		t.Helper()
		w := s.Call(method, path, body)
		if err := json.Unmarshal(w.Body.Bytes(), into); err != nil || w.Code != 200 {
			t.Fatalf("%s %s = %d %s", path, body, w.Code, w.Body)
		}
	}
	var list struct{ Policies []struct{ Name string } }
	read("GET", "policies", "", &list)
	for _, p := range list.Policies {
		var before, after struct{ Current map[string]json.RawMessage }
		var draft struct {
			Formatted string
			Document  json.RawMessage
		}
		read("GET", "policies/"+p.Name, "", &before)
		whole := s.Call("GET", "policies/"+p.Name, "").Body.String()
		read("POST", "policy-drafts", writeDraft(t, whole), &draft)
		read("POST", "policy-drafts", writeDraft(t, draft.Formatted), &draft)
		read("POST", "policies", string(draft.Document), &after)
		if got, want := string(after.Current[p.Name]), string(before.Current[p.Name]); got != want {
			t.Errorf("policy %s = %s; want %s", p.Name, got, want)
		}
		// A published version has more fields than a built-in one, and can be sent back with them.
		published, err := json.Marshal(after.Current)
		s.Check(err)
		for path, body := range map[string]string{
			"policy-checks": string(published), "policy-drafts": writeDraft(t, string(published)),
		} {
			wantPatterns(t, path+" of "+p.Name, s.Call("POST", path, body).Body.String(), `'faults':\[\]`)
		}
		if p.Name == "actions" {
			changed := strings.Replace(draft.Formatted, "cool_down_us: 30d", "cool_down_us: 1d", 1)
			s.ask("POST policy-drafts", writeDraft(t, changed), "^200", "needs the role operate", "'formatted'")
		}
	}
	s.ask("POST policy-drafts", writeDraft(t, "{name: credit, credit: {}}"), "^403")
}
