package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Release 0.3.0 stores a withdrawal in another spelling, two people under one filler, and stock of a bundle.
func TestUpgradeOfMisreadValues(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // builds a release
	release := process.BuildRelease(t, process.Releases[slices.IndexFunc(process.Releases, func(r process.Release) bool { return r.Version == "0.3.0" })])
	args := []string{"--no-sample", "--data", t.TempDir(), "--kafka-port", fmt.Sprint(process.FreePort(t))}
	node := release.StartDevIn(t, nil, args...)
	send := func(eventType, members string) {
		node.Submit(fmt.Sprintf(`{"id":%[1]q,"time":%[1]q,"source":"crm","type":%q,%s}`, time.Now().Format(time.RFC3339Nano), eventType, members))
	}
	await := func(command, want string) {
		t.Helper()
		process.WaitUntil(t, process.Timeout, command+" showing "+want, func() bool {
			_, out := node.RunCommand(strings.Fields(command + " -o json")...)
			return strings.Contains(strings.Join(strings.Fields(out), ""), want)
		})
	}
	const ann, card = `{"type":"email","value":"ann@example.org"}`, `{"type":"loyalty","value":"7"}`
	const ben, cai, filler = `{"type":"email","value":"ben@example.org"}`, `{"type":"email","value":"cai@example.org"}`, `{"type":"loyalty","value":"False"}`
	send("consent.changed", `"purpose":"marketing","medium":"email","granted":true,"identifiers":[`+ann+`]`)
	send("consent.changed", `"purpose":"Marketing","medium":"E-Mail","granted":false,"identifiers":[`+card+`]`)
	for _, pair := range []string{ann + "," + card, ben + "," + filler, cai + "," + filler} {
		send("identity.linked", `"identifiers":[`+pair+`]`)
	}
	send("product", `"sku":"set","parts":[{"sku":"pot","quantity":1}]`)
	send("stock.counted", `"sku":"set","location":"depot","quantity":5`)
	await("get customer email:ann@example.org", `"purpose":"Marketing"`)
	await("get customer email:ben@example.org", "loyalty")
	await("get stock set", `"atp":5`)
	awaitReachable(t, node, 1)
	node.Terminate()

	node = process.StartDev(t, args...)
	mustRun(t, 0, "cluster", "upgrade", "--addr", node.HTTP)
	await("get customer email:ann@example.org", `{"purpose":"marketing","medium":"email","brand":"","granted":false`)
	await("get stock set", `"atp":0`)
	awaitReachable(t, node, 0)

	// Ben is split off, so the filler's erasure takes only Cai.
	send("identity.split", `"identifiers":[`+ben+","+filler+`]`)
	await("get customer email:ben@example.org", `"links":[]`)
	send("subject.erased", `"identifiers":[`+filler+`]`)
	await("get customer email:cai@example.org", "erased")
	await("get customer email:ben@example.org", `"links":[]`)
}

func awaitReachable(t *testing.T, node *process.Dev, want float64) {
	t.Helper()
	type column struct{ Name string }
	process.WaitUntil(t, process.Timeout, fmt.Sprint(want, " reachable customers"), func() bool {
		var report struct {
			Columns []column
			Rows    [][]any
		}
		err := node.Get("/v1/reports/customers?by=total", &report)
		return err == nil && len(report.Rows) == 1 && report.Rows[0][slices.Index(report.Columns, column{"reachable"})] == want
	})
}
