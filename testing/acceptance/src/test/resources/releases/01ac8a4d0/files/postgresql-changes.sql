INSERT INTO orders VALUES (
  2, 'gift', 19.99, true, '2020-01-31', '2020-01-02 03:04:05.678', '2020-01-02 03:04:05.678901',
  '2020-01-02 03:04:05+01', '123e4567-e89b-12d3-a456-426614174001', '{"a": 1}', '{1,2}', '\x01ff');
UPDATE orders SET price = NULL WHERE id = 2;
DELETE FROM orders WHERE id = 1;
TRUNCATE orders;
INSERT INTO outbox VALUES (2, 'order', 'a', '{"state": "paid"}');
