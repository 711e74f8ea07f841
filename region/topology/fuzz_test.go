package topology_test

import (
	"testing"

	"github.com/pangea-db/pangea/region/topology"
)

// A file is refused, or describes a world in which each handle has an owner and each link an address.
func FuzzParse(f *testing.F) {
	f.Add("regions: [{name: us}, {name: eu, removed: true}, {name: ap}]\nports: 100\npins: {007: us}\ntrust: t\nwitness: {}\n")
	f.Add("regions:\n- name: us\n- name: eu\nhandles: {shards: 4, owners: {us: '0,2', eu: '1,3-3'}}\nnats: {url: {us: 'tls://a:1,b:2'}}\nrtt: {us-eu: 1s}\n")
	f.Add("regions: !a b")
	f.Add("regions: [{name: us}]\nindexes: {a: {class: prefs, prefix: p, by: [b, c: number]}}")
	f.Fuzz(func(t *testing.T, content string) {
		world, err := topology.Parse("topology.yaml", []byte(content))
		if err != nil {
			return
		}
		if _, err := world.Region(world.Handles.Owner(content)); err != nil || world.World().Digest == "" {
			t.Errorf("the owner of a handle: %v", err)
		}
		for _, peer := range world.Peers(world.Regions[0].Name) {
			if world.Address(world.Regions[0].Name, peer, topology.HTTP) == "" {
				t.Errorf("%s has no address", peer)
			}
		}
	})
}
