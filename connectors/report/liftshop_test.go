package report

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	creditfeature "anabranch.dev/topology/retail/credits"
)

// liftShop is a shop in which every scan of a code calls for an offer. Each event takes a second.
type liftShop struct{ *shop }

func openLiftShop(t *testing.T, groups int) liftShop {
	plan := storytest.BuildPlan(t, &creditfeature.Feature{})
	rig, err := operatortest.NewRigOf(groups, plan, 20_000*state.Day)
	check(t, err)
	s := liftShop{&shop{rig, t, plan}}
	s.send("location", `"location":"S","kind":"store","channel":"own_store","takes_returns":true`)
	s.send("stock.counted", `"sku":"a","location":"S","pool":"store","quantity":100000,"document":"opening"`)
	return s
}

func (s liftShop) send(kind, fields string, args ...any) {
	s.t.Helper()
	s.shop.send(kind, fields, args...)
	_, err := s.Step(state.Second)
	check(s.t, err)
}

func (s liftShop) publishHoldOuts(list string) {
	s.send("policy.published", `"name":"actions","actions":{"half_value":"100","hold_outs":[%s],"rules":[{"rule":"greet","action":"greet",
		"purpose":"marketing","on":["code.scanned"],"to":"customer","once":"trigger","valid_us":60000000,"propensity":"1","context":"1","lever":"1"}]}`, list)
}

func parseIdentifier(key string) event.Identifier {
	kind, value, _ := strings.Cut(key, ":")
	return event.Identifier{Type: kind, Value: value}
}

// formatIdentifiers turns keys such as email:ann into JSON.
func formatIdentifiers(keys ...string) string {
	var list []string
	for _, key := range keys {
		kind, value, _ := strings.Cut(key, ":")
		list = append(list, fmt.Sprintf(`{"type":%q,"value":%q}`, kind, value))
	}
	return "[" + strings.Join(list, ",") + "]"
}

func (s liftShop) grantConsent(who string) {
	s.send("consent.changed", `"identifiers":%s,"purpose":"marketing","granted":true`, formatIdentifiers(who))
}

func (s liftShop) linkIdentifiers(a, b string) {
	s.send("identity.linked", `"identifiers":%s,"authenticated":true,"rule":"login"`, formatIdentifiers(a, b))
}

func formatLine(line, quantity, price int) string {
	return fmt.Sprintf(`{"line":%d,"sku":"a","quantity":%d,"unit_price":"%d"}`, line, quantity, price)
}

// sellLines returns the receipt's number.
func (s liftShop) sellLines(who, currency string, lines ...string) string {
	receipt := fmt.Sprint("R", int64(s.Now()))
	s.send("sale.completed", `"receipt":%q,"location":"S","channel":"own_store","customer":%s,"currency":%q,"lines":[%s]`,
		receipt, formatIdentifiers(who), currency, strings.Join(lines, ","))
	return receipt
}

// placeOrder orders two units, and returns the order's number.
func (s liftShop) placeOrder(who string, price int) string {
	order := fmt.Sprint("O", int64(s.Now()))
	s.send("order.placed", `"order":%q,"channel":"own_online","customer":%s,"currency":"EUR","lines":[%s]`, order, formatIdentifiers(who), formatLine(1, 2, price))
	return order
}

// observeArm tells a customer's arm from what the cluster does for them.
func (s liftShop) observeArm(who string) string {
	effects, err := s.Tell("code.scanned", &event.CodeScanned{Customer: []event.Identifier{parseIdentifier(who)}, Code: "poster"}, operatortest.Envelope{})
	check(s.t, err)
	for _, r := range effects.Records {
		switch e := r.Payload.Value.(type) {
		case *event.ActionOffered:
			return "treated"
		case *event.ActionSuppressed:
			return e.Reason
		}
	}
	s.t.Fatalf("nothing was decided for %s", who)
	return ""
}

func (s liftShop) computeLift(filters map[string]string) (*Answer, error) {
	inForce, err := s.Query("policy", "policy", policy.NameActions, &policy.Question{})
	check(s.t, err)
	answer := inForce.(*policy.Answer)
	answer.Current.HoldOutPeriods = answer.HoldOutPeriods // as it is broadcast
	view := policyView{s.copyStages(stageOfHomes, "identifier"), &answer.Current}
	return Compute(s.t.Context(), Source{s.plan, view}, Question{Measure: "lift", Filters: filters}, nil)
}

// policyView adds one policy to a view.
type policyView struct {
	stageCopy
	policy *event.Policy
}

func (v policyView) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return v, nil
}

func (v policyView) ReadKey(stage, key string, fn func(operators.Reader) error) error {
	return v.stageCopy.ReadKey(stage, key, func(r operators.Reader) error { return fn(policyReader{r, v.policy}) })
}

type policyReader struct {
	operators.Reader
	policy *event.Policy
}

func (r policyReader) BroadcastRow(_ *state.Table, row string) state.Visitable {
	if row != r.policy.Name {
		return nil
	}
	return r.policy
}
