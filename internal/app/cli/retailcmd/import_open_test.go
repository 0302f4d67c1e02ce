package retailcmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
)

// liveEvents precede the import. Each is followed by a command that shows its effect.
var liveEvents = []struct{ fields, command, want string }{
	{`"type":"location","location":"dock","kind":"store","pools":["front","back"]`, "list locations", "dock"},
	{`"type":"product","sku":"fee","without_stock":true`, "list products", "fee"},
	{`"type":"product","sku":"set","parts":[{"sku":"fork","quantity":2},{"sku":"knife","quantity":1}]`, "list products", "set"},
	{`"type":"product","sku":"SET"`, "list products", "SET"},
	{`"type":"product","sku":"tea","decimals":3`, "list products", "tea"},
	{`"type":"stock.counted","sku":"cup","location":"dock","pool":"back","quantity":9`, "get stock cup --history", "9 on hand"},
	{`"type":"stock.received","sku":"jug","location":"quay","quantity":2`, "get stock jug --history", "2 on hand"},
	{`"type":"stock.transferred","sku":"jug","location":"quay","to":"dock","quantity":5,"document":"T"`,
		"get stock jug --history", "in excess of system inventory"},
}

// The product fee is older than the cluster's, and so does not replace it.
const forecastReferences = `{"type":"location","time":"EARLIER","location":"pier","kind":"store","pools":["loft"]}
{"type":"product","time":"EARLIER","sku":"fee"}
{"type":"product","time":"EARLIER","sku":"bag","without_stock":true}
{"type":"product","time":"EARLIER","sku":"box","parts":[{"sku":"set","quantity":1},{"sku":"bag","quantity":1}]}
`

const forecastStock = `time,sku,location,pool,quantity
NOW,pot,quay,,5
NOW,cup,dock,,1
NOW,cup,pier,loft,2
NOW,cup,yard,back,9
EARLIER,jug,quay,,5
NOW,fork,quay,,5
NOW,knife,quay,,1
NOW,tea,quay,,1.250
`

const forecastOrders = `time,order,channel,currency,sku,quantity,unit_price,reserved,reserved_at
NOW,A,own_online,EUR,mug,4,9,4,quay
NOW,A,own_online,EUR,pot,4,9,4,quay
NOW,A,own_online,EUR,cup,4,9,4,dock
NOW,A,own_online,EUR,cup,4,9,4,pier
NOW,A,own_online,EUR,cup,4,9,4,yard
NOW,A,own_online,EUR,jug,4,9,4,quay
NOW,A,own_online,EUR,set,2,9,2,quay
NOW,A,own_online,EUR,box,1,9,1,quay
NOW,A,own_online,EUR,fee,1,9,1,quay
NOW,A,own_online,EUR,bag,1,9,1,quay
NOW,A,own_online,EUR,tea,1.500,9,1.500,quay
`

func TestDryRunAndImportReportTheSameShortages(t *testing.T) {
	tier.Require(t, tier.CI) // starts a node
	dev := clitest.Start(t, NewProgram("dev"), "dev", "--no-sample", "--quiet", "--http", "127.0.0.1:0", "--kafka-port", "0")
	addr, dir := dev.AwaitOutput(`API +http://(\S+)/`), t.TempDir()
	await := func(want string, args ...string) {
		process.WaitUntil(t, process.Timeout, fmt.Sprintf("%q from %v", want, args), func() bool {
			code, out, _ := run(t, append(args, "--addr", addr)...)
			return code == 0 && strings.Contains(out, want)
		})
	}
	await("", "cluster", "status")
	send := func(id, fields string) {
		body := fmt.Sprintf(`{"id":%q,%s}`, id, fields)
		code, out, errs := run(t, "event", "send", "-f", clitest.WriteFile(t, dir, "event.json", body), "--addr", addr)
		if code != 0 {
			t.Fatalf("event send %s = %d, %s%s", body, code, out, errs)
		}
	}
	for i, e := range liveEvents {
		send(fmt.Sprint(i), e.fields)
		await(e.want, strings.Fields(e.command)...)
	}
	// Of five units, one is withheld and one was not found. The files count the pots again.
	for _, sku := range []string{"mug", "pot"} {
		for i, step := range []struct{ fields, want string }{
			{`"type":"stock.counted","sku":"@","location":"quay","quantity":5`, "5 on hand"},
			{`"type":"stock.withheld","sku":"@","location":"quay","quantity":1`, "1 withheld"},
			{`"type":"order.placed","order":"@","channel":"own_online","currency":"EUR",` +
				`"lines":[{"line":1,"sku":"@","quantity":1,"unit_price":9}]`, "1 reserved"},
			{`"type":"order.rejected","order":"@","location":"quay","reason":"not_found"`, "not found"},
		} {
			send(fmt.Sprint(sku, i), strings.ReplaceAll(step.fields, "@", sku))
			await(step.want, "get", "stock", sku, "--history")
		}
	}

	now := time.Now().UTC()
	times := strings.NewReplacer("NOW", now.Format(time.RFC3339Nano), "EARLIER", now.Add(-time.Hour).Format(time.RFC3339Nano))
	references := clitest.WriteFile(t, dir, "references.jsonl", times.Replace(forecastReferences))
	stock := clitest.WriteFile(t, dir, "stock.csv", times.Replace(forecastStock))
	orders := clitest.WriteFile(t, dir, "open.csv", times.Replace(forecastOrders))
	want := []importbody.ImportShortage{
		{Line: 1, SKU: "mug", Location: "quay", Pool: "store", Wanted: 4, Held: 3},        // withheld and not found
		{Line: 3, SKU: "cup", Location: "dock", Pool: "front", Wanted: 4, Held: 1},        // the cluster's first pool
		{Line: 4, SKU: "cup", Location: "pier", Pool: "loft", Wanted: 4, Held: 2},         // the file's first pool
		{Line: 5, SKU: "cup", Location: "yard", Pool: "store", Wanted: 4, Held: 0},        // the default pool
		{Line: 6, SKU: "jug", Location: "quay", Pool: "store", Wanted: 4, Held: 2},        // 5 counted, then 2 in and 5 out
		{Line: 8, SKU: "fork", Location: "quay", Pool: "store", Wanted: 2, Held: 1},       // the sets have taken 4
		{Line: 11, SKU: "tea", Location: "quay", Pool: "store", Wanted: 1500, Held: 1250}, // in thousandths
		{Line: 12, SKU: "knife", Location: "quay", Pool: "store", Wanted: 2, Held: 1},     // of the sets
		{Line: 13, SKU: "knife", Location: "quay", Pool: "store", Wanted: 1, Held: 0},     // of the box
	}
	for _, mode := range []string{"--dry-run", "--dry-run=false"} {
		_, out, errs := run(t, "import", mode, references, "--stock", stock, "--open-orders", orders, "--addr", addr, "-o", "json")
		var got struct{ Shortages []importbody.ImportShortage }
		if err := json.Unmarshal([]byte(out), &got); err != nil || !slices.Equal(got.Shortages, want) {
			t.Errorf("import %s reports %+v, %v; want %+v\n%s%s", mode, got.Shortages, err, want, out, errs)
		}
		if hasNote := strings.Contains(out, "units of pot were reported as not found"); hasNote != (mode == "--dry-run") {
			t.Errorf("import %s notes the pots that were not found: %t; want that only of the dry run", mode, hasNote)
		}
	}
}

func TestDryRunMergesReservationsAtOnePlace(t *testing.T) {
	catalog := newImportCatalog(t.Context(), nil)
	catalog.products["mug"] = &catalogRecord[event.Product]{isChecked: true}
	order := &event.OrderPlaced{Lines: []event.Line{{Line: 1, SKU: "mug", Quantity: 6}}}
	reserved := []importbody.ImportPart{
		{Location: "quay", Quantity: 2},
		{Location: "quay", Pool: "back", Quantity: 1},
		{Location: "quay", Quantity: 3},
	}
	want := []importbody.ImportShortage{
		{Line: 1, SKU: "mug", Location: "quay", Wanted: 5},
		{Line: 1, SKU: "mug", Location: "quay", Pool: "back", Wanted: 1},
	}
	got, err := catalog.listHolds(order, []importbody.ImportLine{{Reserved: reserved}})
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("listHolds(%+v) = %+v, %v; want %+v", reserved, got, err, want)
	}
}
