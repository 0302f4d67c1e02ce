package retailcmd

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/importfile"
	"anabranch.dev/topology"
)

func prepareInvoiceFile(t *testing.T) (*importfile.Config, []importfile.File) {
	t.Helper()
	t.Chdir(t.TempDir())
	const text = "InvoiceNo;date;email;sku;quantity;unit_price;note\nA;13/03/2024;anna@example.org;x;2;1,50;\n" +
		"A;;;coffee;0,250;20;\nA;;;gift;1;-1;\nB;01/04/2024;anna@example.org;x;1;2;\n"
	if err := os.WriteFile("f", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	shapes, err := wire.Shapes(new(topology.Plan))
	if err != nil {
		t.Fatal(err)
	}
	config := &importfile.Config{Shapes: shapes, Zone: time.FixedZone("CET", 3600), Assume: importfile.Assumptions{},
		Columns: map[string]string{"InvoiceNo": "order"}, Defaults: map[string]string{"currency": "EUR"},
		ListWeighed: func() (map[string]int64, error) { return map[string]int64{"coffee": 3}, nil }}
	return config, []importfile.File{{Path: "f", Kind: importfile.History}}
}

func TestImportPreview(t *testing.T) {
	config, files := prepareInvoiceFile(t)
	im, err := importfile.Read(t.Context(), config, files)
	if err != nil {
		t.Fatal(err)
	}
	defer im.Close()
	const want = `f (4 rows, UTF-8, times in CET, dates as dmy, decimal comma)
  used      InvoiceNo as order, date as time, email as customer, sku, quantity, unit_price
  unused    note
  line 2    order.placed time=2024-03-12T23:00:00Z order=A currency=EUR email=an…@example.org (2 × x at 1.50, 0.25 × coffee at 20.00, 1 × gift at -1.00)
  line 5    order.placed time=2024-03-31T23:00:00Z order=B currency=EUR email=an…@example.org (1 × x at 2.00)

READ          EVENTS  UNITS    AMOUNT  DAYS
order.placed       2   3.25  9.00 EUR  2024-03-13 to 2024-04-01

IDENTIFIER  IN                DISTINCT  MOST FREQUENT
email       orders and sales         1  an…@example.org (2)

`
	var page ui.Page
	var got strings.Builder
	printImportPreview(&page, &im.Preview, config.Zone)
	if err := page.FlushTo(&got); err != nil || got.String() != want {
		t.Errorf("the preview is\n%s%v\nwant\n%s", &got, err, want)
	}
}

func TestPrintedImportMappingReadsTheSameEvents(t *testing.T) {
	config, files := prepareInvoiceFile(t)
	read := func() (mapping string, samples []importfile.Sample) {
		var text strings.Builder
		if err := printImportMapping(&text, config, files); err != nil {
			t.Fatal(err)
		}
		im, err := importfile.Read(t.Context(), config, files)
		if err != nil {
			t.Fatal(err)
		}
		defer im.Close()
		return text.String(), im.Preview.Files[0].Samples
	}
	printed, want := read()
	m, err := importfile.OpenMapping("m.yaml", func(string) ([]byte, error) { return []byte(printed), nil })
	if err != nil || !strings.HasPrefix(printed, "holds: history\n") {
		t.Fatalf("the mapping is\n%s%v\nwant YAML that can be read", printed, err)
	}
	config.Mappings, config.Columns, config.Defaults = []*importfile.Mapping{m}, nil, nil
	if again, got := read(); again != printed || !slices.Equal(got, want) {
		t.Errorf("the mapping\n%s\ngives %v; want\n%s\nand %v", again, got, printed, want)
	}
}
