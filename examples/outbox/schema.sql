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
  body bytea NOT NULL,
  -- The other fields of the message. An event that no producer accepts would hold up its key.
  fields jsonb NOT NULL DEFAULT '{}'
    CONSTRAINT keys_have_no_spaces CHECK (NOT fields @? '$.keys[*] ? (@ like_regex " ")')
    CONSTRAINT lite_topic_name CHECK (fields ->> 'liteTopic' ~ '^[A-Za-z0-9_-]{1,64}$')
    CONSTRAINT lite_topic_is_not_delayed CHECK (NOT fields ?& '{liteTopic,deliverAtMs}'),
  created_at timestamptz NOT NULL DEFAULT now(),
  claimed_until timestamptz NOT NULL DEFAULT '-infinity',
  last_error text,
  PRIMARY KEY (topic, order_key, sequence)
);

-- The replica groups over which the keys of each topic are spread.
CREATE TABLE outbox_groups (topic text, broker_name text, PRIMARY KEY (topic, broker_name));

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
