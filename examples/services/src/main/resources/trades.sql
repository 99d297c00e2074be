-- The tables of the order book's TradeExporter. Run this once.
create table trades (
  buy_order bigint,
  sell_order bigint,
  price integer not null,
  quantity integer not null,
  primary key (buy_order, sell_order)
);
create table trade_export (checkpoint varchar(100) not null);
insert into trade_export values ('1');
