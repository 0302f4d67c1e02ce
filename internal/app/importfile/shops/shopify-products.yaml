# Shopify: Products > Export. It has one row for each variant, and only a product's first row has its title and the names of its options.
title: Shopify's export of products
holds: products
# The header is shorter than that of shopify-stock-products, which reads the same file unless --products names it.
header: [[Handle, URL handle], [Variant SKU, Option1 Value]]
# Newer exports have other names.
column: {URL handle: Handle, SKU: Variant SKU, Price: Variant Price, Barcode: Variant Barcode, Variant Barcodes: Variant Barcode}
mapping:
  group: $.Handle
  type: product
  each: $rows
  # Further images have rows of their own.
  where: [{"$item['Variant SKU']": {exists: true}}, {"$item['Option1 Value']": {exists: true}}]
  fields:
    # A variant without an SKU gets the name that it has in the export of orders.
    sku:
      - $item['Variant SKU']
      - {when: {"$item['Option1 Value']": Default Title}, from: $.Title}
      - "{$.Title} - {$item['Option1 Value']} / {$item['Option2 Value']} / {$item['Option3 Value']}"
      - "{$.Title} - {$item['Option1 Value']} / {$item['Option2 Value']}"
      - "{$.Title} - {$item['Option1 Value']}"
    name: $.Title
    style: {when: &has-options {"$item['Option1 Value']": {exists: true, not: Default Title}}, from: $.Handle}
    variant:
      - {name: "$['Option1 Name']", value: {when: *has-options, from: "$item['Option1 Value']"}}
      - {name: "$['Option2 Name']", value: "$item['Option2 Value']"}
      - {name: "$['Option3 Name']", value: "$item['Option3 Value']"}
    brand: $.Vendor
    category: [$.Type, "$['Product Category']"]
    price: $item['Variant Price']
    # A barcode may be any text.
    gtin: {from: "$item['Variant Barcode']", extract: '^(\d{8}|\d{12,14})$'}
