package importfile_test

import (
	"fmt"
	"strings"
	"testing"
)

const (
	stockHeader = "sku,location,quantity\n"
	orderHeader = "order,time,sku,quantity,unit_price\n"
)

func TestNotations(t *testing.T) {
	const dates = "time,sku\n12/1/2010 20:26,a\n12.01.10 20:26:00,b\n12/1/10 8:26 PM,c\n13/13/2010,d\n"
	checkCases(t, []readCase{
		{flags: "stock date-order=dmy", text: dates, want: "2010-01-12T19:26 … 2010-01-12T19:26 … 2010-01-12T19:26 … refused f:5"},
		{flags: "stock date-order=mdy", text: dates, want: "2010-12-01T19:26 … 2010-12-01T19:26 … 2010-12-01T19:26 … refused f:5"},
		{flags: "stock", text: "time,sku\n03/04/2024 10:00,a\n", want: "doubt f:2 … day or the month … --date-order"},
		{flags: "stock", text: "time,sku\n03/04/2024 10:00,a\n04/14/2024,b\n", want: "2024-03-04T09"},
		{flags: "stock", text: "time,sku\n26/03/04,a\n", want: "doubt f:2"},
		{flags: "stock", text: "date,time,sku\n20240301,091011,a\n", want: "2024-03-01T08:10:11Z"},
		{flags: "stock", text: "time,sku\n14/04/2024,a\n04/14/2024,b\n", want: "doubt f:3 … contradicts"},
		{flags: "stock date-order=mdy", text: "time,sku\n03/04/2024,a\n14/04/2024,b\n15/04/2024,c\n", want: "doubt f:3 … contradicts … line 4"},
		{flags: "stock", text: stockHeader + "4711.10,q,2.000\n", want: `doubt f:2: quantity "2.000" … --decimal-mark`},
		{flags: "stock decimal-mark=comma", text: stockHeader + "x,q,2.000\n", want: "quantity:2000}"},
		{flags: "stock decimal-mark=comma", text: stockHeader + "x,q,2.0\n", want: "doubt f:2 … the expected decimal mark"},
		{flags: "stock", text: stockHeader + "x,q,2.000\ny,q,0.000\n", want: "quantity:2}"},
		{flags: "stock", text: "sku;quantity;cost\nx;2.000;1,20\n", want: "quantity:2000}"},
		{flags: "history", text: orderHeader + "A,2024-03-01,x,1,1.250\n", want: "doubt f:2: unit_price"},
		{flags: "history", text: orderHeader + "A,2024-03-01,x,1,£1.25\n", want: "doubt f:2: unit_price is in £, but the currency is EUR"},
		{flags: "history set:currency=", text: orderHeader + "A,2024-03-01,x,1,$1.25\n", want: "doubt f:2: the file specifies no currency"},
		{flags: "stock", text: stockHeader + "x,A\xb2\xd6,4\n", want: "doubt f:2: location is not UTF-8"},
		{flags: "stock encoding=gbk", text: stockHeader + "x,A\xb2\xd6,4\n", want: "location:A仓"},
		{flags: "stock", text: "sku,location,name\nx,q,A\xb2\xd6\n", want: "sku:x"},
		{flags: "stock", text: stockHeader + "x,K\xf6ln,4\n", want: "location:Köln"},
	})
}

func TestWeights(t *testing.T) {
	checkCases(t, []readCase{
		{flags: "stock", text: stockHeader + "coffee,q,25.000\nrice,q,25000\nx,q,7\n", want: "quantity:25000} … quantity:25000} … quantity:7}"},
		{flags: "stock", text: stockHeader + "coffee,q,500\nrice,q,25000.0\n", want: "quantity:500} … quantity:25000} … read as thousandths"},
		{flags: "stock", text: stockHeader + "coffee,q,2.5\nrice,q,3\n", want: "doubt f:3 … --weights"},
		{flags: "stock", text: stockHeader + "coffee,q,25.0\n", want: "doubt f:2 … --weights"},
		{flags: "stock weights=units", text: stockHeader + "coffee,q,2.5\nrice,q,3\nx,q,3\n", want: "quantity:2500} … quantity:3000} … quantity:3}"},
		{flags: "stock", text: "sku,location,quantity,UoM\ncoffee,q,3,KG\nrice,q,3,g\nrice,r,4 kg,\n", want: "quantity:3000} … quantity:3} … quantity:4000}"},
		{flags: "stock", text: stockHeader + "x,q,2.5\ncoffee,q,0.0005\n", want: "refused f:2 … decimals 3 … refused f:3"},
		{flags: "open-orders", text: "order,time,sku,quantity,reserved,reserved_at\nA,2024-03-01,coffee,1.5,0.5,q\n", want: "quantity:1500,decimals:3}]} [{[{q  500}]"},
		{flags: "history", text: "order,time,sku,quantity,decimals,unit\nA,2024-03-01,coffee,750,3,kg\n", want: "quantity:750,decimals:3"},
		{flags: "stock", text: "sku,quantity,unit\ncoffee,25000,kg\nx,5,dozen\n", want: "quantity:25000} … f:3: the quantity is read as pieces … f:2 … thousandths"},
		{flags: "stock", text: "sku,quantity,unit\ncoffee,1500,kg\nrice,3,公斤\n", want: "doubt f:2"},
		{flags: "stock", text: "sku,quantity\ncoffee,12 oz\n", want: "doubt f:2"},
		{mapping: "mapping: {type: stock.counted, fields: {sku: $.a, quantity: {from: $.b, subtract: $.c}}}", text: "a,b,c\ncoffee,25.000,0.000\n", want: "doubt f:2 … --weights"},
		{mapping: "mapping: {type: stock.counted, fields: {sku: $.a, quantity: $.qty_kg}}", text: "a,qty_kg\ncoffee,25\n", want: "quantity:25000}"},
		{text: "type,sku,decimals,quantity\nproduct,tea,3,\nstock.counted,tea,,0.25\n", want: "quantity:250}"},
		{text: "type,sku,decimals,quantity\nstock.counted,tea,,2.00\nproduct,tea,3,\n", want: "doubt f:3 … --products"},
	})
}

func TestTotals(t *testing.T) {
	checkCases(t, []readCase{
		{flags: "stock", text: "sku,quantity\nx,4\ny,5\nTotal,9\n", want: "f:4: skipped as a row of totals … !sku:Total"},
		{flags: "stock", text: stockHeader + "x,q,4\ny,q,5\nTotal q,,9\nz,r,1\n,r Total,1\nGesamt:,,10\n,,10\n", want: "f:4 and 3 more: skipped as a row of totals"},
		{flags: "stock", text: stockHeader + "x,q,4\nTotal Care,q,4\nTOTAL,q,7\n", want: "sku:TOTAL … sku:Total Care … !totals"},
		{flags: "stock", text: stockHeader + "a,Total Fitness,1\nb,Total Fitness,1\nc,Total Fitness,2\n", want: "sku:c"},
		{flags: "stock", text: stockHeader + "Total,All,9\nx,q,4\ny,q,5\nTOTAL(2),q,9\n", want: "f:2 and 1 more: skipped"},
		{flags: "stock", text: stockHeader + "x,q,4\nSUM,q,4\nx,Total,1\n", want: "doubt f:3 … line 4 … --totals"},
		{flags: "stock", text: stockHeader + "Total,q,3\nx,q,1\ny,q,2\nGrand Total,q,4\n", want: "doubt f:2 … line 5"},
		{flags: "history", text: orderHeader + "A,2024-03-01,x,2,2\nA,2024-03-01,y,1,3\nA,2024-03-01,Total,3,7\nB,2024-03-01,x,1,2\n", want: "doubt f:4"},
		{flags: "stock totals=keep", text: stockHeader + "x,q,4\nSUM,q,4\n", want: "sku:SUM"},
		{flags: "stock totals=drop", text: stockHeader + "x,q,4\nSUM,q,4\n", want: "!sku:SUM"},
		{flags: "history set:sku=misc", text: orderHeader + "A,2024-03-01,x,1,20\n,,,1,5\nB,2024-03-01,Care Total,2,25\n", want: "sku:misc … sku:Care Total"},
		{flags: "consents set:time=2024-03-01", text: "name,time,email,purpose,granted\nA,2024-01-01,a@b.c,marketing,yes\nKim Sum,,k@b.c,marketing,unsubscribed\n", want: "k@b.c … granted:false"},
		{flags: "products", text: "brand,sku,price\nAcme,x,4\nTotal,y,4\n", want: "sku:y … !totals"},
		{flags: "history", text: orderHeader + "A,2024-03-01,x,2,4\nA,2024-03-01,Total,,8\nTotal,,,2,8\n", want: "unit_price:4}]} … f:3 and 1 more: skipped"},
	})
}

func TestOneNumberTwice(t *testing.T) {
	const a, b, other = "A,2024-03-01,x,1,2\n", "A,2024-03-01,y,1,2\n", "B,2024-03-01,x,1,2\n"
	const years = orderHeader + a + other + "A,2025-03-01,y,1,2\n"
	checkCases(t, []readCase{
		{flags: "history", text: years, want: "doubt f:4 … more than one time … line 2 … --same-number"},
		{flags: "history same-number=skip", text: years, want: "order:B … refused f:4 … !order:A"},
		{flags: "history same-number=join", text: years, want: "2024-02-29T23:00:00Z,order:A … sku:y"},
		{flags: "history", text: "order,time,sku\nA,2024-03-02 00:01,x\nA,2024-03-01 23:59,y\n", want: "2024-03-01T22:59"},
		{flags: "history", text: "order,time,email,sku\nA,2024-03-01,a@b.c,x\nA,2024-03-01,A@b.c,y\nA,2024-03-01,d@b.c,z\n", want: "doubt f:4 … more than one buyer … !d@b.c"},
		{flags: "history", text: orderHeader + a + "\f" + orderHeader + a, want: "g:2: duplicates another event"},
		{flags: "history", text: orderHeader + a + "\f" + orderHeader + b, want: "doubt g:2: f:2 has the same order or receipt number, but differs in its lines"},
		{flags: "history same-number=skip", text: orderHeader + a + "\f" + orderHeader + b, want: "refused f:2 … refused g:2 … !order:A"},
		{flags: "history", text: orderHeader + a + a, want: "line:2"},
		{flags: "history", text: orderHeader + a + orderHeader + b, want: "line:2"},
		{flags: "history", text: orderHeader + a + orderHeader + a, want: "doubt f:4: the row duplicates line 2"},
		{flags: "history", text: orderHeader + a + other + a, want: "doubt f:4: the row duplicates line 2"},
		{flags: "history", text: orderHeader + a + b + a + b, want: "doubt f:4: the row duplicates line 2"},
		{flags: "history repeated-rows=drop", text: orderHeader + a + a + b + b, want: "sku:x … sku:y … !line:3"},
		{flags: "history", text: orderHeader + a + other + a + b, want: "doubt f:4"},
		{flags: "history", text: "order,time,sku\nA,2024-03-01 09:00,x\nB,2024-03-01 10:00,x\nA,2024-03-01 17:00,y\n", want: "doubt f:4"},
		{flags: "history repeated-rows=drop", text: orderHeader + a + b + orderHeader + "A,2024-03-01,x,3,2\n" + b, want: "sku:x,quantity:3 … sku:y … !line:3"},
		{flags: "history", text: "receipt,time,sku\n" + strings.Repeat("1,2024-03-01,x\n2,2024-03-01,x\n", 3), want: "doubt f:6"},
		{flags: "history", text: "receipt,time,sku\nR1,2024-03-01,x\nR1,2024-03-01,x\nR2,2024-03-01,y\nR1,2024-03-01,x\n", want: "line:3 … !doubt"},
		{flags: "history repeated-rows=keep", text: orderHeader + a + other + a, want: "line:2"},
	})
}

func TestOneShelfTwice(t *testing.T) {
	const lots = "sku,location,lot,date,quantity\nx,q,1,2024-03-01,40\nx,q,2,2024-03-02,7\n"
	checkCases(t, []readCase{
		{flags: "stock", text: lots, want: "doubt f:3: another row, f:2 … --same-shelf"},
		{flags: "stock same-shelf=add", text: lots, want: "quantity:47} … !quantity:40"},
		{flags: "stock same-shelf=add", text: lots + "x,q,1,2024-03-03,30\n", want: "quantity:37}"},
		{flags: "stock same-shelf=latest", text: lots, want: "quantity:7} … !quantity:40"},
		{flags: "stock", text: stockHeader + "x,q,5\ny,q,5\nx,q,5\n", want: "doubt f:4"},
		{flags: "stock", text: "sku,location,date,quantity\nx,q,2024-03-02,7\nx,q,2024-03-01,40\n", want: "quantity:40} … quantity:7}"},
		{mapping: "assume: {same-shelf: add}\nmapping: {type: stock.counted, fields: {sku: $.sku, location: q, quantity: $.quantity}}", text: lots + "\f" + lots, want: "doubt g:2"},
	})
}

func TestSharedIdentifiers(t *testing.T) {
	write := func(orders int, buyer func(i int) string) string {
		text := "order,time,sku,email,account\n"
		for i := range orders {
			text += fmt.Sprintf("%d,2024-03-01,x,%s\n", i, buyer(i))
		}
		return text
	}
	ledger := write(6, func(i int) string { return fmt.Sprintf("b%d@example.org,4000", i) })
	checkCases(t, []readCase{
		{flags: "history", text: ledger, want: `doubt f:2: the account "4000" is shared by 6 of 6`},
		{flags: "history shared-identifiers=drop", text: ledger, want: "customer:[{type:email,value:b0@example.org}] … !value:4000"},
		{flags: "history shared-identifiers=keep", text: ledger, want: "value:4000"},
		{flags: "history", text: write(2, func(i int) string { return fmt.Sprintf("b%d@example.org,99999", i) }), want: "doubt f:2"},
		{flags: "history", text: write(200, func(i int) string { return fmt.Sprintf("till%d@example.org,", max(i, 30)) }), want: `doubt f:2: the email "ti…@example.org" is shared by 31 of 200`},
		{flags: "history", text: write(380, func(i int) string { return fmt.Sprintf("b%d@example.org,", max(i/2, 12)) }), want: "b12@"},
		{flags: "history", text: write(120, func(i int) string { return fmt.Sprintf("b%d@example.org,guest", i%4) }), want: "b3@"},
		{flags: "history", text: write(1000, func(i int) string { return fmt.Sprintf("b%d@example.org,%d", i, max(i, 30)) }), want: "doubt f:2"},
		{flags: "history", text: write(2, func(int) string { return ",Walk-in Customer" }), want: "doubt f:2"},
		{flags: "history", text: write(30, func(int) string { return "ann@example.org;ben@example.org," }), want: `doubt f:2: the email "a…@example.org…"`},
		{flags: "history", text: write(10, func(int) string { return "ann@example.org,7" }), want: "ann@"},
	})
}

func TestCancelledRows(t *testing.T) {
	const text = "order,time,sku,Cancelled at\nA,2024-03-01,x,2024-03-02\nA,2024-03-01,y,\nB,2024-03-01,x,\n"
	checkCases(t, []readCase{
		{flags: "history", text: text, want: `doubt f:2: the column "Cancelled at" … --cancelled`},
		{flags: "history cancelled=skip", text: text, want: "order:B … f:2 and 1 more: skipped as cancelled … !order:A"},
		{flags: "history cancelled=skip", text: "order,time,sku,status,deleted_at\nA,2024-03-01,x,paid,2024-03-02\nA,,y,paid,\nB,2024-03-01,x,Canceled - fraud,\n", want: "!order:"},
		{flags: "history", text: "order,time,sku,Email status,cancel_date,status\nA,2024-03-01,x,failed,9999-12-31,partially_refunded\n", want: "order:A"},
		{flags: "history cancelled=skip", text: "receipt,time,sku,quantity,status\n1,2024-03-01,x,-1,refund\n", want: "quantity:-1"},
		{flags: "history cancelled=keep", text: text, want: "order:A"},
		{flags: "history", text: text + "\ftype,order,time\norder.cancelled,A,2024-03-02\n", want: "order:A … order.cancelled"},
		{flags: "history cancelled=skip", text: "order,time,sku,status\nA,2024-03-01,x,Canceled\nA,2024-03-01,y,Shipped\n", want: "{line:1,sku:y}"},
	})
}

func TestOwnWords(t *testing.T) {
	const text = "time,email,purpose,medium,granted\n2024-03-01,a@b.c,Marketing,E-Mail,no\n2024-03-01,a@b.c,newsletter,,no\n"
	checkCases(t, []readCase{
		{flags: "consents", text: text, want: `doubt f:3: the purpose "newsletter" is not one of … !1 more`},
		{flags: "consents own-words=keep", text: text, want: "purpose:newsletter"},
		{flags: "consents", text: text + "2024-02-01,a@b.c,Newsletter,,yes\n", want: "purpose:newsletter"},
	})
}

func TestRecognisedHeaders(t *testing.T) {
	checkCases(t, []readCase{
		{flags: "stock", text: "sku,product,location,quantity\nM1,Mug,q,-3\n", want: "sku:M1,location:q,quantity:-3 … !recognised"},
		{text: "Product,Location,Quantity\n[M1] Mug,WH/Stock/A,-3\n[M1] Mug,WH/Stock/B,2\n[M1] Mug,Scrap,1\n",
			want: "sku:M1,location:WH/Stock,quantity:0} … recognised as Odoo's … ignores it because of its Location … imported as 0"},
		{text: "Handle,Variant SKU,Variant Inventory Qty\nmug,'007,3\nmug,,\n", want: "sku:007,location:shopify,quantity:3}"},
		{flags: "stock set:location=q", text: "Handle,Option1 Value,SKU,quantity,Depot\nh,S,M1,2,3\n", want: "location:q,quantity:2} … !recognised"},
		{text: "Handle,Title,Option1 Value,SKU,On hand,Committed,Available\nh,T,S,M1,10,2,8\n", want: "location:shopify,quantity:10} … !quantity:8"},
		{text: "Product,Location,On Hand\n,WH/Stock (1),7\nMug,WH/Stock,7\n", want: "sku:Mug … !WH/Stock (1)"},
		{flags: "stock", text: "SKU,Name,Location,Stock\nM1,Mug,q,5\n", want: "!recognised"},
		{text: "type,sku,name,price,stock\nproduct,M1,Mug,2,3\n", want: "type:product"},
	})
}
