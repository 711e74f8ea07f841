//go:build guide

package guide

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// dump makes the dumps that the timers would, and copies them to the workstation.
func (w *world) dump(t *testing.T, of ...string) {
	t.Helper()
	for _, r := range of {
		w.host(r).run(t, "systemctl start pangea-backup")
	}
	if said := w.follow(t, "Back up"); strings.TrimSpace(said) != "" {
		t.Fatalf("the copy of the dumps says: %s", said)
	}
}

// restoreRegion loses the pinned record that was written after the dump, and nothing else.
func (w *world) restoreRegion(t *testing.T) {
	eu := w.host("eu")
	w.work(t, "dumped", regions()...)
	eu.run(t, "cd /var/lib/pangea-backup; touch -d '8 days ago' old.dump; touch -d '5 days ago' recent.dump")
	w.dump(t, regions()...)
	eu.run(t, "cd /var/lib/pangea-backup; test ! -e old.dump; rm recent.dump")
	w.work(t, "undumped", regions()...)
	w.follow(t, "Restore a region")
	delete(w.want, "profile/gdpr:undumped")
	w.serves(t, "restored")

	copied := w.desk.read(t, folder+"backups/eu.dump")
	eu.run(t, "touch -d '2 days ago' /var/lib/pangea-backup/latest.dump")
	said, err := w.typeOn(t, w.desk, w.section(t, "Back up")[0].script)
	if says(t, said, "eu has no backup of last night"); err == nil {
		t.Error("the commands succeed without a dump of last night")
	}
	if w.desk.read(t, folder+"backups/eu.dump") != copied {
		t.Error("a copy that has failed has replaced the former one")
	}
	w.dump(t, "eu")
}

// restoreWorld has dumps of different ages, that of the home being the oldest. Then the machine of the home is lost, and the
// databases of the others are spoilt.
func (w *world) restoreWorld(t *testing.T) {
	w.work(t, "monday", regions()...)
	w.check(t)
	w.dump(t, "eu")
	w.work(t, "tuesday", regions()...)
	w.remove(t, "monday-us")
	w.check(t)
	w.dump(t, "us", "ap")
	yesterday := maps.Clone(w.want)
	delete(yesterday, "profile/gdpr:tuesday") // it is newer than the dump of its home
	w.work(t, "wednesday", regions()...)
	w.remove(t, "monday-ap")
	w.check(t)
	w.foretell(t, yesterday)

	w.lose(t, "eu")
	w.prepareReplacement(t)
	w.follow(t, "Restore the whole world")
	w.want = yesterday
	w.check(t)
	t.Logf("found so in all three regions, of %d records", len(w.want))
	w.finishReplacement(t)

	c := w.as(t, "writer")
	for _, r := range regions() {
		c.gets(t, 409, "PUT", nginx(r)+"/handle/monday-ap", `{"claimant":"other"}`)
		c.gets(t, 201, "PUT", nginx(r)+"/handle/wednesday-"+r, `{"claimant":"other"}`)
		w.want["handle/wednesday-"+r] = `"other"`
	}
	w.serves(t, "thursday")
}

// restoreFromOne has a dump that is cut off, at which the commands stop before they touch anything. Then it takes only that of the home,
// which has a person who is on the list of the erased.
func (w *world) restoreFromOne(t *testing.T) {
	w.as(t, "writer").gets(t, 200, "PUT", nginx("eu")+"/profile/person%2F42%2Faddress", "1")
	w.dump(t, "eu")
	w.atDesk(t, "echo person/42/ >erased.txt; pangea erase --from erased.txt")
	dumped := maps.Clone(w.want)
	w.work(t, "friday", regions()...)
	w.atDesk(t, "truncate -s -100 backups/ap.dump")
	restore := *w.section(t, "Restore the whole world")[0]
	said, err := w.typeOn(t, w.desk, restore.script)
	if says(t, said, "pg_restore: error"); err == nil {
		t.Fatal("a dump that is cut off was taken")
	}
	w.check(t)

	restore.script = strings.Replace(restore.script, `dumped="us eu ap"`, "dumped=eu", 1)
	says(t, w.typeBlock(t, &restore), "is ordered")
	w.atDesk(t, "rm erased.txt")
	w.want = dumped
	w.serves(t, "saturday")
}

// remove deletes a profile, and releases the handle of the same name.
func (w *world) remove(t *testing.T, key string) {
	t.Helper()
	claimant, _, _ := strings.Cut(key, "-")
	w.as(t, "writer").gets(t, 200, "DELETE", nginx("us")+"/profile/"+key, "")
	w.as(t, "writer").gets(t, 200, "DELETE", nginx("us")+"/handle/"+key+"?claimant="+claimant, "")
	delete(w.want, "profile/"+key)
	delete(w.want, "handle/"+key)
}

// foretell prints what the page says of a restore that leaves these records.
func (w *world) foretell(t *testing.T, left records) {
	t.Helper()
	lost, back := maps.Clone(w.want), maps.Clone(left)
	maps.DeleteFunc(lost, func(key, _ string) bool { return left[key] != "" })
	maps.DeleteFunc(back, func(key, _ string) bool { return w.want[key] != "" })
	t.Logf("eu was dumped on monday, us and ap on tuesday. By the page:\nlost: %s\nback: %s\ncounter/all falls from %s to %s",
		strings.Join(slices.Sorted(maps.Keys(lost)), " "), strings.Join(slices.Sorted(maps.Keys(back)), " "), w.want["counter/all"], left["counter/all"])
}

// lose switches a region's machine off, without a word to the others.
func (w *world) lose(t *testing.T, region string) {
	t.Helper()
	w.host(region).run(t, "ip link set eth0 down")
	w.host(region).end()
}

// prepareReplacement does steps 1 and 2 of the replacement of eu, and finishReplacement step 4.
func (w *world) prepareReplacement(t *testing.T) {
	t.Helper()
	fresh := []*host{w.rent(t, "eu", "eu")}
	w.typeBlock(t, w.section(t, "Replace a lost machine")[0])
	w.followOn(t, fresh, "1. Install", "2. Create the databases")
}

func (w *world) finishReplacement(t *testing.T) {
	t.Helper()
	w.followOn(t, []*host{w.host("eu")}, "4. Start", "5. Back up", "7. Put nginx in front")
	w.want.add("counter/first", 1) // by step 4
	w.setUp(t, "eu")
}

// replace loses the pinned record that was written after the dump, and nothing else. The others take writes meanwhile.
func (w *world) replace(t *testing.T) {
	w.dump(t, regions()...)
	w.work(t, "doomed", regions()...)
	w.check(t)
	w.lose(t, "eu")
	w.prepareReplacement(t)
	w.work(t, "meanwhile", "us", "ap")
	w.typeBlock(t, w.section(t, "Replace a lost machine")[1])
	w.finishReplacement(t)
	delete(w.want, "profile/gdpr:doomed")
	w.serves(t, "replaced")
	w.watched(t)
}

// move loses nothing, under load. The former machine is switched off at the end.
func (w *world) move(t *testing.T) {
	blocks, former, big := w.section(t, "Move a region to a bigger machine"), w.host("eu"), w.host("big")
	w.handOver(t, big, "eu")
	w.work(t, "packed", regions()...)
	w.typeBlock(t, blocks[0])
	w.typeBlock(t, w.section(t, "1. Install")[1], big)
	w.followOn(t, []*host{big}, "2. Create the databases")
	stop := w.load(t)
	w.typeBlock(t, blocks[1])
	w.point(t, "eu", big)
	w.finishReplacement(t)
	w.typeBlock(t, blocks[2])
	stop()
	former.end()
	w.serves(t, "moved")
	w.watched(t)
}

// convert puts the data of eu into a LATIN1 database, and writes elsewhere what that cannot store. The conversion loses nothing.
func (w *world) convert(t *testing.T) {
	c := w.as(t, "writer")
	c.gets(t, 200, "PUT", nginx("eu")+"/profile/gdpr:name", `"Zoë"`)
	w.host("eu").run(t, `systemctl stop pangea-region@eu
		sudo -iu postgres pg_dump -Fc pangea >/tmp/dump
		sudo -iu postgres dropdb --force pangea
		sudo -iu postgres createdb -E LATIN1 --locale=C -T template0 -O pangea pangea
		sudo -iu postgres pg_restore --single-transaction -d pangea </tmp/dump
		systemctl start pangea-region@eu`)
	regiontest.Eventually(t, time.Minute, func() string {
		if said, err := w.typeOn(t, w.desk, "pangea status"); err == nil || !strings.Contains(said, "LATIN1") {
			return "pangea status does not fail for the encoding: " + said
		}
		return ""
	})
	c.gets(t, 200, "PUT", nginx("us")+"/profile/price", `"5 €"`)
	w.want["profile/gdpr:name"], w.want["profile/price"] = `"Zoë"`, `"5 €"`
	w.follow(t, "Convert a database to UTF8")
	w.serves(t, "converted")
}
