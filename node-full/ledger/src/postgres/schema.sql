-- `medproof_rows` is for nodes, and the views in `medproof` are for reports. docs/reference/sql-views.md describes the views.
CREATE SCHEMA IF NOT EXISTS medproof_rows;
CREATE SCHEMA IF NOT EXISTS medproof;
SET LOCAL search_path = medproof_rows;

-- Without a hash the tables are being made anew.
CREATE TABLE head (
    version integer NOT NULL, chain bytea NOT NULL, hash bytea, height bigint, oldest bigint, events bigint, time_ms bigint
);

-- A row holds from the block `since` to the one before `until`. So a reader gets the rows of its own height. And rows that a
-- second server has committed without the first are hidden: postgres_fdw has no two-phase commit.
CREATE TYPE versioned AS (shard bigint, since bigint, until bigint, key bytea, value bytea);

-- The order of the columns is that of columns.rs.
CREATE TABLE item (
    LIKE versioned, product text, code text COLLATE "C", lot text, state text, inside bytea, holder bigint, standing bigint,
    quantity_left bigint
) PARTITION BY RANGE (shard);
CREATE TABLE step (LIKE versioned, step bigint, event bigint) PARTITION BY RANGE (shard);
CREATE TABLE inside (LIKE versioned) PARTITION BY RANGE (shard);
CREATE TABLE contents (LIKE versioned) PARTITION BY RANGE (shard);
CREATE TABLE stock (LIKE versioned, product text, lot text, member bigint, standing text, packs bigint);
CREATE TABLE product (
    LIKE versioned, product text, name_zh text, name_en text, form text, strength text, pack_size text, atc text, state text,
    issuer bigint
);
CREATE TABLE lot (LIKE versioned, product text, lot text, state text, expiry bigint, released bigint);
CREATE TABLE member (LIKE versioned, member bigint, name_zh text, name_en text, gln text);
CREATE TABLE kind (LIKE versioned, event bigint, height bigint, time_ms bigint, kind text, member bigint);
CREATE TABLE trade (LIKE versioned, trade text, event bigint, follows text, counterparty bigint);

DO $$
DECLARE name text;
BEGIN
    FOREACH name IN ARRAY '{item, step, inside, contents, stock, product, lot, member, kind, trade}'::text[] LOOP
        IF name IN ('item', 'step', 'inside', 'contents') THEN
            -- A key for each partition: one for the whole table would forbid foreign partitions.
            FOR part IN 0..7 LOOP
                EXECUTE format('CREATE TABLE %1$s_%2$s PARTITION OF %1$s (PRIMARY KEY (key, since)) FOR VALUES FROM (%3$s) TO (%4$s)',
                    name, part, 32 * part, 32 * part + 32);
            END LOOP;
        ELSE
            EXECUTE format('ALTER TABLE %s ADD PRIMARY KEY (key, since)', name);
        END IF;
        EXECUTE format('CREATE INDEX ON %s USING brin (since)', name);
        EXECUTE format('CREATE INDEX ON %s (until) WHERE until IS NOT NULL', name);
        EXECUTE format('CREATE VIEW %1$s_now AS SELECT * FROM %1$s
            WHERE since + 0 <= (SELECT height FROM head) AND (until IS NULL OR until + 0 > (SELECT height FROM head))', name);
    END LOOP;
END $$;
CREATE INDEX ON item (code);
CREATE INDEX ON item (product, lot);
CREATE INDEX ON stock (product, lot);
CREATE INDEX ON kind (event);

-- EPCIS events are in no block. Each node adds those that it captured.
CREATE TABLE epcis (name text COLLATE "C", key bytea, value bytea NOT NULL, PRIMARY KEY (name, key));
CREATE TABLE epcis_event (
    member bigint, key bytea, id text, event_ms bigint, record_ms bigint, event text, PRIMARY KEY (member, key)
);
CREATE TABLE epcis_sent (node bytea, member bigint, arrival bigint, key bytea, PRIMARY KEY (node, member));

CREATE VIEW medproof.ledger AS
SELECT encode(chain, 'hex') AS chain, height, events, to_timestamp(time_ms / 1000.0) AS time FROM head;

CREATE VIEW medproof.members AS SELECT member, name_zh, name_en, gln FROM member_now;

CREATE VIEW medproof.products AS
SELECT product, name_zh, name_en, form, strength, pack_size, atc, state, issuer FROM product_now;

-- Day 2932896 is 9999-12-31.
CREATE VIEW medproof.lots AS
SELECT product, lot, state, date 'epoch' + least(expiry, 2932896)::integer AS expiry,
    date 'epoch' + least(released, 2932896)::integer AS released
FROM lot_now;

-- Whoever holds the topmost unit holds the pack, and the pack is as far away as any unit around it.
-- A function, because the planner takes a recursive query for costly and spends a second on compiling it.
CREATE FUNCTION around(unit bytea, OUT holder bigint, OUT standing bigint)
LANGUAGE plpgsql STABLE STRICT SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    WHILE unit IS NOT NULL LOOP
        SELECT item.inside, item.holder, greatest(item.standing, around.standing) INTO unit, holder, standing
        FROM medproof_rows.item_now item WHERE item.key = unit AND item.shard = get_byte(unit, 31);
    END LOOP;
END $$;

CREATE VIEW medproof.packs AS
SELECT product, code AS serial, lot, state, quantity_left, coalesce(around.holder, pack.holder) AS member,
    ('{held, in-transit, dispensed, out}'::text[])[greatest(pack.standing, around.standing) + 1] AS standing
FROM item_now pack LEFT JOIN LATERAL around(pack.inside) ON true
WHERE product IS NOT NULL;

CREATE VIEW medproof.stock AS SELECT product, lot, member, standing, packs FROM stock_now;

CREATE VIEW medproof.recalls AS
SELECT * FROM (SELECT product, NULL AS lot, state FROM product_now UNION ALL SELECT product, lot, state FROM lot_now) every
WHERE state IN ('recalled', 'withdrawn', 'quarantined', 'locked');

CREATE VIEW medproof.events AS SELECT event, height, to_timestamp(time_ms / 1000.0) AS time, kind, member FROM kind_now;

CREATE VIEW medproof.steps AS
SELECT product, code, step, event FROM item_now item, LATERAL (
    SELECT step, event FROM step_now WHERE shard = item.shard AND key BETWEEN item.key AND item.key || '\xffffffff'::bytea OFFSET 0
) steps;

CREATE VIEW medproof.trades AS
SELECT trade, event, time, kind, member, counterparty, follows FROM trade_now JOIN medproof.events USING (event);

CREATE VIEW medproof.epcis_events AS
SELECT member, id, to_timestamp(event_ms / 1000.0) AS event_time, to_timestamp(record_ms / 1000.0) AS record_time, event::json
FROM epcis_event;
