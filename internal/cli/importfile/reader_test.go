package importfile_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/cli/importfile"
	"anabranch.dev/topology"
)

func TestReadFile(t *testing.T) {
	shapes, err := wire.Shapes(new(topology.Plan))
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for _, test := range []struct {
		kind, text string
		want       []string // in this order
	}{
		{importfile.History, "\ufeffExport\r\n\r\nDate;Invoice No;E-Mail;SKU;Quantity;Unit Price;Colour\r\n2.3.2024 10:00;B;;x;1;1,50;\r\n1.3.2024 10:00;A;a@b.c;007;2;1.234,50;red\r\n;B;;y;1;2;\r\n", []string{
			`f:5 {"currency":"EUR","customer":[{"type":"email","value":"a@b.c"}],"lines":[{"line":1,"quantity":2,"sku":"007","unit_price":1234.5`, `"time":"2024-03-01T09:00:00Z"`,
			`f:4 `, `{"line":2,"quantity":1,"sku":"y"`, `"Colour" is no field`}},
		{importfile.History, "time,receipt,location,sku\n2024-03-01,1,q,x\n2024-03-02,1,q,y\n2024-03-01,1,q,z\n", []string{"f:2", `"z"`, "f:3", `"y"`}},
		{importfile.History, "time,order,sku,quantity\n2024-03-01,A,x,1\n2024-03-01,A,y,many\n01/02/2024,B,x,1\n", []string{"refused f:3", "all 2 rows", "refused f:4", "day or the month"}},
		{importfile.History, "time,order,sku\n2024-03-01,A,x\n,,y\n2024-03-01,B,x\n", []string{"f:4", "refused f:3", "no number", "all 2 rows"}},
		{importfile.History, "time,order,sku,reserved,reserved_at\n2024-03-01,A,x,1,q\n", []string{"} []\n"}},
		{importfile.Stock, "time,sku,bin,quantity\n2024-03-01,x,1,5\n2024-03-01,y,1,5\n2024-03-01,x,2,5\n", []string{"1 of the counts, such as f:4"}},
		{importfile.Links, "time,phone,loyalty\n2024-03-01,8.6138E+12,1\n", []string{"refused f:2 a spreadsheet has taken phone for a number"}},
		{importfile.OpenOrders, "time,order,sku,quantity,reserved,reserved at,shipped\n2024-03-01,A,x,3,2,q,1\n", []string{`[{[{q  2}] [{  1}] 0}]`}},
		{importfile.OpenOrders, `{"order":"A","lines":[{"reserved_at":"q"}]}`, []string{"refused f:1", "reserved must be"}},
		{importfile.Stock, "sku,location,quantity\nx,q,1\n", []string{"error", "--as-of"}},
		{importfile.Products, "[\n {\n  \"sku\": \"x\"\n },\n {\"sku\": \"y\"}]", []string{`f:2 {"time":"1970-01-02T00:00:00Z","type":"product"`, "f:5"}},
		{"", `{"type":"order.shipped","order":7,"time":"2024-03-01T00:00:00Z"}` + "\n{\"type\":\n" + `{"type":"order.placed","order":"7","time":"2024-03-01T10:00:00Z"}`, []string{"f:3", "f:1", "refused f:2"}},
	} {
		if err := os.WriteFile("f", []byte(test.text), 0o600); err != nil {
			t.Fatal(err)
		}
		r := importfile.Reader{Shapes: shapes, Zone: time.FixedZone("", 3600), Columns: map[string]string{"InvoiceNo": "order"}, Defaults: map[string]string{"currency": "EUR"}}
		got := ""
		if err := r.ReadFile("f", test.kind); err != nil {
			got = "error " + err.Error()
		}
		r.SortRows()
		for _, row := range r.Rows {
			got += fmt.Sprintf("%s %s %v\n", row.Position, row.Event, row.Open)
		}
		for _, row := range r.Refused {
			got += fmt.Sprintf("refused %s %s\n", row.Position, row.Detail)
		}
		got += strings.Join(r.Notes, "\n")
		rest, found := got, false
		for _, want := range test.want {
			if _, rest, found = strings.Cut(rest, want); !found {
				t.Errorf("ReadFile(%q) =\n%s\nwant %s", test.text, got, want)
				break
			}
		}
	}
}

func TestDateOrder(t *testing.T) {
	shapes, err := wire.Shapes(new(topology.Plan))
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if err := os.WriteFile("f", []byte("time,sku\n12/1/2010 20:26,a\n12.01.10 20:26:00,b\n12/1/10 8:26 PM,c\n13/13/2010,d\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for order, want := range map[string]string{"dmy": "2010-01-12T20:26:00Z", "mdy": "2010-12-01T20:26:00Z"} {
		r := importfile.Reader{Shapes: shapes, DateOrder: order}
		if err := r.ReadFile("f", importfile.Stock); err != nil || len(r.Refused) != 1 {
			t.Fatalf("%s: %v, refused %v; want only the last row refused", order, err, r.Refused)
		}
		for _, row := range r.Rows {
			if !strings.Contains(string(row.Event), want) {
				t.Errorf("%s: read %s; want %s", order, row.Event, want)
			}
		}
	}
}
