//go:build migrate

package migrate

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/local/postgres"
)

// guide is a world beside a source database, with the files of docs/migrate.md in its directory.
type guide struct {
	*world
	commands map[string]string // by the title of their section
}

func openGuide(w *world) guide {
	page, err := os.ReadFile("../../docs/migrate.md")
	must(w.t, err)
	g := guide{w, map[string]string{}}
	blocks := regexp.MustCompile("(?s)```\\w+\n(?:(?:--|#) (\\S+)\n)?(.*?)```")
	for section := range strings.SplitSeq(string(page), "\n## ") {
		title, _, _ := strings.Cut(section, "\n")
		for _, block := range blocks.FindAllStringSubmatch(section, -1) {
			if file, text := block[1], block[2]; file != "" {
				w.save(file, text)
			} else {
				g.commands[title] += text
			}
		}
	}
	source, err := postgres.StartTemporary(w.ctx, "")
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, source.Close()) })
	w.env = append(w.env, "SOURCE="+source.DSN("postgres"))
	g.source(`\i schema.sql`)
	g.source("create role app; grant all on users, preferences, follows, likes to app")
	return g
}

// follow runs the commands of a section, and removes them from g.commands.
func (g guide) follow(title string) string {
	g.t.Helper()
	script, found := g.commands[title]
	if !found {
		g.t.Fatalf("the page has no commands under %q", title)
	}
	delete(g.commands, title)
	return g.run(script)
}

func (g guide) source(sql string) string {
	g.t.Helper()
	return g.run(`psql "$SOURCE" -XqAt -v ON_ERROR_STOP=1 -c "$1"`, sql)
}

// populate adds users, each with preferences, a post and five followers.
func (g guide) populate(users string) {
	g.source(strings.ReplaceAll(`
		insert into users select i, 'User' || i, 'u' || i || '@example.com', 'Name ' || i, lpad((i % 99999)::text, 5, '0'), 18 + i % 60
			from generate_series(1, USERS) i;
		insert into preferences select id, 'dark', id % 2 = 0, '["ads"]' from users;
		insert into follows select (id + n * 7) % USERS + 1, id from users, generate_series(1, 5) n;
		insert into likes select id, id % 1000 + 1 from users; analyze`, "USERS", users))
}

// expectedRecords computes from the source's tables what world.records must return.
const expectedRecords = `
	select 'prefs', 'user/' || id || '/account', jsonb_strip_nulls(to_jsonb(u) - 'id'), '' from users u
	union all select 'prefs', 'user/' || user_id || '/preferences', jsonb_strip_nulls(to_jsonb(p) - 'user_id'), '' from preferences p
	union all select 'handle', unnest(array['name:' || lower(handle), 'email:' || lower(email)]), to_jsonb('user/' || id), '' from users
	union all select 'tags', 'user/' || followee || '/followers', jsonb_agg(follower::text order by follower::text collate "C"), '' from follows group by followee
	union all select 'counter', 'post/' || post_id || '/likes', to_jsonb(total), '' from likes`

const allRows = `select to_jsonb(t) from users t union all select to_jsonb(t) from preferences t
	union all select to_jsonb(t) from follows t union all select to_jsonb(t) from likes t`

func TestMigrationGuide_WorksAsTyped(t *testing.T) {
	g := openGuide(start(t, nil, "us", "eu", "ap"))
	g.populate("1200")
	g.source(`
		update users set handle = 'Ada', name = e'Ada "A;B", \\N\r\n\tLövelace 🙂 ', zip = '01067' where id = 1;
		update users set name = '', zip = null, age = null, email = 'a+b/c@example.com' where id = 2;
		insert into users values (9007199254740993, 'long', 'long@example.com');
		insert into follows select id, star from users, unnest(array[1, 3]) star on conflict do nothing;
		insert into likes values (5001, 9007199254740993), (5002, -3), (5003, 0)`)
	t.Log(g.follow("Copy"))
	wantText(t, g.follow("Check"), `"01067"`, "name:ada")
	g.wantRecords(g.source(expectedRecords))

	g.source(`set role app;
		delete from users where id = 3; -- has more followers than one batch removes
		update users set handle = 'renamed' where id = 4;
		update users set handle = 'swapping' where id = 5;
		update users set handle = 'User5' where id = 6;
		update users set handle = 'User6' where id = 5;
		insert into users values (2000, 'User3', 'u3@example.com');
		update users set age = null, name = 'Changed' where id = 7;
		delete from preferences where user_id = 8;
		delete from follows where follower = 9 or followee = 10;
		update likes set total = 2 where post_id = 11;
		update likes set total = 0 where post_id = 12;
		delete from likes where post_id = 13`)
	g.source(`\i dump.sql`)
	wantText(t, g.exits(1, "sh load.sh --check"), "user/7/account", "name:user5", "post/11/likes")
	g.follow("Catch up")
	g.wantRecords(g.source(expectedRecords))

	g.source("set role app; update likes set total = total + 5 where post_id < 20; insert into likes values (13, 4); insert into follows values (9, 1)")
	g.follow("Cut over")
	g.wantRecords(g.source(expectedRecords))
	wantLines(t, "removals of a pass after no deletion", g.run("cat stale.{prefs,counter,tags,handle}"), "")
	wantText(t, g.exits(1, `psql "$SOURCE" -Xc 'set role app; delete from likes'`), "permission denied")

	g.request("ap", "POST", "/batch", `{"op":"prefs.patch","key":"user/3000/account","value":{"handle":"new","email":"new@example.com"}}
		{"op":"tags.add","key":"user/1/followers","tag":"3000"}
		{"op":"counter.incr","key":"post/1/likes","by":10}
		{"op":"prefs.delete","key":"user/20/account"}`)
	want := g.source(`begin;
		insert into users values (3000, 'new', 'new@example.com');
		insert into follows values (3000, 1);
		update likes set total = total + 10 where post_id = 1;
		delete from users where id = 20;` + allRows) // never committed
	g.follow("Go back")
	wantLines(t, "restored rows", g.source(allRows), want)
	g.source("set role app; delete from likes")

	for title := range g.commands {
		t.Errorf("the commands under %q were not run", title)
	}
}
