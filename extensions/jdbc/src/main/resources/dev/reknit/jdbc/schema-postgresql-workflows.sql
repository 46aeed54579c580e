-- The tables for workflows in a shared store. Apply this file in addition to schema-postgresql.sql.

-- The stores that have runs.
create table if not exists reknit_run_store (
    name varchar primary key,
    id uuid not null,
    paused boolean not null
);

-- Runs, with their owner and fencing token.
create table if not exists reknit_run (
    store uuid not null,
    name varchar collate "C" not null,
    key varchar collate "C" not null,
    id uuid primary key,
    version int not null,
    state varchar not null,
    created bigint not null,
    due bigint not null,
    keep bigint not null,
    epoch bigint not null,
    claims int not null,
    cancelled boolean not null,
    reason varchar not null,
    owner varchar not null,
    ticket bigint not null,
    unique (name, key, store)
);
create index if not exists reknit_run_active on reknit_run (store, due) where state in ('RUNNING', 'WAITING', 'UNDOING');
create index if not exists reknit_run_ended on reknit_run (store, due) where state in ('DONE', 'FAILED', 'CANCELLED');

-- The history of each run. The key id is empty unless the payload is encrypted.
create table if not exists reknit_step (
    run uuid not null,
    number int not null,
    position int not null,
    kind varchar not null,
    name varchar not null,
    written bigint not null,
    attempt int not null,
    error varchar not null,
    key_id varchar not null,
    payload bytea not null,
    primary key (run, number)
);
