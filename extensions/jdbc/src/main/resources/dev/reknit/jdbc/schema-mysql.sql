-- The tables of reknit-jdbc for MariaDB and MySQL. Use this file as a Flyway migration or a Liquibase sqlFile.

-- Holders of locks, leaderships and stores.
create table if not exists reknit_lease (
    id bigint not null auto_increment unique,
    name varbinary(3000) primary key,
    token bigint not null,
    holder varchar(500) not null,
    process varchar(500) not null,
    expires bigint not null
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;

-- The files of stores, and their contents.
create table if not exists reknit_file (
    folder bigint not null,
    file bigint not null,
    name varchar(500) not null,
    size bigint not null,
    primary key (folder, file)
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;

create table if not exists reknit_piece (
    folder bigint not null,
    file bigint not null,
    position bigint not null,
    number bigint not null,
    data mediumblob not null,
    primary key (folder, file, position, number)
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;

-- The objects of shared stores. A call locks the row; version and since identify the last commit.
create table if not exists reknit_object (
    id bigint primary key,
    name varbinary(3000) not null unique,
    version bigint not null,
    owner varbinary(100) not null,
    movable boolean not null,
    outbox boolean not null,
    asked varbinary(100) not null default '',
    waiter varbinary(100) not null default '',
    since bigint not null default 0,
    unique (asked, id),
    unique (outbox, name)
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;

-- The outboxes of those objects that have messages: the next attempt, and the process that delivers.
create table if not exists reknit_outbox (
    id bigint not null,
    outbox varchar(500) not null,
    token bigint not null,
    failures int not null,
    due bigint not null,
    claim varbinary(100) not null,
    primary key (id, outbox)
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;

-- Outcomes of transactions that changed both rows and durable objects.
create table if not exists reknit_decision (
    id varchar(200) primary key,
    kept boolean not null,
    stores int not null,
    method text not null,
    written bigint not null
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;

-- The state of a quorum member.
create table if not exists reknit_quorum (
    cell bigint primary key,
    data mediumblob not null
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;
