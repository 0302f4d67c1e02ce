# Square: Reports > Item Sales > Export > Detail CSV. It has one row for each item, and specifies no currency.
title: Square's export of item details
holds: history
header: [Date, [Item, SKU], Qty, [Net Sales, Gross Sales], Transaction ID]
set: {channel: own_store, location: square}
assume: {weights: units}
mapping:
  # A refund is a receipt of its own, even if it has the id of its sale.
  group:
    by:
      - &receipt
        - when: {"$['Event Type']": &refund {matches: '(?i)^refund$'}}
          from: ["{$['Transaction ID']} refund {$.Date} {$.Time}", "{$['Transaction ID']} refund {$.Date}"]
        - $['Transaction ID']
  time: ["{$.Date} {$.Time} {$['Time Zone']}", "{$.Date} {$.Time}", $.Date]
  rules:
    - when: {"$['Event Type']": {matches: '(?i)^void(ed)?$'}}
      ignore: true

    # No rule matches another type of event, so it is rejected.
    - when: {"$['Event Type']": {matches: '(?i)^(payment|refund|)$'}}
      type: sale.completed
      fields:
        receipt: *receipt
        location: $.Location
        customer:
          - {type: account, value: "$['Customer ID']"}
        lines:
          # Amounts are those of the whole row. In a refund, they and the quantity have the opposite sign.
          - each: $rows
            where:
              $item.Item: &goods {not: {matches: '(?i)^(tips?|gratuity|pourboire|propina)$|\(voided\)$'}}
              $item.Qty: {not: 0}
            fields:
              sku: &sku
                - $item.SKU
                - {when: {"$item['Price Point Name']": {not: Regular}}, from: "{$item.Item} - {$item['Price Point Name']}"}
                - $item.Item
                - Custom Amount
              quantity: &quantity
                - {when: {"$['Event Type']": *refund, $item.Qty: {above: 0}}, from: $item.Qty, multiply: -1}
                - $item.Qty
              # In some countries "Gross Sales" includes tax, so the price is worked out from "Net Sales".
              unit_price:
                from:
                  - from: $item['Net Sales']
                    subtract:
                      when:
                        - &discount {$item.Discounts: {below: 0}, $item.Qty: {above: 0}, "$['Event Type']": {not: *refund}}
                        - &refunded-discount {$item.Discounts: {above: 0}, $item.Qty: {below: 0}}
                      from: $item.Discounts
                      default: 0
                  - $item['Gross Sales']
                divide: *quantity

          # A discount is a line of its own, so that dividing it among the units loses nothing.
          - each: $rows
            where: {<<: *discount, $item.Item: *goods}
            fields: {sku: *sku, quantity: 1, unit_price: $item.Discounts}
          - each: $rows
            where: {<<: *refunded-discount, $item.Item: *goods}
            fields: {sku: *sku, quantity: -1, unit_price: {from: $item.Discounts, multiply: -1}}

          # A refund without units only reduces the amount.
          - each: $rows
            where: {$item.Item: *goods, $item.Qty: 0, "$item['Net Sales']": {below: 0}}
            fields: {sku: refund, quantity: 1, unit_price: "$item['Net Sales']"}
