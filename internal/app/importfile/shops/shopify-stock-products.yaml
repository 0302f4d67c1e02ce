# Shopify: Products > Export. It has quantities only if the shop has one location, and they leave out committed units.
title: Shopify's export of products
holds: stock
header: [Handle, Variant SKU, Variant Inventory Qty]
set: {location: shopify}
assume: {negative-stock: zero}
mapping:
  rules:
    # Further images have rows of their own.
    - when: {"$['Variant Inventory Qty']": {exists: false}}
      ignore: true
    # Only a product's first row has its title, so a variant without an SKU is rejected. The export of inventory names it.
    - type: stock.counted
      fields:
        sku: ["$['Variant SKU']", {when: {"$['Option1 Value']": Default Title}, from: $.Title}]
        quantity: $['Variant Inventory Qty']
