INSERT INTO shop.orders VALUES (
  2, 'gift', 19.99, true, '2020-01-31', '2020-01-02 03:04:05.678', '2020-01-02 03:04:05.678901', 'm', x'01ff');
UPDATE shop.orders SET price = NULL WHERE id = 2;
DELETE FROM shop.orders WHERE id = 1;
TRUNCATE shop.orders;
