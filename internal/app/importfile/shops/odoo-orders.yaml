# Odoo: Sales > Orders > Export (sale.order), with the fields below. An order's further lines are rows without its number.
# Times are in the zone of the user who exports them, so give --timezone.
title: Odoo's export of sales orders
holds: history
header: [Order Reference, [Order Date, Creation Date], Order Lines/Quantity, [Order Lines/Unit Price, Order Lines/Subtotal]]
# An import-compatible export has the technical names. Some labels differ between versions.
column:
  name: Order Reference
  date_order: Order Date
  create_date: Creation Date
  state: Status
  delivery_status: Delivery Status
  effective_date: Effective Date
  currency_id: Currency
  currency_id/name: Currency/Currency
  partner_id: Customer
  partner_id/id: Customer/ID
  partner_id/name: Customer/Name
  partner_id/email: Customer/Email
  order_line/product_id: Order Lines/Product
  order_line/product_id/default_code: Order Lines/Product/Internal Reference
  order_line/name: Order Lines/Description
  order_line/product_uom_qty: Order Lines/Quantity
  order_line/qty_delivered: Order Lines/Delivery Quantity
  order_line/price_unit: Order Lines/Unit Price
  order_line/discount: Order Lines/Discount (%)
  order_line/price_subtotal: Order Lines/Subtotal
  order_line/is_delivery: Order Lines/Is a Delivery
  Order Lines/Ordered Quantity: Order Lines/Quantity
  Order Lines/Delivered Quantity: Order Lines/Delivery Quantity
set: {channel: own_online, location: odoo}
assume: {weights: units}
mapping:
  group: $['Order Reference']
  time: &placed ["$['Order Date']", "$['Creation Date']"]
  rules:
    - when: {$.Status: {matches: '(?i)^(quotation|quotation sent|cancell?ed|draft|sent|cancel)$'}}
      ignore: true

    # No rule matches an order with another status, so it is rejected. So is a purchase order, which has the same labels.
    - when: &sold
        $.Status: {matches: '(?i)^(sales? order|locked|sale|done|)$'}
        $.Vendor: {exists: false}
      continue: true
      type: order.placed
      fields:
        order: $['Order Reference']
        currency: [$.Currency, "$['Currency/Currency']"]
        # Two people can have one name, so it counts only if the order has nothing better.
        customer:
          - {type: email, value: "$['Customer/Email']"}
          - type: account
            value:
              when:
                $.Customer: &person {not: {matches: '(?i)^(public user|walk.?in\b)'}}
                $['Customer/Name']: *person
              from:
                - $['Customer/ID']
                - $['Customer/External ID']
                - {when: {"$['Customer/Email']": {not: {matches: '@'}}}, from: [$.Customer, "$['Customer/Name']"]}
        lines:
          each: $rows
          # Sections, notes and down payments have no quantity. Shipping and tips are known by Odoo's own references.
          where: &goods
            $item['Order Lines/Quantity']: {exists: true, not: 0}
            $item['Order Lines/Is a Delivery']: {not: true}
            $item['Order Lines/Product']: {not: {matches: '^\[(Delivery_\d+|TIPS)\]'}}
            $item['Order Lines/Product/Internal Reference']: {not: {matches: '^(Delivery_\d+|TIPS)$'}}
          fields:
            # A product is shown as "[REFERENCE] Name", or by its name if it has no reference.
            sku: &sku
              - $item['Order Lines/Product/Internal Reference']
              - from: &product ["$item['Order Lines/Product']", "$item['Order Lines/Product/Name']", "$item['Order Lines/Description']"]
                extract: '^\[(.+?)\]'
              - {from: *product, extract: '.+'}
            quantity: $item['Order Lines/Quantity']
            # The subtotal is after the discount and without tax.
            unit_price:
              - {from: "$item['Order Lines/Subtotal']", divide: "$item['Order Lines/Quantity']"}
              - from: $item['Order Lines/Unit Price']
                multiply: {from: 100, subtract: ["$item['Order Lines/Discount (%)']", 0]}
                divide: 100
            # These two apply only with --open-orders, with --set reserved_at=LOCATION. Odoo can deliver more than was ordered.
            shipped: &shipped
              - when:
                  - $['Delivery Status']: &full [Fully Delivered, full]
                  - $item['Order Lines/Delivery Quantity']: {above: "$item['Order Lines/Quantity']"}
                from: $item['Order Lines/Quantity']
              - $item['Order Lines/Delivery Quantity']
              - 0
            reserved: {from: "$item['Order Lines/Quantity']", subtract: *shipped}

    - when: {<<: *sold, "$['Delivery Status']": *full}
      type: order.shipped
      time: &left ["$['Effective Date']", *placed]
      fields: {order: "$['Order Reference']"}
    - when: *sold
      type: order.shipped
      time: *left
      fields:
        order: $['Order Reference']
        lines:
          each: $rows
          where: {<<: *goods, "$item['Order Lines/Delivery Quantity']": {above: 0}}
          fields: {sku: *sku, quantity: *shipped}
