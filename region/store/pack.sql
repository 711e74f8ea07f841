-- Makes the name prefs a view of both layouts, or a table again. Postgres binds views and grants to a relation and
-- not to its name, so they are read before the change and applied again after it.
do $$
declare
    report  text := (select pg_get_viewdef(oid) from pg_class where relname = 'prefs' and relnamespace = to_regnamespace('report'));
    command text;
    readers text[] := array(
        select format('grant select %s on prefs to %s %s', columns, case grantee when 0 then 'public' else grantee::regrole::text end,
                      case when is_grantable then 'with grant option' end)
          from (select '', relacl from pg_class where oid = 'prefs'::regclass
                union all
                select format('(%I)', attname), attacl from pg_attribute where attrelid = 'prefs'::regclass and attnum > 0
               ) granted(columns, acl), aclexplode(acl)
         where privilege_type = 'SELECT');
begin
    if (select relkind = 'r' from pg_class where oid = 'prefs'::regclass) then
        alter view prefs_field rename to prefs_replaced;
        alter table prefs rename to prefs_field;
        create view prefs as
            select key, field, value, stamp, origin, seq, ordinal, removed from prefs_field
            union all
            select key, f.field collate "C", f.value, f.stamp, f.origin, f.seq, f.ordinal, f.value is null
              from prefs_packed p, unpack_prefs(p) f;
    else
        alter view prefs rename to prefs_replaced;
        alter table prefs_field rename to prefs;
        create view prefs_field as select *, ctid from prefs;
        execute (select 'alter view prefs_field owner to ' || relowner::regrole from pg_class where oid = 'prefs'::regclass);
        -- The table still has the grants from before packing, which may have been revoked from the view since.
        for command in
            select format('revoke select on prefs from %s cascade', case grantee when 0 then 'public' else grantee::regrole::text end)
              from pg_class join pg_attribute on attrelid = oid, aclexplode(relacl || attacl)
             where oid = 'prefs'::regclass and grantee <> relowner group by grantee
        loop
            execute command;
        end loop;
    end if;
    if report is not null then
        execute 'create or replace view report.prefs as ' || report;
    end if;
    foreach command in array readers loop
        execute command;
    end loop;
    drop view prefs_replaced;
end $$;
