-- The table of the order book's TradeExporter. Run this once.
create table trades (
  buy_order bigint,
  sell_order bigint,
  price integer not null,
  quantity integer not null,
  primary key (buy_order, sell_order)
);
