package com.example.commerce;

/// The state of one product.
///
/// @param version the number of events included
record Totals(long stock, long cents, long orders, long version) {
  static final String TOPIC = "product-totals";
  static final Totals ZERO = new Totals(0, 0, 0, 0);

  Totals add(Event event) {
    return new Totals(
        stock + event.stockChange(),
        cents + event.cents(),
        orders + (event.createsOrder() ? 1 : 0),
        version + 1);
  }
}
