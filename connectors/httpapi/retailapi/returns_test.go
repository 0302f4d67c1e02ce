package retailapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

const checkReturn = "POST return-checks"

func writeReturn(document, sale, sku string, units int) string {
	return fmt.Sprintf("'document':'%s','location':'B',%s'lines':[{'line':1,'sku':'%s','quantity':%d}]",
		document, sale, sku, units)
}

func TestReturnCheckFindsTypingErrors(t *testing.T) {
	s := openGuidedShop(t)
	const lines = "'channel':'own_store','currency':'EUR','lines':[{'line':1,'sku':'lamp','quantity':2,'unit_price':'9'}]"
	for _, number := range []string{"shipped", "open"} { // both are only A's
		s.SendEvent("order.placed", "'order':'%s',%s", number, lines)
	}
	s.AwaitDecisions()
	s.SendEvent("order.shipped", "'order':'shipped','location':'A','document':'d'")
	soldAt := time.Now().UTC().Add(-time.Minute)
	s.SendEvent("sale.completed", "'time':'%s','receipt':'r1','location':'A',%s", soldAt.Format(time.RFC3339), lines)
	nameReceipt := func(number, store string, daysAgo int) string {
		return fmt.Sprintf("'receipt':'%s','receipt_location':'%s','receipt_day':'%s',",
			number, store, soldAt.AddDate(0, 0, -daysAgo).Format(time.DateOnly))
	}
	const order = "'order':'shipped',"
	receipt := nameReceipt("r1", "A", 0)
	wantReason := func(fields, reason string) {
		t.Helper()
		s.ask(ann, checkReturn, "{"+fields+"}", "'accepted':false,'reason':'"+reason+"'")
	}

	wantReason(writeReturn("x", "'order':'shiped',", "lamp", 1), "order_unknown")
	wantReason(writeReturn("x", "'order':'open',", "lamp", 1), "not_shipped")
	for _, wrong := range []string{nameReceipt("r2", "A", 0), nameReceipt("r1", "B", 0), nameReceipt("r1", "A", 1)} {
		wantReason(writeReturn("x", wrong, "lamp", 1), "receipt_unknown")
	}
	wantReason(writeReturn("x", "'receipt':'r1','receipt_location':'A','receipt_day':'today',", "lamp", 1), "day_invalid")
	wantReason(writeReturn("x", order+receipt, "lamp", 1), "return_ambiguous")
	s.ask(ann, checkReturn, "{"+writeReturn("x", "", "mug", 7)+"}", "'accepted':true")

	for document, sale := range map[string]string{"by-order": order, "by-receipt": receipt} {
		wantReason(writeReturn(document, sale, "mug", 1), "line_unknown")
		wantReason(writeReturn(document, sale, "lamp", 3), "return_exceeds")
		right := writeReturn(document, sale, "lamp", 2)
		for _, other := range []string{"first", "second"} { // a check uses nothing up
			s.ask(ann, checkReturn, "{"+writeReturn(other, sale, "lamp", 2)+"}", "'accepted':true", "!reason")
		}
		s.send(ann, "return.received", right, "'outcome':'applied'")
		s.await(ann, checkReturn, "{"+writeReturn("again", sale, "lamp", 1)+"}", "return_exceeds")
		s.ask(ann, checkReturn, "{"+right+"}", "'accepted':true") // the retry after a lost response
	}
	wantPatterns(t, "dead letters", s.Call(http.MethodGet, "dead-letters", "").Body.String(), "'dead_letters':\\[\\]")
	wantPatterns(t, "the open order", s.Call(http.MethodGet, "orders/open", "").Body.String(), "'order':'open'", "!'returns':\\[{")

	atOtherStore := strings.Replace(writeReturn("x", order, "lamp", 1), "'B'", "'A'", 1)
	s.ask(ann, checkReturn, "{"+atOtherStore+"}", "location_forbidden")
}
