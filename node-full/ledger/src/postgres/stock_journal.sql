-- Adds the journal of stock without serials to schema.sql. It changes nothing else, so the version in `head` stays 1 and
-- older nodes keep using the database.
SET LOCAL search_path = medproof_rows;

-- Journals are in no block. Each writer adds its own.
CREATE TABLE stock_entry (
    node bytea, member bigint, number bigint, time_ms bigint, kind text, product text, lot text, site bigint, change bigint,
    balance bigint, other_site bigint, reason text, supplier text, delivery_note text, order_number text, hash text,
    PRIMARY KEY (node, member, number)
);
CREATE INDEX ON stock_entry (product, lot);
CREATE TABLE stock_sent (node bytea, member bigint, number bigint, hash text, PRIMARY KEY (node, member));

CREATE VIEW medproof.stock_journal AS
SELECT encode(node, 'hex') AS node, member, number, to_timestamp(time_ms / 1000.0) AS time, kind, product, lot, site, change,
    balance, other_site, reason, supplier, delivery_note, order_number
FROM stock_entry;

CREATE VIEW medproof.stock_balances AS
SELECT member, product, lot, site, sum(change)::bigint AS quantity FROM stock_entry
GROUP BY member, product, lot, site HAVING sum(change) <> 0;
