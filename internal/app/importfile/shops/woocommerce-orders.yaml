# WooCommerce, with the plugin Advanced Order Export. It writes one row for each item.
# Add the fields "Currency" and "Order Line Total (- Refund)" to its defaults: "Item Cost" is rounded, and does not
# show a refund without units.
title: WooCommerce's orders from Advanced Order Export
holds: history
header: [[Order Number, Order ID], Order Status, Order Date, [Quantity (- Refund), Quantity], [Item Cost, Order Line Total, Order Line Total (- Refund), Order Line (w/o tax)]]
set: {channel: own_online, location: woocommerce}
mapping:
  group: {by: [&order ["$['Order Number']", "$['Order ID']"]]}
  time: $['Order Date']
  rules:
    # These orders were never paid, or were refunded in full.
    - when:
        $['Order Status']: {matches: '(?i)^(wc-)?(pending( payment)?|failed|cancell?ed|refunded|(auto-|checkout-)?draft|trash)$'}
      ignore: true

    # No rule matches an order with another status, so it is rejected. Add your plugins' statuses here.
    - when:
        $['Order Status']: {matches: '(?i)^(wc-)?(on.hold|processing|completed)$'}
      continue: true
      type: order.placed
      fields:
        order: *order
        currency: [$.Currency, "$['Order Currency']"]
        customer:
          - {type: email, value: ["$['Email (Billing)']", "$['Billing Email']"]}
          - {type: woocommerce, value: {when: {"$['Customer User ID']": {above: 0}}, from: "$['Customer User ID']"}}
        lines:
          # An order with more coupons than items has rows without an item.
          - each: $rows
            where:
              - $item['Quantity (- Refund)']: {exists: true, not: 0}
                $item['Item Name']: &no-tip {not: {matches: '(?i)^(tips?|gratuity|trinkgeld|pourboire|propina|mancia|fooi)$'}}
              - {"$item['Quantity (- Refund)']": {exists: false}, $item.Quantity: {exists: true, not: 0}, "$item['Item Name']": *no-tip}
            fields:
              sku:
                - $item.SKU
                - {when: {"$item['Variation Id']": {above: 0}}, from: "woo-{$item['Variation Id']}"}
                - {when: {"$item['Product Id']": {above: 0}}, from: "woo-{$item['Product Id']}"}
                - $item['Item Name']
                - $item.Name
              quantity: &quantity ["$item['Quantity (- Refund)']", $item.Quantity]
              # All of these are after coupons and without tax.
              unit_price:
                - {from: "$item['Order Line Total (- Refund)']", divide: *quantity}
                - when: [{$item.Quantity: {exists: true}}, {"$item['Item Cost']": {exists: false}, "$['Order Refund Amount']": {not: {above: 0}}}]
                  from: ["$item['Order Line Total']", "$item['Order Line (w/o tax)']"]
                  divide: [$item.Quantity, *quantity]
                - $item['Item Cost']
              # This applies only with --open-orders.
              shipped: {when: &completed {"$['Order Status']": {matches: '(?i)^(wc-)?completed$'}}, from: *quantity}

          # If the items do not show a partial refund, it reduces the amount but not the units.
          - each: $rows
            where:
              $position: 1
              $['Order Refund Amount']: {above: 0}
              $item['Quantity (- Refund)']: {exists: false}
              $item['Order Line Total (- Refund)']: {exists: false}
            fields: {sku: refund, quantity: 1, unit_price: {from: "$['Order Refund Amount']", multiply: -1}}

    - when: *completed
      type: order.shipped
      time: ["$['Completed Date']", "$['Order Date']"]
      fields: {order: *order}
