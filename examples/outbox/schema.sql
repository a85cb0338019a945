-- The last sequence number of each key. Its row lock puts the transactions of one key in order.
CREATE TABLE outbox_keys (
  topic text,
  order_key text,
  sequence bigint NOT NULL DEFAULT 1,
  PRIMARY KEY (topic, order_key)
);

-- The events that no broker has acknowledged yet.
CREATE TABLE outbox (
  topic text CHECK (topic ~ '^[A-Za-z0-9_-]{1,127}$'),
  order_key text CHECK (order_key ~ '^[^\x01\x02]+$' AND octet_length(order_key) <= 2000),
  sequence bigint,
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  body text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  claimed_until timestamptz NOT NULL DEFAULT '-infinity',
  last_error text,
  PRIMARY KEY (topic, order_key, sequence)
);

-- In the consumer's database: the events that each group has handled.
CREATE TABLE inbox (
  consumer_group text,
  id uuid,
  handled_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (consumer_group, id)
);

-- The example's own data.
CREATE TABLE orders (customer text NOT NULL, item text NOT NULL);
CREATE TABLE invoices (number bigserial PRIMARY KEY, customer text NOT NULL, item text NOT NULL);
