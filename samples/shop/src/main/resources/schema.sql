create table if not exists article (name text primary key, cents int not null, sold int not null default 0);
create table if not exists sale (id text primary key, article text not null references article, cents int not null);
create table if not exists parcel (id text primary key, state text not null);
insert into article (name, cents) values ('tea', 500), ('coffee', 700) on conflict do nothing;
