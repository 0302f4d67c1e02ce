package retailapi_test

import (
	"testing"

	"anabranch.dev/engine/index/indextest"
)

// openStockedMall has the products coat of our brand and cap of a rival, with five units at A and at B.
func openStockedMall(t *testing.T) (ours, rival, all *client) {
	m := openMall(t, createKey(t), 1)
	m.furnish()
	ours, rival, all = m.newClient(ourBrand), m.newClient("rival0"), m.newClient(retailer)
	all.events = 100
	for _, own := range []struct {
		*client
		sku string
	}{{ours, "coat"}, {rival, "cap"}} {
		own.send("product", "'sku':'"+own.sku+"'")
		own.send("stock.counted", "'sku':'"+own.sku+"','location':'A','quantity':5")
		own.send("stock.counted", "'sku':'"+own.sku+"','location':'B','quantity':5")
		own.events = 200 // what follows comes after the retailer's events
	}
	return ours, rival, all
}

func TestBrandsAndStoresSeeTheirOwnParcels(t *testing.T) {
	ours, rival, all := openStockedMall(t)
	coat, hat := writeLine(1, "acme:coat", 1, "90"), writeLine(2, "rival0:cap", 1, "5")
	all.send("order.placed", "'order':'7','channel':'own_online','currency':'EUR',"+
		writeLines(writeLine(1, "acme:coat", 2, "90"), writeLine(2, "rival0:cap", 2, "5")))
	all.send("order.shipped", "'order':'7','document':'mixed','location':'A','tracking_number':'of-mall',"+
		writeLines(coat, hat))
	all.send("return.received", "'order':'7','document':'back','location':'A','reason':'too_small',"+
		writeLines(coat, hat))
	ours.send("order.shipped", "'order':'7','document':'1','location':'B','tracking_number':'of-ours',"+writeLines(coat))
	rival.send("order.shipped", "'order':'7','document':'1','location':'A','tracking_number':'of-theirs',"+
		writeLines(hat))

	all.read("orders/7", "of-mall", "of-ours", "of-theirs", "'document':'back'")
	ours.read("orders/7", hasNoOthers, "'document':'acme:1'", "of-ours", "!of-mall", "!of-theirs",
		"!mixed", "!'back'", "!too_small", "'document':'','state':'shipped'", "'document':'','state':'returned'")
	all.newClient(inShopB).read("orders/7", hasNoOthers, "of-ours",
		"!'document':'','state':'shipped'", "!'state':'returned'")
}

func TestBrandReturnsAgainstTheRetailersReceipt(t *testing.T) {
	ours, rival, all := openStockedMall(t)
	const (
		exceeds = "return_exceeds"
		sold    = "'location':'A'," + inStore + ","
	)
	coat, hat := writeLines(writeLine(1, "acme:coat", 1, "90")), writeLines(writeLine(1, "rival0:cap", 1, "5"))
	against := func(receipt, document string) string {
		day := indextest.TimeOf(100)[:len("2026-11-20")]
		return "'receipt':'" + receipt + "','receipt_location':'A','receipt_day':'" + day +
			"','document':'" + document + "','location':'A',"
	}
	all.send("sale.completed", "'receipt':'T',"+sold+coat)
	ours.send("return.received", against("T", "1")+coat)
	ours.send("return.received", against("T", "2")+coat, exceeds)
	all.send("return.received", against("T", "3")+coat, exceeds)

	// A receipt without the brand's goods does not exist for it, and the goods of others stay theirs.
	rival.send("return.received", against(":T", "1")+hat, isNotFound)
	rival.send("return.received", against(":unknown", "1")+hat, isNotFound)
	all.send("sale.completed", "'receipt':'both',"+sold+
		writeLines(writeLine(1, "acme:coat", 1, "90"), writeLine(2, "rival0:cap", 1, "5")))
	ours.send("return.received", against("both", "4")+hat, isBrandDenied)

	// With a receipt of its own under the number, the brand must say which it means.
	ours.send("sale.completed", "'receipt':'T',"+sold+coat)
	ours.send("return.received", against("T", "5")+coat, "'code':'name_ambiguous'")
	ours.send("return.received", against(":T", "5")+coat, exceeds)
	ours.send("return.received", against("acme:T", "5")+coat)
}
