package httpapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
)

func TestConfig(t *testing.T) {
	_, err := httpapi.New(httpapi.Config{MaxBodyBytes: -1, Timeout: -1, RequestRate: -1})
	for _, want := range []string{"Cluster", "Plan", "Decoder", "Encoder", "MaxBodyBytes", "Timeout", "RequestRate"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New of an empty Config = %v; want it to name %s", err, want)
		}
	}
}

// A question that takes too long ends with the request's deadline.
func TestTimeout(t *testing.T) {
	f := &blocking{}
	h := newHandler(t, &f.fake, func(c *httpapi.Config) { c.Cluster, c.Timeout = f, time.Millisecond })
	w := call(t, h, "GET", "/v1/orders/1", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 504, "timeout")
}

// The OpenAPI document describes answers by their real fields.
func TestOpenAPI(t *testing.T) {
	w := call(t, newHandler(t, &fake{}, nil), "GET", "/openapi.json", "")
	var doc struct {
		OpenAPI    string
		Paths      map[string]map[string]json.RawMessage
		Components struct {
			Schemas map[string]struct {
				Properties map[string]struct {
					Type  any
					Items struct {
						Properties map[string]struct{ Type any }
					}
				}
			}
		}
	}
	if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(doc.OpenAPI, "3.1") {
		t.Errorf("version = %q", doc.OpenAPI)
	}
	for _, path := range []string{"/v1/stock/{sku}", "/v1/orders/{order}", "/v1/reservations/{reservation}", "/v1/decisions/{id}", "/v1/policies/{name}",
		"/v1/totals/{currency}", "/v1/dead-letters", "/v1/dead-letters/{id}", "/v1/cluster", "/v1/groups/{g}", "/v1/shards", "/v1/live", "/healthz", "/readyz"} {
		if doc.Paths[path]["get"] == nil {
			t.Errorf("GET %s is not described", path)
		}
	}
	for _, path := range []string{"/v1/orders", "/v1/reservations", "/v1/quotes", "/v1/events", "/v1/policies", "/v1/dead-letters/{id}/redrive", "/v1/cluster/skip"} {
		if doc.Paths[path]["post"] == nil {
			t.Errorf("POST %s is not described", path)
		}
	}
	if doc.Paths["/v1/orders/{order}"]["put"] == nil {
		t.Error("PUT /v1/orders/{order} is not described")
	}
	for path, operations := range doc.Paths {
		for method, op := range operations {
			if strings.HasPrefix(path, "/v1/") && !strings.Contains(string(op), "origin_foreign") {
				t.Errorf("%s %s: it is not described that a page of another origin is refused", method, path)
			}
		}
	}
	stock := doc.Components.Schemas["Stock"]
	if stock.Properties["places"].Type != "array" || stock.Properties["places"].Items.Properties["on_hand"].Type != "integer" {
		t.Errorf("schema of stock = %+v", stock)
	}
	order := doc.Components.Schemas["order.placed"]
	for _, name := range []string{"id", "time", "order", "channel", "lines"} {
		if order.Properties[name].Type == nil {
			t.Errorf("schema of order.placed lacks %s", name)
		}
	}
}

func TestMetrics(t *testing.T) {
	metrics := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("anabranch_up 1\n")) })
	h := newHandler(t, running(), func(c *httpapi.Config) { c.Metrics = metrics })
	if w := call(t, h, "GET", "/metrics", ""); w.Body.String() != "anabranch_up 1\n" {
		t.Errorf("metrics = %d: %s", w.Code, w.Body)
	}
	w := call(t, newHandler(t, running(), nil), "GET", "/metrics", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "unknown_path")
}
