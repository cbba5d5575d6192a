-- ANCHOR: table
CREATE TABLE outbox (
  id         bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  message_id uuid NOT NULL DEFAULT gen_random_uuid(),  -- for the inbox
  topic      text NOT NULL,
  key        text NOT NULL,
  event      text NOT NULL,
  created    timestamptz NOT NULL DEFAULT now(),  -- for your alert
  due        timestamptz NOT NULL DEFAULT now()  -- until then, a relay has claimed it
);
CREATE INDEX ON outbox (topic, key, id);
-- ANCHOR_END: table
