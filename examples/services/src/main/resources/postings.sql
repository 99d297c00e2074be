-- The table that BankServer exports to. Run this once.
create table postings (
  log_index bigint primary key,
  request_key varchar not null,
  account varchar not null,
  cents bigint not null,
  balance bigint not null
);
