# Odoo: Inventory > Reporting > Locations > Export (stock.quant). It has one row for each product, shelf and lot.
title: Odoo's export of stock by location
holds: stock
header: [[Product, Product/Internal Reference], Location, [Quantity, Inventoried Quantity, On Hand Quantity, Quantity On Hand]]
# An import-compatible export has the technical names.
column:
  On Hand: On Hand Quantity
  product_id: Product
  product_id/default_code: Product/Internal Reference
  location_id: Location
  location_id/usage: Location/Location Type
  inventory_quantity_auto_apply: Inventoried Quantity
assume: {negative-stock: zero, same-shelf: add, weights: units}
mapping:
  rules:
    # Odoo also keeps the other side of each movement, at locations that are not yours.
    - when:
        - $.Location: {matches: '(?i)^(virtual locations|partners|partner locations)/|^(customers|vendors|inventory adjustment|production|scrap)$|inter.\w+ transit$'}
        - $['Location/Location Type']: {exists: true, not: {matches: '(?i)^internal'}}
        # A grouped list has a row such as "WH/Stock (2)" with the sum of each group.
        - {$.Location: &group {matches: ' \(\d+\)$'}, $.Product: {exists: false}, "$['Product/Internal Reference']": {exists: false}}
        - {$.Product: *group, $.Location: {exists: false}}
      ignore: true
    - type: stock.counted
      fields:
        # A product is shown as "[REFERENCE] Name", or by its name if it has no reference.
        sku: [$.SKU, "$['Product/Internal Reference']", "$['Internal Reference']", {from: $.Product, extract: '^\[(.+?)\]'}, $.Product]
        # Shelves such as WH/Stock/Shelf 1 are added up as WH/Stock.
        location: [{from: $.Location, extract: '^(.+?/Stock)/'}, $.Location]
        # A negative row is taken off the other shelves, as Odoo does.
        quantity: [$.Quantity, "$['On Hand Quantity']", "$['Quantity On Hand']", "$['Inventoried Quantity']"]
