package importfile_test

import "testing"

func TestProductsHaveNamesAndVariants(t *testing.T) {
	const shopify = "Handle,Title,Vendor,Type,Published,Option1 Name,Option1 Value,Option2 Name,Option2 Value,Variant SKU,Variant Inventory Qty,Variant Price,Variant Barcode,Image Src\n" +
		"linen,Linen Shirt,Acme,Shirts,TRUE,Size,S,Color,Sand,L-S,4,45.00,'4006381333931,a.jpg\n" +
		"linen,,,,,,M,,Sand,,2,46.00,n/a,\n" +
		"linen,,,,,,,,,,,,,b.jpg\n" +
		"mug,Mug,Acme,,TRUE,Title,Default Title,,,MUG,1,9.00,,\n"
	const wooCommerce = "ID,Type,SKU,Name,Published,Stock,Regular price,Categories,Parent,Attribute 1 name,Attribute 1 value(s),Attribute 2 name,Attribute 2 value(s)\n" +
		"44,variable,tee,V-Neck,1,,,\"Clothing > Tshirts, Sale\",,Color,\"Blue, Red\",Size,\"Large, Small\"\n" +
		"45,variable,,Boot - Winter,1,,,Shoes,,Color,Red,Shoe size,\"41, 42\"\n" +
		"48,simple,cap,Cap - Wool,1,3,18,Hats,,Color,Red,,\n" +
		"76,variation,tee-red,V-Neck - Red,1,2,20,,tee,Color,Red,Size,\n" +
		"77,variation,,Boot - Winter,1,2,90,,id:45,Color,Red,Shoe size,42\n"
	checkCases(t, []readCase{
		{flags: "products", text: "sku,name,style,Size,colour,variant.length\nA,Jeans,j,32,blue,34\nB,Belt,,,,\n",
			want: "name:Jeans,style:j,variant:[{name:size,value:32},{name:colour,value:blue},{name:length,value:34}]} … name:Belt}"},
		{flags: "products", text: "sku,name,Name,size,Size\nA,Jeans,Hose,32,M\n", want: "name:Jeans,variant:[{name:size,value:32}]}"},
		{flags: "products", text: "sku,name,style,size\nA,Jeans,4.01E+12,4.01E+12\n", want: "name:Jeans,variant: … style is ignored"},
		// A shop's columns beside ours do not make a file that shop's export.
		{flags: "products", text: "sku,brand,price,Regular price,Parent\nA,Acme,5,9,p\n", want: "sku:A,brand:Acme,price:5,"},
		{flags: "products", text: "sku,brand,Handle,Option1 Value\nA,Acme,a,M\n", want: "sku:A,brand:Acme"},
		{flags: "products set:size=M", text: "sku\nA\n", want: "error --set size: the value would give every product the same"},
		{flags: "products", text: shopify, want: "sku:L-S,gtin:4006381333931,brand:Acme,category:Shirts,price:45 … " +
			"sku:Linen Shirt - M / Sand,brand:Acme,category:Shirts,price:46,currency:EUR,name:Linen Shirt,style:linen,variant:[{name:Size,value:M},{name:Color,value:Sand}]} … " +
			"sku:MUG,brand:Acme,price:9,currency:EUR,name:Mug} … shopify-products"},
		{flags: "products", text: "Title,URL handle,Vendor,Type,SKU,Option1 name,Option1 value,Price\nHat,hat,Acme,Hats,H-S,Size,S,5\n,hat,,,H-M,,M,5\n",
			want: "sku:H-M,brand:Acme,category:Hats,price:5,currency:EUR,name:Hat,style:hat,variant:[{name:Size,value:M}]}"},
		{flags: "products", text: wooCommerce, want: "sku:tee-red,category:Clothing > Tshirts,price:20,currency:EUR,name:V-Neck,style:tee,variant:[{name:Color,value:Red}]} … " +
			"sku:woo-77,category:Shoes,price:90,currency:EUR,name:Boot - Winter,style:id:45,variant:[{name:Color,value:Red},{name:Shoe size,value:42}]} … " +
			"sku:cap,category:Hats,price:18,currency:EUR,name:Cap - Wool} … !sku:tee,"},
		// Without a flag, these files are stock as ever.
		{text: wooCommerce, want: "type:stock.counted … !type:product"},
		{text: "Handle,Title,Option1 Value,Variant SKU,Variant Inventory Qty\nmug,Mug,Default Title,MUG,3\n", want: "type:stock.counted … !type:product"},
	})
}
