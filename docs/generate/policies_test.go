package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/topology/retail"
)

// readPolicyDocument returns the fields of policy.published, and their comments.
func readPolicyDocument(t *testing.T) (*wire.Field, comments) {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	shape, err := wire.ShapeOf(plan.Input("policy.published"))
	if err != nil {
		t.Fatal(err)
	}
	found, err := readComments(moduleRoot, []wire.Shape{*shape})
	if err != nil {
		t.Fatal(err)
	}
	return shape.Root, found
}

func TestPoliciesPageHasKnownRows(t *testing.T) {
	page, err := formatPolicies(readPolicyDocument(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ heading, want string }{
		{"## allocation", omittedIsZero},
		{"## allocation", "| `order_timeout_us` | duration | `30000000` (30 seconds) | How long sourcing may take"},
		{"## allocation", "| `shipping_per_km` | decimal | `\"0.001\"` |"},
		{"### allocation.bid_prices", "| `margin` | decimal | The share"},
		{"### identity.limits", "- `{type: phone, most: 5, within_us: 90d}`"},
		{"### value.purchases", "| `expected[].repeated` | integer | | The number of days"},
		{"## stock", omittedIsDefault},
		{"### stock.gates", "| `dock_wait_us` | duration | `3600000000` (1 hour) |"},
		{"## worklists", "| `write_at` | string | `\"06:00\"` |"},
	} {
		_, rest, _ := strings.Cut(page, "\n"+c.heading+"\n")
		section, _, _ := strings.Cut(rest, "\n#")
		if !strings.Contains(section, c.want) {
			t.Errorf("%s lacks %s:\n%s", c.heading, c.want, section)
		}
	}
}

func TestPoliciesPageNamesMissingComments(t *testing.T) {
	document, found := readPolicyDocument(t)
	delete(found, contract.CommentKey(reflect.TypeFor[event.TimeOut](), "After"))
	delete(found, contract.CommentKey(reflect.TypeFor[event.TraitsPolicy](), ""))
	_, err := formatPolicies(document, found)
	const want = "event.TimeOut.After has no comment\nevent.TraitsPolicy has no comment"
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// A user who copies the defaults from the page gets the built-in policies.
func TestPolicyDefaultsReadBack(t *testing.T) {
	document, _ := readPolicyDocument(t)
	for _, section := range listObjects(document) {
		want := policy.Default(section.Name)
		text := formatValue(section, reflect.ValueOf(want).Elem().FieldByName(section.GoName))
		file, err := policyfile.Read(fmt.Appendf(nil, "name: %s\n%[1]s: %s", section.Name, text))
		if err != nil {
			t.Fatalf("%s: %v", section.Name, err)
		}
		body, err := json.Marshal(file.Fields)
		if err != nil {
			t.Fatal(err)
		}
		got := new(event.Policy)
		if err := wire.UnmarshalVerbatim(body, got); err != nil {
			t.Fatalf("%s: %v", section.Name, err)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s is not the built-in policy: %s", section.Name, text)
		}
	}
}
