# Shopify: Products > Inventory > Export, with only the available units. Each location has a column of its name.
title: Shopify's export of available inventory
holds: stock
header: [Handle, SKU, [Option1 Value, HS Code, COO]]
unpivot:
  columns: '^(?P<key>.+)$'
  except: [Handle, Title, Option1 Name, Option1 Value, Option2 Name, Option2 Value, Option3 Name, Option3 Value, SKU, HS Code, COO,
    Location, Bin name, Incoming, Unavailable, Committed, Quantity, Barcode, Price, Cost, Cost per item, Vendor, Weight, ID]
assume: {negative-stock: zero}
mapping:
  rules:
    - when: {$.value: {matches: '(?i)^not stocked$'}}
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
        location: $.key
        quantity: $.value
