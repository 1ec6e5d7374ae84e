package com.example.commerce;

import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/// The shop's business transactions. Each commits its event to the outbox together with its rows,
/// so either both exist or neither. It has no Kafka client, and keeps selling while brokers are
/// down.
record Checkout(Database database) {
  private record Sale(String sku, int quantity, long cents) {}

  /// @return the order's id; empty if the stock is too low
  OptionalLong placeOrder(String sku, int quantity, boolean paymentAccepted) throws SQLException {
    List<Long> price =
        database.query(
            "SELECT price_cents FROM products WHERE sku = ? AND stock >= ? FOR UPDATE",
            row -> row.getLong(1),
            sku,
            quantity);
    if (price.isEmpty()) {
      database.commit();
      return OptionalLong.empty();
    }
    long cents = price.getFirst() * quantity;
    Event.Type status = paymentAccepted ? Event.Type.PAID : Event.Type.DECLINED;
    long order =
        database.number(
            "INSERT INTO orders (sku, quantity, cents, status) VALUES (?, ?, ?, ?) RETURNING id",
            sku,
            quantity,
            cents,
            status.name());
    commit(status, order, sku, paymentAccepted ? -quantity : 0, paymentAccepted ? cents : 0);
    return OptionalLong.of(order);
  }

  /// Does nothing unless the order is paid.
  void refund(long order) throws SQLException {
    List<Sale> sales =
        database.query(
            """
            UPDATE orders SET status = 'REFUNDED' WHERE id = ? AND status = 'PAID'
            RETURNING sku, quantity, cents
            """,
            row -> new Sale(row.getString(1), row.getInt(2), row.getLong(3)),
            order);
    if (sales.isEmpty()) {
      database.commit();
      return;
    }
    Sale sale = sales.getFirst();
    commit(Event.Type.REFUNDED, order, sale.sku, sale.quantity, -sale.cents);
  }

  void restock(String sku, int quantity) throws SQLException {
    commit(Event.Type.RESTOCKED, 0, sku, quantity, 0);
  }

  private void commit(Event.Type type, long order, String sku, long stockChange, long cents)
      throws SQLException {
    database.update("UPDATE products SET stock = stock + ? WHERE sku = ?", stockChange, sku);
    if (cents != 0) {
      database.update("INSERT INTO payments (order_id, cents) VALUES (?, ?)", order, cents);
    }
    var event =
        new Event(
            UUID.randomUUID(), type, order, sku, stockChange, cents, System.currentTimeMillis());
    database.update(
        "INSERT INTO outbox VALUES (?, 'events', ?, ?::jsonb)", event.id(), sku, Json.write(event));
    database.commit();
  }
}
