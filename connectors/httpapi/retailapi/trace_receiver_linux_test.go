package retailapi_test

import (
	"testing"

	"anabranch.dev/internal/testing/otlp"
)

func TestRealReceiverGetsAnOrdersSpans(t *testing.T) {
	viewer := otlp.StartViewer(t)
	s := openTracedShop(t, 1, 1, viewer.Endpoint)
	s.placeOrder("O", makeHeaders(1)...)
	s.wantTrace("allocation.decided", `"O"`, makeParent(1), "shop=7")
	s.Stop() // which sends the last spans

	viewer.AwaitTexts("anabranch (" + makeTraceID(1) + ")")
	viewer.OpenTrace()
	viewer.AwaitTexts("parent span id: "+callerSpan, "trace state: shop=7",
		"submit order.placed", "commit order.placed", "deliver allocation.decided")
}
