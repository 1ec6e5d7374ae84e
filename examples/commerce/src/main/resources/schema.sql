CREATE TABLE IF NOT EXISTS products (
  sku         text PRIMARY KEY,
  price_cents bigint NOT NULL,
  stock       bigint NOT NULL DEFAULT 0 CHECK (stock >= 0)
);

CREATE TABLE IF NOT EXISTS orders (
  id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  sku      text NOT NULL REFERENCES products,
  quantity int NOT NULL CHECK (quantity > 0),
  cents    bigint NOT NULL,
  status   text NOT NULL
);

-- A refund is a negative payment.
CREATE TABLE IF NOT EXISTS payments (
  id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  order_id bigint NOT NULL REFERENCES orders,
  cents    bigint NOT NULL
);

-- The column names are those of the Debezium outbox router.
CREATE TABLE IF NOT EXISTS outbox (
  id            uuid PRIMARY KEY,
  aggregatetype text NOT NULL, -- the topic, after the prefix
  aggregateid   text NOT NULL, -- the key
  payload       jsonb NOT NULL
);

CREATE TABLE IF NOT EXISTS notifications (
  event_id uuid PRIMARY KEY,
  order_id bigint NOT NULL,
  status   text NOT NULL
);

-- What the payment provider has charged and refunded.
CREATE TABLE IF NOT EXISTS settlements (
  event_id uuid PRIMARY KEY,
  order_id bigint NOT NULL,
  cents    bigint NOT NULL
);

INSERT INTO products (sku, price_cents)
SELECT 'sku-' || to_char(n, 'FM000'), 199 + 137 * n FROM generate_series(1, 100) n
ON CONFLICT DO NOTHING;
