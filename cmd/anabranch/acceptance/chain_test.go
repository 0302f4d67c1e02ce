package acceptance

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// The sample shop opens a chain. A decision then tells of the stores that it has not priced, and answers for any one of them.
func TestSampleChain(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts a process
	const stores = 200
	dev := process.StartDev(t, "--stores", fmt.Sprint(stores), "--quiet", "--durability", "memory", "--kafka-port", "0")
	process.WaitUntil(t, process.Timeout, "the first product in nearly all stores", func() bool {
		var answer struct{ SKUs []struct{ Stocked int } }
		return dev.Get("/v1/availability?sku=glasses-0", &answer) == nil && answer.SKUs[0].Stocked >= stores-10
	})
	dev.Submit(envelope("order.placed", "far") + `"order":"far","channel":"own_online","location":"web","currency":"CNY",` +
		`"destination":{"lat":30,"lon":110},"lines":[{"line":1,"sku":"glasses-0","quantity":1,"unit_price":"10.00"}]}`)
	var out string
	process.WaitUntil(t, process.Timeout, "the order's decision", func() bool {
		var code int
		code, out = dev.RunCommand("get", "decision", "far", "--why-not", "sanlitun")
		return code == 0
	})
	for _, want := range []string{"other places have stock: alone each would cost", "why not sanlitun, based on current master data: alone it would cost at least"} {
		if !strings.Contains(out, want) {
			t.Errorf("the decision does not say %q:\n%s", want, out)
		}
	}
}

// With --quiet, the sample shop still learns of the decisions that are not printed.
func TestQuietSampleShopShips(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts a process
	dev := process.StartDev(t, "--quiet", "--durability", "memory", "--kafka-port", "0")
	dev.AwaitOutput(`(first decision)`) // it is printed, so it is decoded in any case
	dev.Submit(envelope("order.placed", "later") + `"order":"later","channel":"own_online","location":"web",` +
		`"currency":"CNY","lines":[{"line":1,"sku":"glasses-0","quantity":1,"unit_price":"10.00"}]}`)
	process.WaitUntil(t, process.Timeout, "the order's shipment", func() bool {
		var order struct{ Lines []struct{ Shipped int } }
		return dev.Get("/v1/orders/later", &order) == nil && len(order.Lines) == 1 && order.Lines[0].Shipped == 1
	})
}
