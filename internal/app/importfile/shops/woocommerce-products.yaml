# WooCommerce: Products > Export. It has one row for each product and each variation. A variation names its product in Parent.
title: WooCommerce's export of products
holds: products
# The header is shorter than that of woocommerce-stock, which reads the same file unless --products names it.
header: [Regular price, [Parent, Published]]
mapping:
  # Only the product has the categories and brands.
  group: {by: [[$.Parent, $.SKU, "id:{$.ID}"]]}
  type: product
  each: $rows
  # A variable product is not sold itself, but may have the stock that its variations share.
  where: [{$item.Type: {not: {matches: '\b(variable|grouped)\b'}}}, {$item.Stock: {exists: true}}]
  fields:
    sku: [$item.SKU, "woo-{$item.ID}"]
    # A variation's name ends with its options, unless it has three, or two of which one has a name of several words.
    name:
      - when:
          - $item.Parent: {exists: true}
            $item['Attribute 1 value(s)']: {exists: true}
            $item['Attribute 2 name']: {exists: false}
          - $item.Parent: {exists: true}
            $item['Attribute 1 name']: {not: {matches: '[ -]'}}
            $item['Attribute 2 name']: {exists: true, not: {matches: '[ -]'}}
            $item['Attribute 3 name']: {exists: false}
        from: $item.Name
        extract: '^(.+) - .+$'
      - $item.Name
    style: $item.Parent
    # The attributes of other products list all their values, so they do not identify a variant.
    variant:
      - {name: "$item['Attribute 1 name']", value: {when: &is-variation {$item.Parent: {exists: true}}, from: "$item['Attribute 1 value(s)']"}}
      - {name: "$item['Attribute 2 name']", value: {when: *is-variation, from: "$item['Attribute 2 value(s)']"}}
      - {name: "$item['Attribute 3 name']", value: {when: *is-variation, from: "$item['Attribute 3 value(s)']"}}
      - {name: "$item['Attribute 4 name']", value: {when: *is-variation, from: "$item['Attribute 4 value(s)']"}}
      - {name: "$item['Attribute 5 name']", value: {when: *is-variation, from: "$item['Attribute 5 value(s)']"}}
    # If there are several values, the first is used.
    brand: {from: $.Brands, extract: &first '^(?:\\,|[^,])+'}
    category: {from: $.Categories, extract: *first}
    price: $item['Regular price']
    gtin: {from: "$item['GTIN, UPC, EAN, or ISBN']", extract: '^(\d{8}|\d{12,14})$'}
