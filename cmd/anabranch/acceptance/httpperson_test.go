package acceptance

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"

	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
)

const (
	knownPhone = "+86 138 0013 8000"
	complaint  = `{"id":"svc-1","type":"service.contacted","medium":"phone","case":"K1","customer":[{"type":"phone","value":"` + knownPhone + `"}]}`
)

// meet has somebody complain, so that there is a person to be asked for, and returns
// the id of the alert that comes of it.
func (c *apis) meet(node int) (alert string) {
	c.t.Helper()
	alert = c.awaitRecord(node, complaint, "action.offered").ID
	process.WaitUntil(c.t, process.Timeout, "the complaint in the customer's timeline", func() bool {
		a := c.call(node, &request{method: "GET", url: "/v1/customers/phone/" + strings.ReplaceAll(knownPhone, " ", "%20")})
		return a.status == http.StatusOK && strings.Contains(string(a.body), `"cases":["K1"]`)
	})
	return alert
}

// awaitRecord sends an event, and returns the next record of a type from the live feed.
func (c *apis) awaitRecord(node int, event, recordType string) (record struct{ ID, Coupon, Code string }) {
	c.t.Helper()
	r, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.base[node]+"/v1/live?types="+recordType, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	feed, err := c.http.Do(r)
	if err != nil {
		c.t.Fatal(err)
	}
	defer feed.Body.Close()
	c.until(node, &request{method: "POST", url: "/v1/events", body: event, headers: jsonBody()})
	for lines := bufio.NewScanner(feed.Body); record.ID == "" && lines.Scan(); {
		if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
			if err := json.Unmarshal([]byte(data), &record); err != nil {
				c.t.Fatal(err)
			}
		}
	}
	if record.ID == "" {
		c.t.Fatalf("the live feed ended before it had a %s", recordType)
	}
	return record
}

// useOptionalParts switches on what is off by default, and adds something to look up for each of its routes.
func (c *apis) useOptionalParts(f *fleet, named known) {
	c.t.Helper()
	send := func(event string) {
		c.until(0, &request{method: "POST", url: "/v1/events", body: event, headers: jsonBody()})
	}
	for _, name := range []string{"scores", "service", "coupons", "credit"} {
		send(fmt.Sprintf(`{"id":"on-%s","type":"policy.published","name":%[1]q,%[1]q:{"enabled":true}}`, name))
	}
	send(`{"id":"on-1","type":"campaign","campaign":"autumn","coupons":true,"budget":9}`)
	send(`{"id":"t-2","type":"tag","epc":"E28011606000020000000002","sku":"glasses-7"}`)
	send(`{"id":"door","type":"reader","reader":"door","antenna":1,"location":"riverside","zone":"hall","role":"exit"}`)
	var watch settled.Watch
	process.WaitUntil(c.t, process.Timeout, "the policies in both groups", func() bool { return new(f.nodes[0].Status()).IsSettled(&watch, 0) })

	send(`{"id":"on-2","type":"agent.status","staff":"s-1","available":true,"capacity":3}`)
	send(`{"id":"on-3","type":"order.placed","staff":"s-1",` + contractOrder("A-2", 1)[1:])
	send(`{"id":"on-4","type":"order.shipped","order":"A-2"}`)
	send(`{"id":"to-redrive","type":"agent.status","staff":"s-3","available":true,"capacity":201}`)
	send(`{"id":"to-preview","type":"order.placed",` + contractOrder("A-3", 1)[1:])
	named["/v1/orders/{order}/previews"] = "A-3" // the other operations leave nothing to do with A-1
	const paidTag = `"E28011606000020000000002"` // its way through the exit gives the store's sensors a record
	send(`{"id":"on-6","type":"sale.completed","receipt":"R-1","channel":"own_store","location":"riverside",
		"currency":"CNY","lines":[{"line":1,"sku":"glasses-7","quantity":1,"unit_price":"899.00","epcs":[` + paidTag + `]}]}`)
	send(`{"id":"on-7","type":"tag.read","reader":"door","antenna":1,"rssi_dbm":-50,"epc":` + paidTag + `}`)
	granted := c.awaitRecord(0, `{"id":"on-5","type":"coupon.claimed","campaign":"autumn","customer":[{"type":"loyalty","value":"1"}]}`, "coupon.granted")
	more := known{"/v1/agents/{id}": "s-1", "/v1/campaigns/{campaign}": "autumn", "/v1/coupons/{coupon}": granted.Coupon,
		"/v1/staff/{id}": "s-1", "/v1/accounts/{account}": "sales", "/v1/credits/{sale}": "order:A-2", "/v1/stock/{sku}/overview": "glasses-7",
		"/v1/sensors/{location}": "riverside"}
	for path, key := range more {
		process.WaitUntil(c.t, process.Timeout, path, func() bool {
			return c.call(0, &request{method: "GET", url: pathOf(path, key)}).status == http.StatusOK
		})
	}
	maps.Copy(named, more)
	named["/v1/reports/{measure}"] = "anonymous-orders"
	named["%code"] = granted.Code
}

// serveCustomer gives the token's employee a customer of their own, and a contact for each route that changes one.
func (c *apis) serveCustomer(named known) {
	c.t.Helper()
	send := func(fields string) {
		c.until(0, &request{method: "POST", url: "/v1/events", body: "{" + fields + "}", headers: jsonBody()})
	}
	const customer = `"customer":[{"type":"loyalty","value":"served"}]`
	send(`"id":"assisted","type":"staff.assisted","staff":"s-1","location":"riverside",` + customer)
	send(`"id":"alerted","type":"service.contacted","medium":"phone","case":"alerted","order":"A-4",` + customer)
	send(`"id":"asked-about","type":"order.placed",` + strings.TrimSuffix(contractOrder("A-4", 1)[1:], "}") + "," + customer)
	for _, verb := range []string{"resolve", "transfer"} {
		send(fmt.Sprintf(`"id":"to-%s","type":"service.contacted","medium":"text","case":"to-%[1]s"`, verb))
		named["/v1/contacts/{contact}/"+verb] = "to-" + verb
	}
	var card struct {
		Customer struct{ Customer string }
		Alerts   []struct{ ID string }
		Access   string `json:"order_access"`
	}
	process.WaitUntil(c.t, process.Timeout, "the contact's alert and order", func() bool {
		if err := json.Unmarshal(c.call(0, &request{method: "GET", url: "/v1/contacts/alerted"}).body, &card); err != nil {
			c.t.Fatal(err)
		}
		return len(card.Alerts) > 0 && card.Access == "granted"
	})
	named["/v1/contacts/{contact}/order"] = "alerted"
	maps.Copy(named, known{"/v1/contacts/{contact}": "alerted", "/v1/contacts/{contact}/acknowledge": "alerted",
		"/v1/agents/{id}/status": "s-2", "%customer": card.Customer.Customer, "%alert": card.Alerts[0].ID})
}
