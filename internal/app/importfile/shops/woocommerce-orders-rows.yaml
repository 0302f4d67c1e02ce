# WooCommerce, with SkyVerge's or WebToffee's plugin for exports, in the form that has one row for each item.
title: WooCommerce's orders with a row for each item
holds: history
header: [[order_number, order_id], status, [order_date, date], item_quantity, item_total]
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
          # SkyVerge writes refunded units with a minus sign. WebToffee has no refunds of items in this form.
          - each: $rows
            where:
              $item.item_name: {not: {matches: '(?i)^(tips?|gratuity|trinkgeld|pourboire|propina|mancia|fooi)$'}}
              $item.item_quantity:
                not: {at_most: &refunded {from: $item.item_refunded_qty, extract: '[\d.]+', default: 0}}
            fields:
              sku:
                - $item.item_sku
                - {when: {$item.item_product_id: {above: 0}}, from: "woo-{$item.item_product_id}"}
                - $item.item_name
              quantity: &quantity {from: $item.item_quantity, subtract: *refunded}
              # The total is after coupons and without tax.
              unit_price:
                from: {from: $item.item_total, subtract: [$item.item_refunded, 0]}
                divide: *quantity
              # This applies only with --open-orders.
              shipped: {when: &completed {$.status: {matches: '(?i)^(wc-)?completed$'}}, from: *quantity}

    - when: *completed
      type: order.shipped
      fields: {order: *order}
