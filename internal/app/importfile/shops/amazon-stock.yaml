# Amazon Seller Central: the All Listings, Active Listings or Inventory Report. They count what you ship yourself.
title: Amazon's report of listings
holds: stock
header: [[seller-sku, sku], quantity, [asin, asin1, listing-id, fulfillment-channel], [price, item-name]]
set: {location: amazon}
mapping:
  rules:
    # A listing that Amazon ships has no quantity here; see amazon-stock-fba.
    - when: [{$.quantity: {exists: false}}, {$.fulfillment-channel: {matches: '^AMAZON'}}]
      ignore: true
    - type: stock.counted
      fields:
        sku: [$.seller-sku, $.sku]
        quantity: $.quantity
