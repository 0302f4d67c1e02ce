# WooCommerce, with WebToffee's plugin for exports, in the forms that have one row for each order.
# Each item is a cell such as name:Mug|product_id:11|sku:MUG|quantity:2|total:36.00|sub_total:40.00.
title: WooCommerce's orders with a column for each item
holds: history
header: [[order_number, order_id], status, [order_date, date], line_item_1]
unpivot: {columns: '^line_item_(?P<key>\d+)$'}
set: {channel: own_online, location: woocommerce}
mapping:
  group: {by: [&order [$.order_number, $.order_id]]}
  time: [$.order_date, $.date]
  rules:
    # These orders were never paid, or were refunded in full.
    - when:
        $.status: {matches: '(?i)^(wc-)?(pending( payment)?|failed|cancell?ed|refunded|(auto-|checkout-)?draft|trash)$'}
      ignore: true

    # No rule matches an order with another status, so it is rejected. Add your plugins' statuses here.
    - when:
        $.status: {matches: '(?i)^(wc-)?(on.hold|processing|completed)$'}
      continue: true
      type: order.placed
      fields:
        order: *order
        currency: [$.order_currency, $.currency]
        customer:
          - {type: email, value: [$.billing_email, $.customer_email]}
          - {type: woocommerce, value: {when: {$.customer_id: {above: 0}}, from: $.customer_id}} # A guest has 0.
        lines:
          each: $rows
          fields:
            sku:
              - {from: $item.value, extract: '(?:^|\|)sku:([^|]+)'}
              - {from: $item.value, extract: '(?:^|\|)name:([^|]+)'}
            quantity: &quantity {from: $item.value, extract: '\|quantity:([^|]+)'}
            # The total is after coupons and without tax. A refund specifies no units, so it only reduces the amount.
            unit_price:
              from:
                from: $item.value
                extract: '\|total:([^|]+)'
                subtract: {from: $item.value, extract: '\|refunded:([^|]+)', default: 0}
              divide: *quantity
            # This applies only with --open-orders.
            shipped: {when: &completed {$.status: {matches: '(?i)^(wc-)?completed$'}}, from: *quantity}

    - when: *completed
      type: order.shipped
      fields: {order: *order}
