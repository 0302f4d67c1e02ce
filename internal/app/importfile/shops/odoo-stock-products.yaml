# Odoo: Inventory > Products > Export. It adds up all locations. If products have variants, export the list of those.
title: Odoo's list of products
holds: stock
header: [[Internal Reference, Display Name], Quantity On Hand]
# An import-compatible export has the technical names.
column: {default_code: Internal Reference, qty_available: Quantity On Hand}
set: {location: odoo}
assume: {negative-stock: zero, weights: units}
mapping:
  rules:
    - when:
        - $['Quantity On Hand']: {exists: false}
        - $['Product Type']: [Service, Consumable]
      ignore: true
    - type: stock.counted
      fields:
        sku: ["$['Internal Reference']", {from: "$['Display Name']", extract: '^\[(.+?)\]'}, "$['Display Name']", $.Name]
        location: $.Location
        quantity: $['Quantity On Hand']
