package com.example.commerce;

import java.util.UUID;

/// One business transaction. Its key is the product, so popular products make hot partitions.
///
/// After a region failover, events can arrive twice and out of order. So each has an id, and states
/// changes, which can be added in any order.
///
/// @param orderId 0 for a restock
/// @param timeMs taken just before the database commit
record Event(
    UUID id, Type type, long orderId, String sku, long stockChange, long cents, long timeMs) {
  static final String TOPIC = "shop.events";

  enum Type {
    PAID,
    DECLINED,
    REFUNDED,
    RESTOCKED
  }

  boolean createsOrder() {
    return type == Type.PAID || type == Type.DECLINED;
  }

  boolean hasOrder() {
    return type != Type.RESTOCKED;
  }
}
