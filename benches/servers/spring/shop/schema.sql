CREATE ROLE shop LOGIN SUPERUSER;
CREATE DATABASE orders;
CREATE DATABASE inventory;

\connect orders
CREATE TABLE orders (id bigserial PRIMARY KEY, state text);
INSERT INTO orders DEFAULT VALUES;

\connect inventory
CREATE TABLE stock (id bigserial PRIMARY KEY, state text);
INSERT INTO stock DEFAULT VALUES;
