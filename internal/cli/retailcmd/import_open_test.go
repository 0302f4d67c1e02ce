package retailcmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/internal/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Each shelf has five units, of which one is withheld and one was not found. The files count the pots again.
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
	for _, sku := range []string{"mug", "pot"} {
		for i, step := range []struct{ fields, want string }{
			{`"type":"stock.counted","sku":"@","location":"quay","quantity":5`, "5 on hand"},
			{`"type":"stock.withheld","sku":"@","location":"quay","quantity":1`, "1 withheld"},
			{`"type":"order.placed","order":"@","channel":"own_online","currency":"EUR",` +
				`"lines":[{"line":1,"sku":"@","quantity":1,"unit_price":9}]`, "1 reserved"},
			{`"type":"order.rejected","order":"@","location":"quay","reason":"not_found"`, "not found"},
		} {
			event := fmt.Sprintf(`{"id":"%s-%d",%s}`, sku, i, strings.ReplaceAll(step.fields, "@", sku))
			code, out, errs := run(t, "event", "send", "-f", clitest.WriteFile(t, dir, "event.json", event), "--addr", addr)
			if code != 0 {
				t.Fatalf("event send %s = %d, %s%s", event, code, out, errs)
			}
			await(step.want, "get", "stock", sku, "--history")
		}
	}

	now := time.Now().UTC().Format(time.RFC3339Nano)
	stock := clitest.WriteFile(t, dir, "stock.csv", "time,sku,location,quantity\n"+now+",pot,quay,5\n")
	orders := clitest.WriteFile(t, dir, "open.csv",
		"time,order,channel,currency,sku,quantity,unit_price,reserved,reserved_at\n"+
			now+",A,own_online,EUR,mug,4,9,4,quay\n"+now+",A,own_online,EUR,pot,4,9,4,quay\n")
	want := []importShortage{
		{"A", importbody.ImportShortage{Line: 1, SKU: "mug", Location: "quay", Pool: "store", Wanted: 4, Held: 3}},
	}
	for _, mode := range []string{"--dry-run", "--dry-run=false"} {
		_, out, errs := run(t, "import", mode, "--stock", stock, "--open-orders", orders, "--addr", addr, "-o", "json")
		var got struct{ Shortages []importShortage }
		if err := json.Unmarshal([]byte(out), &got); err != nil || !slices.Equal(got.Shortages, want) {
			t.Errorf("import %s reports %+v, %v; want %+v\n%s%s", mode, got.Shortages, err, want, out, errs)
		}
		if hasNote := strings.Contains(out, "units of pot were not found"); hasNote != (mode == "--dry-run") {
			t.Errorf("import %s notes the pots that were not found: %t; want that only of the dry run", mode, hasNote)
		}
	}
}
