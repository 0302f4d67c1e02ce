package report_test

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/connectors/report"
)

func TestSelectPage(t *testing.T) {
	whole := &report.Answer{
		Columns: []report.Column{{Name: "place", Type: report.TypeText}, {Name: "currency", Type: report.TypeText},
			{Name: "units", Type: report.TypeCount}, {Name: "net", Type: report.TypeMoney}, {Name: "rate", Type: report.TypeShare}},
		Rows: [][]any{
			{"a", "JPY", int64(9), "12345678901234567.000001", nil},
			{"b", "CNY", int64(10), "-3.00", "0.50"},
			{"c", "JPY", int64(9), "12345678901234567.000002", "0.125"},
			{"d", "CNY", int64(-1), "10.00", nil},
			{"e", "CNY", int64(100), "9.50", "1.00"},
		},
	}
	for page, want := range map[report.Page]string{
		{}:                                  "abcde",
		{Limit: 2, Offset: 1}:               "bc…",
		{Limit: 2, Offset: 3}:               "de",
		{Offset: 9}:                         "",
		{Sort: "-place"}:                    "edcba",
		{Sort: "units"}:                     "dacbe",
		{Sort: "-units", Limit: 4}:          "ebac…",
		{Sort: "rate"}:                      "cbead",
		{Sort: "-rate"}:                     "ebcad",
		{Sort: "-net", Limit: 2}:            "deca…",
		{Sort: "-net", Limit: 2, Offset: 2}: "b",
	} {
		answer, hasMore, err := whole.SelectPage(page)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, cells := range answer.Rows {
			got += cells[0].(string)
		}
		if hasMore {
			got += "…"
		}
		if got != want {
			t.Errorf("SelectPage(%+v) = %q; want %q", page, got, want)
		}
	}
	if len(whole.Rows) != 5 || whole.Rows[0][0] != "a" {
		t.Errorf("rows after paging = %v; want them unchanged, since others read the same run", whole.Rows)
	}
	if _, _, err := whole.SelectPage(report.Page{Sort: "-gross"}); !errors.Is(err, report.ErrQuestion) || !strings.Contains(err.Error(), "place, currency") {
		t.Errorf("SelectPage by an unknown column = %v; want a refusal that lists the columns", err)
	}
}
