package analytics_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/analytics"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestREES46(t *testing.T) {
	d := newDecoder(t)
	id := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(wiretest.REES46View)}).ID
	for _, header := range [][]connectors.Header{nil, {{Key: "content-type", Value: []byte("text/csv; charset=utf-8")}}} {
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(wiretest.REES46View + "\r\n"), Headers: header})
		if e.Reject != nil {
			t.Fatalf("rejected: %+v", e.Reject)
		}
		if e.ID != id {
			t.Errorf("id %s with the end of the line, %s without", e.ID, id)
		}
		c := e.Payload.Value.(*event.Click)
		user, _ := newPseudonymiser(t).Pseudonym("account", "554748717")
		if e.Type != "product.viewed" || e.Source != "rees46" || len(e.ID) != 32 || e.Time.String() != "2019-10-01T00:00:01Z" ||
			c.SKU != "3900821" || c.Category != "appliances.environment.water_heater" || c.Brand != "aqua" ||
			c.Price != 33*state.One+state.One/5 || c.Channel != "own_online" || c.Session == "" ||
			len(c.Customer) != 1 || c.Customer[0].Value != user {
			t.Errorf("%+v %+v", e, c)
		}
	}
	bought := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(strings.Replace(wiretest.REES46View, "view", "purchase", 1))})
	sale, ok := bought.Payload.Value.(*event.SaleCompleted)
	if !ok || bought.Type != "sale.completed" || len(sale.Lines) != 1 || sale.Lines[0].UnitPrice != 33*state.One+state.One/5 ||
		sale.Receipt != "rees46-"+bought.ID || len(sale.Customer) != 2 {
		t.Errorf("a purchase = %+v %+v", bought, sale)
	}
}

func TestREES46Refused(t *testing.T) {
	d := newDecoder(t)
	csv := []connectors.Header{{Key: "content-type", Value: []byte("text/csv")}}
	for what, c := range map[string]struct{ row, code string }{
		"the header":       {strings.Join(analytics.REES46Columns, ","), wire.CodeMalformedRow},
		"two rows":         {wiretest.REES46View + "\n" + wiretest.REES46View, wire.CodeMalformedRow},
		"a column missing": {strings.Replace(wiretest.REES46View, "aqua,", "", 1), wire.CodeMalformedRow},
		"half a quote":     {strings.Replace(wiretest.REES46View, "aqua", `"aqua`, 1), wire.CodeMalformedRow},
		"another zone":     {strings.Replace(wiretest.REES46View, "UTC", "CET", 1), wire.CodeMalformedRow},
		"no time":          {strings.Replace(wiretest.REES46View, "00:00:01", "25:00:01", 1), wire.CodeTimeInvalid},
		"an unknown type":  {strings.Replace(wiretest.REES46View, "view", "stare", 1), wire.CodeUnknownType},
		"no article":       {strings.Replace(wiretest.REES46View, "3900821", "", 1), wire.CodeMissingField},
		"no price":         {strings.Replace(strings.Replace(wiretest.REES46View, "view", "purchase", 1), "33.20", "", 1), wire.CodeMissingField},
		"nothing":          {"", wire.CodeEmptyValue},
		"not UTF-8":        {strings.Replace(wiretest.REES46View, "aqua", "a\xff", 1), wire.CodeInvalidUTF8},
	} {
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(c.row), Headers: csv})
		if e.Reject == nil || e.Reject.Code != c.code {
			t.Errorf("%s: %+v; want %s", what, e.Reject, c.code)
		}
	}
}

func TestREES46WithoutContentType(t *testing.T) {
	d := newDecoder(t)
	for _, row := range []string{strings.Join(analytics.REES46Columns, ",") + "\n", `"` + strings.Join(analytics.REES46Columns, `";"`) + `"`, strings.ReplaceAll(wiretest.REES46View, ",", "\t")} {
		if e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(row)}); e.Reject == nil || e.Reject.Code != wire.CodeMalformedRow {
			t.Errorf("%s: %+v; want %s", row, e.Reject, wire.CodeMalformedRow)
		}
	}
}
