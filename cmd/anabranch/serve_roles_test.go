package main

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

// The web shop takes an order that the store north serves. The store south has no part in it.
func TestServeWithRoles(t *testing.T) {
	const secret = "a-token-of-the-shop-"
	dir, lines := t.TempDir(), ""
	for _, shop := range []string{"web", "north", "south"} {
		lines += fmt.Sprintf("%s%s name=%[2]s roles=stock,orders,act locations=%[2]s\n", secret, shop)
	}
	tokens := clitest.WriteFile(t, dir, "tokens", lines+secret+"admin\n")
	n := process.StartServe(t, serveConfig(t, dir, "n1", startKafka(t), "http: {auth: {tokens_file: "+tokens+"}, audit: {topic: shop.audit}}"))
	n.AwaitOutput(`"msg":"output topics made","topics":\["shop.audit"\]`)
	n.AwaitOutput(`"msg":"ready"`)

	const goods = `"channel":"own_online","destination":{"lat":39.9,"lon":116.4},"lines":[{"line":1,"sku":"hat","quantity":1,"unit_price":"9.00"}]}`
	const send, applied, forbidden = "POST /v1/events", `"outcome":"applied"`, `"code":"location_forbidden"`
	const order, read = `"order":"W-1","currency":"CNY",` + goods, `"epc":"3034257BF7194E4000001A85","antenna":1`
	reservation := `"reservation":"R-1","owner":"cart","expires":"` + time.Now().Add(time.Hour).Format(time.RFC3339) + `",` + goods
	events := 0
	event := func(eventType, fields string) string {
		events++
		return fmt.Sprintf(`{"id":"e-%d","type":%q,%s}`, events, eventType, fields)
	}
	for _, step := range []struct{ token, route, body, want string }{
		{"admin", send, event("location", `"location":"north","kind":"store","channel":"own_store","lat":39.93,"lon":116.45,"pools":["store"]`), applied},
		{"admin", send, event("reader", `"reader":"door","antenna":1,"location":"north","zone":"entrance","role":"exit"`), applied},
		{"north", "GET /v1/token", "", `{"name":"north","roles":["stock","orders","act"],"locations":["north"],"audited":true}`},
		{"north", send, event("stock.counted", `"sku":"hat","location":"north","pool":"store","quantity":9`), applied},
		{"north", send, "[" + event("stock.counted", `"sku":"hat","location":"north","pool":"store","quantity":1`) + "," +
			event("stock.counted", `"sku":"hat","location":"south","quantity":1`) + "]", `event 2 of 2: stock.counted needs access to the location \"south\"`},
		{"south", "GET /v1/stock/hat", "", `"on_hand":9`},

		{"south", send, event("order.cancelled", `"order":"W-1"`), forbidden}, // it would wait for the order
		{"web", "POST /v1/orders", `{` + order, "specifies no location"},
		{"web", "POST /v1/orders", `{"location":"web",` + order, `"allocated"`},
		{"web", "POST /v1/orders", `{"location":"web",` + order, `"allocated"`},
		{"south", "POST /v1/orders", `{"location":"web",` + order, forbidden},
		{"south", "POST /v1/orders", `{"location":"south",` + order, forbidden},
		{"south", "GET /v1/orders/W-1", "", forbidden},
		{"north", "PUT /v1/orders/W-1", `{"location":"north",` + order, forbidden},
		{"web", "PUT /v1/orders/W-1", `{"location":"web",` + order, `"order":"W-1"`},
		{"north", send, event("order.cancelled", `"order":"W-1"`), forbidden},
		{"south", send, event("order.shipped", `"order":"W-1"`), forbidden},
		{"south", send, event("order.shipped", `"order":"W-1","location":"south"`), forbidden},
		{"north", send, event("order.shipped", `"order":"W-1","location":"north"`), applied},
		{"north", "GET /v1/orders/W-1?explained=false", "", `"shipped":1`},

		{"web", "POST /v1/reservations", `{"location":"web",` + reservation, `"complete":true`},
		{"south", "POST /v1/reservations", `{"location":"south",` + reservation, forbidden},
		{"south", "GET /v1/reservations/R-1", "", forbidden},
		{"south", "POST /v1/quotes", `{"reservation":"R-1",` + order, forbidden},
		{"south", "POST /v1/orders", `{"location":"south","reservation":"R-1","order":"S-1","currency":"CNY",` + goods, forbidden},
		{"south", send, event("reservation.cancelled", `"reservation":"R-1","owner":"cart"`), forbidden},
		{"web", send, event("reservation.cancelled", `"reservation":"R-1","owner":"cart"`), applied},

		{"south", send, event("tag.read", `"reader":"door",`+read), forbidden},
		{"north", send, event("tag.read", `"reader":"door",`+read), applied},
		{"south", send, event("count.started", `"session":"C-1","location":"south","readers":["door"]`), forbidden},
		{"north", send, event("count.started", `"session":"C-1","location":"north","readers":["hand"]`), applied},
		{"south", send, event("tag.read", `"reader":"hand",`+read), forbidden},
		{"north", send, event("tag.read", `"reader":"hand",`+read), applied},
		{"south", "GET /v1/counts/C-1", "", forbidden},
		{"south", send, event("count.ended", `"session":"C-1"`), forbidden},
		{"north", send, event("count.ended", `"session":"C-1"`), applied},

		{"north", send, event("staff.assisted", `"staff":"ann","location":"north","customer":[{"type":"email","value":"Bo <bo@example.org>"}]`), applied},
		{"north", "GET /v1/customers/email/bo@example.org", "", "needs the role customers; token north has stock, orders, act"},
		{"admin", "GET /v1/customers/email/bo@example.org", "", `"customer":"c-`},
	} {
		if got := requestWithToken(t, n, secret+step.token, step.route, step.body); !strings.Contains(got, step.want) {
			t.Errorf("%s %s as %s = %s; want %s", step.route, step.body, step.token, got, step.want)
		}
	}
	if code, out := n.RunCommand("get", "order", "W-1", "--token-file", tokens); code != ui.ExitOK {
		t.Errorf("get order with the node's file of tokens = %d: %s", code, out)
	}
	if code := n.Terminate(); code != ui.ExitOK || strings.Contains(n.Output()+n.Stderr(), secret) {
		t.Errorf("exit code %d; want 0, and no token in:\n%s", code, n.Output())
	}
}

func requestWithToken(t *testing.T, n *process.Node, token, route, body string) string {
	t.Helper()
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+n.HTTP+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header = http.Header{"Authorization": {"Bearer " + token}, "Idempotency-Key": {"the-same"}}
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(answer)
}
