# Amazon Seller Central: the report Manage FBA Inventory or Amazon Fulfilled Inventory.
title: Amazon's report of FBA inventory
holds: stock
header: [[sku, seller-sku], [afn-fulfillable-quantity, Warehouse-Condition-code]]
set: {location: amazon-fba}
mapping:
  rules:
    # What you ship yourself is left to amazon-stock, so that the two reports can be imported together.
    - when:
        - {$.Warehouse-Condition-code: UNSELLABLE}
        - {$.afn-listing-exists: 'No', $.afn-fulfillable-quantity: {not: {above: 0}}}
        - {$.afn-fulfillable-quantity: {exists: false}, "$['Quantity Available']": {exists: false}}
      ignore: true

    # Units that are reserved, damaged or on their way to Amazon can't be sold, and do not count.
    - when: {$.Warehouse-Condition-code: [SELLABLE, {exists: false}]}
      type: stock.counted
      fields:
        sku: [$.sku, $.seller-sku]
        quantity: [$.afn-fulfillable-quantity, "$['Quantity Available']"]
