package replay

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
)

// Rows as REES46 publishes them are read by a cluster, each as what it says.
func TestREES46(t *testing.T) {
	file := filepath.Join(t.TempDir(), "2019-Oct.csv")
	rows := []string{rees46Header,
		"2019-10-01 00:00:04 UTC,purchase,1004856,2053013555631882655,electronics.smartphone,samsung,130.76,543272936,8187d148-3c41-46d4-9b0c-9c08cd9dc564",
		"2019-10-01 00:00:00 UTC,view,44600062,2103807459595387724,,shiseido,35.79,541312140,72d76fde-8bb3-4e00-8c23-a032dfed738c",
		"2019-10-01 00:00:03 UTC,cart,1004775,2053013555631882655,electronics.smartphone,xiaomi,183.27,558856683,313628f1-68b8-460d-84f6-cec7a8796ef2",
		"2019-10-02 00:00:00 UTC,view,1,2,,,1.00,3,4"}
	if err := os.WriteFile(file, []byte(strings.Join(rows, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := REES46(filepath.Dir(file), Options{To: time.Date(2019, 10, 2, 0, 0, 0, 0, time.UTC)})
	if err != nil {
		t.Fatal(err)
	}
	key, err := wire.CreateKey(filepath.Join(t.TempDir(), "key"))
	if err != nil {
		t.Fatal(err)
	}
	names, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range s.Events {
		wire.NewDecoder(names, retailwire.Formats()...).Decode(e.Topic, &connectors.RawRecord{Value: e.Value}, func(in operators.Event) {
			if in.Reject != nil {
				t.Errorf("%s: %+v", e.Value, in.Reject)
			}
			got = append(got, e.Key+" "+in.Type)
		})
	}
	if want := "541312140 product.viewed, 558856683 cart.added, 543272936 sale.completed"; strings.Join(got, ", ") != want || s.Totals.Rows != 4 {
		t.Errorf("events of %d rows = %s; want 4, %s", s.Totals.Rows, strings.Join(got, ", "), want)
	}
	if _, err := REES46(os.DevNull, Options{}); err == nil {
		t.Error("REES46 of an empty file = nil; want an error")
	}
}

func TestREES46CountsEqualRows(t *testing.T) {
	const row = "\n2019-10-01 00:00:04 UTC,purchase,1,2,,x,35.79,5,s1"
	s, err := REES46(writeFile(t, rees46Header+row+row+strings.Replace(row, "purchase", "view", 1)), Options{})
	if err != nil {
		t.Fatal(err)
	}
	decoder := wire.NewKeylessDecoder(retailwire.Formats()...)
	ids := map[string]bool{}
	for _, e := range s.Events {
		if in := decoder.Unmarshal("", e.Value); in.Reject == nil {
			ids[in.ID] = true
		}
	}
	if len(ids) != 3 || s.Totals.Amount != 71_580_000 || string(s.Events[0].Value) != row[1:] {
		t.Errorf("%d events worth %d, the first %s; want 3 worth 71.58, the first unchanged", len(ids), s.Totals.Amount, s.Events[0].Value)
	}
}
