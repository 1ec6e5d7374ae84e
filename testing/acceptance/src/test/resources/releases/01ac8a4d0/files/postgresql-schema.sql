CREATE ROLE cdc LOGIN REPLICATION PASSWORD 'secret';
GRANT CREATE ON DATABASE postgres TO cdc;
GRANT CREATE ON SCHEMA public TO cdc;
SET ROLE cdc;
CREATE TABLE orders (
  id int PRIMARY KEY, note text, price numeric(8, 2), paid boolean, due date, placed timestamp(3),
  packed timestamp, shipped timestamptz, token uuid, details jsonb, sizes int[], label bytea);
CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, payload jsonb);
INSERT INTO orders (id) VALUES (1);
INSERT INTO outbox VALUES (1, 'order', 'a', '{"state": "placed"}');
