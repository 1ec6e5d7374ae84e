package com.example.commerce;

import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// Generates load. A real shop calls [Checkout] from its web tier instead.
record Customers(Config config) implements Service {
  private static final double DECLINE_RATE = 0.03;
  private static final double REFUND_RATE = 0.05;
  private static final int RESTOCK_UNITS = 200;

  @Override
  public void run() throws SQLException, InterruptedException {
    var random = ThreadLocalRandom.current();
    long intervalNs = TimeUnit.SECONDS.toNanos(1) / Long.parseLong(config.get("orders.per.second"));
    try (var database = new Database(config)) {
      var checkout = new Checkout(database);
      List<String> skus =
          database.query("SELECT sku FROM products ORDER BY sku", row -> row.getString(1));
      for (long dueNs = System.nanoTime(); ; dueNs += intervalNs) {
        TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
        // Close to a Zipf distribution: 10 of 100 products get half of the orders.
        String sku = skus.get((int) Math.pow(skus.size() + 1, random.nextDouble()) - 1);
        OptionalLong order =
            checkout.placeOrder(sku, random.nextInt(1, 5), random.nextDouble() >= DECLINE_RATE);
        if (order.isEmpty()) {
          checkout.restock(sku, RESTOCK_UNITS);
        } else if (random.nextDouble() < REFUND_RATE) {
          checkout.refund(1 + random.nextLong(order.getAsLong()));
        }
      }
    }
  }
}
