package acceptance

import (
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// shopOrders has what each file of orders in testdata/shops must give. The figures are worked out from the rows,
// as the comments show. zoe@example.org has only orders that do not count.
var shopOrders = []struct {
	file, flags string
	totals      map[string]string // units and dollars, by outcome
	purchases   map[string]int    // of all customers
	status      string            // a cell that holds the status of an order that counts
}{
	{
		// #1001  3 units  2×18 + 25 = 61, without the tip
		// #1002  4        3×7.50 + 18 − 6.50 = 34; the item's 2.50 are part of the 6.50
		// #1005  2        2×40 − 15 refunded = 65
		// #1006  1        18, at the till and without a buyer
		// #1007  3        40 + 2×7.50 = 55; the lamp has not left
		// #1008  1        18, since its discount was for shipping; it has not left
		// #1010  1        7.50 − 7.50 = 0; the rest of the refund was for shipping
		// #1003 is voided, #1004 refunded and #1009 cancelled.
		file: "shopify-orders.csv", status: "paid",
		totals: map[string]string{"ordered": "15 251.00", "shipped": "13 193.00"},
		purchases: map[string]int{
			"email/ann@example.org": 2, "email/ben@example.org": 1, "email/cy@example.org": 1, "email/dee@example.org": 1, "phone/+12025550143": 1,
		},
	},
	{
		// tA1  4 units  36 + 5.50 + 5.50 = 47; a mug of 18 comes back under the same id
		// tB2  4        20 + 36 = 56; the lamp of 36 comes back as tE5
		// tC3  1        1,018
		// tD4  1        12, without the voided mug and the tip
		// tF6  0        −5
		file: "square-orders.csv", flags: "--set currency=USD", status: "Refund",
		totals:    map[string]string{"sold": "10 1128.00", "returned": "2 54.00"},
		purchases: map[string]int{"account/ANN7Q2": 1, "account/BEN4K9": 1, "account/CY88M1": 1},
	},
	{
		// …1  3 units  36 + 40 = 76, in rows that are apart
		// …2  3        22.50 − 2.50 = 20, without the cancelled lamp
		// …5  2        40 + 18 = 58; the lamp has not left
		// …3 is cancelled, …4 pending and …6 sold elsewhere.
		file: "amazon-orders.txt", status: "Shipping",
		totals: map[string]string{"ordered": "8 154.00", "shipped": "7 114.00"},
	},
	{
		// …1  5 units  36 + 22.50 − 2.50 = 56
		// …2  1        40
		file:      "amazon-orders-report.txt",
		totals:    map[string]string{"ordered": "6 96.00"},
		purchases: map[string]int{"email/ann@example.org": 1, "email/ben@example.org": 1},
	},
	{
		// 501  3 units  2×18 + 25 = 61
		// 502  1        31, and a row for its second coupon; it has not left
		// 505  2        2×7.50 = 15, after a tea and the mug were refunded
		// 503 is cancelled, 504 refunded and 506 not paid.
		file: "woocommerce-orders.csv", flags: "--set currency=USD --timezone America/Phoenix", status: "Processing",
		totals:    map[string]string{"ordered": "6 107.00", "shipped": "5 76.00"},
		purchases: map[string]int{"email/ann@example.org": 1, "email/ben@example.org": 1, "email/cy@example.org": 1},
	},
	{
		// 601  3 units  48.60 − 16.20 + 22.50 = 54.90, after one of three mugs was refunded
		// 602  1        40; it has not left
		// 604  1        40 − 5 = 35, after the mug was refunded
		// 603 has failed.
		file: "woocommerce-orders-rows.csv", flags: "--timezone America/Phoenix", status: "on-hold",
		totals:    map[string]string{"ordered": "5 129.90", "shipped": "4 89.90"},
		purchases: map[string]int{"woocommerce/7": 1, "email/ben@example.org": 1, "email/cy@example.org": 1},
	},
	{
		// 701  3 units  32.40 + 22.50 − 5 = 49.90, without the tip
		// 702  1        40; it has not left
		// 703 is cancelled.
		file: "woocommerce-orders-columns.csv", flags: "--timezone America/Phoenix", status: "processing",
		totals:    map[string]string{"ordered": "4 89.90", "shipped": "3 49.90"},
		purchases: map[string]int{"email/ann@example.org": 1, "email/ben@example.org": 1},
	},
	{
		// S00001  3 units  2×18×0.9 + 25 = 57.40, without the section and the delivery
		// S00003  3        3×40 − 10 = 110, without the down payment; one lamp has left, for a third of that
		// S00005  2        2×7.50 = 15, without a buyer; it has not left
		// S00002 is a quotation, and S00004 cancelled.
		file: "odoo-orders.csv", flags: "--set currency=USD --timezone America/Phoenix", status: "Locked",
		totals:    map[string]string{"ordered": "8 182.40", "shipped": "4 94.07"},
		purchases: map[string]int{"email/ann@example.org": 1, "account/Birch%20Ltd": 1},
	},
	{
		// S00011  6 units  36 + 27 = 63; the unit prices include tax
		// S00013  1        40; it has not left
		// S00012 is a draft.
		file: "odoo-orders-technical.csv", flags: "--timezone America/Phoenix",
		totals:    map[string]string{"ordered": "7 103.00", "shipped": "6 63.00"},
		purchases: map[string]int{"account/__export__.res_partner_7": 1, "account/__export__.res_partner_8": 1},
	},
}

// shopStock has all counts of each file of stock, by SKU and location. A negative count is 0.
var shopStock = map[string]map[string]map[string]int{
	"shopify-stock.csv":           {"MUG": {"Depot": 12, "Main Street": 3}, "00701": {"Depot": 0}, "Shirt - Blue / M": {"Depot": 5}, "LAMP": {"Depot": 4}},
	"shopify-stock-available.csv": {"MUG": {"Depot": 11, "Main Street": 3}, "00701": {"Depot": 0}, "Card": {"Main Street": 40}},
	"square-stock.csv":            {"MUG": {"Depot": 12, "Main Street": 3}, "00701": {"Main Street": 0}, "Shirt - Large": {"Depot": 5}},
	"amazon-stock.txt":            {"00701": {"amazon": 30}, "BIKE": {"amazon": 0}},
	"amazon-stock-fba.txt":        {"MUG": {"amazon-fba": 12}},
	"amazon-stock-fulfilled.txt":  {"MUG": {"amazon-fba": 12}},
	"woocommerce-stock.csv":       {"MUG": {"woocommerce": 12}, "LAMP": {"woocommerce": 0}, "SHIRT": {"woocommerce": 9}, "woo-16": {"woocommerce": 5}},
	"odoo-stock.csv":              {"00701": {"WH/Stock": 40 + 7}, "MUG": {"WH/Stock": 8 + 4 - 2, "SHOP/Stock": 3}, "Shirt (Blue)": {"WH/Stock": 5}},
	"odoo-stock-products.csv":     {"MUG": {"odoo": 15}, "302.145.67": {"odoo": 0}, "Shirt": {"odoo": 5}},
}

// copyShopExport moves an export's days into last month, so that no retention ever ends for them.
// It also replaces each old text of the pairs by the new one.
func copyShopExport(t *testing.T, name string, pairs ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "shops", name))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now().UTC()
	pairs = append(pairs, "2026-03-", now.AddDate(0, 0, -now.Day()).Format("2006-01-"))
	return writeRows(t, name, []byte(strings.NewReplacer(pairs...).Replace(string(text))))
}

func startEmptyShop(t *testing.T) *process.Node {
	t.Helper()
	return process.StartDev(t, "--no-sample", "--quiet", "--kafka-port", "0").Node
}

// importTwice returns the number of events, all of which the repeat must know.
func importTwice(t *testing.T, n *process.Node, args ...string) int {
	t.Helper()
	command := append([]string{"import", "--addr", n.HTTP}, args...)
	mustRun(t, 0, command...)
	taken, known := runImport(t, command...)
	if taken > 0 || known == 0 {
		t.Errorf("a repeat took %d events and knew %d; want all known", taken, known)
	}
	awaitSettled(t, n, 0)
	return known
}

func readShopTotals(t *testing.T, n *process.Node) map[string]string {
	t.Helper()
	var answer struct {
		Outcomes []struct {
			Outcome, Amount string
			Units           int
		}
	}
	if err := n.Get("/v1/totals/USD", &answer); err != nil {
		t.Fatal(err)
	}
	totals := map[string]string{}
	for _, o := range answer.Outcomes {
		totals[o.Outcome] = fmt.Sprintf("%d %s", o.Units, o.Amount)
	}
	return totals
}

// wantShopCustomers wants each identifier to have a customer of its own, and no further customers.
func wantShopCustomers(t *testing.T, n *process.Node, purchases map[string]int) {
	t.Helper()
	for identifier, want := range purchases {
		var customer struct{ Purchases int }
		if err := n.Get("/v1/customers/"+identifier, &customer); err != nil || customer.Purchases != want {
			t.Errorf("purchases of %s = %d, %v; want %d", identifier, customer.Purchases, err, want)
		}
	}
	var all struct{ Items []any }
	if err := n.Get("/v1/customers", &all); err != nil || len(all.Items) != len(purchases) {
		t.Errorf("customers = %d, %v; want %d", len(all.Items), err, len(purchases))
	}
}

func TestShopExportsOfOrders(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts processes
	for _, c := range shopOrders {
		t.Run(c.file, func(t *testing.T) {
			n, flags := startEmptyShop(t), strings.Fields(c.flags)
			if c.status != "" {
				odd := copyShopExport(t, c.file, c.status, "disputed")
				code, out := run(t, append([]string{"import", odd, "--dry-run", "--addr", n.HTTP}, flags...)...)
				if code == 0 || !strings.Contains(out, `"disputed"`) {
					t.Errorf("import of an unknown status = %d: %s; want a refusal that names it", code, out)
				}
			}
			importTwice(t, n, append(flags, copyShopExport(t, c.file))...)
			if got := readShopTotals(t, n); !maps.Equal(got, c.totals) {
				t.Errorf("totals = %v; want %v", got, c.totals)
			}
			wantShopCustomers(t, n, c.purchases)
		})
	}
}

// readShopStock returns an SKU's units by location.
func readShopStock(t *testing.T, n *process.Node, sku string) (onHand, reserved map[string]int) {
	t.Helper()
	var answer struct {
		Places []struct {
			Location string
			OnHand   int `json:"on_hand"`
			Reserved int
		}
	}
	if err := n.Get("/v1/stock/"+url.PathEscape(sku), &answer); err != nil {
		t.Fatal(err)
	}
	onHand, reserved = map[string]int{}, map[string]int{}
	for _, p := range answer.Places {
		onHand[p.Location], reserved[p.Location] = p.OnHand, p.Reserved
	}
	return onHand, reserved
}

func formatLastHour() string { return time.Now().Add(-time.Hour).UTC().Format(time.RFC3339) }

func TestShopExportsOfStock(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts processes
	for file, skus := range shopStock {
		t.Run(file, func(t *testing.T) {
			n := startEmptyShop(t)
			events := importTwice(t, n, copyShopExport(t, file), "--as-of", formatLastHour())
			counts := 0
			for sku, want := range skus {
				counts += len(want)
				if got, _ := readShopStock(t, n, sku); !maps.Equal(got, want) {
					t.Errorf("stock of %s = %v; want %v", sku, got, want)
				}
			}
			if events != counts {
				t.Errorf("the file gave %d counts; want %d", events, counts)
			}
		})
	}
}

// What has not left is reserved: the lamp of #1007 and the mug of #1008, which Shopify's stock calls committed.
func TestShopExportsOfOpenOrders(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts a process
	n := startEmptyShop(t)
	importTwice(t, n, "--stock", copyShopExport(t, "shopify-stock.csv"), "--as-of", formatLastHour(),
		"--open-orders", copyShopExport(t, "shopify-orders.csv"), "--set", "reserved_at=Depot")
	for sku, want := range map[string]int{"LAMP": 1, "MUG": 1, "00701": 0} {
		if _, reserved := readShopStock(t, n, sku); reserved["Depot"] != want {
			t.Errorf("reserved of %s = %v; want %d at the depot", sku, reserved, want)
		}
	}
}
