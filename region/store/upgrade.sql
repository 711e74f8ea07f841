-- Brings the tables of an older release to their definitions in schema.sql. That release can still open them.
-- Nothing is locked unless it must change.
do $$
declare
    added record;
begin
    for added in select * from (values
        ('counter', 'born',            'bigint not null default 0'),
        ('counter', 'taken_p',         'bigint not null default 0'),
        ('counter', 'taken_n',         'bigint not null default 0'),
        ('counter', 'ended',           'text'),
        ('handle',  'reserved',        'text collate "C"'),
        ('ledger',  'lost',            'bigint not null default 0'),
        ('log_head', 'stream',         'text not null default '''''),
        ('peer',    'format',          'smallint'),
        ('peer',    'format_reported', 'timestamptz')
    ) columns(relation, name, definition) loop
        if to_regclass(added.relation) is not null
                and not exists (select from pg_attribute where attrelid = to_regclass(added.relation) and attname = added.name) then
            execute format('alter table %I add column %I %s', added.relation, added.name, added.definition);
        end if;
    end loop;
    begin
        drop index if exists handle_claimant;
    exception when lock_not_available then
        null;  -- The next start tries again.
    end;
end $$;
