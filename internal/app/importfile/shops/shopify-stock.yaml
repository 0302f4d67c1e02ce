# Shopify: Products > Inventory > Export, with all states. It has one row for each variant and location.
title: Shopify's export of inventory
holds: stock
header: [[Handle, Title, Committed], SKU, [Location, Option1 Value], [On hand, Available]]
set: {location: shopify}
column: {On hand (current): On hand, Available (not editable): Available}
assume: {negative-stock: zero}
mapping:
  rules:
    - when:
        - $['On hand']: &not-stocked {matches: '(?i)^not stocked$'}
        - $.Available: *not-stocked
        - {"$['On hand']": {exists: false}, $.Available: {exists: false}}
      ignore: true
    - type: stock.counted
      fields:
        # A variant without an SKU gets the name that it has in the export of orders.
        sku:
          - $.SKU
          - {when: {"$['Option1 Value']": [Default Title, {exists: false}]}, from: $.Title}
          - "{$.Title} - {$['Option1 Value']} / {$['Option2 Value']} / {$['Option3 Value']}"
          - "{$.Title} - {$['Option1 Value']} / {$['Option2 Value']}"
          - "{$.Title} - {$['Option1 Value']}"
        location: $.Location
        # "On hand" includes what is committed to open orders.
        quantity:
          - $['On hand']
          - $.Available
