package stack_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
)

// A region is added to a topology.yaml as people write it, and all else is unchanged.
func TestAddRegion(t *testing.T) {
	starter := string(topology.StarterFile(0))
	for name, text := range map[string]string{
		"as up writes it": starter,
		"Windows":         strings.ReplaceAll(starter, "\n", "\r\n"),
		"no indent":       "jitter: 5ms\nregions:\n- name: us\n- name: eu   # Frankfurt\n\n# the rest\nrelay: {after: 3s}\n",
		"with addresses":  "regions:\n  - name: us\n    router: 127.0.0.1:9001\n  - router: 127.0.0.1:9002\n    name: eu\n",
		"in one line":     "regions: [{name: us}, {name: eu}]   # two\njitter: 5ms\n",
		"no last newline": "regions:\n  - name: us\n  - name: eu",
	} {
		file := write(t, text)
		before, err := topology.Load(file)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if err := stack.AddRegion(filepath.Dir(file), "sa"); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		after, err := topology.Load(file)
		if want := append(before.RegionNames(), "sa"); err != nil || !slices.Equal(after.RegionNames(), want) {
			t.Errorf("%s: the regions are %v, want %v, %v", name, after.RegionNames(), want, err)
		}
		now, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := stack.RemoveRegion(filepath.Dir(file), before.Regions[0].Name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if again := mustLoad(t, file); !slices.Equal(again.RegionNames(), after.RegionNames()[1:]) || again.Regions[0] != after.Regions[1] {
			t.Errorf("%s: without the first region there are %+v", name, again.Regions)
		}
		if err := stack.AddRegion(filepath.Dir(file), before.Regions[0].Name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if text, _ := os.ReadFile(file); strings.Contains(string(text), "removed") {
			t.Errorf("%s: older builds cannot read\n%s", name, text)
		}
		if again := mustLoad(t, file); !slices.Equal(again.Regions, after.Regions) {
			t.Errorf("%s: with the first region again there are %+v, want %+v", name, again.Regions, after.Regions)
		}
		for line := range strings.Lines(text) {
			if !strings.Contains(string(now), strings.TrimRight(line, "\r\n")) && !strings.HasPrefix(line, "regions: [") {
				t.Errorf("%s: the line %q is gone from\n%s", name, line, now)
			}
		}
	}
}

// What cannot be done leaves the file as it was, and says what to do.
func TestAddRegion_RuinsNoFile(t *testing.T) {
	for _, c := range []struct{ text, name, want string }{
		{"regions:\n  - name: us\n", "us", "appears twice"},
		{"regions:\n  - name: us\n", "witness", "witness: {}"},
		{"regions:\n  - name: us\n", "New York", "nothing was written"},
		{"regions: [{name: us}]\n", "eu}, {name: ap", "nothing was written"},
		{"{regions: [{name: us}]}\n", "eu", "by hand"},
	} {
		file := write(t, c.text)
		if err := stack.AddRegion(filepath.Dir(file), c.name); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.text, err, c.want)
		}
		if now, _ := os.ReadFile(file); string(now) != c.text {
			t.Errorf("%q is now %q", c.text, now)
		}
	}
}

func mustLoad(t *testing.T, file string) *topology.Topology {
	t.Helper()
	world, err := topology.Load(file)
	if err != nil {
		text, _ := os.ReadFile(file)
		t.Fatalf("%v in\n%s", err, text)
	}
	return world
}

// Regions that are lost for good are marked, and the generation rises, however the file is written.
func TestRecover(t *testing.T) {
	for _, text := range []string{
		string(topology.StarterFile(0, "us", "eu", "ap", "sa")),
		"regions: [{name: us}, {name: eu}, {name: ap}, {name: sa}]\r\n",
		"generation: 3\nregions: [{name: us}, {name: eu}, {name: ap}, {name: sa}]",
	} {
		file := write(t, text)
		before := mustLoad(t, file)
		if err := stack.ForceRemoveRegions(filepath.Dir(file), []string{"us", "ap"}); err != nil {
			t.Fatal(err)
		}
		after := mustLoad(t, file)
		if !slices.Equal(after.RegionNames(), []string{"eu", "sa"}) || after.Generation != before.Generation+1 || after.Regions[0] != before.Regions[1] {
			t.Errorf("generation %d of %+v", after.Generation, after.Regions)
		}
	}
}

// write returns a topology.yaml in a folder of its own.
func write(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "topology.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
