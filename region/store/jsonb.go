package store

// valueAsJSONB is an SQL expression that converts the column "value" to jsonb. It uses a plain cast where that cannot
// fail, and the slower function lenient_jsonb otherwise.
const valueAsJSONB = `case when octet_length(value) < 8192 and value !~ E'\\\\u0000|[0-9][eE][-+]?[0-9]{4}'
	and (getdatabaseencoding() = 'UTF8' or strpos(value, E'\\u') = 0) then value::jsonb else report.lenient_jsonb(value) end`

// createLenientJSONBFunctionSQL defines an SQL function that converts any JSON to jsonb without an error, so that one user's value
// cannot fail a report query. U+0000 becomes U+FFFD. The result is null if a number is out of range or the database's
// encoding lacks a character.
const createLenientJSONBFunctionSQL = `create or replace function report.lenient_jsonb(value text) returns jsonb language plpgsql immutable strict as $f$ begin
	value := replace(replace(value, E'\\\\', E'\\u005c'), E'\\u0000', E'\\ufffd');
	if getdatabaseencoding() = 'SQL_ASCII' then value := (` + unescapeUnicodeSQL + `); end if;
	return value::jsonb;
exception when data_exception or feature_not_supported then
	return null;
end $f$`

// unescapeUnicodeSQL is a query that replaces non-ASCII \u escapes in JSON by their UTF-8 bytes. In a SQL_ASCII database,
// jsonb accepts the bytes but rejects the escapes.
const unescapeUnicodeSQL = `select string_agg(case
		when code is null or code < 128 or code between 55296 and 57343 then token[1]
		when code < 2048 then chr(192 + code / 64) || chr(128 + (code & 63))
		else case when code < 65536 then chr(224 + code / 4096) else chr(240 + code / 262144) || chr(128 + (code / 4096 & 63)) end
			|| chr(128 + (code / 64 & 63)) || chr(128 + (code & 63))
	end, '' order by n)
	from regexp_matches(value, E'(\\\\u(d[89ab]..)\\\\u(d[c-f]..)|\\\\u(....)|[^\\\\]+|.)', 'gi') with ordinality tokens(token, n),
	coalesce(('x' || token[4])::bit(16)::int,
		65536 + (('x' || token[2])::bit(16)::int & 1023) * 1024 + (('x' || token[3])::bit(16)::int & 1023)) code`
