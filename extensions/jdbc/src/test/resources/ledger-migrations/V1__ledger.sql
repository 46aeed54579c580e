create table ledger (amount bigint not null);
