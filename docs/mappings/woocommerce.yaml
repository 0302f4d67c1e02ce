# Reads WooCommerce's webhooks order.created and order.updated (REST API v3). See ../mappings.md.
topic: woocommerce.orders
input: sales
mapping:
  source: woocommerce
  time: {from: [$.date_modified_gmt, $.date_created_gmt], zone: UTC}
  rules:
    # Each webhook has the whole order. One that changes nothing is a duplicate, and any other is an edit.
    - when: {$.status: [on-hold, processing, completed]}
      continue: true
      type: order.placed
      fields:
        order: $.number
        channel: own_online
        currency: $.currency
        customer:
          - {type: email, value: $.billing.email}
          - {type: woocommerce, value: $.customer_id, authenticated: true} # a guest's 0 identifies nobody
        destination:
          region: [$.shipping.country, $.billing.country]
        lines:
          each: $.line_items
          where: {$item.quantity: {above: 0}}
          fields:
            line: $position
            sku: # a product need not have one
              - $item.sku
              - {when: {$item.variation_id: {above: 0}}, from: "woo-{$item.variation_id}"}
              - "woo-{$item.product_id}"
            quantity: $item.quantity
            unit_price: {from: $item.total, divide: $item.quantity} # after discounts, without tax

    # Remove this rule if your warehouse reports its shipments itself.
    - when: {$.status: completed}
      type: order.shipped
      fields: {order: $.number}

    - when:
        - {$.status: cancelled}
        - {$.status: [refunded, trash], $.date_completed_gmt: {exists: false}}
      type: order.cancelled
      fields: {order: $.number}

    # Unpaid orders get no stock, and a refund does not say whether goods have come back.
    - when: {$.status: [checkout-draft, pending, failed, refunded, trash]}
      ignore: true
