package policyfile_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/policyfile"
)

// describe returns a text's faults, or else its fields as JSON.
func describe(t *testing.T, text string) string {
	t.Helper()
	f, err := policyfile.Read([]byte(text))
	if err != nil {
		return err.Error()
	}
	if faults := slices.Concat(f.Unknown, f.Invalid); len(faults) > 0 {
		return fmt.Sprint(faults)
	}
	body, err := json.Marshal(f.Fields)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

func TestValuesAreReadByTheirField(t *testing.T) {
	for setting, want := range map[string]string{
		"order_timeout_us: 14d":                 ":1209600000000}",
		`order_timeout_us: "1h30m"`:             ":5400000000}",
		"order_timeout_us: 1d 0.5h":             ":88200000000}",
		"order_timeout_us: 1ms1us":              ":1001}",
		"order_timeout_us: 1209600000000":       ":1209600000000}",
		"order_timeout_us: 3e7":                 ":30000000}",
		"order_timeout_us: 30_000_000":          ":30000000}",
		"order_timeout_us: 2w":                  `allocation.order_timeout_us: "2w" is not a duration`,
		"order_timeout_us: 1m1h":                "is not a duration",
		"order_timeout_us: 1h30":                "is not a duration",
		"order_timeout_us: -1d":                 "is not a duration",
		"order_timeout_us: -1":                  "is not a duration",
		"order_timeout_us: 1.5":                 "is not a duration",
		"order_timeout_us: 08:00":               "is not a duration",
		`order_timeout_us: ""`:                  "is not a duration",
		"order_timeout_us: 0.5us":               "is not a whole number of microseconds (line 2)",
		"order_timeout_us: 213503982335d":       "is longer than 100 years",
		"order_timeout_us: 9223372036854775808": "is longer than 100 years",
		"returns_to: no":                        `:"no"}`,
		"returns_to: 007":                       `:"007"}`,
		"returns_to: 08:00":                     `:"08:00"}`,
		"returns_to: 1.10":                      `:"1.10"}`,
		"returns_to: 2026-01-01":                `:"2026-01-01"}`,
		"partial_orders: True":                  ":true}",
		"partial_orders: no":                    `"no" is not a boolean`,
		"return_days: 08":                       ":8}",
		"return_days: 030":                      "has a leading zero",
		"return_days: 9007199254740993":         ":9007199254740993}",
		"return_days: .inf":                     "is not a finite number",
		"capacity_price: 123456789012.000001":   `:"123456789012.000001"}`,
		"capacity_price: .5":                    `:"0.5"}`,
	} {
		if got := describe(t, "allocation:\n  "+setting); !strings.Contains(got, want) {
			t.Errorf("Read(%s) = %s; want %s", setting, got, want)
		}
	}
}

func TestDocuments(t *testing.T) {
	// Each level has 400 aliases of the one before.
	repeat := func(alias string) string { return "[" + strings.Repeat(alias+",", 400) + "]" }
	bomb := "a: &a {name: x}\nb: &b {<<: " + repeat("*a") + "}\nc: &c {<<: " + repeat("*b") + "}\n<<: " + repeat("*c")
	for _, test := range []struct{ text, want string }{
		{"# nothing\n", "is empty"},
		{"- name: stock", "not a policy"},
		{"name: stock\n---\n", `{"name":"stock"}`},
		{"name: stock\n---\nname: value", "keep only one policy (line 3)"},
		{"name: stock\nstock: a: b", "(line 2)"},
		{"name: stock\ncomment: \"open\nauthor: x\n", "begins on line 2"},
		{"name: stock\nname: value", "name: is already set on line 1 (line 2)"},
		{"stock:\n  gates:\n    colour: red", "stock.gates.colour is unknown; the valid fields are "},
		{"current: {name: stock, version: 2, verified_author: {name: ann}}\nhistory: []", `{"name":"stock"}`},
		{"actions: {caps: [&a {cap: a, most: 1}, {<<: *a, cap: b}]}", `{"cap":"b","most":1}`},
		{"allocation: &a {<<: *a}", "merges are nested too deeply"},
		{bomb, "aliases repeat too much"},
		{`{"comment": "\ud83d\ude42\/", "shadow": true, "stock": null}`, `{"comment":"🙂/","shadow":true,"stock":null}`},
		{"{\n\t\"allocation\": {\n\t\t\"order_timeout_us\": \"soon\"}}", "1h30m (line 3)"},
	} {
		if got := describe(t, test.text); !strings.Contains(got, test.want) {
			t.Errorf("Read(%.80q) = %.300s; want %s", test.text, got, test.want)
		}
	}
}

func TestLocate(t *testing.T) {
	f, err := policyfile.Read([]byte(`name: actions
shadow: true
actions:
  rules:
    - rule: first
    - rule: second
      valid_us: 8d
`))
	if err != nil {
		t.Fatal(err)
	}
	for message, want := range map[string]string{
		"rules[1].valid_us: 691200000000 is not between 1 and 604800000000": "8d is not between 1 and 7d (line 7)",
		`actions.rules[1].rule "1000000": too long`:                         `"1000000": too long (line 6)`,
		"rules[0].on: 0 triggers":                                           "(line 5)",
		"shadow: only the allocation policy":                                "(line 2)",
		"timezone: is missing":                                              "(line 3)",
	} {
		if got := f.Locate(message).Error(); !strings.HasSuffix(got, want) {
			t.Errorf("Locate(%s) = %s; want %s", message, got, want)
		}
	}
}
