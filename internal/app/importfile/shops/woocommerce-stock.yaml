# WooCommerce: Products > Export. It has one row for each product and each variation, and has no locations.
title: WooCommerce's export of products
holds: stock
header: [SKU, Stock, ['In stock?', Published, Regular price, Type]]
set: {location: woocommerce}
assume: {negative-stock: zero}
mapping:
  rules:
    # The stock is empty if it is not tracked, and "parent" if a variation shares that of its product.
    - when: {$.Stock: [{exists: false}, parent]}
      ignore: true
    - type: stock.counted
      fields:
        sku: [$.SKU, "woo-{$.ID}"]
        location: [$.Location, $.Warehouse, $.Store] # Only a plugin or a person adds one.
        quantity: $.Stock
