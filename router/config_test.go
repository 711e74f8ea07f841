package router

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/region/topology"
)

func TestNew_ChecksTheRegionAddress(t *testing.T) {
	top := &topology.Topology{Regions: []topology.Region{{Name: "us"}}}
	for address, valid := range map[string]bool{
		"region:8101": true, "[::1]:8101": true,
		"region": false, ":8101": false, "region:0": false, "region:70000": false, "https://region": false, "https://region:8101": false,
	} {
		_, err := New(Config{Region: "us", RegionAddress: address}, top, prometheus.NewRegistry())
		if valid != (err == nil) || !valid && !strings.Contains(err.Error(), "write HOST:PORT") {
			t.Errorf("%s: got the error %v, want valid to be %t", address, err, valid)
		}
	}
}
