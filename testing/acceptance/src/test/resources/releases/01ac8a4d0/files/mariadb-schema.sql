CREATE USER cdc IDENTIFIED BY 'secret';
CREATE DATABASE shop;
GRANT SELECT ON shop.* TO cdc;
GRANT RELOAD, REPLICATION SLAVE, BINLOG MONITOR ON *.* TO cdc;
CREATE TABLE shop.orders (
  id int PRIMARY KEY, note text, price decimal(8, 2), paid boolean, due date, placed datetime(3),
  packed datetime(6), size enum('s', 'm'), label varbinary(8));
INSERT INTO shop.orders (id) VALUES (1);
