# Shopify: Orders > Export. An order has one row for each item, and only the first has its status and amounts.
title: Shopify's export of orders
holds: history
header: [Name, Created at, Lineitem quantity, Lineitem price]
column: {Canceled at: Cancelled at}
set: {channel: own_online, location: shopify}
mapping:
  group: $.Name
  time: $['Created at']
  rules:
    # Nothing remains of an order that was cancelled, or refunded in full.
    - when:
        - $['Cancelled at']: {exists: true}
        - $['Financial Status']: {matches: '(?i)^(voided|expired|refunded)$'}
      ignore: true

    # No rule matches an order with another status, so it is rejected. Cash on delivery stays "pending".
    - when:
        $['Financial Status']: &bought {matches: '(?i)^(paid|partially.paid|partially.refunded|authorized|pending|)$'}
        $['Fulfillment Status']: {matches: '(?i)^(fulfilled|partial|partially.fulfilled|unfulfilled|scheduled|on.hold|in.progress|)$'}
      continue: true
      type: order.placed
      fields:
        order: $.Name
        channel: {when: {$.Source: pos}, from: own_store}
        location: $.Location
        currency: $.Currency
        customer:
          - {type: email, value: $.Email}
          - {type: phone, value: {when: {$.Email: {exists: false}}, from: $.Phone}}
        lines:
          - each: $rows
            where:
              $item['Lineitem name']: &no-tip {not: {matches: '(?i)^(tips?|gratuity|trinkgeld|pourboire|propina|mancia|fooi)$'}}
              $item['Lineitem quantity']: {not: 0}
            fields:
              sku: &sku ["$item['Lineitem sku']", "$item['Lineitem name']"]
              quantity: $item['Lineitem quantity']
              unit_price: $item['Lineitem price']
              # These two apply only with --open-orders, with --set reserved_at=LOCATION.
              shipped: &shipped
                when:
                  - $['Fulfillment Status']: &fulfilled {matches: '(?i)^fulfilled$'}
                  - $item['Lineitem fulfillment status']: *fulfilled
                from: $item['Lineitem quantity']
                default: 0
              reserved: {from: "$item['Lineitem quantity']", subtract: *shipped}

          # "Discount Amount" is the order's whole discount, including those of its items.
          # If the total lacks the shipping, that much of the discount was not for the goods.
          - each: $rows
            where:
              $position: 1
              $['Discount Amount']:
                above: &free-shipping
                  when:
                    $['Discount Amount']: {at_least: $.Shipping}
                    $.Total:
                      - {at_least: $.Subtotal, at_most: $.Subtotal}
                      - {at_least: &taxed {from: $.Subtotal, add: [$.Taxes, 0]}, at_most: *taxed}
                  from: $.Shipping
                  default: 0
            fields:
              sku: discount
              quantity: 1
              reserved: 0
              unit_price: {from: *free-shipping, subtract: "$['Discount Amount']"}
          - each: $rows
            where:
              $['Discount Amount']: {not: {above: 0}}
              $item['Lineitem discount']: {above: 0}
            fields:
              sku: discount
              quantity: 1
              reserved: 0
              unit_price: {from: "$item['Lineitem discount']", multiply: -1}

          # The export does not say what a partial refund was for. It reduces the amount, at most to 0, but not the units.
          - each: $rows
            where: {$position: 1, "$['Refunded Amount']": {above: 0}, $.Subtotal: {not: {at_most: 0}}}
            fields:
              sku: refund
              quantity: 1
              reserved: 0
              unit_price:
                from:
                  - {when: {"$['Refunded Amount']": {above: $.Subtotal}}, from: $.Subtotal}
                  - $['Refunded Amount']
                multiply: -1

    - when: {"$['Financial Status']": *bought, "$['Fulfillment Status']": *fulfilled}
      type: order.shipped
      time: ["$['Fulfilled at']", "$['Created at']"]
      fields: {order: $.Name, location: $.Location}

    # A partly shipped order has no time in "Fulfilled at".
    - when:
        $['Financial Status']: *bought
        $['Fulfillment Status']: {matches: '(?i)^(partial|partially.fulfilled)$'}
      type: order.shipped
      fields:
        order: $.Name
        location: $.Location
        lines:
          each: $rows
          where:
            $item['Lineitem name']: *no-tip
            $item['Lineitem quantity']: {not: 0}
            $item['Lineitem fulfillment status']: *fulfilled
          fields: {sku: *sku, quantity: "$item['Lineitem quantity']"}
