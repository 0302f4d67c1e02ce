# Square: Item library > Actions > Export library, as CSV. Each location has a column "Current Quantity NAME".
title: Square's item library
holds: stock
header: [Item Name, SKU]
assume: {negative-stock: zero, weights: units}
# The cell is empty where an item is not tracked, and then gives no count.
unpivot: {columns: '^Current Quantity (?P<key>.+)$'}
mapping:
  type: stock.counted
  fields:
    # An item without an SKU gets the name that square-orders gives it.
    sku:
      - $.SKU
      - {when: {"$['Variation Name']": {not: Regular}}, from: "{$['Item Name']} - {$['Variation Name']}"}
      - $['Item Name']
    location: $.key
    quantity: $.value
