package retailapi_test

import "testing"

func TestCardFindsTheVariantsOfAStyle(t *testing.T) {
	s := openGuidedShop(t)
	mei := nameMember("mei")
	for _, size := range []string{"L", "M"} {
		s.SendEvent("product", "'sku':'oxford-%s','style':'oxford','variant':{'size':'%[1]s'}", size)
	}
	s.SendEvent("stock.counted", "'sku':'oxford-L','location':'A','quantity':4")
	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','granted':true", mei)
	s.SendEvent("product.viewed", "'channel':'own_online','sku':'oxford','customer':[%s]", mei)
	s.enterStore("mei", "B")
	s.await(ann, openCard, mei, "'sku':'oxford','reason':'viewed','in_stock':false,'elsewhere':[{'location':'A'")

	s.SendEvent("stock.counted", "'sku':'oxford-M','location':'B','quantity':4")
	s.await(ann, openCard, mei, "'sku':'oxford','reason':'viewed','in_stock':true")

	s.SendEvent("sale.completed", "'receipt':'r1','location':'B','channel':'own_store','currency':'EUR',"+
		"'customer':[%s],'lines':[{'line':1,'sku':'oxford-M','quantity':1,'unit_price':'40'}]", mei)
	s.await(ann, openCard, mei, "'interests':[]")
}
