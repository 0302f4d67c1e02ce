# Amazon Seller Central: the report All Orders, which has statuses and no buyers, or the Order Report, which has
# buyers and no statuses. Both have one row for each item. Neither has refunds.
title: Amazon's report of orders
holds: history
header: [[amazon-order-id, order-id], purchase-date, sku, [quantity, quantity-purchased], item-price]
column: {quantity-shipped: quantity-purchased} # of the report Amazon Fulfilled Shipments
set: {channel: marketplace, location: amazon}
mapping:
  group: {by: [&order [$.amazon-order-id, $.order-id]]}
  time: $.purchase-date
  rules:
    # A pending order is not paid yet. "Non-Amazon" is what Amazon ships for your other shops, or back to you.
    - when:
        - $.order-status: {matches: '(?i)^(cancell?ed|unfulfillable|pending|pending ?availability)$'}
        - $.order-status: {matches: '(?i)^shipped - (return(ed|ing) to seller|rejected by buyer|lost in transit|damaged)$'}
        - $.sales-channel: {matches: '(?i)^non-amazon'}
      ignore: true

    # No rule matches an order with another status, so it is rejected.
    - when:
        $.order-status:
          - &shipped {matches: '(?i)^shipped( - (picked up|out for delivery|delivered to buyer))?$'}
          - &partly {matches: '(?i)^(shipping|partially ?shipped)$'}
          - {matches: '(?i)^(unshipped|pending - waiting for pick up|)$'}
      continue: true
      type: order.placed
      fields:
        order: *order
        location: &location {when: {$.fulfillment-channel: [Amazon, AFN]}, from: amazon-fba}
        currency: $.currency
        customer:
          - {type: email, value: $.buyer-email}
        lines:
          - each: $rows
            where:
              $item.item-status: &kept {not: {matches: '(?i)^cancell?ed$'}}
              $item.quantity: {not: 0}
              $item.quantity-purchased: {not: 0}
            fields:
              sku: $item.sku
              quantity: &quantity [$item.quantity, $item.quantity-purchased]
              # "item-price" is for all units of the row. It is empty for a free replacement.
              unit_price: {from: $item.item-price, divide: *quantity, default: 0}
              # This applies only with --open-orders.
              shipped: {when: [{$.order-status: *shipped}, {$item.item-status: *shipped}], from: *quantity}

          # Some reports write a promotion with a minus sign, and some without.
          - each: $rows
            where:
              $item.item-status: *kept
              $item.quantity: {not: 0}
              $item.quantity-purchased: {not: 0}
              $item.item-promotion-discount: [{above: 0}, {below: 0}]
            fields:
              sku: $item.sku
              quantity: 1
              unit_price:
                from: $item.item-promotion-discount
                multiply: {when: {$item.item-promotion-discount: {above: 0}}, from: -1, default: 1}

    # The reports do not say when goods left, so a shipment has the time of its order.
    - when: {$.order-status: *shipped}
      type: order.shipped
      fields: {order: *order, location: *location}
    - when: {$.order-status: *partly}
      type: order.shipped
      fields:
        order: *order
        location: *location
        lines:
          each: $rows
          where: {$item.item-status: *shipped}
          fields: {sku: $item.sku, quantity: *quantity}
