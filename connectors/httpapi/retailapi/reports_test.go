package retailapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/state"
)

// twoShops is a cluster with one order here and one there. A scan waits for a signal, halfway.
type twoShops struct {
	*fake
	proceed chan struct{}
}

func (v twoShops) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return v, nil
}
func (v twoShops) Positions() []connectors.Position                           { return []connectors.Position{{Index: 7}} }
func (v twoShops) ReadKey(_, _ string, fn func(operators.Reader) error) error { return fn(nil) }
func (v twoShops) Close() error                                               { return nil }

func (v twoShops) ScanStage(ctx context.Context, _ string, progress func(int, int), fn func(operators.Reader) error) error {
	if v.proceed != nil {
		progress(1, 2)
		select {
		case <-v.proceed:
		case <-ctx.Done():
		}
	}
	return errors.Join(fn(oneOrder{place: "here"}), fn(oneOrder{place: "there"}))
}

type oneOrder struct {
	operators.Reader
	place string
}

func (o oneOrder) Key() string { return o.place }

func (o oneOrder) ScanRows(_ *state.Table, _, _ string, fn func(string, state.Visitable) bool) {
	fn("", &customerstats.OrderDay{Orders: 1})
}

func TestWhoGetsWhichReport(t *testing.T) {
	h := newHandler(t, running(), func(c *httpapi.Config) {
		addTokens(c)
		c.Cluster = twoShops{fake: running()}
	})
	for _, c := range []struct {
		token, question string
		status          int
		want            string
	}{
		{"orders", "anonymous-orders?by=total", 200, `"rows":[[2,`},
		{"orders@here", "anonymous-orders?by=total", 200, `"rows":[[1,`},
		{"orders@here", "anonymous-orders?place=there", 403, "location_forbidden"},
		{"all@here", "stage-flow", 403, "all locations"},
		{"stock", "sales-by-origin", 403, "role orders"},
		{"orders", "customers", 403, "role customers"},
		{"orders", "credits", 403, "role act"},
		{"all", "sales", 404, "sales-by-origin"},
		{"all", "scores?brand=a", 422, "it has place, city_tier, store_format"},
		{"all", "scores?to=2026-01-01", 422, "no dimension"},
		{"all", "returns?from=2026-02-30", 422, "is not a day"},
		{"all", "returns?from=2026-02-02&to=2026-02-01", 422, "is after"},
		{"all", "returns?channel=web", 422, "not one of own_store"},
		{"orders", "anonymous-orders?by=place&sort=-place&limit=1", 200, `"rows":[["there",`},
		{"orders", "anonymous-orders?by=place&limit=1", 200, `"row_count":2,"more_rows":true`},
		{"orders@here", "anonymous-orders?by=place&limit=1", 200, `"row_count":1}`},
		{"orders", "anonymous-orders?sort=colour", 422, "not a column"},
		{"all", "returns?sku=a&sku=b", 422, "one value"},
	} {
		if w := callAs(t, h, c.token, "GET /v1/reports/"+c.question, ""); w.Code != c.status || !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s as %s = %d %s; want %d with %s", c.question, c.token, w.Code, w.Body, c.status, c.want)
		}
	}
}

func TestOneMeasureIsDescribed(t *testing.T) {
	h := newHandler(t, running(), addTokens)
	w := callAs(t, h, "orders", "GET /v1/reports?measure=trade", "")
	var body retailapi.ReportsBody
	if err := json.Unmarshal(w.Body.Bytes(), &body); err != nil {
		t.Fatal(err)
	}
	if len(body.Measures) != 1 || body.Measures[0].Name != "trade" || len(body.Dimensions) != len(body.Measures[0].Dimensions) {
		t.Errorf("trade is described as %s; want it alone, with its dimensions", w.Body)
	}
	for _, d := range body.Dimensions {
		if !slices.Contains(body.Measures[0].Dimensions, d.Name) {
			t.Errorf("trade comes with the dimension %s, which it lacks", d.Name)
		}
	}
	if w := callAs(t, h, "orders", "GET /v1/reports?measure=sales", ""); w.Code != 404 || !strings.Contains(w.Body.String(), "sales-by-origin") {
		t.Errorf("an unknown measure = %d %s; want 404 with the known ones", w.Code, w.Body)
	}
}

func TestReportOutlivesItsRequest(t *testing.T) {
	shops := twoShops{running(), make(chan struct{})}
	h := newHandler(t, shops.fake, func(c *httpapi.Config) { c.Cluster, c.Timeout = shops, 20*time.Millisecond })
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	served := make(chan error, 1)
	go func() { served <- httpapi.Serve(ctx, l, h, httpapi.Limit{}, slog.New(slog.DiscardHandler)) }()
	var body retailapi.ReportBody
	ask := func(run string) int {
		resp, err := http.Get("http://" + l.Addr().String() + "/v1/reports/anonymous-orders?run=" + run)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(json.NewDecoder(resp.Body).Decode(&body), resp.Body.Close()); err != nil {
			t.Fatal(err)
		}
		return resp.StatusCode
	}
	for body.Percent != 50 {
		if status := ask(body.Run); status != http.StatusAccepted {
			t.Fatalf("an unfinished report = %d; want 202", status)
		}
	}
	shops.proceed <- struct{}{}
	for body.Rows == nil {
		if status := ask(body.Run); status > http.StatusAccepted {
			t.Fatalf("the same run = %d", status)
		}
	}
	ask("") // only the server's end stops this one
	stop()
	if err := <-served; err != nil || len(body.Rows) != 2 {
		t.Errorf("Serve = %v, rows %v; want two", err, body.Rows)
	}
}
