package retailapi_test

import (
	"net/http"
	"testing"

	"anabranch.dev/internal/app/assembly"
)

func openOrderDesk(t *testing.T) twoStores {
	s := twoStores{openShop(t, 1, func(cfg *assembly.Config) { cfg.Durability = "memory" })}
	for at, sku := range map[string]string{"A": "lamp", "B": "mug"} {
		s.SendEvent("location", "'location':'%s','kind':'store'", at)
		s.SendEvent("stock.counted", "'sku':'%s','location':'%s','quantity':100", sku, at)
	}
	return s
}

func (s twoStores) readAsAdmin(path string, patterns ...string) {
	s.Helper()
	wantPatterns(s, path, s.Call(http.MethodGet, path, "").Body.String(), patterns...)
}

func TestEndedOrderIsNotOnHold(t *testing.T) {
	s := openOrderDesk(t)
	for _, number := range []string{"cancelled", "shipped", "partly"} {
		s.placeAt("B", number, oneLamp, oneMug)
		s.SendEvent("order.intervened", "'order':'%s','action':'hold','author':'ann','reason':'unpaid'", number)
	}
	s.SendEvent("order.cancelled", "'order':'cancelled'")
	s.SendEvent("order.shipped", "'order':'shipped'")
	s.SendEvent("order.cancelled", "'order':'partly','lines':[%s]", oneLamp)
	const isHeld = "'hold':{"
	for _, number := range []string{"cancelled", "shipped"} {
		s.readAsAdmin("orders/"+number, "'reserved':0", "!"+isHeld)
		s.wantForB(http.MethodPost, "orders/"+number+"/previews", "{'action':'hold'}", "have left or are cancelled")
	}
	s.readAsAdmin("orders/partly", isHeld)
	s.WantList("orders?sort=urgency", "order risks", "partly [held]")
	s.readAsAdmin("orders?prefix=cancelled", "'deadline':null")

	s.SendEvent("order.placed", "'order':'cancelled','reopen':true,'location':'B',%s,'lines':[%s,%s]", inStore, oneLamp, oneMug)
	s.AwaitDecisions()
	s.readAsAdmin("orders/cancelled", "'reserved':2", isHeld)
}

func TestListShowsAStoreOnlyItsOwnLinesAndDeadline(t *testing.T) {
	s := openOrderDesk(t)
	s.placeAt("A", "split", oneLamp, oneMug)
	s.readAsAdmin("orders?prefix=split", "'sku':'lamp','quantity':1.*'sku':'mug'", "'deadline':{'step':'ship'[^}]*'A'")
	s.readAsB("orders?prefix=split", "'sku':'mug'", "!lamp", "'deadline':{'step':'ship'[^}]*'B'")

	// No location serves a cancelled line, which does not make it B's.
	s.SendEvent("order.cancelled", "'order':'split','lines':[%s]", oneLamp)
	s.readAsB("orders?prefix=split", "'sku':'mug'", "!lamp")

	s.placeAt("B", "own", oneLamp, oneMug)
	s.placeAt("A", "foreign", oneLamp)
	s.readAsB("orders?prefix=own", "'sku':'lamp'", "'deadline':{[^}]*'A'")
	for _, number := range []string{"own", "foreign"} {
		s.SendEvent("order.intervened", "'order':'%s','action':'hold','author':'ann','reason':'unpaid'", number)
	}
	s.readAsB("orders?sort=urgency", "'order':'own'", "!foreign")
}
